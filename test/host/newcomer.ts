import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdirSync } from 'node:fs';
import { delimiter, join, sep } from 'node:path';
import { waitFor } from '../support/wait-for.ts';

/**
 * Variables that a new user's shell has too: identity and access to a registry, but nothing that npm passed to this
 * process.
 */
const KEPT = [
  ...['HOME', 'USER', 'LOGNAME', 'LANG', 'SSL_CERT_FILE', 'NODE_EXTRA_CA_CERTS'],
  ...['http_proxy', 'https_proxy', 'no_proxy', 'HTTP_PROXY', 'HTTPS_PROXY', 'NO_PROXY'],
  ...['npm_config_cache', 'npm_config_userconfig', 'npm_config_registry'],
];

export interface Newcomer {
  readonly env: Readonly<Record<string, string>>;
  /** Folder for temporary files of only these programs. */
  readonly tmp: string;
}

/**
 * Returns the environment of a new user's shell: PATH leads to the system's Node, and packages come from npm's cache if
 * possible.
 */
export function newcomer(dir: string): Newcomer {
  const tmp = join(dir, 'tmp');
  const run = join(dir, 'run');
  for (const folder of [tmp, run]) mkdirSync(folder, { recursive: true, mode: 0o700 });
  const kept = KEPT.flatMap((name) => (process.env[name] === undefined ? [] : [[name, process.env[name]] as const]));
  const path = (process.env.PATH ?? '').split(delimiter).filter((folder) => !folder.includes(`node_modules${sep}.bin`));
  const env = { PATH: path.join(delimiter), TMPDIR: tmp, XDG_RUNTIME_DIR: run, npm_config_prefer_offline: 'true' };
  for (const tool of ['node', 'npm']) {
    const found = path.some((folder) => existsSync(join(folder, tool)));
    assert.ok(found, `this test needs ${tool} in PATH`);
  }
  return { env: { ...Object.fromEntries(kept), ...env }, tmp };
}

export interface Answered {
  readonly status: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs a complete command line as typed. */
export function typed(line: string, { env }: Newcomer, cwd: string): Answered {
  return spawnSync('sh', ['-c', line], { cwd, env, encoding: 'utf8', maxBuffer: 64 * 1024 * 1024 });
}

export interface Running {
  stdout(): string;
  stderr(): string;
  /** Resolves when this appears in the output; rejects if the program ends before. */
  says(what: RegExp, deadlineMs: number): Promise<void>;
  /** Sends the signal to the whole foreground group, as a terminal does. Resolves with exit code and signal. */
  ctrlC(): Promise<readonly [code: number | null, signal: NodeJS.Signals | null]>;
  /** Resolves with the exit code when the program has ended. */
  exitCode(): Promise<number | null>;
  /** Cleans up after a failed test. */
  kill(): void;
}

/** Starts a program in the foreground of its own terminal, without input. */
export function startTyped(command: string, args: readonly string[], { env }: Newcomer, cwd: string): Running {
  const child = spawn(command, args, { cwd, env, detached: true, stdio: ['ignore', 'pipe', 'pipe'] });
  const text = { stdout: '', stderr: '' };
  for (const name of ['stdout', 'stderr'] as const) {
    child[name].setEncoding('utf8').on('data', (more: string) => {
      text[name] += more;
    });
  }
  const closed = once(child, 'close');
  const signalAll = (signal: NodeJS.Signals) => {
    if (child.pid !== undefined && child.exitCode === null && child.signalCode === null)
      process.kill(-child.pid, signal);
  };
  return {
    stdout: () => text.stdout,
    stderr: () => text.stderr,
    says: async (what, deadlineMs) => {
      const early = closed.then(([code]) => assert.fail(`it ended with ${code}:\n${text.stdout}${text.stderr}`));
      await Promise.race([waitFor(`${what}`, () => what.test(text.stdout), deadlineMs), early]);
    },
    ctrlC: async () => {
      signalAll('SIGINT');
      const [code, signal] = await closed;
      return [code, signal];
    },
    exitCode: async () => (await closed)[0],
    kill: () => signalAll('SIGKILL'),
  };
}
