import * as z from 'zod';
import { BlobNameSchema } from '../../../protocols/blob.ts';
import { createParser } from '../../../protocols/compiled-parser.ts';
import { DefinedReviewerSchema, DefinedReviewSchema } from '../../../protocols/definitions/defined-review.ts';
import { SetStampSchema } from '../../../protocols/definitions/set-stamp.ts';
import { DefinitionFilesSchema, SetHeaderSchema } from '../../../protocols/definitions/signed-set.ts';
import { EffectKeySchema, EffectRefSchema, EffectTargetSchema } from '../../../protocols/effects/effects.ts';
import { PostedProblemSchema } from '../../../protocols/effects/posted-problem.ts';
import { KindSchema } from '../../../protocols/events/event.ts';
import { EpochSchema, EventIdSchema, PeerIdSchema, SlotIdSchema } from '../../../protocols/ids.ts';
import { NodeCardSchema } from '../../../protocols/presence.ts';
import { CONVERSATION_STATES, GENERATION_STATES, SESSION_ORDERS } from '../../../protocols/records/agent-records.ts';
import { AlertDecisionSchema } from '../../../protocols/records/alert-decision.ts';
import { LessonRecordSchema, LessonSchema } from '../../../protocols/records/lesson-record.ts';
import { OutcomeCountsSchema, RemarkOutcomesSchema } from '../../../protocols/records/outcome-records.ts';
import { OverrideFieldsSchema } from '../../../protocols/records/override-record.ts';
import { AlertsStateSchema, LogLengthsSchema, RevokedLogsSchema } from '../../../protocols/records/record.ts';
import { TrialSchema } from '../../../protocols/records/trial-records.ts';
import { OpenRequestSchema } from '../../../protocols/work/review-team.ts';
import { RUN_KINDS, RUN_OUTCOMES } from '../../../protocols/work/run.ts';
import type { KeyRange, TableName, Tables } from '../../ports/store/tables.ts';

const count = z.int().nonnegative();
/** Wall-clock milliseconds. */
const at = z.int().nonnegative();
const positionFields = { origin: PeerIdSchema, epoch: EpochSchema, seq: count };

/**
 * Schemas of the rows of each table. Projections write the rows, and everyone else reads them through `getRow` and
 * `rangeRows`.
 */
