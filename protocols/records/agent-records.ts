import * as z from 'zod';
import { EffectKeySchema } from '../effects/effects.ts';
import { EventIdSchema, SlotIdSchema } from '../ids.ts';
import { RecordVersionSchema } from './version-schema.ts';

/**
 * Records about the work of agents: their costs, actions, conversations and code, and people's approvals and orders.
 */
const commonFields = { v: RecordVersionSchema, at: z.int().nonnegative() };
const taskFields = { ...commonFields, eventId: EventIdSchema, slot: SlotIdSchema };
const count = z.int().nonnegative();

/** `small` is fast and cheap, and is used first. `large` is used for big tasks, or if the small model is unsure. */
const MODEL_CLASSES = ['small', 'large'] as const;
export const ModelClassSchema = z.enum(MODEL_CLASSES);
export type ModelClass = z.infer<typeof ModelClassSchema>;

/** One call of a model, with the provider's own figures. Budgets and `mindmesh usage` add these records up. */
const UsageRecordSchema = z.object({
  ...taskFields,
  type: z.literal('usage'),
  general: z.string(),
  /** Empty for events that belong to no repository. */
  repository: z.string(),
  /** The account without write access whose allowance paid for the call. */
  outsider: z.string().optional(),
  provider: z.string(),
  model: z.string(),
  modelClass: ModelClassSchema,
  promptTokens: count,
  completionTokens: count,
  /** Billionths of a US dollar: an integer, so that sums are exact. */
  costNanoUsd: count,
});
export type UsageRecord = z.infer<typeof UsageRecordSchema>;

const usageFields = { calls: count, promptTokens: count, completionTokens: count, costNanoUsd: count };
const day = z.iso.date();

/**
 * Totals of the `usage` records below a floor, for nodes that start there (L10). Each covers the whole org as its
 * writer knows it, so the largest wins, however many nodes write it.
 */
export const UsageTotalsRecordSchema = z.object({
  ...commonFields,
  type: z.literal('usage-totals'),
  days: z.array(
    UsageRecordSchema.pick({ general: true, repository: true, provider: true, model: true, modelClass: true }).extend({
      day,
      ...usageFields,
    }),
  ),
  /** By the day of their events. `pull` is empty for work on no pull request. */
  pulls: z.array(z.object({ day, pull: z.string(), ...usageFields })),
});
export type UsageTotalsRecord = z.infer<typeof UsageTotalsRecordSchema>;

/** An action or a decision of an agent, for the audit. */
export const ActionRecordSchema = z.object({
  ...taskFields,
  type: z.literal('action'),
  actionId: z.string(),
  conversationId: z.string().optional(),
  /** Name of the general. */
  agentType: z.string(),
  actionType: z.string(),
  /** Input and output: JSON of at most `ACTION_PAYLOAD_BYTES`, without secrets. */
  payload: z.unknown(),
  /** Login of the person whose action led to this one. */
  actor: z.string(),
});
export type ActionRecord = z.infer<typeof ActionRecordSchema>;

export const ACTION_PAYLOAD_BYTES = 16 * 1024;

export const CONVERSATION_STATES = [
  'analyzing',
  'needs_clarification',
  'ready_for_dev',
  'in_development',
  'completed',
] as const;
export const ConversationStateSchema = z.enum(CONVERSATION_STATES);
export type ConversationState = z.infer<typeof ConversationStateSchema>;

/** State of the conversation about an issue. The newest record of an id counts. */
const ConversationRecordSchema = z.object({
  ...taskFields,
  type: z.literal('conversation'),
  /** `<repository>#<number>`. */
  conversationId: z.string(),
  issueNumber: count,
  repoFullName: z.string(),
  status: ConversationStateSchema,
  /** Analysis of the issue: JSON of at most `CONVERSATION_BYTES`. */
  analysis: z.unknown(),
  /** Hash of the analysed title and body. An approval applies to exactly this text. */
  textHash: z.string(),
  /**
   * Code that approves the issue as it was last announced ready. compat: 0.1.0 omits it, and uses a prefix of
   * `textHash`.
   */
  code: z.string().optional(),
  /** Title and body of an issue that is ready. Its approval may stay pending beyond the retention of its event. */
  text: z.string().optional(),
  createdAt: count,
});
export type ConversationRecord = z.infer<typeof ConversationRecordSchema>;

export const CONVERSATION_BYTES = 64 * 1024;

/** Generated, proposed as a pull request, result of its checks, final state. */
export const GENERATION_STATES = [
  'generated',
  'pr_created',
  'ci_passed',
  'ci_failed',
  'merged',
  'closed',
  'failed',
] as const;
export type GenerationState = (typeof GENERATION_STATES)[number];

/** Code that a developer generated for an issue. The newest record of an id counts. */
const CodeGenerationRecordSchema = z.object({
  ...taskFields,
  type: z.literal('code-generation'),
  /** Key of the pull request's effect. The pull request's description ends with it, so that each links to the other. */
  generationId: z.string(),
  conversationId: z.string(),
  /** Hash of the issue's text for which the code was generated. */
  textHash: z.string().optional(),
  prNumber: count.optional(),
  filesChanged: z.array(z.string()),
  testsGenerated: z.array(z.string()),
  status: z.enum(GENERATION_STATES),
  createdAt: count,
});
export type CodeGenerationRecord = z.infer<typeof CodeGenerationRecordSchema>;

/** A tool or an effect is waiting for a person's approval. */
export const ApprovalAskedRecordSchema = z.object({
  ...taskFields,
  type: z.literal('approval-asked'),
  key: EffectKeySchema,
  general: z.string(),
  subject: z.string(),
  /** Human-readable description of what would happen. */
  what: z.string(),
  /** Hash of exactly what would be done, or of the issue's text. The answer refers to it. */
  textHash: z.string(),
});

/** A person's decision. It applies to this text of this subject, whichever agent asks, even if it asks later. */
const ApprovalRecordSchema = z.object({
  ...commonFields,
  type: z.literal('approval'),
  subject: z.string(),
  textHash: z.string(),
  verdict: z.enum(['approved', 'denied']),
  /** Login, or the operator's name at the CLI. */
  by: z.string(),
  via: z.enum(['comment', 'cli']),
  /** Event of the comment. */
  eventId: EventIdSchema.optional(),
  reason: z.string().optional(),
  /**
   * Given before the issue was announced ready. The approval lapses when someone who may not approve adds content.
   */
  early: z.literal(true).optional(),
  /** Denied by the mesh, because an early approval has lapsed. The text can be approved again. */
  lapsed: z.literal(true).optional(),
  /** Number of finished developments of this text: the approval is for the next one. Default 0. */
  round: z.int().positive().optional(),
  /** Hash of a plan: the approval is for its parts, and not for building the text as a whole. */
  plan: z.string().optional(),
});

export const SESSION_ORDERS = ['pause', 'resume', 'cancel', 'steer'] as const;

/** A person's order to a session (`mindmesh sessions`). The newest counts. `steer` passes `text` to the agent. */
export const SessionOrderRecordSchema = z.object({
  ...taskFields,
  type: z.literal('session-order'),
  order: z.enum(SESSION_ORDERS),
  text: z.string().optional(),
  by: z.string(),
});
export type SessionOrderRecord = z.infer<typeof SessionOrderRecordSchema>;

/** Records that outlive the work on their event. */
export const AGENT_RECORD_SCHEMAS = [
  UsageRecordSchema,
  UsageTotalsRecordSchema,
  ActionRecordSchema,
  ConversationRecordSchema,
  CodeGenerationRecordSchema,
  ApprovalRecordSchema,
] as const;
