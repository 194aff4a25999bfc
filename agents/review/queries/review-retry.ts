import type { MeshEvent } from '#protocols/events/event.ts';
import { RETRY_ID_PREFIX } from '#protocols/events/event-id.ts';
import { buildEventId, computeDigest, type EventId, type SlotId } from '#protocols/ids.ts';
import type { ReviewTeam, SpecialistRequest } from '#protocols/work/review-team.ts';
import { parseCommands } from '#roles/policy/commands.ts';
import { parseReviewRetry } from '#roles/policy/review.ts';

/** A task that did not complete the review of a head. */
export interface RetriedTask {
  readonly eventId: EventId;
  readonly slot: SlotId;
  readonly general: string;
  /** Absent: any cluster. */
  readonly cluster?: string;
  readonly head: string;
  readonly team?: ReviewTeam;
  /** Set if the task skipped the change, and the code reviewer requested its general. */
  readonly request?: SpecialistRequest;
  /** A setting ended the task before it had judged whether the change concerns its general. */
  readonly wasSkipped?: boolean;
}

/** Derived from the task, so that several nodes, and an operator, make one request. */
export function deriveRetryId({ eventId, slot }: Pick<RetriedTask, 'eventId' | 'slot'>): EventId {
  return buildEventId('replay', `${RETRY_ID_PREFIX}${computeDigest([eventId, slot], 24)}`);
}

/** A replay for one general, in the cluster that the routes chose. */
export function createRetryEvent(event: MeshEvent, task: RetriedTask): MeshEvent {
  const { general, cluster, head, request, wasSkipped } = task;
  const team = request === undefined ? task.team : { specialists: [general], ...task.team, requested: [request] };
  const asked = { generals: [general], ...(cluster !== undefined && { clusters: [cluster] }), ...(team && { team }) };
  const { retry: _, wasSkipped: _skipped, ...known } = event.data.facts ?? {};
  // A request for a specialist is no retry, so it has no number.
  const count = request === undefined && { retry: (parseReviewRetry(event)?.number ?? 0) + 1 };
  const facts = { ...known, retryOfHead: head, ...count, ...(wasSkipped && { wasSkipped }) };
  // A person's commands were executed when they were given.
  const { comment, review, ...withoutCommands } = event.data;
  const hasCommands = [comment, review].some((each) => parseCommands(each?.body ?? '').length > 0);
  const data = hasCommands ? withoutCommands : event.data;
  return { ...event, id: deriveRetryId(task), causationid: event.id, data: { ...data, asked, facts } };
}
