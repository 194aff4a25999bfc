import * as z from 'zod';
import { asObject } from '#lib/json.ts';
import { BlobNameSchema } from '../blob.ts';
import { createParser, type ParseResult } from '../compiled-parser.ts';
import { DefinedReviewSchema } from '../definitions/defined-review.ts';
import { SetStampSchema } from '../definitions/set-stamp.ts';
import { SignedSetSchema } from '../definitions/signed-set.ts';
import { EffectKeySchema, EffectRefSchema, EffectTargetSchema } from '../effects/effects.ts';
import { errorMessage } from '../errors.ts';
import { MeshEventSchema } from '../events/event.ts';
import { EpochSchema, EventIdSchema, PeerIdSchema, SlotIdSchema } from '../ids.ts';
import { NodeCardSchema } from '../presence.ts';
import { AuthorPermissionSchema, PERMISSIONS } from '../repositories/permission.ts';
import { ResultSchema } from '../work/result.ts';
import { ReviewTeamSchema } from '../work/review-team.ts';
import { CountedStartSchema, DefinedCommandSchema, WithheldSchema } from '../work/triggers.ts';
import { AGENT_RECORD_SCHEMAS, ApprovalAskedRecordSchema, SessionOrderRecordSchema } from './agent-records.ts';
import { AlertDecisionSchema } from './alert-decision.ts';
import { AskedRecordSchema } from './asked-record.ts';
import { VariantSchema, WeighingSchema } from './experiment-records.ts';
import { LessonRecordSchema } from './lesson-record.ts';
import { OutcomesRecordSchema } from './outcome-records.ts';
import { OverrideRecordSchema } from './override-record.ts';
import {
  RunAdmittedRecordSchema,
  RunBegunRecordSchema,
  RunEndedRecordSchema,
  RunRequestedRecordSchema,
} from './run-records.ts';
import { RecordVersionSchema } from './version-schema.ts';

/**
 * Records that nodes write into their logs. Replication treats them as opaque bytes. Projections and roles decode them,
 * and skip, count and report those that they cannot read (L3). Times are wall-clock milliseconds: informational, never
 * used for decisions.
 */
const commonFields = { v: RecordVersionSchema, at: z.int().nonnegative() };
const taskFields = { ...commonFields, eventId: EventIdSchema, slot: SlotIdSchema };

/** Number of records of each log, by peer and epoch. */
export const LogLengthsSchema = z.record(PeerIdSchema, z.record(EpochSchema, z.int().nonnegative()));
export type LogLengths = z.infer<typeof LogLengthsSchema>;

/**
 * Revoked nodes and credentials, by peer id and credential id, with the lengths of their logs at that time. Records of
 * such a log beyond that length, or in another epoch, do not count.
 */
export const RevokedLogsSchema = z.record(z.string(), z.record(EpochSchema, z.int().nonnegative()));
export type RevokedLogs = z.infer<typeof RevokedLogsSchema>;

/** First record of every epoch: introduces the node that writes the log (L1). */
const CardRecordSchema = z.object({
  ...commonFields,
  type: z.literal('card'),
  card: NodeCardSchema,
  /** The node's credential, an EdDSA JWS. It applies to the records after it, up to the next one (T2). */
  credential: z.string().optional(),
  /** Certificate of the issuer of that credential. */
  issuer: z.string().optional(),
  /**
   * From now on, records count only if their writer's credential allows them. Only issuers can set this. Records below
   * these lengths are older, and keep counting.
   */
  required: LogLengthsSchema.optional(),
  /** Only together with `required`. */
  revoked: RevokedLogsSchema.optional(),
  /**
   * The node's secret for approval codes (`agents/develop/routing/approval-code.ts`). Unlike the card, logs stay within the org.
   */
  codeKey: z.string().optional(),
  /** The node is shutting down on purpose (W8). */
  isGoodbye: z.literal(true).optional(),
  /** A set from `mindmesh apply`, or a copy of one (T12). */
  definitions: SignedSetSchema.optional(),
});

export const AlertsStateSchema = z.object({
  /** A short hash of each firing alert and its start, sorted. */
  on: z.array(z.string()),
  /** Number of alerts that were truncated from the notification. */
  leftOut: z.int().nonnegative(),
});
export type AlertsState = z.infer<typeof AlertsStateSchema>;

/**
 * A webhook that was verified and normalised. `mac` is the verified signature, which serves as a second id (I2).
 * Where two events may have the same body, it is combined with the first id.
 */
