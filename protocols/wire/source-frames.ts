import * as z from 'zod';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { CodeReadSchema } from '../work/code-read.ts';

/**
 * Frames on `/mindmesh/source/1`, from the node of an investigation to a node of its org that has a forge credential. A
 * stream carries one request.
 */
export const SourceRequestSchema = z.object({
  eventId: EventIdSchema,
  slot: SlotIdSchema,
  repository: z.string().max(300),
  /** The call of a code tool. The receiver validates it, and refuses one that its version does not know. */
  query: z.unknown(),
});
export type SourceRequest = z.infer<typeof SourceRequestSchema>;

/** `text` is masked and fenced. */
export const SourceReplySchema = z.union([
  z.object({ text: z.string(), read: CodeReadSchema }),
  z.object({ refusal: z.string() }),
]);
export type SourceReply = z.infer<typeof SourceReplySchema>;
