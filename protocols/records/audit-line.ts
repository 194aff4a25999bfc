import * as z from 'zod';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';

/** One action or decision of an agent or a person. */
export const AuditLineSchema = z.object({
  id: z.string(),
  at: z.int(),
  general: z.string(),
  /** `tool`, `tool-refused`, `planned`, … */
  action: z.string(),
  subject: z.string().optional(),
  /** The person whose action led to this one. */
  actor: z.string().optional(),
  eventId: EventIdSchema.optional(),
  slot: SlotIdSchema.optional(),
  /** Input and output, without secrets. */
  payload: z.unknown(),
});
export type AuditLine = z.infer<typeof AuditLineSchema>;
