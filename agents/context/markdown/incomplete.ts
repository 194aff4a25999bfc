import { formatCause, formatUnreadFiles, isUnjudgedCause } from '#protocols/work/incomplete.ts';
import type { Incomplete } from '#protocols/work/result.ts';
import { awaitsRepair } from '#protocols/work/review-state.ts';
import { formatWaitingFiles } from '#protocols/work/waiting-files.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { renderCode, renderInline } from './outgoing.ts';

const RETRY_HINT = 'A maintainer can comment `/mindmesh review` to retry.';
const START_HINT = 'A maintainer can comment `/mindmesh review` to start the review now.';
export const CONTINUE_HINT =
  'A maintainer can comment `/mindmesh review` to continue with the unread files. If they stay unread, split the pull request, or exclude them with `reviews.paths` in `.mindmesh.yaml`.';

/** Returns `Not reviewed` or `Partly reviewed`. */
export function formatIncompleteTitle({ state }: Pick<Incomplete, 'state'>): string {
  return state === 'partial' ? 'Partly reviewed' : 'Not reviewed';
}

/** Public notice that a pull request review is incomplete, with the cause and the next step. */
export function formatIncompleteNotice(incomplete: Incomplete, redact: Redact): string {
  if (incomplete.waiting !== undefined)
    return `${formatIncompleteTitle(incomplete)}. ${formatWaitingFiles(incomplete.waiting, (text) => renderCode(text, redact))}`;
  return `${formatIncompleteReason(incomplete, redact)} ${formatNextStep(incomplete)}`;
}

function formatNextStep({ state, cause, retryAt }: Incomplete): string {
  if (cause === 'allowance') return retryAt === undefined ? START_HINT : `The review will be retried. ${START_HINT}`;
  if (retryAt !== undefined) return 'The review will be retried.';
  if (cause === 'own-exclusion')
    return 'If the default branch has these patterns by now, a maintainer can comment `/mindmesh review`. Otherwise a maintainer must check these files, and can then override the check.';
  if (isUnjudgedCause(cause)) return 'A maintainer must check these files, and can then override the check.';
  if (cause === 'size' && state === 'partial') return CONTINUE_HINT;
  if (cause === 'size')
    return 'Split the pull request or exclude files with `reviews.paths` in `.mindmesh.yaml`. A maintainer can then comment `/mindmesh review`.';
  const resumes = awaitsRepair({ reason: 'incomplete', cause });
  return resumes ? `The review normally resumes when that is fixed. ${RETRY_HINT}` : RETRY_HINT;
}

export function formatCancelledNotice(by: string, redact: Redact): string {
  return `Not reviewed: cancelled by ${renderInline(by, redact)}. ${RETRY_HINT}`;
}

/** The notice without the next step, where no node would take it. */
export function formatIncompleteReason(incomplete: Incomplete, redact: Redact): string {
  const unread = formatUnreadFiles(incomplete, (path) => renderCode(path, redact));
  const files = unread === '' ? '' : ` Not fully read: ${unread}.`;
  const title = incomplete.cause === 'unchecked' ? 'Incomplete' : formatIncompleteTitle(incomplete);
  return `${title}, because ${formatCause(incomplete)}.${files}`;
}
