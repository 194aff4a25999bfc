import { sumBy } from '#lib/sum.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { listSide, parseHunks } from '#roles/text/diff/hunks.ts';
import { type Callee, MAX_CHARS } from '../code/callees.ts';
import type { BriefingDocument } from './document.ts';

const HEADING =
  'Short functions that added or removed lines call, in full and as they are at the head commit, unless marked otherwise. They were found by name.';

/** Returns the functions that fit, in their order. One that does not fit is omitted entirely. */
export function fitCallees(callees: readonly Callee[], maxChars = MAX_CHARS): readonly Callee[] {
  let remaining = maxChars;
  return callees.filter(({ text }) => {
    if (text.length >= remaining) return false;
    remaining -= text.length + 1;
    return true;
  });
}

/**
 * Returns the functions that the files of a page call and do not show. They take no more space than `fitCallees` gives
 * to all, so that the space can be reserved before the page is known.
 */
export function selectCallees(callees: readonly Callee[], shown: readonly ChangedFile[]): readonly Callee[] {
  const patches = new Map(shown.map(({ path, patch = '' }) => [path, patch]));
  const isShown = ({ place: { path, from, to, isBase } }: Callee) =>
    parseHunks(patches.get(path) ?? '')?.some((hunk) => {
      const start = isBase ? hunk.oldStart : hunk.newStart;
      return start <= from && to < start + listSide(hunk, isBase ? '-' : '+').length;
    });
  const missing = callees.filter((each) => each.callers.some((path) => patches.has(path)) && !isShown(each));
  return fitCallees(
    missing,
    sumBy(fitCallees(callees), ({ text }) => text.length + 1),
  );
}

export function describeCallees(callees: readonly Callee[]): readonly BriefingDocument[] {
  const text = callees.map((each) => each.text).join('\n');
  return text === '' ? [] : [{ heading: HEADING, label: 'CALLEES', text }];
}
