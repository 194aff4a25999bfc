import * as z from 'zod';
import type { MeshEvent } from '#protocols/events/event.ts';
import { EventIdSchema } from '#protocols/ids.ts';
import { listEventCommands } from './commands.ts';

/** Maximum number of proofs that start on one pull request. */
export const MAX_PROOFS = 10;
/** `reviews.prove` stops earlier, so that people can still ask. */
export const MAX_AUTOMATIC_PROOFS = 5;

/** Type of the event that starts the proofs of `reviews.prove`. */
export const PROOF_TYPE = 'dev.mindmesh.review.prove';

/** The action with which the publisher of a review requests that event from the owner of the pull request. */
export const PROOFS_WANTED = {
  type: 'proofs-wanted',
  /** Lets a node that starts find these actions without reading the others. */
  idPrefix: 'proofs-wanted-',
  /** `eventId`: the event that was reviewed. */
  schema: z.object({ eventId: EventIdSchema, head: z.string(), remarks: z.array(z.string()) }),
};

/** Recorded before the model is asked, so that a proof counts even if a push ends it. */
export const PROOF_STARTED = {
  type: 'proof-started',
  schema: z.object({ eventId: EventIdSchema, remark: z.string() }),
};

/** Returns what `reviews.prove` requests. Senders can choose the type of an event, but not the source in its id. */
export function parseProofEvent({ id, type, data }: MeshEvent) {
  const { head, remarks } = data.facts ?? {};
  if (type !== PROOF_TYPE || !id.startsWith('replay:') || typeof head !== 'string') return undefined;
  return { head, remarks: String(remarks).split(' ') };
}

/** Whether `/mindmesh prove` is the only command in a new comment on a pull request, whoever wrote it. */
export function hasProveCommand(event: MeshEvent): boolean {
  const commands = event.data.readers === 'nobody' ? [] : listEventCommands(event);
  return commands.length > 0 && commands.every(({ name }) => name === 'prove');
}

/** Whether a person or `reviews.prove` asks for proofs. */
export function asksForProofs(event: MeshEvent): boolean {
  return hasProveCommand(event) || parseProofEvent(event) !== undefined;
}
