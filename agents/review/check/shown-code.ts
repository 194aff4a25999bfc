import type { CodePlace, ShownCode } from '#protocols/work/code-place.ts';

/** Of each kind. They are part of checkpoints and of the result. */
export const MAX_SHOWN_PLACES = 60;
const MAX_PATH_CHARS = 300;

/** Adds places to those of a review. The newest are kept, because a reviewer stops reading when it has its evidence. */
export function withShownCode<S extends { readonly reviewing?: { readonly shown?: ShownCode } }>(
  state: S,
  kind: keyof ShownCode,
  places: readonly CodePlace[] = [],
): S {
  const { reviewing } = state;
  if (reviewing === undefined || places.length === 0) return state;
  const before = reviewing.shown ?? { given: [], fetched: [] };
  const valid = places.filter(({ path, from, to }) => path.length <= MAX_PATH_CHARS && from >= 1 && from <= to);
  const all = [...before[kind], ...valid.slice(0, MAX_SHOWN_PLACES)];
  const unique = new Map(all.map((each) => [JSON.stringify([each.path, each.from, each.to, each.isBase]), each]));
  const shown = { ...before, [kind]: [...unique.values()].slice(-MAX_SHOWN_PLACES) };
  return { ...state, reviewing: { ...reviewing, shown } };
}