const EventRecordSchema = z.object({
  ...commonFields,
  type: z.literal('event'),
  event: MeshEventSchema,
  mac: z.string().optional(),
  /**
   * Hash of the event's name and its body without hook-specific fields, so it is equal for every webhook that reports
   * the event. Omitted for events that can legitimately repeat.
   */
  act: z.string().optional(),
  /** State of a group of alerts, to compare the group's next notification with. */
  alerts: AlertsStateSchema.optional(),
});

export type EventRecord = z.infer<typeof EventRecordSchema>;

/** A node that could do the work, and why it was chosen or not: shown by `explain`. Higher scores are better. */
export const CandidateSchema = z.object({
  peer: PeerIdSchema,
  cluster: z.string(),
  score: z.number(),
  /** Position in the order of offers, from 0; absent for a candidate that gets no offer. */
  rank: z.int().nonnegative().optional(),
  reason: z.string(),
  /** What the node is missing for the task, if that is why it has no rank (W13). */
  missing: z.string().optional(),
});
export type Candidate = z.infer<typeof CandidateSchema>;

/** The rule that chose a general. Several may match one event, each with its own strategy. */
const routingFields = {
  rule: z.string().optional(),
  strategy: z.string().optional(),
  priority: z.string().optional(),
  /** `PROVIDER/MODEL` of a variant: only nodes that have it get the task. */
  model: z.string().optional(),
  /** Set for the tasks of a review in which the code reviewer reads first. */
  team: ReviewTeamSchema.optional(),
  /** The only clusters that the rule allows. */
  clusters: z.array(z.string()).optional(),
};

const SlotPlanSchema = z.object({
  slot: SlotIdSchema,
  general: z.string(),
  cluster: z.string().optional(),
  /** The general is of this org, although its name has the form of a partner's. */
  own: z.literal(true).optional(),
  /** A partner works on the event besides this org (`alsoAsk`). No review waits for it. */
  isSecondOpinion: z.literal(true).optional(),
  /** Without candidates: the partners for which the task waited in vain. */
  absentOrgs: z.array(z.string()).optional(),
  ...routingFields,
  candidates: z.array(CandidateSchema),
});
export type SlotPlan = z.infer<typeof SlotPlanSchema>;

/** The decision about which generals get an event, and why the others do not (W3). The highest revision wins. */
const DistributionRecordSchema = z.object({
  ...commonFields,
  type: z.literal('distribution'),
  eventId: EventIdSchema,
  subject: z.string(),
  kind: z.string(),
  revision: z.int().nonnegative(),
  /** Number of this event among those of its subject, assigned by its owner (W2). */
  number: z.int().nonnegative(),
  rule: z.string(),
  strategy: z.string(),
  priority: z.string(),
  /** Wall-clock time after which the owner dead-letters the remaining tasks. */
  deadline: z.int().nonnegative(),
  slots: z.array(SlotPlanSchema),
  /**
   * Routed generals that no node offers yet, or that a record made inactive. With a cluster if the general is missing
   * only there (W6).
   */
  waiting: z.array(
    z.object({
      general: z.string(),
      cluster: z.string().optional(),
      reason: z.string(),
      /** Partners of the rule whose general no node offers. */
      absentOrgs: z.array(z.string()).optional(),
      ...routingFields,
    }),
  ),
  /** Trust level of the event's author when it was routed (T6). */
  trust: z.string().optional(),
  /** The permission behind `trust`, if the author's association is that of an external contributor. */
  author: AuthorPermissionSchema.optional(),
  /** This event starts the development of an issue, with exactly this text, for the `round` of its approval. */
  development: z.object({ textHash: z.string(), round: z.int().positive().optional() }).optional(),
  /** Partners that a rule names, and that were not asked because the policy does not share the event (T4). */
  keptHome: z.array(z.object({ general: z.string(), org: z.string(), rule: z.string() })).optional(),
  /** Generals that a later rule named again. They get one slot, for the first rule. */
  repeated: z.array(z.object({ general: z.string(), rule: z.string() })).optional(),
  /**
   * The head of a pull request to review, its target branch, and the generals that review it: each does so once,
   * however many events ask for it. `isFull`: they review the whole change, not only what is new since their last
   * review (as the event's review command says).
   */
  review: z
    .object({ base: z.string(), head: z.string(), generals: z.array(z.string()), isFull: z.literal(true).optional() })
    .optional(),
  /** Set if no route sends the head to a reviewer: digests of the routes and of the labels that decided so (W12). */
  unrouted: z.object({ routes: z.string().optional(), labels: z.string() }).optional(),
  /** The event is a question on a pull request, so only nodes that can comment get an offer. */
  isQuestion: z.literal(true).optional(),
  /** The variant of each matching route that has some. */
  variants: z.array(VariantSchema).optional(),
  /** How each matching route with the strategy `learned` chose its generals. */
  weighings: z.array(WeighingSchema).optional(),
  /** Reviewers without a slot, because they review this head for another event or have done so. */
  reviewedFor: z.array(z.object({ general: z.string(), rule: z.string(), eventId: EventIdSchema })).optional(),
  /** The incident of new alerts, and whether they are investigated. */
  alert: AlertDecisionSchema.optional(),
  /** The applied set that the owner followed. The tasks finish with it, also after another apply. */
  definitions: SetStampSchema.optional(),
  /** Set if the event asks all reviewers for a review, and definitions have a part in choosing them. */
  definedReview: DefinedReviewSchema.optional(),
  /** Set if a person with write permission addresses the mesh in a comment. */
  commands: z.array(DefinedCommandSchema).optional(),
  counted: CountedStartSchema.optional(),
  withheld: z.array(WithheldSchema).optional(),
});
export type DistributionRecord = z.infer<typeof DistributionRecordSchema>;

