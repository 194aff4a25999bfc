import * as z from 'zod';
import { SetReportSchema } from '../definitions/set-report.ts';
import { SetStampSchema } from '../definitions/set-stamp.ts';
import { EffectRefSchema, EffectTargetSchema } from '../effects/effects.ts';
import { KindSchema, MeshEventSchema, SeveritySchema } from '../events/event.ts';
import { EventIdSchema, IdSchema, PeerIdSchema, SlotIdSchema } from '../ids.ts';
import { ROLES } from '../names.ts';
import { GeneralLoadSchema } from '../presence.ts';
import { AlertOutcomeSchema } from '../records/alert-decision.ts';
import { AlertEndingSchema } from '../records/alert-ending.ts';
import { VariantSchema, WeighingSchema } from '../records/experiment-records.ts';
import { CandidateSchema } from '../records/record.ts';
import { AuthorPermissionSchema } from '../repositories/permission.ts';
import { EquipmentSchema, ExclusionSchema, NeedSchema } from '../work/capabilities.ts';
import { AssumedContextSchema, ContextFullSchema } from '../work/context-window.ts';
import { HoldSchema } from '../work/hold.ts';
import { OfflineHolderSchema } from '../work/offline-holder.ts';
import { IncompleteSchema, ResultSchema } from '../work/result.ts';
import { SessionActionSchema } from '../work/session-action.ts';
import { WithheldSchema } from '../work/triggers.ts';
import { JudgementSchema } from '../work/verdicts.ts';
import { AskedTreeSchema } from './ask.ts';
import { CampaignViewSchema } from './campaign.ts';
import { IssueSchema } from './definitions.ts';
import type { Endpoints } from './endpoint.ts';
import { pageFields } from './page.ts';
import { ReviewViewSchema } from './review-view.ts';
import { RunLineSchema } from './run.ts';

/**
 * What a daemon reports to its operator about itself, the mesh, its routes and events: the same JSON over the 0600 unix
 * socket and over HTTP. Times are wall-clock milliseconds, durations milliseconds.
 */

const ForgetNodeRequestSchema = z.strictObject({
  /** A peer id, or the name of a node. */
  node: z.string().min(1).max(256),
  by: z.string().min(1).max(100).optional(),
});
export type ForgetNodeRequest = z.infer<typeof ForgetNodeRequestSchema>;

const ForgottenNodeSchema = z.object({ peer: PeerIdSchema, name: z.string() });
export type ForgottenNode = z.infer<typeof ForgottenNodeSchema>;

/** A peer id, or the name of a node. */
const PingQuerySchema = z.object({ peer: z.string() });
/** An event id, or a unique prefix or suffix of one. */
export const ExplainQuerySchema = z.object({ id: z.string() });
export const EventsQuerySchema = z.object({
  ...pageFields(50),
  kind: KindSchema.optional(),
  repository: z.string().optional(),
  /** Issue, pull request or the like, e.g. `acme/api#7`. */
  subject: z.string().optional(),
  state: z.string().optional(),
  /** Only events that are older than this one. */
  before: EventIdSchema.optional(),
});
export type EventsQuery = z.input<typeof EventsQuerySchema>;
/** With any of the added fields, routine events are omitted unless `all` or `kind` is set. */
export const SearchQuerySchema = EventsQuerySchema.extend({
  search: z
    .string()
    .max(200)
    .optional()
    .describe('Words, and phrases in quotes, that must all occur in an event or its answers.'),
  person: z
    .string()
    .trim()
    .max(200)
    .optional()
    .describe(
      'Part of the login of the actor, or of the author of the pull request or issue. In quotes: the whole login.',
    ),
  severity: SeveritySchema.optional().describe('Minimum severity of a finding or an alert.'),
  since: z.coerce
    .number()
    .int()
    .nonnegative()
    .optional()
    .describe('Only events since this time, in Unix milliseconds.'),
  until: z.coerce.number().int().nonnegative().optional().describe('Unix milliseconds, exclusive.'),
  all: z
    .stringbool()
    .optional()
    .describe('Include routine events: housekeeping, and those that the mesh itself caused.'),
});
export type SearchQuery = z.output<typeof SearchQuerySchema>;
/** A recorded event, a hypothetical one, or a payload with the name of its GitHub event. */
export const RouteTestRequestSchema = z.union([
  z.strictObject({ eventId: z.string() }),
  z.strictObject({ event: MeshEventSchema }),
  z.strictObject({ event: z.string().min(1), payload: z.record(z.string(), z.unknown()) }),
]);
export type RouteTestRequest = z.input<typeof RouteTestRequestSchema>;

