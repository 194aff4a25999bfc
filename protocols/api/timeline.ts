import * as z from 'zod';
import { KindSchema } from '../events/event.ts';
import { EventIdSchema } from '../ids.ts';
import { AskedTreeSchema } from './ask.ts';
import { EffectViewSchema } from './operator.ts';

const TimelineTaskSchema = z.object({
  general: z.string(),
  /** Display state. */
  state: z.string(),
  node: z.string().optional(),
  startedAt: z.int().optional(),
  endedAt: z.int().optional(),
  /** Absent unless there were several. `startedAt` is that of the first. */
  attempts: z.int().optional(),
  /** Markdown. */
  summary: z.string().optional(),
  /** Why it is incomplete, has failed or waits. */
  problem: z.string().optional(),
  tree: AskedTreeSchema.optional(),
});
export type TimelineTask = z.infer<typeof TimelineTaskSchema>;

export const TimelineEntrySchema = z.object({
  eventId: EventIdSchema,
  at: z.int(),
  kind: KindSchema,
  /** Where the kind would mislead: a retry, a replay, proofs, an alert. */
  label: z.string().optional(),
  actor: z.string(),
  /** What a person wrote or asked. Markdown, truncated. */
  text: z.string().optional(),
  /** Why some clusters did not get the question. */
  notAsked: z.array(z.string()).optional(),
  tasks: z.array(TimelineTaskSchema),
  effects: z.array(EffectViewSchema),
});
export type TimelineEntry = z.infer<typeof TimelineEntrySchema>;
