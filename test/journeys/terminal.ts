import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { Launcher } from '../../daemon/commands/dev/child.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { waitFor } from '../support/wait-for.ts';

const WAIT_MS = 60_000;
const LOG_LINES = 40;

export interface Running {
  /** Standard output and standard error so far. */
  printed(): string;
  stdout(): string;
  /** Writes to standard input, if that is a pipe. */
  write(text: string): void;
  /** Exit code, or the signal that ended it. */
  readonly ended: Promise<number | string>;
  /** Signals the command and its children, and waits for its end. */
  kill(signal: NodeJS.Signals): Promise<number | string>;
}

/**
 * A user's shell: an empty home directory, the built `mindmesh` in PATH, and none of this process's variables. The only
 * settings that it makes are loopback addresses and free ports.
 */
export class Terminal {
  /** Home and working directory. */
  readonly dir = mkdtempSync(join(tmpdir(), 'mindmesh-user-'));
  /** Variables of the commands that start from now on. */
  readonly env: Record<string, string>;
  readonly ports: Readonly<Record<'aggregator' | 'orchestrator' | 'general' | 'dashboard' | 'mesh', number>>;
  readonly #started: { readonly line: string; readonly running: Running }[] = [];

  private constructor(ports: Terminal['ports']) {
    this.ports = ports;
    this.env = {
      HOME: this.dir,
      PATH: `${this.dir}/.local/bin:${dirname(process.execPath)}:${process.env.PATH}`,
      SERVER_HOST: '127.0.0.1',
      MINDMESH_MESH_HOST: '127.0.0.1',
      MINDMESH_MESH_LISTEN_PORT: String(ports.mesh),
      GITLENS_AGGREGATOR_PORT: String(ports.aggregator),
      MINDOS_PORT: String(ports.orchestrator),
      MINDMESH_GENERAL_LISTEN_PORT: String(ports.general),
      MINDMESH_DASHBOARD_LISTEN_PORT: String(ports.dashboard),
    };
  }

  /** Its processes are killed and its directory is removed when the test ends. */
  static async open(t: { after(end: () => Promise<void>): void }): Promise<Terminal> {
    const terminal = new Terminal({
      aggregator: await pickPort(),
      orchestrator: await pickPort(),
      general: await pickPort(),
      dashboard: await pickPort(),
      mesh: await pickPort(),
    });
    t.after(() => terminal.#close());
    terminal.install(await releasedDaemon());
    return terminal;
  }

  /** Makes `mindmesh` start this build from now on. */
  install({ args: [bundle = ''] }: Launcher): void {
    const link = join(this.dir, '.local/bin/mindmesh');
    mkdirSync(dirname(link), { recursive: true });
    rmSync(link, { force: true });
    symlinkSync(join(dirname(bundle), 'bin/mindmesh'), link);
  }

  /** Writes a file that only its owner can read, as secrets require. */
  write(path: string, text: string): void {
    mkdirSync(dirname(join(this.dir, path)), { recursive: true });
    writeFileSync(join(this.dir, path), text, { mode: 0o600 });
  }

  /** Starts shell commands without waiting for their end. */
  start(line: string, stdin: 'ignore' | 'pipe' = 'ignore'): Running {
    const child = spawn('bash', ['-ec', line], {
      cwd: this.dir,
      env: this.env,
      detached: true,
      stdio: [stdin, 'pipe', 'pipe'],
    });
    const output = { all: '', stdout: '' };
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (chunk) => (output.all += chunk));
    child.stdout?.on('data', (chunk) => (output.stdout += chunk));
    const ended = once(child, 'close').then(([code, signal]) => code ?? signal);
    const running: Running = {
      printed: () => output.all,
      stdout: () => output.stdout,
      write: (text) => void child.stdin?.write(text),
      ended,
      kill(signal) {
        if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
          process.kill(-child.pid, signal);
        return ended;
      },
    };
    this.#started.push({ line, running });
    return running;
  }

  /** Runs shell commands, checks their exit code, and returns all that they print. */
  async type(line: string, code = 0): Promise<string> {
    return (await this.#finish(line, code)).printed();
  }

  /** Runs a command with `-o json`, and returns its result. */
  async json<T>(line: string, code = 0): Promise<T> {
    return JSON.parse((await this.#finish(`${line} -o json`, code)).stdout());
  }

  /** Starts a node, and returns once it is ready. */
  async run(line = 'mindmesh run', port = this.ports.aggregator): Promise<Running> {
    const node = this.start(line);
    await this.until(`${line} to be ready`, async () => (await fetch(`http://127.0.0.1:${port}/readyz`)).ok);
    return node;
  }

  /** Like `waitFor`, and a failure shows the last output of the nodes. */
  until<T>(what: string, probe: () => T | Promise<T>, deadlineMs = WAIT_MS): Promise<NonNullable<T>> {
    return waitFor(what, probe, deadlineMs).catch((cause: unknown) => {
      const tails = this.#started.map(
        ({ line, running }) => `$ ${line}\n${running.printed().split('\n').slice(-LOG_LINES).join('\n')}`,
      );
      throw new Error([`waited in vain for ${what}`, ...tails].join('\n'), { cause });
    });
  }

  async #finish(line: string, code: number): Promise<Running> {
    const running = this.start(line);
    const ended = await running.ended;
    this.#started.splice(
      this.#started.findIndex((each) => each.running === running),
      1,
    );
    assert.equal(ended, code, `${line} ended with ${ended}:\n${running.printed()}`);
    return running;
  }

  async #close(): Promise<void> {
    await Promise.all(this.#started.map(({ running }) => running.kill('SIGKILL')));
    rmSync(this.dir, { recursive: true, force: true, maxRetries: 5 });
  }
}
