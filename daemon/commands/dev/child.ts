import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync } from 'node:fs';
import { readFile } from 'node:fs/promises';

export interface ChildOptions {
  readonly name: string;
  readonly configFile: string;
  readonly logFile: string;
  /** Added to this process's environment. */
  readonly env?: Readonly<Record<string, string>>;
}

export interface Child {
  readonly name: string;
  readonly pid: number;
  /** Exit code, or the signal that ended it. */
  readonly exited: Promise<number | string>;
  signal(signal: NodeJS.Signals): void;
}

/** Command that starts a daemon, with the same interpreter, flags and entry point as this process. */
export interface Launcher {
  readonly command: string;
  readonly args: readonly string[];
}

/**
 * Environment for daemon processes, because glibc reads it before any of our code runs. By default, glibc keeps a heap
 * for almost every thread, and the threads of LevelDB and libuv leave theirs fragmented: 65 MiB more under load, at the
 * same speed on two cores. After it has freed one large buffer, it also keeps the memory of all later ones, unless the
 * threshold is fixed. Other C libraries ignore these variables.
 */
export const ALLOCATOR = { MALLOC_ARENA_MAX: '1', MALLOC_MMAP_THRESHOLD_: '131072' } as const;

export function currentLauncher(): Launcher {
  return { command: process.execPath, args: [...process.execArgv, process.argv[1] ?? ''] };
}

/**
 * Starts `mindmesh run` in a separate process. It leads its own process group, so that Ctrl-C in the terminal reaches
 * only the parent, which then stops its children in order. It also holds a channel to the parent, so that it exits if
 * the parent is killed.
 */
export function startChild(launcher: Launcher, options: ChildOptions): Child {
  const log = openSync(options.logFile, 'a', 0o600);
  const child = spawn(launcher.command, [...launcher.args, 'run', '--config', options.configFile], {
    detached: true,
    stdio: ['ignore', log, log, 'ipc'],
    env: { ...ALLOCATOR, ...process.env, ...options.env },
  });
  closeSync(log);
  return {
    name: options.name,
    pid: child.pid ?? -1,
    exited: waitForExit(child),
    signal: (signal) => {
      child.kill(signal);
    },
  };
}

async function waitForExit(child: ChildProcess): Promise<number | string> {
  const [code, signal] = await once(child, 'exit');
  return code ?? signal;
}

/** Returns the last lines of a child's log, which show why it did not start. */
export async function readLogTail(file: string, lines = 15): Promise<string> {
  const text = await readFile(file, 'utf8').catch(() => '');
  return text.trimEnd().split('\n').slice(-lines).join('\n');
}
