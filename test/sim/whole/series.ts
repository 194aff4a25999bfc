import { runAll } from './pool.ts';
import { isClean } from './summary.ts';

export interface SeedResult {
  readonly seed: number;
  /** Violations by kind. */
  readonly counts: Readonly<Record<string, number>>;
}

export interface SeriesOptions {
  readonly wanted: readonly number[];
  /** Seeds that have not started by then are skipped, which counts as a failure, because they prove nothing. */
  readonly minutes: number;
  readonly worker: URL;
  /** Further options of each job. */
  readonly job?: object;
}

export interface Series<R> {
  readonly results: readonly R[];
  /** By seed. */
  readonly failed: readonly R[];
  /** Whether every seed was run. */
  readonly isWhole: boolean;
}

/** Runs seeds on all cores and shows the progress. */
export async function runSeries<R extends SeedResult>(options: SeriesOptions): Promise<Series<R>> {
  const { wanted, minutes, worker, job = {} } = options;
  const until = performance.now() + minutes * 60_000;
  const results: R[] = [];
  const open = wanted.values();
  await runAll(
    () => {
      const seed = performance.now() < until ? open.next().value : undefined;
      return seed === undefined ? undefined : { ...job, seed };
    },
    (result: R) => {
      results.push(result);
      // At once, because a long series is often interrupted.
      if (!isClean(result)) {
        progress('');
        process.stderr.write(`seed ${result.seed} failed\n`);
      }
      progress(`${results.length}/${wanted.length} seeds, ${results.filter((each) => !isClean(each)).length} failed`);
    },
    worker,
  );
  progress('');
  const isWhole = results.length === wanted.length;
  if (!isWhole) {
    process.stderr.write(`only ${results.length} of ${wanted.length} seeds were run within ${minutes} minutes\n`);
  }
  const failed = results.filter((each) => !isClean(each)).sort((a, b) => a.seed - b.seed);
  return { results, failed, isWhole };
}

/** Updates a progress line; does nothing without a terminal. */
export function progress(text: string): void {
  if (process.stderr.isTTY) process.stderr.write(`\r\u001b[K${text}`);
}
