import { formatSetStamp, type SetStamp } from '#protocols/definitions/set-stamp.ts';
import { formatSet } from '#protocols/display/set-text.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { titleOf } from '../../context/prompts/prompt.ts';
import type { GeneralProgress } from '../queries/general-review.ts';
import type { HeadReview } from '../queries/review-state.ts';
import { renderTitle } from './verdict-text.ts';

export type InfluenceEvidence = Pick<HeadReview, 'generals' | 'withdrawn'> & Partial<Pick<HeadReview, 'commit'>>;

interface Influence {
  readonly stamp: SetStamp;
  /** Completes a sentence about the set. */
  readonly text: string;
}

/**
 * Names each applied set that a pass may depend on, so that none passes the check in silence (T12). It relies on what the
 * owner and the reviewers recorded, not on what the applier confirmed.
 */
export function describeInfluence(evidence: InfluenceEvidence): { readonly title: string; readonly text: string } {
  const all = [...listRouteInfluences(evidence), ...listReaderInfluences(evidence)];
  const [newest] = all.toSorted((a, b) => b.stamp.version - a.stamp.version);
  return {
    title: newest === undefined ? '' : `changed by definitions ${formatSetStamp(newest.stamp)}`,
    text: all.map(({ stamp, text }) => `- ${renderTitle(`Definitions ${formatSetStamp(stamp)}: ${text}.`)}`).join('\n'),
  };
}

/** Names the version of each applied general that read the change, because its text decides what it reports. */
export function describeParticipation({ generals, commit }: InfluenceEvidence): {
  readonly title: string;
  readonly text: string;
} {
  const all = generals.flatMap((each) => {
    const stamp = findStamp(each, commit);
    return stamp !== undefined && hasRead(each) ? { stamp, name: titleOf(each.general) } : [];
  });
  const [newest] = all.toSorted((a, b) => b.stamp.version - a.stamp.version);
  const sentences = all.map(({ stamp, name }) => `The reviewer ${name} used definitions ${formatSetStamp(stamp)}.`);
  return {
    title: newest === undefined ? '' : `definitions ${formatSet(newest.stamp)}`,
    text: sentences.map((sentence) => renderTitle(sentence)).join(' '),
  };
}

function hasRead({ read }: GeneralProgress): boolean {
  return read === 'model' || read === 'rules';
}

function findStamp(
  { definitions, defined }: GeneralProgress,
  commit: InfluenceEvidence['commit'],
): SetStamp | undefined {
  return definitions ?? (defined?.isApplied ? commit?.definedReview?.definitions : undefined);
}

function listRouteInfluences({ generals, withdrawn = [], commit }: InfluenceEvidence): Influence[] {
  const { definitions: stamp, omitted = [], restricted = [] } = commit?.definedReview ?? {};
  if (stamp === undefined) return [];
  const unasked = omitted.filter((name) => !generals.some(({ general }) => general === name));
  const texts = [
    ['this pull request is not routed to', unasked],
    ['a route chose the model or the clusters of', restricted],
    ['the check no longer waits for', withdrawn],
  ] as const;
  return texts.flatMap(([text, names]) => (names.length === 0 ? [] : { stamp, text: `${text} ${joinTitles(names)}` }));
}

function listReaderInfluences({ generals, commit }: InfluenceEvidence): Influence[] {
  const readers = generals.filter(hasRead);
  const stampOf = (each: GeneralProgress) => findStamp(each, commit);
  const isOwn = (each: GeneralProgress) => findGeneralKind(each.general) === undefined && stampOf(each) !== undefined;
  const deciding = readers.length > 0 ? readers : generals;
  // Beside another reader, the set's own reviewer can only add findings.
  const isAlone = deciding.every((each) => isOwn(each) || each.defined?.hasPaths);
  return deciding.flatMap((each) => {
    const stamp = stampOf(each);
    if (stamp === undefined || (isOwn(each) && !isAlone)) return [];
    const text = isOwn(each)
      ? `the result relies on the team’s own reviewer ${each.general}`
      : `the team added instructions to the reviewer ${titleOf(each.general)}`;
    return { stamp, text };
  });
}

function joinTitles(generals: readonly string[]): string {
  return generals.map(titleOf).join(', ');
}