/** One value of the configuration and where it came from. Secrets are references. */
const ConfigRowSchema = z.object({ key: z.string(), value: z.unknown(), source: z.string() });
export type ConfigRow = z.infer<typeof ConfigRowSchema>;

/** Commit of the build, with `-dirty` if there were uncommitted changes. Absent if it is unknown. */
const commit = z.string().optional();

const VersionViewSchema = z.object({ version: z.string(), commit, node: z.string() });
export type VersionView = z.infer<typeof VersionViewSchema>;

/** Peer id → name, for nodes that a view mentions and this node knows. */
const nameFields = { names: z.record(z.string(), z.string()).optional() };
/** Why a general was chosen, where several rules matched. */
const routingFields = { rule: z.string().optional(), strategy: z.string().optional(), priority: z.string().optional() };
/** The variants of the subject, and the weights of the strategy `learned`. Absent when there are none. */
const learningFields = { variants: z.array(VariantSchema).optional(), weighings: z.array(WeighingSchema).optional() };
const WaitingGeneralSchema = z.object({
  general: z.string(),
  cluster: z.string().optional(),
  reason: z.string(),
  /** Partners of the rule whose general no node offers. */
  absentOrgs: z.array(z.string()).optional(),
  ...routingFields,
});

/**
 * A command from the fix of a concern, for programs. `action` is any string, so that a later version may add one:
 * retry-dead-letters: the whole queue · retry-review: of the pull request `target` · resolve-dead-letter: retry or drop
 * the tasks of the event `target`
 */
const RemedySchema = z.object({ action: z.string(), target: z.string().optional() });
export type Remedy = z.infer<typeof RemedySchema>;

/** A problem that a person should know about, with its fix. */
export const ConcernSchema = z.object({
  /** `CHECK/ABOUT`, and `/SUBJECT` if a check finds several. It stays the same while the text changes. */
  id: IdSchema.optional(),
  /** Its consequences, which are not listed while it lasts: their ids, or the first parts of them. */
  explains: z.array(z.string()).optional(),
  level: z.enum(['error', 'warning']),
  about: z.string(),
  problem: z.string(),
  fix: z.string(),
  remedy: RemedySchema.optional(),
  /** Names of the reporting nodes, which "this node" in its texts refers to. Absent: only the queried node. */
  nodes: z.array(z.string()).optional(),
});
export type Concern = z.infer<typeof ConcernSchema>;

/** A key of the configuration, with its value in the notation of the file, and the orchestrator that announces it. */
const InheritedSettingSchema = z.object({ key: z.string(), value: z.unknown(), from: z.string() });
export type InheritedSetting = z.infer<typeof InheritedSettingSchema>;

export const StatusViewSchema = z.object({
  name: z.string(),
  peer: PeerIdSchema,
  org: z.string(),
  cluster: z.string(),
  region: z.string(),
  roles: z.array(z.enum(ROLES)),
  version: z.string(),
  commit,
  pid: z.int(),
  uptimeMs: z.number(),
  ready: z.boolean(),
  /** The node itself is revoked. */
  isRevoked: z.literal(true).optional(),
  dataDir: z.string(),
  addresses: z.array(z.string()),
  http: z.record(z.string(), z.string()),
  /** `ready`: live and taking part in the work. */
  peers: z.object({ known: z.int(), live: z.int(), connected: z.int(), ready: z.int() }),
  /** Logs of the org that this node holds. */
  log: z.object({ epoch: z.string(), logs: z.int(), records: z.int(), own: z.int(), unreadable: z.int() }),
  events: z.object({ total: z.int(), open: z.int() }),
  /** Large webhook bodies that this node is still copying from others. Absent if there are none. */
  pendingBodies: z.int().optional(),
  generals: z.array(GeneralLoadSchema),
  /** Megabytes of resident memory. */
  rssMb: z.number(),
  model: z.string(),
  /** Other orgs that the policy of this node names. Absent if there are none. */
  orgs: z.array(z.object({ name: z.string(), connected: z.boolean() })).optional(),
  /** State of the connection on which this node receives questions from Slack. Absent if nobody may ask. */
  slack: z.string().optional(),
  /** The applied set that this node runs. */
  definitions: SetStampSchema.optional(),
  /** Patterns of the repositories that the set pauses. Absent if there are none. */
  paused: z.array(z.string()).optional(),
  /** Those of `paused` that match no repository from which the mesh has had events. Absent if there are none. */
  unmatchedPauses: z.array(z.string()).optional(),
  /** A phrase for each built-in route that the set replaces or disables. Absent if there are none. */
  replacedRoutes: z.array(z.string()).optional(),
  /** The values that this node follows because another one announces them. Absent if there are none. */
  inherited: z.array(InheritedSettingSchema).optional(),
  /** Concerns of all live nodes of the org. */
  concerns: z.array(ConcernSchema),
  /** Models of all live nodes whose context window is assumed. Absent if there are none. */
  assumedContexts: z.array(AssumedContextSchema).optional(),
  /** What built-in generals would post, but the effects do not allow. No concern: that may be intended. */
  unposted: z.array(IssueSchema).optional(),
  /** Names of live nodes that are starting, and have not reported their concerns yet. Absent if there are none. */
  unreported: z.array(z.string()).optional(),
  /** Names of the live nodes that run the older version, while versions differ. */
  olderNodes: z.array(z.string()).optional(),
});
export type StatusView = z.infer<typeof StatusViewSchema>;

