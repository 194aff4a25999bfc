import { createHash } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { CACHE } from '../../shared/cached.ts';
import { runProgram } from '../../shared/run-program.ts';
import { killProcesses, processesOf, readLogTail, startProcess } from '../cluster/processes.ts';
import { type GoModule, goPrograms } from '../go-programs.ts';
import { HUB_ADDRESS, headscaleFiles, SERVER_URL } from './headscale-files.ts';

/** A network namespace, with a directory for the files of its programs. */
interface NetworkNamespace {
  readonly name: string;
  readonly dir: string;
  /** File in /run/netns. */
  readonly network: string;
}

/** A machine of the tailnet: a network namespace with a tailscaled of its own. */
export interface Machine extends NetworkNamespace {
  readonly number: number;
  /** Socket of its tailscaled. */
  readonly socket: string;
}

interface MachineOptions {
  readonly isUserspace?: boolean;
}

const FOLDER = join(import.meta.dirname, 'programs');
const TAILSCALE = /tailscale\.com v([\d.]+)/.exec(readFileSync(join(FOLDER, 'go.mod'), 'utf8'))?.[1];

const PROGRAMS: GoModule = {
  folder: FOLDER,
  about: 'Headscale and Tailscale from their Go modules: about 8 minutes on two processors',
  linkerFlags: ['short', 'long'].map((form) => `-X tailscale.com/version.${form}Stamp=${TAILSCALE}`),
};

/** Variables of tailscaled. The relay has no certificate here. */
const ENV = { TS_DEBUG_USE_DERP_HTTP: 'true', TS_NO_LOGS_NO_SUPPORT: 'true', TS_DEBUG_FIREWALL_MODE: 'nftables' };
const STARTUP_TIMEOUT_MS = 60_000;
/** Address of the network namespace that `attach` connects. */
const GUEST_ADDRESS = '10.77.0.250';

/** Returns the directory with headscale, tailscale, tailscaled and containerboot, built once per machine. */
export function tailnetPrograms(): Promise<string> {
  return goPrograms('tailnet-programs', PROGRAMS);
}

/** Returns the flags with which `tailscale up` leaves the host's name, DNS and firewall alone. */
export function listLoginFlags({ number }: Machine): string[] {
  return [`--hostname=machine-${number}`, '--accept-dns=false', '--netfilter-mode=off', '--timeout=60s'];
}

/** A Headscale server and its machines, in local network namespaces without external connectivity. */
export class Tailnet {
  readonly hub: NetworkNamespace;
  readonly #programs: string;

  /** @param purpose name of an additional tailnet, for a test that has its own */
  static async open(purpose = ''): Promise<Tailnet> {
    const programs = await tailnetPrograms();
    const checkout = createHash('sha256')
      .update(resolve(import.meta.dirname, '../../..'))
      .digest('hex')
      .slice(0, 6);
    return new Tailnet(`tailnet-${checkout}${purpose}`, programs);
  }

  private constructor(name: string, programs: string) {
    this.hub = placeOf(name, join(CACHE, name));
    this.#programs = programs;
  }

  /** Starts the server. Removes what is left of an earlier tailnet of that name. */
  async start(): Promise<void> {
    await this.takeDown();
    mkdirSync(this.hub.dir, { recursive: true });
    for (const [name, text] of Object.entries(headscaleFiles(this.hub.dir)))
      writeFileSync(join(this.hub.dir, name), text);
    const ip = addNetwork(this.hub);
    ip('link', 'add', 'hub', 'type', 'bridge');
    ip('address', 'add', `${HUB_ADDRESS}/24`, 'dev', 'hub');
    ip('link', 'set', 'hub', 'up');
    await this.startServer();
  }