export const ROWS = {
  ids: z.object({ ...positionFields, at, kind: KindSchema }),
  acts: z.array(EventIdSchema),
  alert_groups: z.object({
    ...positionFields,
    at,
    eventId: EventIdSchema,
    /** compat: 1b75ea3 records no state, and gives the same state the same event id. */
    alerts: AlertsStateSchema.optional(),
  }),
  alert_decisions: AlertDecisionSchema.extend({ ...positionFields, at, eventId: EventIdSchema, subject: z.string() }),
  incident_events: z.literal(true),
  /** `reviewed`: the name in the newest event that opened a Gitea pull request or pushed to one. */
  repositories: z.object({ name: z.string(), at, reviewed: z.object({ name: z.string(), at }).optional() }),
  repository_names: z.array(z.object({ repository: z.string(), at })),
  /** `at`: when it was last called `name`. `webhookAt` is 0 if it was only polled. `names` are sorted. */
  connections: z.object({
    name: z.string(),
    at,
    webhookAt: at,
    names: z.array(z.string()),
    /** compat: 78c75dc7. Its key for this repository, the lowest if there are several. Only on Gitea. */
    urlKey: z.string().optional(),
  }),
  /** Type, slot, origin and epoch → sequence numbers of the records; see record-positions.ts. */
  facts: z.record(z.string(), z.array(count)),
  /** Oldest first. */
  kept: z.array(z.object({ ...positionFields, at })),
  kept_events: z.literal(true),
  open: z.object(positionFields),
  settled: z.object({
    ...positionFields,
    at,
    outcome: z.enum(['done', 'partly', 'dead']),
    retries: count.optional(),
    /** Position of the event's record, in case the event must be opened again. */
    event: z.object(positionFields).optional(),
  }),
  reopened: z.record(SlotIdSchema, count),
  dead: z.object({
    /** The dead letter of the highest round. */
    letter: z.object({ ...positionFields, at, reason: z.string(), round: count }).optional(),
    /** Highest rounds that were retried, and dropped. */
    retried: count.optional(),
    dropped: count.optional(),
  }),
  events: z.object({
    eventId: EventIdSchema,
    at,
    kind: KindSchema,
    type: z.string(),
    subject: z.string(),
    repository: z.string(),
    actor: z.string(),
    /** Node that received the event. */
    by: PeerIdSchema,
    /** Second id of the event (I2). */
    mac: z.string().optional(),
    act: z.string().optional(),
  }),
  distributions: z.object({
    eventId: EventIdSchema,
    at,
    kind: z.string(),
    subject: z.string(),
    revision: count,
    number: count,
    rule: z.string(),
    strategy: z.string(),
    priority: z.string(),
    slots: z.array(SlotIdSchema),
    /** `<general>` or `<general>@<cluster>`. */
    waiting: z.array(z.string()),
    /** Node that decided. */
    by: PeerIdSchema,
  }),
  subject_events: z.literal(true),
  generals: z.object({ ...positionFields, at, status: z.enum(['active', 'inactive', 'busy']) }),
  subjects: count,
  counters: count,
  inbox: z.object({
    ...positionFields,
    at,
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    general: z.string(),
    subject: z.string(),
    number: count,
    priority: z.string(),
  }),
  ended: z.object(positionFields),
  effects: z.object({
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    key: EffectKeySchema,
    kind: z.string(),
    target: EffectTargetSchema,
    /** Time of the latest intent. */
    at,
    /** Number of intents of all nodes together. */
    intents: count,
    /** Their positions as keys, sorted. A copy of one of them is not another intent. */
    intendedAt: z.array(z.string()).optional(),
    /** Nodes that recorded them, sorted. */
    by: z.array(PeerIdSchema),
    /** Latest report that the effect is in place. */
    done: z.object({ ...positionFields, at, ref: EffectRefSchema, says: z.string().optional() }).optional(),
  }),
  sessions: z.object({
    ...positionFields,
    at,
    sessionId: z.string(),
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    general: z.string(),
    subject: z.string(),
    attempt: z.int().positive(),
    step: z.string(),
    turn: count,
    resumed: count,
    /** Blob without which the session cannot continue. */
    stateRef: BlobNameSchema.optional(),
  }),
  sessionEnds: z.int().positive(),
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
  conversations_issue_id: z.literal(true),
  conversations_status: z.literal(true),
  conversations_created_at: z.literal(true),
  agent_actions: z.object({
    id: z.string(),
    conversation_id: z.string().nullable(),
    /** `product_owner`, `developer`, or another general's name in the same form. */
    agent_type: z.string(),
    action_type: z.string(),
    payload: z.unknown(),
    created_at: at,
  }),
  /** Additional fields of the action, or `true` if they are unknown. */
  agent_actions_created_at: z.union([
    z.object({ eventId: EventIdSchema, slot: SlotIdSchema, actor: z.string() }),
    z.literal(true),
  ]),
  agent_actions_subject: z.literal(true),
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
  approvals: z.object({
    ...positionFields,
    at,
    verdict: z.enum(['approved', 'denied']),
    by: z.string(),
    via: z.enum(['comment', 'cli']),
    eventId: EventIdSchema.optional(),
    reason: z.string().optional(),
    early: z.literal(true).optional(),
    lapsed: z.literal(true).optional(),
    round: count.optional(),
    plan: z.string().optional(),
    /** Events of all comments that gave a verdict on the text, sorted. compat: 1b75ea3 omits this. */
    counted: z.array(EventIdSchema).optional(),
  }),
  approvals_asked: z.object({
    ...positionFields,
    at,
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    key: EffectKeySchema,
    general: z.string(),
    subject: z.string(),
    what: z.string(),
    textHash: z.string(),
  }),
  developments: z.object({ ...positionFields, at, eventId: EventIdSchema }),
  developed_pulls: z.object({
    subject: z.string(),
    textHash: z.string(),
    /** The developer's latest record about it; absent while only the decision names it. */
    said: z.object({ ...positionFields, at }).optional(),
  }),
  /** By event id. */
  reviews: z.record(
    EventIdSchema,
    z.object({ at, number: count, base: z.string(), head: z.string(), generals: z.array(z.string()) }),
  ),
  pull_heads: z.object({
    at,
    /** Several if events of the same moment name different heads. `before`: the previous head. */
    heads: z.array(
      z.object({ base: z.string(), head: z.string(), before: z.string().optional(), eventId: EventIdSchema }),
    ),
  }),
  pulls: z.object({
    /** By the forge's clock. `at` is when the event arrived. */
    time: at,
    at,
    eventId: EventIdSchema,
    isOpen: z.boolean(),
    isMerged: z.boolean(),
    isDraft: z.boolean(),
    base: z.string(),
    head: z.string(),
  }),
  open_pulls: z.literal(true),
  pull_commits: z.object({
    at,
    /** Event id → time of its newest record here. */
    requests: z.record(EventIdSchema, at),
    /** Whether one of them went to all reviewers. A submitted review goes only to some. */
    isForAll: z.boolean(),
    /** Absent until one of them is routed. */
    generals: z.array(z.string()).optional(),
    /** A person has requested its review, so the repository's settings do not skip it. */
    isRequested: z.literal(true).optional(),
    /** From the latest decision that found no reviewer. */
    unrouted: z.object({ at, routes: z.string().optional(), labels: z.string() }).optional(),
    /** The Markdown reviewers that any decision chose. */
    defined: z.array(DefinedReviewerSchema).optional(),
    /** From the latest decision that has one. */
    definedReview: DefinedReviewSchema.extend({ at, definitions: SetStampSchema.optional() }).optional(),
  }),
  review_ends: z.object({
    at,
    ends: z.record(
      SlotIdSchema,
      z.object({
        at,
        outcome: z.enum(['complete', 'incomplete', 'skipped', 'superseded', 'dead']),
        /** Why it is incomplete or skipped. */
        cause: z.string().optional(),
        cluster: z.string().optional(),
        /** What it reviewed. Absent if its findings are not among the remarks of the pull request. */
        head: z.string().optional(),
        base: z.string().optional(),
        retryAt: at.optional(),
        /** It found a defect of high or critical severity. */
        isSerious: z.literal(true).optional(),
        /** Ids of serious remarks from earlier commits that it left open. */
        carried: z.array(z.string()).optional(),
        /** Who read the change, if the review is complete. compat: 78c75dc7 omits it in its rows. */
        read: z.enum(['model', 'rules', 'nothing']).optional(),
        /** Why the change has no relevant files. */
        passed: z.string().optional(),
        /** Digest of the `reviews.paths` that applied. */
        paths: z.string().optional(),
        otherFiles: z.object({ excluded: count, skipped: count, of: count }).optional(),
        /** The applied set that defined or extended the general. */
        definitions: SetStampSchema.optional(),
        /** The specialists that must read the change. */
        requests: z.array(OpenRequestSchema).optional(),
        /** Who cancelled the task. */
        by: z.string().optional(),
      }),
    ),
    /** The reviewers that no known node offers, by the latest decision. */
    decision: z.object({ revision: count, absent: z.array(z.string()) }).optional(),
  }),
  owed_reviews: z.object({
    ...positionFields,
    at,
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    general: z.string(),
    cluster: z.string(),
    head: z.string(),
    cause: z.string(),
    retryAt: at,
  }),
  session_orders: z.object({
    /** The latest order other than `steer`. */
    newest: z.object({ ...positionFields, at, order: z.enum(SESSION_ORDERS), by: z.string() }).optional(),
    /** Messages to the agent, oldest first. */
    said: z.array(z.object({ ...positionFields, at, by: z.string(), text: z.string() })),
  }),
  runs: z.object({
    eventId: EventIdSchema,
    slot: SlotIdSchema,
    attempt: z.int().positive(),
    requested: z
      .object({
        ...positionFields,
        at,
        kind: z.enum(RUN_KINDS),
        repository: z.string(),
        branches: z.array(z.string()),
        cluster: z.string(),
        /** True if the cluster runs a job for it; otherwise the requester does the work itself. */
        hasTask: z.boolean(),
        lost: z.int().nonnegative().optional(),
      })
      .optional(),
    admitted: z.object({ ...positionFields, at }).optional(),
    begun: z.object({ ...positionFields, at, job: z.string(), tokenHash: z.string() }).optional(),
    /** The job is gone, and the general has to request the next attempt. */
    interrupted: z.object({ ...positionFields, at, lost: z.int().nonnegative() }).optional(),
    ended: z.object({ ...positionFields, at, outcome: z.enum(RUN_OUTCOMES) }).optional(),
  }),
  openRuns: z.literal(true),
  usage: z.object({ calls: count, promptTokens: count, completionTokens: count, costNanoUsd: count }),
  /** `at`: time of the newest record with this sum. */
  usage_totals: z.object({ calls: count, promptTokens: count, completionTokens: count, costNanoUsd: count, at }),
  spent: z.object({ nanoUsd: count, tokens: count }),
  outcomes: OutcomeCountsSchema,
  /** `at`: time of the newest record about it. */
  remarks: z.object({ remark: RemarkOutcomesSchema, at }),
  proved_remarks: z.literal(true),
  /** `at`: time of the newest record about it. */
  trials: z.object({ trial: TrialSchema, at }),
  lessons: z.object({ ...positionFields, at, lesson: LessonSchema, forgotten: LessonRecordSchema.shape.forgotten }),
  definition_sets: z.object({ ...positionFields, at, set: SetHeaderSchema }),
  definition_files: DefinitionFilesSchema,
  /** Oldest first. */
  overrides: z.array(OverrideFieldsSchema.extend({ ...positionFields, at })),
  unreadable: z.object({ problem: z.string() }),
  cards: z.object({ ...positionFields, at, card: NodeCardSchema, codeKey: z.string().optional() }),
  nodes: z.object({
    model: z.object(positionFields).optional(),
    forgotten: z.object(positionFields).optional(),
    goodbye: z.object({ ...positionFields, at }).optional(),
  }),
  credentials: z.object({
    origin: PeerIdSchema,
    epoch: EpochSchema,
    shown: z.array(z.object({ seq: count, credential: z.string(), issuer: z.string() })),
    /** This writer's statements on the credentials that records need. */
    marks: z.array(z.object({ seq: count, required: LogLengthsSchema, revoked: RevokedLogsSchema })).optional(),
  }),
  stale_events: count,
  unpriced_calls: count,
  stale_subjects: count,
  summarized: z.object({ at, kind: z.string(), subject: z.string(), repository: z.string(), hasRemarks: z.boolean() }),
  /** roles/operator/results/summary.ts has their type. The version of their projection guards it. */
  summaries: z.unknown(),
  counted_summaries: z.unknown(),
  event_index: z.literal(true),
  positions: z.record(z.string(), count),
  versions: z.string(),
  quarantine: z.object({ at, length: count, ours: z.string(), theirs: z.string(), from: z.string() }),
  sightings: z.object({ card: NodeCardSchema, epoch: EpochSchema, at, state: z.enum(['live', 'left', 'silent']) }),
  posted_problems: z.array(PostedProblemSchema),
  coverage: z.number(),
} as const satisfies Record<TableName, z.ZodType>;