/**
 * joining: catching up after its start · suspect: missed a heartbeat, lost its connection, or cannot write · offline:
 * unreachable for so long that others take over its work · left: shut down gracefully, or another node has its name
 * now · banned: it or its credential is revoked.
 */
const PeerStateSchema = z.enum(['joining', 'online', 'suspect', 'offline', 'left', 'banned']);
export type PeerState = z.infer<typeof PeerStateSchema>;

/** `credential.problem` of a node that is itself revoked, so that a new credential does not help. */
export const NODE_REVOKED = 'the node is revoked';

export const PeerViewSchema = z.object({
  peer: PeerIdSchema,
  name: z.string(),
  /** The node admits nodes that this one has revoked. */
  missesRevocations: z.literal(true).optional(),
  /** Credentials cannot be required until this node has one for its work. Set only with `all`. */
  needsCredential: z.literal(true).optional(),
  /** The applied set that the node runs. Absent if it has no presence. */
  definitions: SetReportSchema.optional(),
  org: z.string(),
  cluster: z.string(),
  region: z.string(),
  roles: z.array(z.enum(ROLES)),
  generals: z.array(z.string()),
  version: z.string(),
  commit,
  self: z.boolean(),
  live: z.boolean(),
  connected: z.boolean(),
  /** Absent for refused peers. */
  state: PeerStateSchema.optional(),
  /** Multiaddr of the open connection. */
  address: z.string().optional(),
  /** Last measured round-trip time of the open connection. */
  rttMs: z.number().optional(),
  /** Network path to the peer. Absent if it is not connected, or if the overlay does not report it. */
  way: z.enum(['direct', 'relay']).optional(),
  /** Region of the relay in use, or the address of a peer relay. */
  relay: z.string().optional(),
  /** Why there is no connection. */
  problem: z.string().optional(),
  /** The peer belongs to another org, so this node refuses it. Its name is a suffix of its id. */
  refused: z.literal(true).optional(),
  /** The credential in the node's log. Absent if this org has no keys. */
  credential: z
    .object({
      /** Id of the credential, by which it can be revoked. */
      id: IdSchema.optional(),
      /** Wall-clock milliseconds. */
      endsAt: z.number().optional(),
      /** The node has the issuing key. */
      issues: z.literal(true).optional(),
      /** The org requires credentials. */
      required: z.literal(true).optional(),
      /** Why the node could not do its work where credentials are required. */
      problem: z.string().optional(),
    })
    .optional(),
  /** Absent for refused peers. */
  capabilities: EquipmentSchema.optional(),
  /** Absent when there are none. */
  exclusions: z.array(ExclusionSchema).optional(),
  heardAgoMs: z.number(),
  driftMs: z.number(),
  running: z.int(),
  queued: z.int(),
  capacity: z.int(),
});
export type PeerView = z.infer<typeof PeerViewSchema>;

const PingViewSchema = z.object({ peer: PeerIdSchema, name: z.string(), rttMs: z.number() });
export type PingView = z.infer<typeof PingViewSchema>;

