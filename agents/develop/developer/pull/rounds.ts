import * as z from 'zod';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { AuditedAction } from '#roles/general/workflow/workflow.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadSubjectActions } from '#roles/replica/queries/subject-actions.ts';
import type { AskedPlaces } from './places.ts';

/** Ends a loop with a bot that appears to be a human approver. */
export const MAX_ROUNDS = 30;

/** A person's comment or review that the developer has processed. */
const ROUND = {
  type: 'feedback-taken',
  schema: z.object({ eventId: z.string(), threads: z.array(z.int()), isInThreads: z.boolean().optional() }),
};

/** Recorded before a model is asked, so that a comment counts even if its answer is deleted. */
export function toRoundAction({ id }: MeshEvent, places: AskedPlaces): AuditedAction {
  return { type: ROUND.type, name: 'round', payload: { eventId: id, ...places } };
}

/** Counts the rounds of a pull request, excluding the event's own. */
export async function countRounds({ id, subject }: MeshEvent, tables: Tables): Promise<number> {
  return (await loadSubjectActions(subject, ROUND, tables)).filter(({ eventId }) => eventId !== id).length;
}

/** Returns the places to reply in, for stateless workflows. */
export async function loadAskedPlaces({ id, subject }: MeshEvent, tables: Tables): Promise<AskedPlaces> {
  return (await loadSubjectActions(subject, ROUND, tables)).find(({ eventId }) => eventId === id) ?? { threads: [] };
}
