import * as z from 'zod';
import { BlobNameSchema } from './blob.ts';
import { digestOf, type EventId, EventIdSchema, eventIdOf, PeerIdSchema, type SlotId } from './ids.ts';
import { ProofSchema } from './proof.ts';

/** Work that a general of this org does for another org (W7). */
export const LentToSchema = z.object({
  /** The org that asked. */
  org: z.string(),
  /** Name of the task between the two orgs. */
  task: z.string(),
  /** The general that the other org asked for. */
  general: z.string(),
  /** Rule of the policy that accepted it. */
  rule: z.string(),
  /** A coding agent of this org may do the work in a run. */
  runs: z.literal(true).optional(),
  /** Digest of the event as the other org sent it, for the signed result. */
  event: z.string(),
  /** Node of that org that asked. */
  peer: PeerIdSchema.optional(),
  /** Its signed request. */
  proof: ProofSchema.optional(),
  /** What the other org sent, encrypted, and the blob with its key. All other fields of the event's data are in it. */
  sealed: z.object({ key: BlobNameSchema, text: z.string() }).optional(),
});

/** Returns the name of a task between two orgs, so that a repeated offer is the same task. */
export function lentTaskOf({ eventId, slot }: { eventId: EventId; slot: SlotId }, shared: string): string {
  return digestOf([eventId, slot, shared], 32);
}

const ASKING_ORG = /^org-([a-z0-9][a-z0-9-]*):/;

/** Returns the id of the event that a task of another org becomes here. */
export function lentEventId(org: string, task: string): EventId {
  return eventIdOf(`org-${org}`, task);
}

const APPROVED = '.approved';

/** Returns the id of the event that follows once a person has approved a task of another org. */
export function approvedIdOf(id: string): EventId {
  return EventIdSchema.parse(`${id}${APPROVED}`);
}

/** Returns the id of the event with which another org asked, for that event and the one that followed an approval. */
export function askedIdOf(id: EventId): EventId {
  return id.endsWith(APPROVED) ? EventIdSchema.parse(id.slice(0, -APPROVED.length)) : id;
}

/** Returns the org that asked for the work on an event; undefined for events of this org. */
export function askingOrgOf(eventId: string): string | undefined {
  return ASKING_ORG.exec(eventId)?.[1];
}

/** Returns the name under which the usage of models for another org is recorded, instead of a repository. */
export function accountOf(org: string): string {
  return `org/${org}`;
}

/** Whether a slot is that of this general, or of a partner's general in its place. */
export function standsFor(
  slot: { readonly general: string; readonly own?: true | undefined },
  general: string,
): boolean {
  return slot.general === general || (slot.own !== true && slot.general.startsWith(borrowedName(general, '')));
}

/** Returns the name under which a node offers a general of another org. */
export function borrowedName(general: string, org: string): string {
  return `${general}-at-${org}`;
}

/** Whether a general may belong to another org. Cards and slots mark those that only have such a name as `own`. */
export function isBorrowedName(general: string): boolean {
  return /.-at-./.test(general);
}