/** One row for each (cluster, general). */
export const GeneralViewSchema = z.object({
  name: z.string(),
  cluster: z.string(),
  namespace: z.string(),
  endpoint: z.string(),
  /** The entry of `endpoints` that answers for it, in place of a model. */
  service: z.string().optional(),
  status: z.enum(['active', 'inactive', 'busy']),
  /** A person has disabled it. Otherwise `inactive` means that no node is available. */
  isSwitchedOff: z.literal(true).optional(),
  specialization: z.array(z.string()),
  current_load: z.int(),
  max_load: z.int(),
  /** What its usual tasks need. */
  needs: z.array(NeedSchema).optional(),
  /** Nodes that serve it. */
  replicas: z.array(
    z.object({
      peer: PeerIdSchema,
      node: z.string(),
      running: z.int(),
      queued: z.int(),
      live: z.boolean(),
      /** Whether `node.generalsDir` or the applied set defines or extends the general on this node. */
      source: z.enum(['local', 'applied']).optional(),
      /** That set. */
      definitions: SetStampSchema.optional(),
      capabilities: EquipmentSchema.optional(),
      /** Why the node takes no task of this general now, for example because it is offline or full. */
      unavailable: z.string().optional(),
      /** Absent when there are none. */
      exclusions: z.array(ExclusionSchema).optional(),
      /** The node is excluded from all usual tasks of this general, or its service is down. */
      isUnfit: z.literal(true).optional(),
    }),
  ),
});
export type GeneralView = z.infer<typeof GeneralViewSchema>;

const MatchViewSchema = z.record(z.string(), z.union([z.string(), z.array(z.string())]));

export const RouteViewSchema = z.object({
  name: z.string(),
  match: MatchViewSchema,
  /** The route runs on a schedule instead of matching events. `next`: its next run, in RFC 3339. */
  schedule: z
    .object({
      cron: z.string(),
      timeZone: z.string(),
      ask: z.string(),
      clusters: z.array(z.string()).optional(),
      next: z.string().optional(),
    })
    .optional(),
  /** An event that matches one of these is excluded from the rule. */
  except: z.array(MatchViewSchema).optional(),
  generals: z.array(z.string()),
  /** Orgs whose generals may do the work. Absent: only this one. */
  orgs: z.array(z.string()).optional(),
  /** Partners that are asked in addition. */
  alsoAsk: z.array(z.string()).optional(),
  /** The event goes to the reviewers that the pull request would get if it were opened now. */
  asOpened: z.literal(true).optional(),
  /** The specialists among `generals` read a change only on a signal or on request (`routing.reviewers: one`). */
  oneReviewer: z.literal(true).optional(),
  /** The event goes to one general of the list: the first that a node offers. */
  oneOf: z.literal(true).optional(),
  /** Its subjects are split between these. */
  variants: z.array(VariantSchema.extend({ weight: z.int() })).optional(),
  strategy: z.string(),
  priority: z.string(),
  /** `file`: any route that is not built in. */
  origin: z.enum(['default', 'file']),
  /** `local`: the configuration or `node.generalsDir`. */
  source: z.enum(['built-in', 'local', 'applied']),
  /** The orchestrator in whose configuration it is, if that is another one. */
  inheritedFrom: z.string().optional(),
  /** The Markdown file or `routes.yaml` that defines it. */
  file: z.string().optional(),
  /** The applied set that has this file. */
  definitions: SetStampSchema.optional(),
  /** Only nodes of these clusters get the work. */
  clusters: z.array(z.string()).optional(),
  /** It also matches each new head of a pull request that it matches when opened. */
  everyHead: z.literal(true).optional(),
  /** `on`: incidents and the hourly limit bound the runs of its generals for alerts. */
  incidents: z.enum(['on', 'off']).optional(),
  /** Number of events that it matched since `matchedSince` (RFC 3339). */
  matched: z.int(),
  matchedSince: z.string(),
  /** Names of the orchestrators that are known to follow it. Absent only between nodes. */
  orchestrators: z.array(z.string()).optional(),
});
export type RouteView = z.infer<typeof RouteViewSchema>;

export const UncountedRouteSchema = RouteViewSchema.omit({ matched: true, matchedSince: true });
export type UncountedRoute = z.infer<typeof UncountedRouteSchema>;

/** The routes in force, and why an event may follow others than these, or than those configured on this node. */
const RoutingViewSchema = z.object({ routes: z.array(RouteViewSchema), concerns: z.array(ConcernSchema) });
export type RoutingView = z.infer<typeof RoutingViewSchema>;

