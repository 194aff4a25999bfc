import * as z from 'zod';
import { BlobNameSchema } from '../blob.ts';
import { DefinitionFilesSchema, SetHeaderSchema } from '../definitions/signed-set.ts';
import { EffectKeySchema, EffectRefSchema, EffectTargetSchema } from '../effects/effects.ts';
import { KindSchema } from '../events/event.ts';
import { EpochSchema, EventIdSchema, PeerIdSchema, SlotIdSchema } from '../ids.ts';
import { NodeCardSchema } from '../presence.ts';
import { SESSION_ORDERS } from '../records/agent-records.ts';
import { ExposureSchema } from '../records/experiment-records.ts';
import { AlertsStateSchema, LogLengthsSchema, RevokedLogsSchema } from '../records/record.ts';
import { at, count, positionFields } from './fields.ts';

export const MESH_ROWS = {
  /**
   * Event id, and `mac:` + verified signature → lowest position of the event's record among all copies. A duplicate is
   * recognised by either key (I2).
   */
  ids: z.object({ ...positionFields, at, kind: KindSchema }),
  /** Hash of an action on the forge → events that report it. Several webhooks or aggregators may report one action. */
  acts: z.array(EventIdSchema),
  /** Subject of a group of alerts → its state in the newest event. */
  alert_groups: z.object({
    ...positionFields,
    at,
    eventId: EventIdSchema,
    /** compat: 0.1.0 records no state, and gives the same state the same event id. */
    alerts: AlertsStateSchema.optional(),
  }),
  /** Subject of a group of alerts whose newest event says that it fires → nothing. */
  firing_groups: z.literal(true),
  /** (list, time, event id) → the event; for a merge or a deployment, also what an ending selects it by. */
  event_lists: z.object({
    eventId: EventIdSchema,
    change: z
      .object({
        org: z.string(),
        repository: z.string(),
        /** The same for all states of a deployment. */
        identity: z.string(),
        /** When it has happened. */
        at: z.number(),
        /** Of a deployment. */
        state: z.string().optional(),
        isRevert: z.literal(true).optional(),
      })
      .optional(),
  }),
  /** Event id → its keys in `event_lists`. */
  listed_events: z.array(z.string()),
  /** Subject of a group of alerts → time of its last recorded reminder. */
  alert_reminders: at,
  /**
   * (host, id) of a repository → its first known name, which its subjects keep (W1). `reviewed`: the name in the newest
   * event that opened a Gitea pull request or pushed to one.
   */
  repositories: z.object({ name: z.string(), at, reviewed: z.object({ name: z.string(), at }).optional() }),
  /** Name of a repository in lower case → repositories that have had it, oldest first. */
  repository_names: z.array(z.object({ repository: z.string(), at })),
  /**
   * (host, id) of a repository → its current name, and the time of its last webhook. `at`: when it was last called
   * `name`. `webhookAt` is 0 if it was only polled. `names` are sorted.
   */
  connections: z.object({
    name: z.string(),
    at,
    webhookAt: at,
    names: z.array(z.string()),
    /** compat: 0.2.0. Its key for this repository, the lowest if there are several. Only on Gitea. */
    urlKey: z.string().optional(),
    /** When it was last archived or deleted, and last unarchived. */
    closedAt: at.optional(),
    reopenedAt: at.optional(),
  }),
  /**
   * Event id → positions of all records about it. Type, slot, origin and epoch → sequence numbers of the records; see
   * record-positions.ts.
   */
  facts: z.record(z.string(), z.array(count)),
  /** (origin, epoch, seq) of a record → its copies in `kept` records (L10). Oldest first. */
  kept: z.array(z.object({ ...positionFields, at })),
  /** Event id → nothing, while its own record has such a copy. */
  kept_events: z.literal(true),
  /** Event id → its position, until it is settled. */
  open: z.object(positionFields),
  /** Event id → outcome and time, from the lowest `settled` record that knows of every retry. */
  settled: z.object({
    ...positionFields,
    at,
    outcome: z.enum(['done', 'partly', 'dead']),
    retries: count.optional(),
    /** Position of the event's record, in case the event must be opened again. */
    event: z.object(positionFields).optional(),
  }),
  /** Event id → rounds of its slots that an operator retried. */
  reopened: z.record(SlotIdSchema, count),
  /** (event id, slot) → its dead letter, and what operators did about it. */
  dead: z.object({
    /** The dead letter of the highest round. */
    letter: z.object({ ...positionFields, at, reason: z.string(), round: count }).optional(),
    /** Highest rounds that were retried, and dropped. */
    retried: count.optional(),
    dropped: count.optional(),
  }),
  /** (inverted time, event id) → envelope of the event, newest first. */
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
  /** (inverted time, event id, origin, epoch, seq) → summary of one revision of a decision, newest first. */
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
  /** (subject, inverted time of a decision, event id) → nothing: the events of a subject, newest first. */
  subject_events: z.literal(true),
  /** (cluster, general) → latest status that a person set. */
  generals: z.object({ ...positionFields, at, status: z.enum(['active', 'inactive', 'busy']) }),
  /** Subject → highest number that a distribution gave to one of its events (W2). */
  subjects: count,
  /** (subject, event id) → nothing: the events of a subject, also those without a decision. */
  subject_ids: z.literal(true),
  /** Kind → count, and totals. */
  counters: count,
  /** (event id, slot) → `accepted` record of this node that has not ended: the inbox. */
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
  /**
   * (event id, slot) → position of this node's latest record that ended it. Keeps the inbox correct if own logs arrive
   * out of order.
   */
  ended: z.object(positionFields),
  /** (event id, slot, key) → which nodes intended an effect outside the mesh, how often, and what exists (E2). */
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
  /** (event id, slot) → position of the newest checkpoint of its open session. */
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
    parkedFor: z.string().optional(),
  }),
  /**
   * (event id, slot) → highest execution whose session has ended. Keeps `sessions` correct if logs arrive out of order.
   */
  sessionEnds: z.int().positive(),
  /** Id → one action or decision of an agent. */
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
  /** (subject, time, id) → nothing. */
  agent_actions_subject: z.literal(true),
  /** (subject, hash of a text) → latest verdict of a person on it. */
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
    /** Events of all comments that gave a verdict on the text, sorted. compat: 0.1.0 omits this. */
    counted: z.array(EventIdSchema).optional(),
  }),
  /** (event id, slot, key) → a request for a person's approval, pending or answered. */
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
  /** (event id, slot) → people's orders to the session. */
  session_orders: z.object({
    /** The latest order other than `steer`. */
    newest: z.object({ ...positionFields, at, order: z.enum(SESSION_ORDERS), by: z.string() }).optional(),
    /** Messages to the agent, oldest first. */
    said: z.array(z.object({ ...positionFields, at, by: z.string(), text: z.string() })),
  }),
  /**
   * (held or cut, day in UTC, general, repository, provider, model, class), (task, event id, slot) and (change, day,
   * pull request) → number and cost of model calls.
   */
  usage: z.object({ calls: count, promptTokens: count, completionTokens: count, costNanoUsd: count }),
  /**
   * Key of a row of `usage` below a floor (cut or change) → the largest sum that any node has recorded for it. `at`:
   * time of the newest record with this sum.
   */
  usage_totals: z.object({ calls: count, promptTokens: count, completionTokens: count, costNanoUsd: count, at }),
  /** (held, cut or recorded, day in UTC, budget scope, name) → amount spent. */
  spent: z.object({ nanoUsd: count, tokens: count }),
  /**
   * (route, subject, event id) → the variant that got the event, and the outcome of its tasks. `at`: time of the newest
   * record about it.
   */
  trials: z.object({ trial: ExposureSchema, at }),
  /** Id of an applied set → the set without its files, and its newest record (T12). */
  definition_sets: z.object({ ...positionFields, at, set: SetHeaderSchema }),
  /** Id of an applied set → its files. */
  definition_files: DefinitionFilesSchema,
  /** (origin, epoch, seq) → why a record could not be read (L3). */
  unreadable: z.object({ problem: z.string() }),
  /** Peer → its newest card. */
  cards: z.object({ ...positionFields, at, card: NodeCardSchema, codeKey: z.string().optional() }),
  /** (inverted time, position) of an aggregator's card → the repositories that it polled then, newest first (I5). */
  poll_lists: NodeCardSchema.pick({ org: true, cluster: true, name: true }).extend({
    ...positionFields,
    at,
    polls: z.array(z.string()),
  }),
  /**
   * Peer → its newest record that shows a model, its last goodbye, and how much of its log an operator has forgotten.
   */
  nodes: z.object({
    model: z.object(positionFields).optional(),
    forgotten: z.object(positionFields).optional(),
    goodbye: z.object({ ...positionFields, at }).optional(),
  }),
  /** (origin, epoch) → credentials that the log's writer presented, for logs with any. */
  credentials: z.object({
    origin: PeerIdSchema,
    epoch: EpochSchema,
    shown: z.array(z.object({ seq: count, credential: z.string(), issuer: z.string() })),
    /** This writer's statements on the credentials that records need. */
    marks: z.array(z.object({ seq: count, required: LogLengthsSchema, revoked: RevokedLogsSchema })).optional(),
  }),
} as const;
