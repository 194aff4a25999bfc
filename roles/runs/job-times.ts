import type { JobName, ObservedJob } from '../ports/runs/jobs.ts';
import type { Runtime } from '../ports/runtime.ts';

/** Measures how long each job has been in its state, by this node's own clock. */
export class JobTimes {
  readonly #runtime: Pick<Runtime, 'monotonic'>;
  #seen = new Map<JobName, { readonly as: string; readonly at: number }>();

  constructor({ runtime }: { readonly runtime: Pick<Runtime, 'monotonic'> }) {
    this.#runtime = runtime;
  }

  observe(jobs: readonly ObservedJob[]): void {
    const previous = this.#seen;
    this.#seen = new Map(
      jobs.map(({ name, state, problem }) => {
        const as = `${state} ${problem?.reason}`;
        const known = previous.get(name);
        return [name, known?.as === as ? known : { as, at: this.#runtime.monotonic() }];
      }),
    );
  }

  /** Milliseconds; 0 for an unknown job. */
  timeInState(name: JobName): number {
    const seen = this.#seen.get(name);
    return seen === undefined ? 0 : this.#runtime.monotonic() - seen.at;
  }
}