/** Where an event would go. Nothing is sent. */
export const RouteTestViewSchema = z.object({
  kind: KindSchema,
  subject: IdSchema,
  rules: z.array(z.string()),
  /** The applied set that the orchestrator follows. */
  definitions: SetStampSchema.optional(),
  strategy: z.string(),
  ...learningFields,
  slots: z.array(z.object({ slot: SlotIdSchema, ...routingFields, candidates: z.array(CandidateSchema) })),
  waiting: z.array(WaitingGeneralSchema),
  ...nameFields,
  /** Name of the orchestrator that decided. Like `concerns`, it is added by the node that responds to the API. */
  orchestrator: z.string().optional(),
  /** As in the list of routes. */
  concerns: z.array(ConcernSchema).optional(),
});
export type RouteTestView = z.infer<typeof RouteTestViewSchema>;

export const SeverityCountsSchema = z.partialRecord(SeveritySchema, z.int());
export type SeverityCounts = z.infer<typeof SeverityCountsSchema>;

export const EventLineSchema = z.object({
  eventId: EventIdSchema,
  at: z.int(),
  kind: KindSchema,
  type: z.string(),
  subject: IdSchema,
  repository: IdSchema,
  actor: z.string(),
  /** Set if the event is a command of an incident, such as `revert`. `actor` is then the person who sent it. */
  command: z.string().optional(),
  /** Absent for texts of other orgs. */
  title: z.string().optional(),
  state: z.string(),
  /** Set if all its open tasks have one. */
  hold: HoldSchema.optional(),
  /** Set if results are incomplete: `not-done` if none of the work was done. */
  incomplete: IncompleteSchema.shape.state.optional(),
  /** Only in a search: its only dead tasks are those that a person cancelled. */
  isCancelled: z.boolean().optional(),
  /** For an alert: its incident, and whether it is investigated. */
  alert: AlertOutcomeSchema.optional(),
  /** Only in a search: what was first found for this event, and the severity of an alert. */
  findings: SeverityCountsSchema.optional(),
  severity: SeveritySchema.optional(),
  /** Those of `findings` that were fixed since, and those that a person resolved. */
  fixed: SeverityCountsSchema.optional(),
  resolved: SeverityCountsSchema.optional(),
});
export type EventLine = z.infer<typeof EventLineSchema>;

/** Something that a task wrote outside the mesh. */
export const EffectViewSchema = z.object({
  key: z.string(),
  kind: z.string(),
  target: EffectTargetSchema,
  intended: z.array(z.object({ by: z.string(), at: z.int() })),
  doneAt: z.int().optional(),
  doneBy: z.string().optional(),
  ref: EffectRefSchema.optional(),
  removed: z.int(),
});
export type EffectView = z.infer<typeof EffectViewSchema>;

const TaskViewSchema = z.object({
  slot: SlotIdSchema,
  general: z.string(),
  ...routingFields,
  state: z.string(),
  hold: HoldSchema.optional(),
  /** Which orders of `orderSession` work now, and why the others do not. Absent when the task has ended. */
  actions: z.array(SessionActionSchema).optional(),
  /** What a node must have for it, the most important first. */
  needs: z.array(NeedSchema).optional(),
  candidates: z.array(CandidateSchema),
  /** Live nodes with generals that were no candidates. Absent when there are none. */
  otherNodes: z.array(z.object({ peer: PeerIdSchema, reason: z.string() })).optional(),
  /** Here and in `attempts` and `offers`: a peer id. */
  acceptedBy: z.string().optional(),
  attempts: z.array(z.object({ number: z.int(), by: z.string(), startedAt: z.int(), error: z.string().optional() })),
  /** Absent when there are none. */
  effects: z.array(EffectViewSchema).optional(),
  /** The coding agent that works on the task; absent where there is none. */
  run: RunLineSchema.optional(),
  /** What a person can do about the last failure while the task is not done. */
  fix: z.string().optional(),
  /** No retry is due before this time. */
  putOffUntil: z.int().optional(),
  /**
   * No node accepts the task now, because a service is unavailable or, if none is named, because the general keeps
   * failing. Retried at `until`.
   */
  waitsFor: z.object({ service: z.string().optional(), endpoint: z.string().optional(), until: z.int() }).optional(),
  offline: OfflineHolderSchema.optional(),
  /** Awaits a person's approval: in another org, or here for the text with this hash. */
  awaits: z
    .object({ org: z.string().optional(), subject: IdSchema.optional(), textHash: z.string().optional() })
    .optional(),
  /** The questions that it has asked other generals. Absent when there are none. */
  tree: AskedTreeSchema.optional(),
  /** Absent unless the model's context window limited the task. */
  contextFull: ContextFullSchema.optional(),
  /** The leads of an investigation that has no result. */
  interim: ResultSchema.optional(),
  result: ResultSchema.optional(),
  doneAt: z.int().optional(),
  /** Peer id of the node that signed the result. */
  doneBy: z.string().optional(),
  dead: z.string().optional(),
  /** It is dead because a person cancelled it, and is no dead letter. */
  isCancelled: z.boolean().optional(),
  /** Its dead letter was removed from the queue. */
  isDropped: z.boolean().optional(),
  /** It is dead, and a retry cannot succeed. */
  isFinal: z.boolean().optional(),
  /** The event that made the task obsolete. */
  supersededBy: z.string().optional(),
  /** Peer ids of nodes that accepted the task and released it before starting. */
  handedBack: z.array(z.string()).optional(),
  /** How often an operator retried the task. */
  round: z.int().optional(),
  /** Offers that this node made since it started: diagnostics, not records. */
  offers: z.array(z.object({ to: z.string(), at: z.int(), answer: z.string() })),
});
export type TaskView = z.infer<typeof TaskViewSchema>;

