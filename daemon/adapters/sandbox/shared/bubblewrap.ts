import { type ChildProcess, spawn } from 'node:child_process';
import { Socket } from 'node:net';
import type { Readable, Writable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { MeshError } from '#protocols/errors.ts';
import {
  ARGS_FD,
  type BubblewrapLimits,
  GO,
  GROUP,
  GROUP_FD,
  HOSTS,
  HOSTS_FD,
  INPUT_FD,
  PASSWD,
  PASSWD_FD,
  STATUS_FD,
} from './bubblewrap-args.ts';
import { killNow, listChildPids, SANDBOX_MARK, terminate } from './orphans.ts';
import { type ExceededLimit, trackNamespace, watchProcesses } from './watch.ts';

export interface BubblewrapOptions {
  /** Arguments of `choom`, from `buildCommandArgs`. */
  readonly command: readonly string[];
  /**
   * Arguments of bubblewrap, from `buildBubblewrapArgs`. Passed through a pipe, so that the process list does not show
   * them.
   */
  readonly args: readonly string[];
  readonly limits: BubblewrapLimits;
  /** Lets `killOrphans` find leftover processes. */
  readonly mark?: string;
  /** Directories to search for bubblewrap, choom, prlimit and setpriv, separated by colons. Default: the system's. */
  readonly programs?: string;
  /** Output of another child process, which becomes the standard input without passing through this process. */
  readonly input?: Readable;
}

export interface BubblewrapHandlers {
  onOutput(chunk: Buffer): void;
  /** Called when `SandboxCommand.before` has succeeded, and the command starts. */
  onPrepared?(): void;
  /** Receives the output of the last command inside (`SandboxCommand.after`). */
  onReport?(chunk: Buffer): void;
}

export interface BubblewrapEnd {
  /** Exit code of the command; null if the sandbox was killed. */
  readonly exitCode: number | null;
  /** False if the sandbox could not be set up. The output then gives the reason. */
  readonly hasRun: boolean;
  /** Whether `SandboxCommand.before` has succeeded. */
  readonly isPrepared?: boolean;
  /** The limit that the command exceeded, for which it was killed. */
  readonly over?: ExceededLimit;
}

const SYSTEM_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/**
 * Runs a command, and everything it starts, in bubblewrap. https://github.com/containers/bubblewrap
 * The sandbox ends with this process, however that ends. It shares the machine's kernel, so code from untrusted
 * authors must not run in it (T6).
 */
export class Bubblewrap {
  /** @throws MeshError `sandbox-missing` if a program is missing */
  readonly ended: Promise<BubblewrapEnd>;
  readonly #child: ChildProcess;
  readonly #limits: BubblewrapLimits;
  /** First process of the sandbox's pid namespace, by its pid outside of it. */
  #firstPid: number | undefined;
  #hasRun = false;
  #isPrepared = false;
  #isKilled = false;
  #exceededLimit: ExceededLimit | undefined;
  #stopWatch = () => {};

  constructor(
    { command, args, limits, mark = '', programs = SYSTEM_PATH, input }: BubblewrapOptions,
    handlers: BubblewrapHandlers,
  ) {
    this.#limits = limits;
    const child = spawn('choom', command, {
      env: { PATH: programs, [SANDBOX_MARK]: mark },
      cwd: '/',
      // In a session of its own, the command has no terminal to type into.
      detached: true,
      stdio: [input ?? 'ignore', 'pipe', 'pipe', 'pipe', 'pipe', 'pipe', 'pipe', 'pipe', 'pipe'],
    });
    this.#child = child;
    // The writer then ends when the sandbox does.
    input?.destroy();
    // Ignored: if the process ends before it has read everything, its exit gives the reason.
    for (const stream of child.stdio) stream?.on('error', () => {});
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', (chunk: Buffer) => handlers.onOutput(chunk));
    child.stdio[STATUS_FD]?.on('data', (chunk: Buffer) => this.#readStatus(String(chunk)));
    getStream(child, INPUT_FD)?.once('data', () => {
      this.#start();
      getStream(child, INPUT_FD)?.on('data', (chunk: Buffer) => {
        if (!this.#isPrepared) handlers.onPrepared?.();
        handlers.onReport?.(this.#isPrepared ? chunk : chunk.subarray(1));
        this.#isPrepared = true;
      });
    });
    feed(child, ARGS_FD, [args.map((arg) => `${arg}\0`).join('')]);
    feed(child, PASSWD_FD, [PASSWD]);
    feed(child, GROUP_FD, [GROUP]);
    feed(child, HOSTS_FD, [HOSTS]);
    this.ended = new Promise((resolve, reject) => {
      child.on('error', (error) => {
        this.#stopWatch();
        reject(new MeshError('sandbox-missing', { problem: error.message }, { cause: error }));
      });
      child.on('close', (code) => {
        this.#stopWatch();
        const exitCode = this.#isKilled ? null : code;
        const over = this.#exceededLimit;
        resolve({ exitCode, hasRun: this.#hasRun, isPrepared: this.#isPrepared, ...(over && { over }) });
      });
    });
  }

  /** Sends SIGTERM to the command, but not to the processes it started, as Kubernetes does with a container. */
  async askToEnd(): Promise<void> {
    const children = this.#firstPid === undefined ? [] : await listChildPids(this.#firstPid);
    for (const pid of children) terminate(pid);
    // The command has not started yet.
    if (children.length === 0) this.kill();
  }

  /**
   * Kills the whole pid namespace (`--die-with-parent`), including processes that moved to another session or group.
   */
  kill(): void {
    const { pid } = this.#child;
    this.#isKilled = true;
    if (pid !== undefined) killNow(-pid);
  }

  /** Starts the command. The first process inside is running by now, and ends with this one. */
  #start(): void {
    getStream(this.#child, INPUT_FD)?.end(this.#isKilled ? '' : `${GO}\n`);
  }

  /**
   * Reads the status of bubblewrap, one JSON object per line. The first names the process inside, the last its exit
   * code.
   */
  #readStatus(status: string): void {
    // bubblewrap reports an exit code only for a command that has started.
    this.#hasRun ||= status.includes('"exit-code"');
    const pid = Number(/"child-pid":\s*(\d+)/.exec(status)?.[1]);
    if (this.#firstPid !== undefined || !(pid > 0)) return;
    this.#firstPid = pid;
    this.#stopWatch = watchProcesses(trackNamespace(pid), this.#limits, (exceededLimit) => {
      this.#exceededLimit = exceededLimit;
      this.kill();
    });
  }
}

function feed(child: ChildProcess, descriptor: number, source: Iterable<string>): void {
  const stream = getStream(child, descriptor);
  if (stream !== undefined) void pipeline(source, stream).catch(() => {});
}

function getStream(child: ChildProcess, descriptor: number): Writable | undefined {
  const stream = child.stdio[descriptor];
  return stream instanceof Socket ? stream : undefined;
}
