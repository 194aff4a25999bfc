import { causeText, unreadText } from '../../../protocols/incomplete.ts';
import type { Incomplete } from '../../../protocols/result.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { code } from './outgoing.ts';

/** Returns `Not reviewed` or `Partly reviewed`. */
export function incompleteTitle({ state }: Pick<Incomplete, 'state'>): string {
  return state === 'partial' ? 'Partly reviewed' : 'Not reviewed';
}

/** Tells the public what a review of a pull request lacks, why, and what happens next. */
export function incompleteText(incomplete: Incomplete, redact: Redact): string {
  const { cause, retryAt } = incomplete;
  const again =
    cause === 'size'
      ? 'Split the change, or leave files out with `reviews.paths` in `.mindmesh.yaml`; `/mindmesh review` asks again.'
      : 'Comment `/mindmesh review` to ask again.';
  return `${lackText(incomplete, redact)} ${retryAt === undefined ? again : 'It will be tried again.'}`;
}

/** The same without what happens next, for a commit that is in no pull request. */
export function lackText(incomplete: Incomplete, redact: Redact): string {
  const unread = unreadText(incomplete, (path) => code(path, redact));
  const files = unread === '' ? '' : ` Not read whole: ${unread}.`;
  return `${incompleteTitle(incomplete)}, because ${causeText(incomplete)}.${files}`;
}
