import type { ReviewThread, ReviewThreads } from '#roles/ports/forge/review-threads.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import type { PublishedState } from '../publishing/published.ts';
import { parseDismissedMarker } from '../publishing/summary-marker.ts';
import { hasAllRecords, type PullRecords } from '../pull-records.ts';
import { collectRemarks, hasId } from '../remarks/remarks.ts';

export interface ReadPull {
  readonly subject: string;
  readonly repository: string;
  readonly recorded: Pick<PullRecords, 'reviews' | 'verdicts'>;
}

/**
 * For a mesh that uses a person's token: names that person as the resolver of the threads that the mesh had no reason
 * to resolve. It resolves only those of remarks that were fixed, rejected or dismissed.
 */
export async function attributeOwnResolutions(
  published: PublishedState,
  { subject, repository, recorded: { reviews, verdicts } }: ReadPull,
  parts: EventHistoryParts & { readonly threads?: ReviewThreads },
): Promise<PublishedState> {
  if (!published.threads.some(({ isResolvedByUs }) => isResolvedByUs)) return published;
  const login = await parts.threads?.ownLogin?.(repository);
  if (login === undefined || login.endsWith('[bot]')) return published;
  const settled = reviews.flatMap(({ answer }) => answer.settled ?? []);
  const neverClosed = collectRemarks(reviews, [], verdicts).filter(
    (remark) => !remark.isRejected && !settled.some((id) => hasId(remark, id)),
  );
  // Once records have expired, a fix may be among them. The summary still shows what was decided before.
  const remarks = (await hasAllRecords(subject, parts))
    ? neverClosed.filter(({ dismissal }) => dismissal === undefined || dismissal.by === login)
    : parseDismissedMarker(published.summary).filter(({ dismissal }) => dismissal.by === login);
  const attribute = (thread: ReviewThread): ReviewThread =>
    thread.isResolvedByUs && remarks.some((each) => hasId(each, thread.remark))
      ? { ...thread, isResolvedByUs: undefined, resolvedBy: login }
      : thread;
  return { ...published, threads: published.threads.map(attribute) };
}
