import type { SubjectFinding } from '#protocols/api/results.ts';
import type { Suspect, SuspectReview } from '#protocols/work/change-verdict.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { resolveKnownName } from '#roles/replica/tables/repository-names.ts';
import { loadRemarkStates } from '../review/outcomes/remark-states.ts';
import { listOverrides } from '../review/overrides/overrides.ts';
import { hasAllRecords, loadPullRecords } from '../review/pull-records.ts';
import { toPlainLine } from './plain-line.ts';

const MAX_REVIEW_FINDINGS = 2;

const UNFIXED_STATES: ReadonlySet<SubjectFinding['state']> = new Set(['open', 'resolved', 'withdrawn']);

/** Looks up what the mesh's reviews of a pull request had found in a file. */
export async function loadSuspectReview(
  { repository, number, path, line = 1 }: Pick<Suspect, 'repository' | 'path' | 'line'> & { readonly number: number },
  parts: EventHistoryParts,
): Promise<SuspectReview> {
  const subject = `${resolveKnownName(repository, parts.tables)}#${number}`;
  // Lines move between commits, so they only order the findings.
  const distance = (finding: SubjectFinding) => Math.abs((finding.line ?? 1) - line);
  const found = [...(await loadRemarkStates(subject, parts)).values()]
    .flat()
    .filter((finding) => finding.path === path && UNFIXED_STATES.has(finding.state))
    .sort((a, b) => distance(a) - distance(b));
  return {
    state: found.length > 0 ? 'found' : (await hasWholeReview(subject, parts)) ? 'clear' : 'unknown',
    findings: found.slice(0, MAX_REVIEW_FINDINGS).map(toReviewFinding),
    omitted: found.length > MAX_REVIEW_FINDINGS ? found.length - MAX_REVIEW_FINDINGS : undefined,
    overriddenBy: listOverrides(subject, parts.tables).findLast((each) => 'head' in each)?.by,
  };
}

async function hasWholeReview(subject: string, parts: EventHistoryParts): Promise<boolean> {
  const { reviews } = await loadPullRecords(subject, parts);
  const isReviewed = reviews.some(({ incomplete }) => incomplete?.state !== 'not-done');
  return isReviewed && hasAllRecords(subject, parts);
}

function toReviewFinding(finding: SubjectFinding): SuspectReview['findings'][number] {
  const { id, severity, title, line, state, dismissal } = finding;
  return {
    id,
    severity,
    title: toPlainLine(title),
    line,
    isDismissed: state !== 'open',
    dismissal: dismissal && { ...dismissal, reason: dismissal.reason && toPlainLine(dismissal.reason) },
  };
}
