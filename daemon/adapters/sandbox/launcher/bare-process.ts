import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { MeshError } from '#protocols/errors.ts';
import type { BubblewrapEnd, BubblewrapHandlers } from '../shared/bubblewrap.ts';
import type { BubblewrapLimits } from '../shared/bubblewrap-args.ts';
import { findMarkedPids, killNow, killOrphans, SANDBOX_MARK, terminate } from '../shared/orphans.ts';
import { type ExceededLimit, watchProcesses } from '../shared/watch.ts';

export interface BareProcessOptions {
  readonly env: Readonly<Record<string, string>>;
  readonly workDir: string;
  readonly limits: BubblewrapLimits;
  /** User to switch to; only set for root. */
  readonly user: number | undefined;
  /** Unique to the job, to find everything that it starts. */
  readonly mark: string;
}

/**
 * Sets the kernel's limits for each process, then starts the job in its own process group. Descriptor 3 closes when the
 * node ends, however that ends, and then the whole group is killed.
 */
const SCRIPT = `
ulimit -c 0; ulimit -d "$1"; ulimit -f "$2"; ulimit -n "$3"
(read -r _ <&3; kill -KILL 0) &
exec nice -n 10 bash "$CONFIG_DIR/container.sh" 3<&-`;
/**
 * How long to wait for the output to close: a process that left both the group and the marked environment may keep it
 * open.
 */
const DRAIN_TIMEOUT_MS = 1_000;

/**
 * Runs a job without a sandbox, on machines that have no bubblewrap. The job has all permissions of its user, so this is
 * only for runs that were requested on this node. Like a sandbox, it ends together with everything it started.
 */
export class BareProcess {
  /** @throws MeshError `sandbox-missing` if there is no bash */
  readonly ended: Promise<BubblewrapEnd>;
  readonly #child: ChildProcess;
  readonly #mark: string;
  #isKilled = false;
  #exceededLimit: ExceededLimit | undefined;

  constructor(
    { env, workDir, limits, user, mark }: BareProcessOptions,
    { onOutput }: Pick<BubblewrapHandlers, 'onOutput'>,
  ) {
    this.#mark = mark;
    const ulimits = [limits.memoryBytes / 1_024, limits.fileBytes / 1_024, limits.openFiles];
    const child = spawn('bash', ['-c', SCRIPT, 'bash', ...ulimits.map((value) => String(Math.floor(value)))], {
      env: { ...env, [SANDBOX_MARK]: mark },
      cwd: workDir,
      detached: true,
      stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
      ...(user !== undefined && { uid: user, gid: user }),
    });
    this.#child = child;
    // Ignored: if a stream breaks, the exit of the process gives the reason.
    for (const stream of child.stdio) stream?.on('error', () => {});
    for (const stream of [child.stdout, child.stderr]) stream?.on('data', onOutput);
    const stopWatch = watchProcesses(
      () => findMarkedPids(mark),
      limits,
      (exceededLimit) => {
        this.#exceededLimit = exceededLimit;
        this.kill();
      },
    );
    this.ended = new Promise((resolve, reject) => {
      child.on('error', (error) => {
        stopWatch();
        const fix = 'Install bash, and check that this user can run it.';
        reject(new MeshError('sandbox-missing', { problem: error.message }, { cause: error, fix }));
      });
      child.on('exit', (code) => {
        stopWatch();
        const exitCode = this.#isKilled ? null : code;
        const end = { exitCode, hasRun: true, ...(this.#exceededLimit && { over: this.#exceededLimit }) };
        // The next job in the workspace must have it to itself.
        Promise.all([this.#killRemaining(), once(child, 'close')]).then(() => resolve(end), reject);
      });
    });
  }

  /** Sends SIGTERM to the job, but not to the processes it started, as Kubernetes does with a container. */
  async askToEnd(): Promise<void> {
    if (this.#child.pid !== undefined) terminate(this.#child.pid);
  }

  kill(): void {
    this.#isKilled = true;
    if (this.#child.pid !== undefined) killNow(-this.#child.pid);
  }

  /** Kills the processes that the job left running, inside and outside its process group. */
  async #killRemaining(): Promise<void> {
    if (this.#child.pid !== undefined) killNow(-this.#child.pid);
    await killOrphans(this.#mark);
    setTimeout(() => {
      for (const stream of this.#child.stdio) stream?.destroy();
    }, DRAIN_TIMEOUT_MS).unref();
  }
}
