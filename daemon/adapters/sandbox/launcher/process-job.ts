import { errorMessage } from '#protocols/errors.ts';
import type { JobSpec, ObservedJob } from '#roles/ports/runs/jobs.ts';
import { Bubblewrap } from '../shared/bubblewrap.ts';
import type { SandboxPaths } from '../shared/bubblewrap-args.ts';
import { Tail } from '../shared/tail.ts';
import { BareProcess } from './bare-process.ts';
import { buildBareEnv, buildJobArgs, buildJobCommand } from './job-args.ts';
import { type JobDirectories, readResultFile } from './job-directories.ts';
import { describeJobEnd, type JobLimits, type KillReason } from './job-end.ts';
import type { JobOutput } from './job-output.ts';

export interface ProcessJobOptions {
  readonly order: JobSpec;
  readonly folders: JobDirectories;
  readonly fromSecrets: Readonly<Record<string, string>>;
  /** Absent: the job runs without a sandbox. */
  readonly places: SandboxPaths | undefined;
  readonly bounds: JobLimits;
  readonly user: number | undefined;
  /** Shared by all jobs of this node. */
  readonly mark: string;
}

/** Enough for the output of a job that could not be started. */
const OUTPUT_TAIL_BYTES = 4_096;
const MAX_OPEN_FILES = 16_384;
/** Limit for one file: packs of a large repository, disk images of tests. */
const MAX_FILE_BYTES = 16 * 2 ** 30;

/**
 * Time for an agent to stop, and to commit and push its work. Shorter than the limit for one step of a node's shutdown
 * (lifecycle.ts).
 */
const GRACE_PERIOD_MS = 20_000;

/** A running job. */
export class ProcessJob {
  /** Resolves with the job's final state; never rejects. */
  readonly ended: Promise<Partial<ObservedJob>>;
  readonly #process: Pick<Bubblewrap, 'ended' | 'askToEnd' | 'kill'>;
  readonly #bounds: JobLimits;
  readonly #outputTail = new Tail(OUTPUT_TAIL_BYTES);
  #killReason: KillReason | undefined;
  #graceTimer: NodeJS.Timeout | undefined;
  #hasEnded = false;

  constructor(options: ProcessJobOptions, { output }: { readonly output: JobOutput }) {
    const { order, folders, bounds } = options;
    this.#bounds = bounds;
    this.#process = startProcess(options, (chunk) => this.#onOutput(chunk, output));
    const deadline = setTimeout(() => this.#terminate('deadline'), order.deadlineMs);
    this.ended = this.#awaitOutcome(folders).finally(() => {
      this.#hasEnded = true;
      clearTimeout(deadline);
      clearTimeout(this.#graceTimer);
    });
  }

  /** Ends the job and everything it started, once it has saved its work. */
  end(): void {
    if (this.#hasEnded || this.#graceTimer !== undefined) return;
    this.#graceTimer = setTimeout(() => this.#process.kill(), GRACE_PERIOD_MS);
    void this.#process.askToEnd();
  }

  #onOutput(chunk: Buffer, output: JobOutput): void {
    if (this.#killReason === 'output') return;
    output.write(chunk);
    this.#outputTail.add(chunk);
    if (output.bytes > this.#bounds.outputBytes) this.#terminate('output');
  }

  #terminate(reason: KillReason): void {
    this.#killReason ??= reason;
    this.end();
  }

  async #awaitOutcome(folders: JobDirectories): Promise<Partial<ObservedJob>> {
    try {
      const end = await this.#process.ended;
      const left = await readResultFile(folders);
      const outcome = describeJobEnd(end, {
        cut: this.#killReason,
        bounds: this.#bounds,
        outputEnd: this.#outputTail.text(),
      });
      return { ...outcome, left };
    } catch (error) {
      return { state: 'failed', problem: { reason: 'unplaceable', message: errorMessage(error) } };
    }
  }
}

function startProcess(
  options: ProcessJobOptions,
  onOutput: (chunk: Buffer) => void,
): Pick<Bubblewrap, 'ended' | 'askToEnd' | 'kill'> {
  const { order, folders, places, bounds, user, mark } = options;
  const limits = { ...bounds, fileBytes: MAX_FILE_BYTES, openFiles: MAX_OPEN_FILES };
  if (places === undefined) {
    const jobMark = `${mark}/${order.name}`;
    return new BareProcess(
      { env: buildBareEnv(options), workDir: folders.workspace, limits, user, mark: jobMark },
      { onOutput },
    );
  }
  const args = buildJobArgs({ ...options, places });
  return new Bubblewrap({ args, command: buildJobCommand(limits, user, places), limits, mark }, { onOutput });
}
