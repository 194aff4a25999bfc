import { type BacktestSample, type FixKind, SAMPLE_LINES } from '#protocols/api/backtest.ts';
import type { Hunk } from '#roles/text/diff/hunks.ts';
import type { Change, Culprit, Fix, History, SkippedFix, SkipReason } from './history.ts';
import { MAX_BUGS_PER_COMMIT } from './limits.ts';
import { isCode } from './source-code.ts';

interface Draw {
  readonly culprits: readonly Culprit[];
  /** The fixes of the given culprits that are not in the sample. */
  readonly skipped: readonly SkippedFix[];
  readonly groups: BacktestSample['groups'];
}

export function classifyFix(hunks: readonly Pick<Hunk, 'lines'>[]): FixKind {
  const changed = hunks.flatMap(({ lines }) => lines).filter((line) => /^[+-]/.test(line) && isCode(line.slice(1)));
  if (changed.every((line) => line.startsWith('+'))) return 'addition';
  return changed.length > SAMPLE_LINES.smallFix ? 'large' : 'small';
}

/**
 * Orders culprits so that every prefix is a stratified sample, also that of an interrupted run. Hashes stand in for
 * chance. Confidence and age must not count: sure links are small fixes, and recent culprits have the obvious bugs.
 */
export function orderForSampling(culprits: readonly Culprit[]): Culprit[] {
  const byHash = (a: Change, b: Change) => (a.commit < b.commit ? -1 : 1);
  const shuffled = culprits.map((each) => ({ ...each, fixes: each.fixes.toSorted(byHash) })).sort(byHash);
  const bySize = [...Map.groupBy(shuffled, isLarge).values()];
  return interleave(bySize.map((group) => interleave([...Map.groupBy(group, ({ fixes }) => fixes[0]?.kind).values()])));
}

/** Takes the first culprits, and accounts for every other fix. */
export function drawSample(ordered: readonly Culprit[], count: number, bugsPerCommit: number): Draw {
  const drawn = ordered.slice(0, count);
  const culprits = drawn.map((each) => ({ ...each, fixes: each.fixes.slice(0, bugsPerCommit) }));
  const skip = (fixes: readonly Fix[], reason: SkipReason) =>
    fixes.map(({ commit, subject }) => ({ commit, subject, reason }));
  const countGroup = (isMember: (fix: Fix, culprit: Culprit) => boolean) => {
    const countIn = (all: readonly Culprit[]) =>
      all.flatMap((each) => each.fixes.filter((fix) => isMember(fix, each))).length;
    return { linked: countIn(ordered), selected: countIn(culprits) };
  };
  return {
    culprits,
    skipped: [
      ...drawn.flatMap(({ fixes }) => skip(fixes.slice(bugsPerCommit), 'same-culprit')),
      ...ordered.slice(count).flatMap(({ fixes }) => skip(fixes, 'not-drawn')),
    ],
    groups: {
      small: countGroup(({ kind }) => kind === 'small'),
      large: countGroup(({ kind }) => kind === 'large'),
      addition: countGroup(({ kind }) => kind === 'addition'),
      largeCommit: countGroup((_, culprit) => isLarge(culprit)),
    },
  };
}

/** Returns the result of the same search with a larger sample. */
export function extendSample(history: History, count: number): History {
  if (count <= history.culprits.length) return history;
  const draw = drawSample(history.linked, count, MAX_BUGS_PER_COMMIT);
  const unlinked = history.skipped.filter(({ reason }) => reason !== 'same-culprit' && reason !== 'not-drawn');
  return { ...history, ...draw, skipped: [...unlinked, ...draw.skipped] };
}

function isLarge({ lines }: Change): boolean {
  return lines > SAMPLE_LINES.smallCommit;
}

/** Merges groups so that each has its proportional share of every prefix. */
function interleave<T>(groups: readonly (readonly T[])[]): T[] {
  return groups
    .flatMap((group) => group.map((item, at) => ({ item, position: (at + 0.5) / group.length })))
    .sort((a, b) => a.position - b.position)
    .map(({ item }) => item);
}
