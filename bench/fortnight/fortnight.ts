import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { daemonOfRelease } from '../../scripts/rigs/surface/daemon-of-release.ts';
import { SEED } from '../../test/support/seeded-data.ts';
import type { BenchOptions } from '../options.ts';
import { planFortnight } from './plan.ts';
import { replay, type Tally } from './replay.ts';

export interface FortnightReport {
  readonly case: 'fortnight';
  readonly seed: number;
  /** The number of acts of each kind. */
  readonly acts: Readonly<Record<string, number>>;
  readonly plain: Tally;
  /** With `reviews.once`. */
  readonly once: Tally;
  readonly release?: Tally & { readonly name: string };
  readonly failures: readonly string[];
}

const REVIEW_ONCE = { '.mindmesh.yaml': 'reviews:\n  once: true\n' };

/** Replays two generated weeks of a project through new installs. `events` limits the number of acts. */
export async function runFortnight({
  events,
  against,
}: Pick<BenchOptions, 'events' | 'against'>): Promise<FortnightReport> {
  const acts = planFortnight(SEED).slice(0, events || undefined);
  const daemon = await releasedDaemon();
  // The replays mostly wait for their nodes, so they run side by side.
  const [plain, once, release] = await Promise.all([
    replay(acts, daemon),
    replay(acts, daemon, REVIEW_ONCE),
    against && daemonOfRelease(against).then(async (old) => ({ name: against, ...(await replay(acts, old)) })),
  ]);
  const counts = [...Map.groupBy(acts, ({ kind }) => kind)].map(([kind, all]) => [kind, all.length]);
  const failures = Object.entries({ plain, once }).flatMap(([variant, { flaws, refusedCalls }]) => [
    ...Object.keys(flaws).flatMap((pull) => (flaws[pull] ? [] : `${variant}: the flaw of ${pull} was not posted`)),
    ...(refusedCalls > 0 ? [`${variant}: the allowance for external contributors refused ${refusedCalls} calls`] : []),
  ]);
  return { case: 'fortnight', seed: SEED, acts: Object.fromEntries(counts), plain, once, release, failures };
}
