import * as z from 'zod';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { CONVERSATION_STATES, GENERATION_STATES } from '../records/agent-records.ts';
import { at, count, positionFields } from './fields.ts';

export const DEVELOP_ROWS = {
  /** `<repository>#<number>` → state of the conversation on that issue. */
  conversations: z.object({
    id: z.string(),
    issue_id: z.string(),
    issue_number: count,
    repo_full_name: z.string(),
    status: z.enum(CONVERSATION_STATES),
    analysis: z.unknown(),
    created_at: at,
    updated_at: at,
  }),
  /** (value, id) → nothing: indexes, each named after its table and field. */
  conversations_issue_id: z.literal(true),
  conversations_status: z.literal(true),
  conversations_created_at: z.literal(true),
  /** Id → code that a developer generated for an issue. */
  code_generations: z.object({
    id: z.string(),
    conversation_id: z.string(),
    pr_number: count.nullable(),
    files_changed: z.array(z.string()),
    tests_generated: z.array(z.string()),
    status: z.enum(GENERATION_STATES),
    created_at: at,
  }),
  code_generations_status: z.literal(true),
  code_generations_created_at: z.literal(true),
  /** (table, id) → position of the record behind a conversation or a code generation, and additional fields. */
  agent_rows: z.object({
    ...positionFields,
    at,
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    /** Hash of the text that a conversation is about. */
    textHash: z.string().optional(),
    /** Code that approves this text. */
    code: z.string().optional(),
  }),
  /** (subject, hash of a text) → event that started its development. */
  developments: z.object({ ...positionFields, at, eventId: EventIdSchema }),
  /** Key of a pull request's effect → issue and text that it was made for. */
  developed_pulls: z.object({
    subject: z.string(),
    textHash: z.string(),
    /** The developer's latest record about it; absent while only the decision names it. */
    said: z.object({ ...positionFields, at }).optional(),
  }),
} as const;
