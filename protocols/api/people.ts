import * as z from 'zod';
import { KindSchema } from '../events/event.ts';
import { EventIdSchema, IdSchema, PeerIdSchema, SlotIdSchema } from '../ids.ts';
import { ConversationStateSchema, SESSION_ORDERS } from '../records/agent-records.ts';
import { LessonSchema } from '../records/lesson-record.ts';
import { decisionFields } from '../work/decision.ts';
import { RunIdSchema } from '../work/run.ts';
import { OrderRefusalSchema, SessionActionSchema } from '../work/session-action.ts';
import type { Endpoints } from './endpoint.ts';
import { pageFields } from './page.ts';

/**
 * How people watch agents, answer them and stop them: sessions, approvals, conversations and lessons. Any node of the
 * org serves these.
 */

const SessionsQuerySchema = z.object({
  ...pageFields(),
  general: z.string().optional(),
});
export type SessionsQuery = z.input<typeof SessionsQuerySchema>;
/** An event id or a suffix of one, and one of its slots if several are active. */
const SessionQuerySchema = z.object({ id: z.string(), slot: z.string().optional() });
export type SessionQuery = z.infer<typeof SessionQuerySchema>;

/** A task that a general has accepted and not finished. */
const SessionLineSchema = z.object({
  eventId: EventIdSchema,
  slot: SlotIdSchema,
  general: z.string(),
  kind: KindSchema,
  subject: IdSchema,
  /** `accepted`, `running` or `failed` like the task, or its `hold`: `paused` or `waiting`. */
  state: z.string(),
  /** The next step and the number of finished ones; absent before the first checkpoint. */
  step: z.string().optional(),
  turn: z.int().optional(),
  sessionId: z.string().optional(),
  attempts: z.int(),
  /** When the session entered this state. */
  since: z.int(),
  node: PeerIdSchema.optional(),
  nodeName: z.string().optional(),
  /** Who paused it. */
  by: z.string().optional(),
  /** Number of messages that people sent to the agent. */
  said: z.int(),
});
export type SessionLine = z.infer<typeof SessionLineSchema>;

const SessionViewSchema = SessionLineSchema.extend({
  /** Which orders work now, and why the others do not. */
  actions: z.array(SessionActionSchema).optional(),
  /** The run of the coding agent that works for it now. */
  run: RunIdSchema.optional(),
  /** Messages to the agent, oldest first. */
  words: z.array(z.object({ at: z.int(), by: z.string(), text: z.string() })),
  /** Conversation of the issue that the session is about. */
  conversation: z.object({ status: ConversationStateSchema, updatedAt: z.int(), textHash: z.string() }).optional(),
});
export type SessionView = z.infer<typeof SessionViewSchema>;

const MAX_STEER_CHARS = 4_000;

/** Selects a session like `SessionQuerySchema`. Without a slot: every session of the event on which it has an effect. */
const SessionOrderRequestSchema = z
  .strictObject({
    ...SessionQuerySchema.shape,
    order: z.enum(SESSION_ORDERS),
    /** The message to the agent: required for `steer`, rejected for other orders. */
    text: z.string().min(1).max(MAX_STEER_CHARS).optional(),
    /** Name of the person, for the record. */
    by: z.string().min(1).max(100).optional(),
  })
  .refine(({ order, text }) => (order === 'steer') === (text !== undefined), {
    error: 'steer requires a text; other orders take none',
    path: ['text'],
  });
export type SessionOrderRequest = z.infer<typeof SessionOrderRequestSchema>;

const SessionOrderResultSchema = z.object({
  order: z.enum(SESSION_ORDERS),
  eventId: EventIdSchema,
  slots: z.array(SlotIdSchema),
  /** Those of `slots` for which a coding agent works. Absent if there are none. */
  withRuns: z.array(SlotIdSchema).optional(),
  /** Other sessions of the event, on which the order would have no effect. Absent if there are none. */
  refused: z.array(OrderRefusalSchema.extend({ slot: SlotIdSchema })).optional(),
});
export type SessionOrderResult = z.infer<typeof SessionOrderResultSchema>;

/** Without `all`: only open approvals. */
const ApprovalsQuerySchema = z.object({
  ...pageFields(),
  all: z.stringbool().optional(),
});

