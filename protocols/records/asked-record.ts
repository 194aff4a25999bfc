import * as z from 'zod';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { RecordVersionSchema } from './version-schema.ts';

/** A task asks another general. Generals write no events, so an orchestrator turns this into the event `child` (W11). */
export const AskedRecordSchema = z.object({
  v: RecordVersionSchema,
  at: z.int().nonnegative(),
  type: z.literal('asked'),
  eventId: EventIdSchema,
  slot: SlotIdSchema,
  child: EventIdSchema,
  question: z.string(),
  /** For a general of a partner, the name under which it is offered here. */
  general: z.string(),
  /** Absent for a general of a partner. */
  cluster: z.string().optional(),
  /** Cluster of the node that asks. */
  from: z.string(),
  /** Omitted for a partner's general, because the partner pays. */
  tokens: z.int().nonnegative().optional(),
  /** Wall-clock milliseconds. */
  deadline: z.int().nonnegative(),
});
export type AskedRecord = z.infer<typeof AskedRecordSchema>;