/** Where an event went and why. */
export const ExplainViewSchema = z.object({
  eventId: EventIdSchema,
  kind: KindSchema,
  type: z.string(),
  subject: IdSchema,
  repository: IdSchema,
  actor: z.string(),
  title: z.string(),
  /** The org that requested this work, its id of the task, and the rule of our policy that accepted it. */
  askedBy: z
    .object({
      org: z.string(),
      task: z.string(),
      general: z.string(),
      rule: z.string(),
      /** The node of that org that signed the request. */
      peer: z.string().optional(),
    })
    .optional(),
  /** Set if the event is a command of an incident, such as `revert`. `actor` is then the person who sent it. */
  command: z.string().optional(),
  /** The whole text of a question, and the task that has asked it. */
  question: z
    .object({
      text: z.string(),
      /** Why some clusters were skipped. */
      notAsked: z.array(z.string()).optional(),
      parent: z.object({ eventId: IdSchema, slot: SlotIdSchema, cluster: z.string() }).optional(),
    })
    .optional(),
  /** The whole text of a task for a coding agent. */
  taskText: z.string().optional(),
  /** Fields that were truncated to their limit. */
  truncated: z.array(z.string()).optional(),
  receivedAt: z.int(),
  receivedBy: z.string(),
  position: z.string(),
  owner: z.string().optional(),
  rule: z.string().optional(),
  strategy: z.string().optional(),
  priority: z.string().optional(),
  revision: z.int().optional(),
  distributedAt: z.int().optional(),
  distributedBy: z.string().optional(),
  /** The applied set with which the event was routed. */
  definitions: SetStampSchema.optional(),
  ...learningFields,
  /** Trust level of the actor when the event was routed. */
  trust: z.string().optional(),
  /** The repository permission behind it, or why that is unknown. Absent: the event's association sufficed. */
  author: AuthorPermissionSchema.optional(),
  /** The comment has `/mindmesh review` or `/mindmesh why`, but its author is not authorised. */
  isCommandIgnored: z.literal(true).optional(),
  /** Reviewers that were skipped, each with the event for which it reviews the same commit. */
  reviewedFor: z.array(z.object({ general: z.string(), eventId: EventIdSchema })).optional(),
  /** For an alert: its incident, and whether it is investigated. */
  alert: AlertOutcomeSchema.optional(),
  /** For an alert, a follow-up or a command: the id of its incident. */
  incidentId: EventIdSchema.optional(),
  /** For an alert whose incident has ended: what happened while it fired. */
  ending: AlertEndingSchema.optional(),
  /** The latest questions that follow this question or alert, oldest first. */
  followUps: z.array(EventIdSchema).optional(),
  /** Partners that were not asked, because the policy does not share the event. */
  keptHome: z.array(z.object({ general: z.string(), org: z.string(), rule: z.string() })).optional(),
  /** Generals that a route chose, and that were not started. */
  notStarted: z.array(WithheldSchema).optional(),
  waiting: z.array(WaitingGeneralSchema),
  tasks: z.array(TaskViewSchema),
  /** Peer id → what that candidate has now. */
  capabilities: z.record(z.string(), EquipmentSchema).optional(),
  /** Effects shared by all tasks, like the summary of a pull request. Absent when there are none. */
  effects: z.array(EffectViewSchema).optional(),
  /** What its generals would post, but the current effects do not allow. */
  unposted: z.array(IssueSchema).optional(),
  /** Checks of the findings, and withdrawals of remarks. Absent when there are none. */
  judgements: z.array(JudgementSchema).optional(),
  /** The review of its pull request's current head, while that is pending or has failed permanently. */
  review: ReviewViewSchema.optional(),
  /** For the event of a campaign, which settles when it starts: the state of its work. */
  campaign: CampaignViewSchema.optional(),
  /** For the event of a repository in a campaign. */
  campaignId: EventIdSchema.optional(),
  settled: z.object({ at: z.int(), outcome: z.string(), by: z.string().optional() }).optional(),
  ...nameFields,
});
export type ExplainView = z.infer<typeof ExplainViewSchema>;

