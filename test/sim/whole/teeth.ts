import { runAll } from './pool.ts';
import type { SeedResult } from './series.ts';
import { isClean } from './summary.ts';

export interface Teeth<P extends string> {
  readonly planted: number;
  readonly caught: number;
  /** The lowest seed that detected each bug; undetected bugs are missing. */
  readonly seeds: Readonly<Partial<Record<P, number>>>;
}

export interface TeethOptions<P extends string> {
  readonly from: number;
  /** Number of seeds to try for each bug. */
  readonly seeds: number;
  readonly plants: readonly P[];
  /** The seed to try first for a bug, if it is among those to try. */
  readonly likely?: Partial<Record<P, number>>;
  /** Runs a job. */
  readonly worker: URL;
  /** Further options of each job. */
  readonly job?: object;
}

/** Builds each bug into the nodes and searches for the first seed that detects it. */
export async function bite<P extends string>(
  { from, seeds: tries, plants, likely = {}, worker, job = {} }: TeethOptions<P>,
  tell: (plant: P, seed: number) => void,
): Promise<Teeth<P>> {
  const seeds = new Map<P, number>();
  const all = Array.from({ length: tries }, (_, i) => from + i);
  const seedsOf = (plant: P) => all.toSorted((a, b) => Number(b === likely[plant]) - Number(a === likely[plant]));
  const jobs = jobsOf(plants, seedsOf, (plant) => seeds.has(plant));
  await runAll(
    () => {
      const next = jobs.next();
      return next.done ? undefined : { ...job, ...next.value };
    },
    (result: SeedResult, { plant }) => {
      if (isClean(result)) return;
      seeds.set(plant, Math.min(result.seed, seeds.get(plant) ?? Number.POSITIVE_INFINITY));
      tell(plant, result.seed);
    },
    worker,
  );
  return { planted: plants.length, caught: seeds.size, seeds: Object.fromEntries(seeds) as Teeth<P>['seeds'] };
}

/** Takes the bugs in turn, so that no core tries a second seed for a bug that the first is about to detect. */
function* jobsOf<P>(plants: readonly P[], seedsOf: (plant: P) => readonly number[], isCaught: (plant: P) => boolean) {
  const jobs = plants.flatMap((plant) => seedsOf(plant).map((seed, turn) => ({ seed, plant, turn })));
  for (const { seed, plant } of jobs.sort((a, b) => a.turn - b.turn)) if (!isCaught(plant)) yield { seed, plant };
}
