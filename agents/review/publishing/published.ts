import type { MeshEvent } from '#protocols/events/event.ts';
import type { IssueRef } from '#roles/ports/forge/forge.ts';
import type { ReviewThread, ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import { UNSHARED } from '#roles/ports/forge/share-read.ts';
import { unlessRefused } from '../../context/task/unless-refused.ts';
import { isOpening } from '../pull-records.ts';
import { summaryKey } from './summary-coverage.ts';

/** What the mesh's own account has posted on a pull request. It outlives the records. */
export interface PublishedState {
  readonly threads: readonly ReviewThread[];
  readonly summary?: string;
  /** Set if the forge rejected a read, so that the above may be missing. */
  readonly isIncomplete?: boolean;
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
    const reading = share({ key, of: 'subject', run }, signal).then((value) => ({ value }));
    return unlessRefused(reading, signal);
  };
  const ours = await read('threads', (signal) => source.ours(issueRef, signal));
  const threads = ours?.value ?? [];
  // The summary has the severity at which a person dismissed a finding.
  if (isOpening(event) && threads.every(({ resolvedBy }) => resolvedBy === undefined))
    return { threads, isIncomplete: ours === undefined };
  const summary = await read('summary', (signal) => source.summary(issueRef, summaryKey(event.subject), signal));
  return { threads, summary: summary?.value, isIncomplete: ours === undefined || summary === undefined };
}