/**
 * Puts a task into a general's inbox: the general will do it (W3). Carries the event only if the event's own record has
 * not arrived yet.
 */
const AcceptedRecordSchema = z.object({
  ...taskFields,
  type: z.literal('accepted'),
  general: z.string(),
  subject: z.string(),
  number: z.int().nonnegative(),
  priority: z.string(),
  owner: PeerIdSchema,
  /** As in the offer. */
  after: EventIdSchema.optional(),
  /** As in the offer. */
  model: z.string().optional(),
  /** As in the offer. */
  team: ReviewTeamSchema.optional(),
  /** As in the offer. */
  definitions: SetStampSchema.optional(),
  /** As in the offer. */
  actorPermission: z.enum(PERMISSIONS).optional(),
  event: MeshEventSchema.optional(),
  /** As in the offer's event, if the author's permission may have raised it (T6). */
  trust: z.string().optional(),
  /**
   * This attempt starts at once, as if `started` followed, unless `handed-back` does. Omitted if the task is queued.
   */
  attempt: z.int().positive().optional(),
});
export type AcceptedRecord = z.infer<typeof AcceptedRecordSchema>;

/**
 * Written before an execution that had to wait, or is not the first. Only executions that began count as attempts (W4).
 */
const StartedRecordSchema = z.object({
  ...taskFields,
  type: z.literal('started'),
  attempt: z.int().positive(),
});

const DoneRecordSchema = z.object({
  ...taskFields,
  type: z.literal('done'),
  attempt: z.int().positive(),
  result: ResultSchema,
});

const failureFields = {
  code: z.string(),
  message: z.string(),
  /** What a person can do about the failure. */
  fix: z.string().optional(),
  /** No retry on any node can succeed: the slot ends here. */
  final: z.boolean().optional(),
  /** Wall clock before which a retry is pointless: a budget is exhausted, or a rate limit applies. */
  notBefore: z.int().nonnegative().optional(),
  /** The service that was unavailable. Waiting for it does not count as an attempt. */
  away: z.string().optional(),
};
const FailureSchema = z.object(failureFields);
/** Why an attempt failed, and what that means for the next one (W4). */
export type Failure = z.infer<typeof FailureSchema>;

const FailedRecordSchema = z.object({
  ...taskFields,
  type: z.literal('failed'),
  attempt: z.int().positive(),
  ...failureFields,
});

/** Releases a task that the node accepted but had not started when it shut down (W8). Does not count as an attempt. */
const HandedBackRecordSchema = z.object({ ...taskFields, type: z.literal('handed-back') });

/** The task became obsolete before it started: the event `by` carries a newer state of the same subject (W2). */
const SupersededRecordSchema = z.object({ ...taskFields, type: z.literal('superseded'), by: EventIdSchema });

/** How often an operator retried this slot, from 0. Ends that were recorded in earlier rounds no longer count. */
const round = z.int().nonnegative();

/**
 * The task was dead-lettered: its deadline passed or no attempts are left. Listed by `mindmesh dlq`. Default round: 0.
 */
