import * as z from 'zod';
import { DEFINITION_LIMITS } from '../definitions/definitions.ts';
import { EventIdSchema, IdSchema } from '../ids.ts';
import { AnswerSchema, UsageSchema } from '../work/result.ts';

// A trial runs one Markdown general on a node, with its tools and without effects (`mindmesh generals try`).

export const TrialRequestSchema = z.object({
  file: z.object({ name: z.string().max(100), text: z.string().max(DEFINITION_LIMITS.fileBytes) }),
  event: z
    .string()
    .min(1)
    .max(500)
    .optional()
    .describe(
      'An event id, or a subject such as acme/api#7. Default: the newest event that `when` matches. For a general that runs on many repositories, one of them.',
    ),
  cluster: z.string().min(1).max(100).optional().describe('Default: a cluster that `where` allows.'),
  /** Name of the person, for the audit. */
  by: z.string().min(1).max(100).optional(),
});
export type TrialRequest = z.infer<typeof TrialRequestSchema>;

/** A write that a real task would have made. */
const WithheldWriteSchema = z.object({
  /** A kind of effect, `chat` or `mcp`. */
  kind: z.string(),
  /** Such as `acme/api#7`. */
  target: z.string(),
  text: z.string(),
});
export type WithheldWrite = z.infer<typeof WithheldWriteSchema>;

export const TrialViewSchema = z.object({
  /** Stands for the event in `audit`. */
  id: EventIdSchema,
  general: z.string(),
  node: z.string(),
  cluster: z.string(),
  /** Absent for a schedule. */
  event: z.object({ id: EventIdSchema, kind: z.string(), subject: IdSchema }).optional(),
  /** Whether the general would get this event if the file were applied. */
  matches: z.boolean(),
  /** `outcome`: `done`, `refused` or `failed`. */
  toolCalls: z.array(z.object({ tool: z.string(), arguments: z.string(), outcome: z.string() })),
  /** Whether a model or a service gave a complete answer. */
  isComplete: z.boolean(),
  answer: AnswerSchema,
  withheld: z.array(WithheldWriteSchema),
  notes: z.array(z.string()),
  model: z.string().optional(),
  /** The service that answered. */
  endpoint: z.string().optional(),
  usage: UsageSchema,
});
export type TrialView = z.infer<typeof TrialViewSchema>;

/** Any number of `progress` messages, then one of the others. */
export const TrialMessageSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('progress'), text: z.string() }),
  z.object({ type: z.literal('result'), result: TrialViewSchema }),
  z.object({ type: z.literal('error'), status: z.int(), code: z.string(), detail: z.string(), fix: z.string() }),
]);
export type TrialMessage = z.infer<typeof TrialMessageSchema>;
