import * as z from 'zod';
import { BlobNameSchema } from '../blob.ts';
import { buildEventId, computeDigest, type EventId, EventIdSchema, PeerIdSchema, type SlotId } from '../ids.ts';
import { AttestationSchema } from './proof.ts';

/** Work that a general of this org does for another org (W7). */
export const LentToSchema = z.object({
  /** The requesting org. */
  org: z.string(),
  /** Id of the task between the two orgs. */
  task: z.string(),
  /** The general that the other org requested. */
  general: z.string(),
  /** Rule of the policy that accepted it. */
  rule: z.string(),
  /** A coding agent of this org may do the work in a run. */
  runs: z.literal(true).optional(),
  /** Digest of the event as the other org sent it, for the signed result. */
  event: z.string(),
  /** The node of that org that sent the request. */
  peer: PeerIdSchema.optional(),
  /** Its signed request. */
  proof: AttestationSchema.optional(),
  /** What the other org sent, encrypted, and the blob with its key. All other fields of the event's data are in it. */
  sealed: z.object({ key: BlobNameSchema, text: z.string() }).optional(),
});

/** Derives the id of a task between two orgs, so that repeated offers are idempotent. */
export function deriveLentTaskId({ eventId, slot }: { eventId: EventId; slot: SlotId }, shared: string): string {
  return computeDigest([eventId, slot, shared], 32);
}

const REQUESTING_ORG = /^org-([a-z0-9][a-z0-9-]*):/;

/** Returns the id of the event that a task of another org becomes here. */
export function lentEventId(org: string, task: string): EventId {
  return buildEventId(`org-${org}`, task);
}

const APPROVED_SUFFIX = '.approved';

/** Returns the id of the event that follows once a person has approved a task of another org. */
export function toApprovedEventId(id: string): EventId {
  return EventIdSchema.parse(`${id}${APPROVED_SUFFIX}`);
}

/** Returns the id of the event of another org's request, given that event or the one that followed its approval. */
export function toRequestEventId(id: EventId): EventId {
  return id.endsWith(APPROVED_SUFFIX) ? EventIdSchema.parse(id.slice(0, -APPROVED_SUFFIX.length)) : id;
}

/** Returns the org that requested the work on an event; undefined for events of this org. */
export function parseRequestingOrg(eventId: string): string | undefined {
  return REQUESTING_ORG.exec(eventId)?.[1];
}

/** Returns the name under which model usage for another org is recorded, instead of a repository. */
export function orgUsageAccount(org: string): string {
  return `org/${org}`;
}

/** Whether a slot belongs to this general, or to a partner's general that stands in for it. */
export function isSlotOfGeneral(slot: { readonly general: string; readonly own?: true }, general: string): boolean {
  return slot.general === general || (slot.own !== true && slot.general.startsWith(borrowedName(general, '')));
}

/** Like `isSlotOfGeneral`. A partner's general that is among the reviewers gives a second opinion, and stands in for none. */
export function isSlotOfReviewer(
  slot: Parameters<typeof isSlotOfGeneral>[0],
  general: string,
  reviewers: readonly string[],
): boolean {
  return reviewers.includes(slot.general) ? slot.general === general : isSlotOfGeneral(slot, general);
}

/** Returns the name under which a node offers a general of another org. */
export function borrowedName(general: string, org: string): string {
  return `${general}-at-${org}`;
}

/** Whether a general may belong to another org. Cards and slots mark those that only have such a name as `own`. */
export function isBorrowedName(general: string): boolean {
  return /.-at-./.test(general);
}