const DeadRecordSchema = z.object({
  ...taskFields,
  type: z.literal('dead'),
  reason: z.string(),
  round: round.optional(),
  /** Set if the task ended because of a partner. `cause` is one of `PARTNER_CAUSES`. */
  partner: z.object({ org: z.string(), cause: z.string() }).optional(),
});

/**
 * The slot is tried again with a new deadline, and the first `attempts` do not count: after `mindmesh dlq retry`, or
 * because the event ended without this task.
 */
const RetriedRecordSchema = z.object({
  ...taskFields,
  type: z.literal('retried'),
  round: z.int().positive(),
  attempts: z.int().nonnegative(),
  /** The operator who ordered it. */
  by: z.string().optional(),
});

/** `mindmesh dlq drop`: the dead letter of that round is no longer listed. */
const DroppedRecordSchema = z.object({ ...taskFields, type: z.literal('dropped'), round, by: z.string().optional() });

/** An effect outside the mesh. `kind` is a name of EFFECT_CLASSES, or one of a later version. */
const effectFields = { ...taskFields, key: EffectKeySchema, kind: z.string(), target: EffectTargetSchema };

/**
 * Written before each write outside the mesh. A node that finds it without an `effect` first checks whether the write
 * happened (E2).
 */
const IntendedRecordSchema = z.object({ ...effectFields, type: z.literal('intended') });

/** The effect exists, exactly once. No node that reads this performs it again. */
const EffectRecordSchema = z.object({
  ...effectFields,
  type: z.literal('effect'),
  ref: EffectRefSchema,
  /** How many duplicates were removed. */
  removed: z.int().nonnegative(),
  /** Digest of the effect's content, chosen by its author, to detect whether the effect needs an update. */
  says: z.string().optional(),
});
export type EffectRecord = z.infer<typeof EffectRecordSchema>;

/**
 * Checkpoint of an agent's workflow after a finished step, or its end. A node that resumes the session, after a crash
 * or elsewhere, continues from the newest one: (attempt, turn, resumed) counts up.
 */
const SessionRecordSchema = z.object({
  ...taskFields,
  type: z.literal('session'),
  sessionId: z.string(),
  /** Execution that the checkpoint belongs to. */
  attempt: z.int().positive(),
  general: z.string(),
  subject: z.string(),
  /** Next step. */
  step: z.string(),
  /** Number of finished steps. */
  turn: z.int().nonnegative(),
  /** How often the session was resumed since it last finished a step. */
  resumed: z.int().nonnegative(),
  /** Input of the next step: JSON of at most SESSION_STATE_BYTES. Absent after the end. */
  state: z.unknown().optional(),
  /** Blob that holds a larger state (L2). */
  stateRef: BlobNameSchema.optional(),
  /** Of an applied general: the set that it ran with. */
  setId: z.string().optional(),
  /** What the task waits for, such as `approval` or `partner`. Absent: it is not parked. */
  parkedFor: z.string().optional(),
  endedAt: z.int().nonnegative().optional(),
});
export type SessionRecord = z.infer<typeof SessionRecordSchema>;

/** Largest state of a checkpoint as JSON: leaves space for the rest of the record (256 KiB). */
export const SESSION_STATE_BYTES = 200 * 1024;

/** Every slot of an event has ended (L10). */
const SettledRecordSchema = z.object({
  ...commonFields,
  type: z.literal('settled'),
  eventId: EventIdSchema,
  outcome: z.enum(['done', 'partly', 'dead']),
  /**
   * Retries of dead letters known at the time, over all slots; default 0. A record with fewer than are known now is
   * stale.
   */
  retries: z.int().nonnegative().optional(),
  /** Decisions known at the time; default 1. A partitioned owner may not know of another's tasks. */
  decisions: z.int().nonnegative().optional(),
});

/** `PUT /generals/:cluster/:name/status`: every orchestrator follows the newest. */
const GeneralStatusRecordSchema = z.object({
  ...commonFields,
  type: z.literal('general-status'),
  cluster: z.string(),
  general: z.string(),
  status: z.enum(['active', 'inactive', 'busy']),
});
export type GeneralStatusRecord = z.infer<typeof GeneralStatusRecordSchema>;

