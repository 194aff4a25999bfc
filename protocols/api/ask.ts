import * as z from 'zod';
import { EventIdSchema } from '../ids.ts';
import { MAX_QUESTION_CHARS } from '../work/question.ts';
import type { Endpoints } from './endpoint.ts';

/** Answers a question that names no general. It has the tools of its node. */
export const DEFAULT_ASKED_GENERAL = 'triage-general';

const name = z.string().min(1).max(100);

export const AskRequestSchema = z.object({
  question: z.string().trim().min(1).max(MAX_QUESTION_CHARS),
  general: name.optional().describe(`Default: ${DEFAULT_ASKED_GENERAL}.`),
  clusters: z
    .array(name)
    .max(100)
    .optional()
    .describe('Clusters that each answer the question, or "*" for all. Default: any one cluster.'),
  partner: name.optional().describe('Instead of clusters: the other org that runs the general.'),
  follows: z
    .string()
    .min(1)
    .max(200)
    .optional()
    .describe('Id of a question or an alert. The general gets its conversation so far.'),
  /** Name of the person, for the record. */
  by: name.optional(),
});
export type AskRequest = z.output<typeof AskRequestSchema>;

export const AskResultSchema = z.object({
  /** `explain` shows the answers. */
  eventId: EventIdSchema,
  /** Such as `triage-general in eu`. */
  asked: z.array(z.string()),
  /** Why other clusters were skipped. */
  notAsked: z.array(z.string()),
});
export type AskResult = z.infer<typeof AskResultSchema>;

/** A question of a task or of one of its children, listed in depth-first order. */
const ChildLineSchema = z.object({
  eventId: EventIdSchema,
  /** 1 for a question of the task itself. */
  depth: z.int(),
  /** Such as `triage-general in eu`. */
  asked: z.string(),
  question: z.string(),
  /** State of its task as `explain` shows it, or `asked` while it has none. */
  state: z.string(),
  /** The summary of its answer, or why it has none. */
  outcome: z.string().optional(),
  /** Of all its attempts, without its own children. Excludes what a partner pays. */
  tokens: z.int(),
  costUsd: z.number(),
});
export type ChildLine = z.infer<typeof ChildLineSchema>;

export const AskedTreeSchema = z.object({
  children: z.array(ChildLineSchema),
  /** Of the task and all its children together. */
  tokens: z.int(),
  costUsd: z.number(),
});
export type AskedTree = z.infer<typeof AskedTreeSchema>;

export const ASK_ENDPOINTS = {
  /** Resolves once the question is recorded. @throws MeshError `nobody-to-ask` */
  ask: {
    method: 'POST',
    path: '/v1/ask',
    status: 202,
    summary: 'Ask a general a question',
    access: 'operator',
    speaker: 'by',
    request: AskRequestSchema,
    response: AskResultSchema,
  },
} as const satisfies Endpoints;
