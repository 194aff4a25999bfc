import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runProgram } from '../../scripts/shared/run-program.ts';
import { needRoot, needTool } from './need.ts';

/** What docker-compose.yml says of a service, as far as it matters here. */
export interface Service {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly volumes: readonly { readonly target: string }[];
}

export interface Image {
  /** Folder that becomes `/`. */
  readonly root: string;
  readonly entrypoint: readonly string[];
  readonly env: readonly string[];
}

/**
 * Runs services of one image as Docker would, without an engine: each sees the files of the image, may write to its
 * volumes only, is user 1000, and reaches the others by name over a network of their own.
 */
export class Containers {
  readonly #dir: string;
  readonly #image: Image;
  readonly #services: Readonly<Record<string, Service>>;
  readonly #running = new Map<string, ChildProcess>();
  /** Interfaces have short names. */
  readonly #id = `mm${process.pid}`;

  constructor(dir: string, image: Image, services: Readonly<Record<string, Service>>) {
    needRoot('a network between containers');
    for (const tool of ['bwrap', 'ip'] as const) needTool(tool);
    this.#dir = dir;
    this.#image = image;
    this.#services = services;
    // An engine makes these places, too.
    for (const folder of ['proc', 'dev']) mkdirSync(join(image.root, folder), { recursive: true });
    writeFileSync(join(image.root, 'etc/hosts'), '');
    this.#connect();
  }

  /** Starts all services, with their output in `<dir>/<name>.log`. */
  start(): void {
    for (const [name, { command }] of Object.entries(this.#services)) {
      const [program = '', ...args] = this.#inside(name, [...this.#image.entrypoint, ...command]);
      this.#running.set(name, spawn(program, args, { stdio: 'ignore' }));
    }
  }

  /** Runs a command beside a service, like `docker compose exec`. */
  exec(
    name: string,
    command: readonly string[],
    input = '',
  ): { readonly status: number | null; readonly stdout: string } {
    const [program = '', ...args] = this.#inside(name, command);
    const { status, stdout, stderr } = spawnSync(program, args, { input, encoding: 'utf8' });
    return { status, stdout: `${stdout}${stderr}` };
  }

  async stop(): Promise<void> {
    for (const child of this.#running.values()) child.kill('SIGKILL');
    await Promise.all(
      [...this.#running.values()].map((child) => child.exitCode ?? child.signalCode ?? once(child, 'exit')),
    );
    for (const name of [...this.#networks(), this.#id]) spawnSync('ip', ['netns', 'delete', name]);
  }

  #inside(name: string, command: readonly string[]): string[] {
    const { environment, volumes } = this.#services[name] ?? { environment: {}, volumes: [] };
    const env = [...this.#image.env, ...Object.entries(environment).map((pair) => pair.join('='))];
    const kept = volumes.flatMap(({ target }) => {
      const volume = join(this.#dir, `${name}-volume`);
      mkdirSync(volume, { recursive: true });
      return ['--bind', volume, target];
    });
    return [
      ...['ip', 'netns', 'exec', this.#networkOf(name)],
      ...['bwrap', '--die-with-parent', '--unshare-user', '--uid', '1000', '--gid', '1000', '--clearenv'],
      ...['--ro-bind', this.#image.root, '/', '--proc', '/proc', '--dev', '/dev', '--tmpfs', '/tmp'],
      ...['--ro-bind', join(this.#dir, 'hosts'), '/etc/hosts', ...kept],
      ...env.flatMap((pair) => ['--setenv', pair.slice(0, pair.indexOf('=')), pair.slice(pair.indexOf('=') + 1)]),
      ...['--', ...command],
    ];
  }

  /**
   * Gives each service a network namespace that is connected to one bridge. That has a namespace too: Chromium aborts
   * the requests of other tests whenever the interfaces of the host change.
   */
  #connect(): void {
    const ip = (...args: readonly string[]) => runProgram('ip', args);
    const atBridge = (...args: readonly string[]) => ip('-n', this.#id, ...args);
    ip('netns', 'add', this.#id);
    atBridge('link', 'add', this.#id, 'type', 'bridge');
    atBridge('link', 'set', this.#id, 'up');
    const hosts = Object.keys(this.#services).map((name, i) => {
      const [network, link, address] = [this.#networkOf(name), `${this.#id}-${i}`, `10.78.0.${i + 1}`];
      ip('netns', 'add', network);
      atBridge('link', 'add', link, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', network);
      atBridge('link', 'set', link, 'master', this.#id, 'up');
      ip('-n', network, 'address', 'add', `${address}/24`, 'dev', 'eth0');
      for (const each of ['lo', 'eth0']) ip('-n', network, 'link', 'set', each, 'up');
      return `${address} ${name}\n`;
    });
    writeFileSync(join(this.#dir, 'hosts'), ['127.0.0.1 localhost\n', ...hosts].join(''));
  }

  #networks(): readonly string[] {
    return Object.keys(this.#services).map((name) => this.#networkOf(name));
  }

  #networkOf(name: string): string {
    return `${this.#id}-${name}`;
  }
}
