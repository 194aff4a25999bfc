import * as z from 'zod';
import type { MeshEvent } from '#protocols/events/event.ts';
import { EventIdSchema } from '#protocols/ids.ts';

/** Type of the event with which the owner of a developer's pull request checks whether it needs a repair. */
export const REPAIR_TYPE = 'dev.mindmesh.development.repair';

/** Maximum number of automatic repair rounds after a person's last action (T6). */
export const MAX_REPAIRS = 2;

/** The action that says how the checks of a developer's pull request ended. */
export const CHECKS_ENDED = {
  type: 'checks-ended',
  schema: z.object({
    eventId: EventIdSchema,
    general: z.string(),
    head: z.string(),
    /** Whether a check failed in a way that a change could fix. */
    hasFailed: z.boolean(),
    /** Why the pull request stays a draft although its checks have passed. */
    heldBy: z.enum(['reviews', 'remarks']).optional(),
  }),
};
export type ChecksEnd = z.infer<typeof CHECKS_ENDED.schema>;

/** Senders can choose the type of an event, but not the source in its id. */
export function isRepairEvent({ id, type }: Pick<MeshEvent, 'id' | 'type'>): boolean {
  return type === REPAIR_TYPE && id.startsWith('replay:');
}

/** A check that was cancelled, did not start, or waits for a person says nothing about the code. */
export function isFixableFailure({ conclusion }: { readonly conclusion?: string }): boolean {
  return conclusion === 'failure' || conclusion === 'timed_out';
}
