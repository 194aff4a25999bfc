import { formatCause, formatUnreadFiles } from '../../../protocols/work/incomplete.ts';
import type { Incomplete } from '../../../protocols/work/result.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { renderCode } from './outgoing.ts';

/** Returns `Not reviewed` or `Partly reviewed`. */
export function formatIncompleteTitle({ state }: Pick<Incomplete, 'state'>): string {
  return state === 'partial' ? 'Partly reviewed' : 'Not reviewed';
}

/** Public notice of what a review of a pull request lacks, why, and what happens next. */
export function formatIncompleteNotice(incomplete: Incomplete, redact: Redact): string {
  const { cause, retryAt } = incomplete;
  const hint =
    cause === 'size'
      ? 'Split the change, or leave files out with `reviews.paths` in `.mindmesh.yaml`; `/mindmesh review` asks again.'
      : 'Comment `/mindmesh review` to ask again.';
  return `${formatIncompleteReason(incomplete, redact)} ${retryAt === undefined ? hint : 'It will be tried again.'}`;
}

/** The same without what happens next, for a commit that is in no pull request. */
export function formatIncompleteReason(incomplete: Incomplete, redact: Redact): string {
  const unread = formatUnreadFiles(incomplete, (path) => renderCode(path, redact));
  const files = unread === '' ? '' : ` Not read whole: ${unread}.`;
  return `${formatIncompleteTitle(incomplete)}, because ${formatCause(incomplete)}.${files}`;
}
