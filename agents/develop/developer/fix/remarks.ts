import { parseRemarkId } from '#protocols/effects/marker.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { unlessRefused } from '../../../context/task/unless-refused.ts';
import { withResolvedThreads } from '../../../review/dismissals/resolved-threads.ts';
import type { PullRecords } from '../../../review/pull-records.ts';
import { collectRemarks, isOpenRemark, type Remark } from '../../../review/remarks/remarks.ts';
import type { AssignedTask, ReviewParts } from '../publish.ts';
import type { AskedPlaces } from '../pull/places.ts';

/** Returns the reviewers' remarks that are neither fixed nor dismissed, most severe first. */
export async function loadOpenRemarks(
  pull: ForgePullRequest,
  { reviews, verdicts }: PullRecords,
  { signal }: AssignedTask,
  parts: ReviewParts,
): Promise<readonly Remark[]> {
  const threads = (await unlessRefused(parts.threads?.ours(pull, signal), signal)) ?? [];
  return collectRemarks(reviews, [], withResolvedThreads(verdicts, threads))
    .filter(isOpenRemark)
    .toSorted((a, b) => Number(isAtLeast(b.severity, a.severity)) - Number(isAtLeast(a.severity, b.severity)));
}

/** Returns the id of the remark that starts the thread of the event's comment; undefined if none does. */
export async function loadThreadRemarkId(
  pull: ForgePullRequest,
  { event, signal }: AssignedTask,
  { forge, threads }: ReviewParts,
): Promise<string | undefined> {
  const [thread] = locateComment(event).threads;
  const root = (await forge.reviewComments(pull, signal)).items.find(({ id }) => id === `${thread}`);
  // Anybody can copy a marker.
  const login = root && (await threads?.ownLogin?.(event.repository));
  return root && root.author.toLowerCase() === login?.toLowerCase() ? parseRemarkId(root.body) : undefined;
}

/** Returns where to reply to the event's comment. */
export function locateComment({ kind, data: { comment } }: MeshEvent): AskedPlaces {
  const thread = kind === 'review_commented' ? (comment?.inReplyTo ?? comment?.id) : undefined;
  return thread === undefined ? { threads: [] } : { threads: [thread], isInThreads: true };
}