  async startServer(): Promise<void> {
    startProcess(this.hub, 'headscale', [join(this.#programs, 'headscale'), ...this.#config, 'serve']);
    await this.#until('Headscale', this.hub, 'headscale', () => this.headscale('health'));
  }

  async stopServer(): Promise<void> {
    const isServer = ({ program }: { program: string }) => program === 'headscale';
    await killProcesses(() =>
      processesOf(this.hub)
        .filter(isServer)
        .map(({ pid }) => pid),
    );
  }

  /** Runs a command of Headscale, such as `nodes list`. */
  headscale(...args: readonly string[]): string {
    return runProgram('nsenter', [
      `--net=${this.hub.network}`,
      '--',
      join(this.#programs, 'headscale'),
      ...this.#config,
      ...args,
    ]);
  }

  /** Adds a machine with these tags (`tag:` is added) and connects it. */
  async addMachine(tags: readonly string[], options: MachineOptions = {}): Promise<Machine> {
    const machine = await this.startMachine(options);
    const login = [`--login-server=${SERVER_URL}`, `--auth-key=${this.createAuthKey(tags)}`];
    this.tailscale(machine, 'up', ...login, ...listLoginFlags(machine));
    return machine;
  }

  /** Adds a machine whose tailscaled is not logged in yet. */
  async startMachine({ isUserspace = false }: MachineOptions = {}): Promise<Machine> {
    const number = this.machines().length + 1;
    const machine = this.#machine(number);
    mkdirSync(machine.dir, { recursive: true });
    const ip = addNetwork(machine);
    const link = `m${number}`;
    runProgram('ip', [
      ...['link', 'add', link, 'netns', this.hub.name, 'type', 'veth'],
      ...['peer', 'name', 'eth0', 'netns', machine.name],
    ]);
    runProgram('ip', ['-netns', this.hub.name, 'link', 'set', link, 'master', 'hub', 'up']);
    ip('address', 'add', `10.77.0.${10 + number}/24`, 'dev', 'eth0');
    ip('link', 'set', 'eth0', 'up');
    ip('route', 'add', 'default', 'via', HUB_ADDRESS);
    const tun = isUserspace ? 'userspace-networking' : `ts${number}`;
    const state = [`--tun=${tun}`, `--statedir=${machine.dir}`, `--socket=${machine.socket}`];
    startProcess(machine, 'tailscaled', [join(this.#programs, 'tailscaled'), ...state, '--no-logs-no-support'], {
      env: ENV,
    });
    await this.#until('tailscaled', machine, 'tailscaled', () => existsSync(machine.socket));
    return machine;
  }

  /** A machine without tags belongs to a person. */
  createAuthKey(tags: readonly string[]): string {
    const owner = tags.length > 0 ? ['--tags', tags.map((tag) => `tag:${tag}`).join(',')] : ['--user', this.#person()];
    const output = this.headscale('preauthkeys', 'create', '--expiration=1h', '--output=json', ...owner);
    const { key }: { key: string } = JSON.parse(output);
    return key;
  }

  #person(): string {
    const users: { id: number }[] | null = JSON.parse(this.headscale('users', 'list', '--output=json'));
    const [user] = users ?? [];
    const { id } = user ?? JSON.parse(this.headscale('users', 'create', 'ada', '--output=json'));
    return String(id);
  }

  /** Runs a command of a machine's tailscale, such as `status`. */
  tailscale(machine: Machine, ...args: readonly string[]): string {
    const program = [join(this.#programs, 'tailscale'), `--socket=${machine.socket}`];
    return runProgram('nsenter', [`--net=${machine.network}`, '--', ...program, ...args]);
  }

  machines(): readonly Machine[] {
    if (!existsSync(this.hub.dir)) return [];
    const folders = readdirSync(this.hub.dir).filter((name) => /^\d+$/.test(name));
    return folders
      .map(Number)
      .sort((a, b) => a - b)
      .map((number) => this.#machine(number));
  }

  /** Disconnects a machine from the network, or reconnects it. */
  connect({ number }: Machine, isConnected: boolean): void {
    runProgram('ip', ['-netns', this.hub.name, 'link', 'set', `m${number}`, isConnected ? 'up' : 'down']);
  }

  /** Blocks or restores direct connections between isolated machines, which then have to use the server's relay. */
  cutDirectWay({ number }: Machine, isCut: boolean): void {
    const state = isCut ? 'on' : 'off';
    runProgram('ip', ['-netns', this.hub.name, 'link', 'set', `m${number}`, 'type', 'bridge_slave', 'isolated', state]);
  }

  /**
   * Lets another network namespace, and the network behind it, reach the server and the machines.
   * @param behind with its prefix length, like 10.244.0.0/16
   */
  attach(namespace: string, behind: string): void {
    runProgram('ip', [
      ...['link', 'add', 'guest', 'netns', this.hub.name, 'type', 'veth'],
      ...['peer', 'name', 'tailnet', 'netns', namespace],
    ]);
    runProgram('ip', ['-netns', this.hub.name, 'link', 'set', 'guest', 'master', 'hub', 'up']);
    runProgram('ip', ['-netns', namespace, 'address', 'add', `${GUEST_ADDRESS}/24`, 'dev', 'tailnet']);
    runProgram('ip', ['-netns', namespace, 'link', 'set', 'tailnet', 'up']);
    for (const { name } of [this.hub, ...this.machines()])
      runProgram('ip', ['-netns', name, 'route', 'add', behind, 'via', GUEST_ADDRESS]);
  }

  isUp(): boolean {
    return processesOf(this.hub).some(({ program }) => program === 'headscale');
  }

  /** Kills all processes and removes all files, even after an incomplete start. */
  async takeDown(): Promise<void> {
    const places = [...this.machines(), this.hub];
    await killProcesses(() => places.flatMap((place) => processesOf(place).map(({ pid }) => pid)));
    for (const { name, network } of places) if (existsSync(network)) runProgram('ip', ['netns', 'delete', name]);
    rmSync(this.hub.dir, { recursive: true, force: true });
  }

  get #config(): readonly string[] {
    return ['--config', join(this.hub.dir, 'config.yaml')];
  }

  #machine(number: number): Machine {
    const place = placeOf(`${this.hub.name}-${number}`, join(this.hub.dir, String(number)));
    return { ...place, number, socket: join(place.dir, 'tailscaled.sock') };
  }

  /** @param probe succeeds once it returns a truthy value without throwing */
  async #until(what: string, place: NetworkNamespace, log: string, probe: () => unknown): Promise<void> {
    const end = Date.now() + STARTUP_TIMEOUT_MS;
    let cause: unknown;
    while (Date.now() < end) {
      try {
        if (probe()) return;
      } catch (error) {
        cause = error;
      }
      await delay(100);
    }
    throw new Error(`${what} was not ready within ${STARTUP_TIMEOUT_MS / 1_000} s:\n${readLogTail(place, log)}`, {
      cause,
    });
  }
}

function placeOf(name: string, dir: string): NetworkNamespace {
  return { name, dir, network: `/run/netns/${name}` };
}

/** Returns a function that runs `ip` in the new namespace. */
function addNetwork({ name }: NetworkNamespace): (...args: readonly string[]) => void {
  runProgram('ip', ['netns', 'add', name]);
  const ip = (...args: readonly string[]) => void runProgram('ip', ['-netns', name, ...args]);
  ip('link', 'set', 'lo', 'up');
  return ip;
}
