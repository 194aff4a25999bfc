import { sumBy } from '#lib/sum.ts';
import type { EffectHistory, FactOf } from '../tables/event-history.ts';

/** Returns the effects outside the mesh that the records about one slot describe. */
export function foldEffects(
  intents: readonly FactOf<'intended'>[],
  reports: readonly FactOf<'effect'>[],
): EffectHistory[] {
  const keys = new Set([...intents, ...reports].map(({ record }) => record.key));
  return [...keys].flatMap((key) => {
    const hasKey = ({ record }: FactOf<'intended'> | FactOf<'effect'>) => record.key === key;
    return foldEffect(intents.filter(hasKey), reports.filter(hasKey));
  });
}

function foldEffect(intents: readonly FactOf<'intended'>[], reports: readonly FactOf<'effect'>[]): EffectHistory[] {
  const first = intents[0] ?? reports[0];
  if (first === undefined) return [];
  const { key, kind, target } = first.record;
  // Across nodes, wall clocks determine the order. It is only used for display.
  const done = reports.toSorted(compareByTime).at(-1);
  const effect = {
    key,
    kind,
    target,
    intended: intents.toSorted(compareByTime).map(({ record, position }) => ({ by: position.origin, at: record.at })),
    removed: sumBy(reports, ({ record }) => record.removed),
    ...(done && { done: { by: done.position.origin, at: done.record.at, ref: done.record.ref } }),
  };
  return [effect];
}

interface TimedFact {
  readonly record: { readonly at: number };
}

function compareByTime(a: TimedFact, b: TimedFact): number {
  return a.record.at - b.record.at;
}