export const NODE_ENDPOINTS = {
  status: {
    method: 'GET',
    path: '/v1/status',
    summary: 'State of this node, and its problems',
    access: 'viewer',
    response: StatusViewSchema,
  },
  config: {
    method: 'GET',
    path: '/v1/config',
    summary: 'The effective configuration, without secrets',
    access: 'viewer',
    response: z.array(ConfigRowSchema),
  },
  version: {
    method: 'GET',
    path: '/v1/version',
    summary: 'Version of the build',
    access: 'viewer',
    response: VersionViewSchema,
  },
  peers: {
    method: 'GET',
    path: '/v1/peers',
    summary: 'Nodes of the mesh as this one sees them',
    access: 'viewer',
    request: z.object({
      /** Include nodes known only by their logs. Revoked nodes are always listed. */
      all: z.stringbool().optional(),
    }),
    response: z.array(PeerViewSchema),
  },
  /** @throws MeshError `not-found`, or `not-allowed` for a running node */
  forgetNode: {
    method: 'POST',
    path: '/v1/peers/forget',
    summary: 'Stop waiting for a node that was removed',
    access: 'operator',
    speaker: 'by',
    request: ForgetNodeRequestSchema,
    response: z.array(ForgottenNodeSchema),
  },
  generals: {
    method: 'GET',
    path: '/v1/generals',
    summary: 'Generals, one row for each cluster',
    access: 'viewer',
    response: z.array(GeneralViewSchema),
  },
  /** @throws MeshError `not-found`, `peer-unreachable`, `request-timeout` */
  ping: {
    method: 'GET',
    path: '/v1/ping',
    summary: 'Round-trip time to a peer, over the mesh',
    access: 'viewer',
    request: PingQuerySchema,
    argument: 'peer',
    response: PingViewSchema,
  },
  /** @throws MeshError `not-found` without a live orchestrator that reports its routes, `peer-unreachable` */
  routes: {
    method: 'GET',
    path: '/v1/routes',
    summary: 'The effective routing rules',
    access: 'viewer',
    response: z.array(RouteViewSchema),
  },
  /** @throws MeshError like `routes` */
  routing: {
    method: 'GET',
    path: '/v1/routing',
    summary: 'The effective routing rules, with warnings if nodes have different ones',
    access: 'viewer',
    response: RoutingViewSchema,
  },
  /** @throws MeshError `not-found` for an unknown event or a payload that is not an event */
  routeTest: {
    method: 'POST',
    path: '/v1/routes/test',
    summary: 'Where an event would go, without sending it',
    access: 'viewer',
    request: RouteTestRequestSchema,
    response: RouteTestViewSchema,
  },
  events: {
    method: 'GET',
    path: '/v1/events',
    summary: 'Events of the org, newest first',
    access: 'viewer',
    request: SearchQuerySchema,
    answerMs: 120_000,
    response: z.array(EventLineSchema),
    paged: true,
  },
  /** @throws MeshError `not-found` */
  explain: {
    method: 'GET',
    path: '/v1/explain',
    summary: 'Where an event went and why; accepts a short id',
    access: 'viewer',
    request: ExplainQuerySchema,
    argument: 'id',
    response: ExplainViewSchema,
  },
} as const satisfies Endpoints;
