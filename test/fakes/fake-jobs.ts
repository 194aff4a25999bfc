import { MeshError } from '../../protocols/errors.ts';
import type { JobName, JobSpec, Jobs, ObservedJob } from '../../roles/ports/runs/jobs.ts';

interface FakeJob {
  readonly order: JobSpec;
  readonly seen: ObservedJob;
  readonly output: string;
}

/**
 * Runs jobs in memory, and outlives the nodes that create them. A job does what its `container.sh` says. Supported are
 * `echo TEXT`, `echo TEXT > "$LEFT_FILE"`, `sleep 600` (works until it is removed) and `exit N`.
 */
export class FakeJobs implements Jobs {
  readonly #jobs = new Map<JobName, FakeJob>();
  readonly #listeners: (() => void)[] = [];
  readonly #isBusy: boolean;
  /** All jobs that were actually created, in order. */
  readonly made: JobSpec[] = [];
  /** `create` throws this while it is set. */
  refusal: MeshError | undefined;
  isKnown = true;

  /** @param isBusy jobs start automatically, not only through `work` */
  constructor({ isBusy = false } = {}) {
    this.#isBusy = isBusy;
  }

  list(): readonly ObservedJob[] | undefined {
    return this.isKnown ? [...this.#jobs.values()].map(({ seen }) => seen) : undefined;
  }

  onChange(listener: () => void): void {
    this.#listeners.push(listener);
  }

  async create(order: JobSpec): Promise<void> {
    if (this.refusal) throw this.refusal;
    if (this.#jobs.has(order.name)) return;
    this.made.push(order);
    const { name, run, attempt } = order;
    this.#jobs.set(name, { order, output: '', seen: { name, run, attempt, state: 'pending' } });
    this.tell();
    if (this.#isBusy) setImmediate(() => this.#jobs.has(name) && this.work(name));
  }

  async remove(name: JobName): Promise<void> {
    if (this.#jobs.delete(name)) this.tell();
  }

  async *output(
    name: JobName,
    { follow, signal }: { readonly follow: boolean; readonly signal: AbortSignal },
  ): AsyncIterable<string> {
    for (let read = 0; !signal.aborted;) {
      const change = new Promise<void>((resolve) => {
        this.onChange(resolve);
        signal.addEventListener('abort', () => resolve(), { once: true });
      });
      const job = this.#jobs.get(name);
      if (job === undefined) throw new MeshError('not-found', { what: 'job', id: name });
      if (job.output.length > read) yield job.output.slice(read);
      read = job.output.length;
      if (!follow || job.seen.state === 'succeeded' || job.seen.state === 'failed') return;
      await change;
    }
  }

  /** Runs the job's `container.sh`. */
  work(name: JobName): void {
    const script = this.#jobs.get(name)?.order.files['container.sh'] ?? '';
    this.become(name, { state: 'running' });
    for (const line of script.split('\n')) {
      const [, command = '', rest = ''] = /^(\w+) ?(.*)$/.exec(line) ?? [];
      const [, left] = /^(.*) > "\$LEFT_FILE"$/.exec(rest) ?? [];
      if (command === 'sleep' && Number(rest) > 60) return;
      if (command === 'exit') this.become(name, endOf(Number(rest)));
      if (left !== undefined) this.become(name, { left });
      else if (command === 'echo') this.#say(name, `${rest}\n`);
    }
  }

  /** Changes what the host reports about a job. */
  become(name: JobName, fields: Partial<ObservedJob>): void {
    const job = this.#of(name);
    this.#jobs.set(name, { ...job, seen: { ...job.seen, ...fields } });
    this.tell();
  }

  #say(name: JobName, text: string): void {
    const job = this.#of(name);
    this.#jobs.set(name, { ...job, output: job.output + text });
  }

  tell(): void {
    for (const listener of this.#listeners) listener();
  }

  #of(name: JobName): FakeJob {
    const job = this.#jobs.get(name);
    if (job === undefined) throw new TypeError(`there is no job ${name}`);
    return job;
  }
}

function endOf(exitCode: number): Partial<ObservedJob> {
  if (exitCode === 0) return { state: 'succeeded', exitCode };
  return {
    state: 'failed',
    exitCode,
    problem: { reason: 'exit', message: `The agent exited with code ${exitCode}.` },
  };
}
