import type { FactOf, TaskEffect } from '../tables/event-history.ts';

/** Returns the effects outside the mesh that the records about one slot describe. */
export function foldEffects(
  intents: readonly FactOf<'intended'>[],
  reports: readonly FactOf<'effect'>[],
): TaskEffect[] {
  const keys = new Set([...intents, ...reports].map(({ record }) => record.key));
  return [...keys].flatMap((key) => {
    const isOfKey = ({ record }: FactOf<'intended'> | FactOf<'effect'>) => record.key === key;
    return foldEffect(intents.filter(isOfKey), reports.filter(isOfKey));
  });
}

function foldEffect(intents: readonly FactOf<'intended'>[], reports: readonly FactOf<'effect'>[]): TaskEffect[] {
  const first = intents[0] ?? reports[0];
  if (first === undefined) return [];
  const { key, kind, target } = first.record;
  // Between two nodes their clocks decide the order, which only people see.
  const done = reports.toSorted(byTime).at(-1);
  const effect = {
    key,
    kind,
    target,
    intended: intents.toSorted(byTime).map(({ record, position }) => ({ by: position.origin, at: record.at })),
    removed: reports.reduce((sum, { record }) => sum + record.removed, 0),
    ...(done && { done: { by: done.position.origin, at: done.record.at, ref: done.record.ref } }),
  };
  return [effect];
}

interface Timed {
  readonly record: { readonly at: number };
}

function byTime(a: Timed, b: Timed): number {
  return a.record.at - b.record.at;
}
