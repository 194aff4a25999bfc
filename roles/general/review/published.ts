import type { MeshEvent } from '../../../protocols/events/event.ts';
import type { IssueRef } from '../../ports/forge/forge.ts';
import type { ReviewThread, ReviewThreads } from '../../ports/forge/review-threads.ts';
import { unlessRefused } from '../context/unless-refused.ts';
import { summaryKey } from './summary-coverage.ts';

/** What the mesh's own account has posted on a pull request. It outlives the records. */
export interface PublishedState {
  readonly threads: readonly ReviewThread[];
  readonly summary?: string;
}

/**
 * Omits what this node may not read; the records are enough until they expire.
 * @throws MeshError while the forge is unavailable
 */
export async function readPublished(
  issueRef: IssueRef,
  event: MeshEvent,
  source: ReviewThreads | undefined,
  signal: AbortSignal,
): Promise<PublishedState> {
  const threads = (await unlessRefused(source?.ours(issueRef, signal), signal)) ?? [];
  if (isOpening(event)) return { threads };
  return {
    threads,
    summary: await unlessRefused(source?.summary(issueRef, summaryKey(event.subject), signal), signal),
  };
}

/** Nothing can have been posted on a pull request before the event that opened it. */
export function isOpening({ kind, causationid }: MeshEvent): boolean {
  return kind === 'pr_created' && causationid === undefined;
}