const ApprovalLineSchema = z.object({
  subject: IdSchema,
  /** Hash of exactly what would be done, or of the issue's text. */
  textHash: z.string(),
  /** What people type to approve the text; absent if that is a prefix of `textHash`. */
  code: z.string().optional(),
  state: z.enum(['open', 'approved', 'denied']),
  /** Changes with every decision, and with the code. A decision sends it as `seen`. */
  revision: z.string().optional(),
  what: z.string(),
  /** The hashed text: title and description of an issue. Absent if this node does not have it. */
  text: z.string().optional(),
  /** Of the issue or pull request. */
  url: z.string().optional(),
  /** Why the last build of a proposal left no draft, such as a question of the developer. */
  buildProblem: z.string().optional(),
  general: z.string().optional(),
  eventId: EventIdSchema.optional(),
  slot: SlotIdSchema.optional(),
  /** When the approval was requested; for an unrequested answer, when it was given. */
  at: z.int(),
  by: z.string().optional(),
  via: z.string().optional(),
  saidAt: z.int().optional(),
  reason: z.string().optional(),
});
export type ApprovalLine = z.infer<typeof ApprovalLineSchema>;

const ApprovalRequestSchema = z.strictObject({
  /** An issue or pull request with an open approval. */
  subject: z.string(),
  /** The code of the text, or a prefix of its hash. Required if several texts are open. */
  hash: z.string().optional(),
  verdict: z.enum(['approved', 'denied']),
  reason: z.string().max(1_000).optional(),
  ...decisionFields,
});
export type ApprovalRequest = z.infer<typeof ApprovalRequestSchema>;

export const ConversationsQuerySchema = z.object({
  ...pageFields(),
  status: ConversationStateSchema.optional(),
  repository: z.string().optional(),
});
export type ConversationsQuery = z.input<typeof ConversationsQuerySchema>;

/** Conversation on one issue. */
export const ConversationLineSchema = z.object({
  /** `<repository>#<number>`. */
  id: IdSchema,
  issueNumber: z.int(),
  repository: IdSchema,
  status: ConversationStateSchema,
  analysis: z.unknown(),
  createdAt: z.int(),
  updatedAt: z.int(),
  /** Hash of the issue's text. */
  textHash: z.string(),
  /** The last event of the conversation. */
  eventId: EventIdSchema,
});
export type ConversationLine = z.infer<typeof ConversationLineSchema>;

const LessonsQuerySchema = z.object({ ...pageFields(), repository: z.string().min(1).optional() });

const ForgetLessonRequestSchema = z.strictObject({
  id: z.string().min(1).max(64),
  by: z.string().min(1).max(100).optional(),
});
export type ForgetLessonRequest = z.infer<typeof ForgetLessonRequestSchema>;

export const PEOPLE_ENDPOINTS = {
  /** Sessions of the oldest event first. */
  sessions: {
    method: 'GET',
    path: '/v1/sessions',
    summary: 'Active sessions of generals, oldest event first',
    access: 'viewer',
    request: SessionsQuerySchema,
    response: z.array(SessionLineSchema),
    paged: true,
  },
  /** @throws MeshError `not-found`, `usage` if several sessions match */
  session: {
    method: 'GET',
    path: '/v1/sessions/show',
    summary: 'One session: its progress, and the messages it received',
    access: 'viewer',
    request: SessionQuerySchema,
    response: SessionViewSchema,
  },
  /** Resolves once the order is recorded. @throws MeshError `not-found`, `command-refused` */
  orderSession: {
    method: 'POST',
    path: '/v1/sessions/order',
    summary: 'Pause, resume or cancel a session, or send its agent a message',
    access: 'operator',
    speaker: 'by',
    request: SessionOrderRequestSchema,
    response: SessionOrderResultSchema,
  },
  /** Oldest first. */
  approvals: {
    method: 'GET',
    path: '/v1/approvals',
    summary: 'Approval requests, oldest first',
    access: 'viewer',
    request: ApprovalsQuerySchema,
    response: z.array(ApprovalLineSchema),
    paged: true,
  },
  /** Resolves once the answer is recorded. @throws MeshError `not-found`, `state-changed`, `usage` */
  approve: {
    method: 'POST',
    path: '/v1/approvals/say',
    summary: 'Approve or deny exactly one text',
    access: 'operator',
    speaker: 'by',
    request: ApprovalRequestSchema,
    response: ApprovalLineSchema,
  },
  /** Sorted by issue. */
  conversations: {
    method: 'GET',
    path: '/v1/conversations',
    summary: 'Conversations on issues, and their states',
    access: 'viewer',
    request: ConversationsQuerySchema,
    response: z.array(ConversationLineSchema),
    paged: true,
  },
  lessons: {
    method: 'GET',
    path: '/v1/lessons',
    summary: 'Lessons for reviewers, by repository, newest first',
    access: 'viewer',
    request: LessonsQuerySchema,
    response: z.array(LessonSchema),
    paged: true,
  },
  /** Resolves once the removal is recorded. @throws MeshError `not-found` */
  forgetLesson: {
    method: 'POST',
    path: '/v1/lessons/forget',
    summary: 'Forget a lesson',
    access: 'operator',
    speaker: 'by',
    request: ForgetLessonRequestSchema,
    response: LessonSchema,
  },
} as const satisfies Endpoints;
