import type { BorderResult } from '#protocols/orgs/border.ts';
import type { Incomplete } from '#protocols/work/result.ts';

type SignedIncomplete = NonNullable<BorderResult['incomplete']>;

/** Returns what the other org may know about a gap. The underlying problem may name this org's services and budgets. */
export function toSignedIncomplete({ state, cause, unread }: Incomplete): SignedIncomplete {
  return { state, cause, ...(unread && { unread: { files: unread.files, of: unread.of } }) };
}

/**
 * Returns what is missing from a borrowed result.
 * @param unsent what the partner did not get
 * @param reported what the partner says it did not do
 */
export function combineGaps(
  unsent: Incomplete | undefined,
  reported: SignedIncomplete | undefined,
): Incomplete | undefined {
  // The partner reports the files that it did not get, too.
  if (reported === undefined || (unsent !== undefined && reported.cause === 'diff' && reported.unread)) return unsent;
  const { cause, unread } = reported;
  const state = unsent?.state === 'not-done' ? unsent.state : reported.state;
  return { state, cause, ...(unread && { unread: { ...unread, paths: unsent?.unread?.paths ?? [] } }) };
}