export type Row<T extends TableName> = z.infer<(typeof ROWS)[T]>;

const PARSERS = new Map(Object.entries(ROWS).map(([table, schema]) => [table, createParser<z.ZodType>(schema)]));

/** Returns a typed row; undefined if there is none, or if it has the shape of another version (a rebuild rewrites it). */
export function getRow<T extends TableName>(
  tables: Pick<Tables, 'get' | 'held'>,
  table: T,
  key: string,
): Row<T> | undefined {
  return (tables.held?.(table, key) as Row<T> | undefined) ?? decodeRow(table, tables.get(table, key));
}

/** Returns rows in key order, without those of another shape. */
export async function rangeRows<T extends TableName>(
  tables: Tables,
  table: T,
  range?: KeyRange,
): Promise<readonly (readonly [key: string, row: Row<T>])[]> {
  const rows: (readonly [string, Row<T>])[] = [];
  for (const [key, value] of await tables.range(table, range)) {
    const row = decodeRow(table, value);
    if (row !== undefined) rows.push([key, row]);
  }
  return rows;
}

/** Rows read at a time by `eachRow`. */
const PAGE_SIZE = 200;

/** Yields rows in key order, without those of another shape. Reads lazily, page by page. */
export async function* eachRow<T extends TableName>(
  tables: Tables,
  table: T,
  { prefix = '', after = '' }: Omit<KeyRange, 'limit'> = {},
): AsyncGenerator<readonly [key: string, row: Row<T>]> {
  for (let last = after, hasMore = true; hasMore; ) {
    const rows = await tables.range(table, { prefix, after: last, limit: PAGE_SIZE });
    for (const [key, value] of rows) {
      last = key;
      const row = decodeRow(table, value);
      if (row !== undefined) yield [key, row];
    }
    hasMore = rows.length === PAGE_SIZE;
  }
}

/** Returns the row if it has the shape of this version, otherwise undefined. */
export function decodeRow<T extends TableName>(table: T, value: unknown): Row<T> | undefined {
  if (value === undefined) return undefined;
  const parsed = PARSERS.get(table)?.(value);
  // The table determines the schema, but TypeScript cannot follow that through the generic.
  return parsed?.success ? (parsed.data as Row<T>) : undefined;
}
