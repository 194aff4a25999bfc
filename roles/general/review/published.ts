import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { IssueRef } from '../../ports/forge/forge.ts';
import type { ReviewThread, ReviewThreads } from '../../ports/forge/review-threads.ts';
import { UNSHARED } from '../../ports/forge/share-read.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { summaryKey } from './summary-coverage.ts';

/** What the mesh's own account has posted on a pull request. It outlives the records. */
export interface PublishedState {
  readonly threads: readonly ReviewThread[];
  readonly summary?: string;
}

/**
 * Omits what this node may not read; the records are enough until they expire.
 * @param share not for a caller that decides what to post
 * @throws MeshError while the forge is unavailable
 */
export async function readPublished(
  issueRef: IssueRef,
  event: MeshEvent,
  source: ReviewThreads | undefined,
  signal: AbortSignal,
  share = UNSHARED,
): Promise<PublishedState> {
  if (source === undefined) return { threads: [] };
  const read = <T>(name: string, run: (signal: AbortSignal) => Promise<T>) => {
    const key = `${name} ${issueRef.repository}#${issueRef.number}`;
    return unlessRefused(share({ key, of: 'subject', run }, signal), signal);
  };
  const threads = (await read('threads', (signal) => source.ours(issueRef, signal))) ?? [];
  if (isOpening(event)) return { threads };
  const summary = await read('summary', (signal) => source.summary(issueRef, summaryKey(event.subject), signal));
  return { threads, summary };
}

/** Nothing can have been posted on a pull request before the event that opened it. */
export function isOpening({ kind, causationid }: MeshEvent): boolean {
  return kind === 'pr_created' && causationid === undefined;
}