/** Records without which the work for an event cannot be continued. */
const KEEPABLE_SCHEMAS = [
  EventRecordSchema,
  DistributionRecordSchema,
  AcceptedRecordSchema,
  StartedRecordSchema,
  DoneRecordSchema,
  FailedRecordSchema,
  HandedBackRecordSchema,
  SupersededRecordSchema,
  DeadRecordSchema,
  RetriedRecordSchema,
  DroppedRecordSchema,
  IntendedRecordSchema,
  EffectRecordSchema,
  SessionRecordSchema,
  RunRequestedRecordSchema,
  RunAdmittedRecordSchema,
  RunBegunRecordSchema,
  RunEndedRecordSchema,
  SettledRecordSchema,
  ApprovalAskedRecordSchema,
  SessionOrderRecordSchema,
  AskedRecordSchema,
] as const;

const PositionSchema = z.object({ origin: PeerIdSchema, epoch: EpochSchema, seq: z.int().nonnegative() });

/** `mindmesh peers forget`: tasks and the check no longer wait for what a node had. */
const NodeForgottenRecordSchema = z.object({
  ...commonFields,
  type: z.literal('node-forgotten'),
  /** The node, and the last of its records that is forgotten. Later ones count again. */
  through: PositionSchema,
});

/**
 * Copy of an old record about an event that still waits, so that the floor can pass the original (L10). It counts at
 * the position `of`: original and copies are one fact, never a second attempt or intent.
 */
const KeptRecordSchema = z.object({
  ...commonFields,
  type: z.literal('kept'),
  of: PositionSchema,
  record: z.discriminatedUnion('type', KEEPABLE_SCHEMAS),
  /**
   * For a record of a settled event: its end, and where that was recorded. A node that has expired the event must not
   * treat it as open, even if no other copy follows.
   */
  end: PositionSchema.extend(SettledRecordSchema.pick({ at: true, outcome: true, retries: true }).shape).optional(),
  /** The event is carried for the state of its pull request or alert, so no later event that changed it is missing. */
  isCurrent: z.literal(true).optional(),
});
export type KeptRecord = z.infer<typeof KeptRecordSchema>;

const KEEPABLE_TYPES: ReadonlySet<string> = new Set(KEEPABLE_SCHEMAS.map(({ shape }) => shape.type.value));

export function isKeepable(record: MeshRecord): record is KeptRecord['record'] {
  return KEEPABLE_TYPES.has(record.type);
}

export const RecordSchema = z.discriminatedUnion('type', [
  CardRecordSchema,
  ...KEEPABLE_SCHEMAS,
  GeneralStatusRecordSchema,
  NodeForgottenRecordSchema,
  ...AGENT_RECORD_SCHEMAS,
  LessonRecordSchema,
  OutcomesRecordSchema,
  OverrideRecordSchema,
  KeptRecordSchema,
]);
export type MeshRecord = z.infer<typeof RecordSchema>;
export type RecordType = MeshRecord['type'];

/** A record before it is written. The journal adds the version. */
export type NewRecord<R extends MeshRecord = MeshRecord> = R extends unknown ? Omit<R, 'v'> : never;

type RecordParser = (value: unknown) => ParseResult<MeshRecord>;

/** By type, and for a kept record by its own type too. V8 takes 130 MB to optimize one compiled parser for all of them. */
const PARSERS = new Map<unknown, RecordParser>(
  RecordSchema.options.map((schema) => [schema.shape.type.value, createParser(schema)]),
);
const KEPT_PARSERS = new Map<unknown, RecordParser>(
  KEEPABLE_SCHEMAS.map((record) => [record.shape.type.value, createParser(KeptRecordSchema.extend({ record }))]),
);
/** Only describes the problem. */
const parseUnknownType = createParser(RecordSchema);

export function parseRecord(value: unknown): ParseResult<MeshRecord> {
  const { type, record } = asObject(value);
  const parse = type === 'kept' ? KEPT_PARSERS.get(asObject(record).type) : PARSERS.get(type);
  return (parse ?? parseUnknownType)(value);
}

/**
 * A record, or the reason that it cannot be read or does not count. Such records are reported and skipped, and raise no
 * error.
 */
export type DecodedRecord =
  | { readonly ok: true; readonly record: MeshRecord }
  | {
      readonly ok: false;
      readonly problem: string;
      /** The record is readable, but its writer was not authorised to write it. */
      readonly isRefused?: true;
    };

export function decodeRecord(bytes: Uint8Array): DecodedRecord {
  let json: unknown;
  try {
    json = JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8'));
  } catch (error) {
    return { ok: false, problem: errorMessage(error) };
  }
  const parsed = parseRecord(json);
  return parsed.success ? { ok: true, record: parsed.data } : { ok: false, problem: parsed.problem };
}
