import { type Fact, factBreaks, shapeBreaks, type Way } from './breaks.ts';
import type { Shape } from './shape.ts';

type Shapes = Readonly<Record<string, Shape>>;

/** One file of the surface: its promises, by how each may change. */
export interface Area extends Readonly<Partial<Record<Way, Shapes>>> {
  /** Facts that must remain true. */
  readonly facts?: Readonly<Record<string, Fact>>;
}

export const WAYS = ['input', 'output', 'wire'] as const;

/** Lists the promises of `was` that `is` breaks, in the order of the file: one line each, with its path. */
export function areaBreaks(area: string, was: Area, is: Area): string[] {
  const shapes = WAYS.flatMap((way) =>
    Object.entries(was[way] ?? {}).flatMap(([name, shape]) =>
      shapeBreaks(shape, is[way]?.[name], way, `${area}: ${name}`),
    ),
  );
  const facts = Object.entries(was.facts ?? {}).flatMap(([name, fact]) =>
    factBreaks(fact, is.facts?.[name], `${area}: ${name}`),
  );
  const strange = Object.keys(is.wire ?? {})
    .filter((name) => was.wire?.[name] === undefined)
    .map((name) => `${area}: ${name}: is new, and older nodes cannot read it`);
  return [...shapes, ...facts, ...strange];
}

/** Lists what `is` can no longer read of the data that `was` stored. The nodes of `was` need not read anything new. */
export function storedBreaks(area: string, was: Area, is: Area): string[] {
  return areaBreaks(area, { input: was.wire, facts: was.facts }, { input: is.wire, facts: is.facts });
}
