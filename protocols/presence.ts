import * as z from 'zod';
import { SetReportSchema } from './definitions/set-report.ts';
import { PostedProblemSchema } from './effects/posted-problem.ts';
import { findGeneralKind } from './generals.ts';
import { compareText, EpochSchema, PeerIdSchema } from './ids.ts';
import { ROLES } from './names.ts';
import { ReviewLayerSchema } from './repositories/review-defaults.ts';
import { AssumedContextSchema } from './work/context-window.ts';
import { WaiverSchema } from './work/waiver.ts';

const OfferedGeneralSchema = z.object({
  name: z.string(),
  specialisations: z.array(z.string()),
  /** Number of tasks that run concurrently. */
  concurrency: z.int().positive(),
  /** Number of tasks that the general accepts, running and queued together. */
  capacity: z.int().positive(),
  /** Set for a custom general that publishes reviews or check runs: each head of a pull request needs its own. */
  reviews: z.literal(true).optional(),
  /** Set for a custom general whose name has the form of a partner's general, or is reserved (W7). */
  own: z.literal(true).optional(),
  /** Set for a partner's general whose findings are always published. For orchestrators without `orgs.yaml`. */
  published: z.literal(true).optional(),
  /** Set if a custom manifest grants tools that see a cluster (W13). */
  usesTools: z.literal(true).optional(),
  /** The service that answers for it, so that it needs no model. */
  endpoint: z.string().optional(),
  /** Whether `node.generalsDir` or the applied set defines or extends it. */
  source: z.enum(['local', 'applied']).optional(),
  /** The applied set no longer defines it. It is offered until the events of its earlier tasks have settled. */
  retired: z.literal(true).optional(),
});
export type OfferedGeneral = z.infer<typeof OfferedGeneralSchema>;

/** Whether an applied set defines the general, rather than extending a built-in one. */
export function isAppliedGeneral({ name, source }: OfferedGeneral): boolean {
  return source === 'applied' && findGeneralKind(name) === undefined;
}

const OfferedEndpointSchema = z.object({
  name: z.string(),
  /** The generals that may use it. */
  generals: z.array(z.string()),
  concurrency: z.int().positive(),
});
export type OfferedEndpoint = z.infer<typeof OfferedEndpointSchema>;

/** Returns the endpoint that a general names, if the node has it and lets that general use it (T14). */
export function findOfferedEndpoint(
  { endpoints }: Pick<NodeCard, 'endpoints'>,
  general: { readonly name: string; readonly endpoint?: string },
): OfferedEndpoint | undefined {
  return endpoints?.find(({ name, generals }) => name === general.endpoint && generals.includes(general.name));
}

/** Returns the endpoint of a general, if the node backs off because that service is unavailable. */
export function findAwaitedEndpoint({ card, load }: Presence, general: string): string | undefined {
  const isAwaited = load.some(({ name, rest }) => name === general && rest?.service === 'endpoint');
  return isAwaited ? card.generals.find(({ name }) => name === general)?.endpoint : undefined;
}

/** The `level` on the card of this version. Each minor version raises it by one. */
export const NODE_LEVEL = 22;
/** The version of the level below, which is the oldest that this one works with. */
export const OLDEST_PEER_VERSION = '0.6.0';

/** Whether a node must be upgraded before it can work with this one. */
export function isTooOld({ level = 0 }: Pick<NodeCard, 'level'>): boolean {
  return level < NODE_LEVEL - 1;
}

/**
 * Description of a node. While it runs, only its generals, announcements and polled repositories change. The logs keep the
 * cards of every release, so a field that a release did not write stays optional.
 */
export const NodeCardSchema = z.object({
  peer: PeerIdSchema,
  name: z.string(),
  org: z.string(),
  cluster: z.string(),
  region: z.string(),
  roles: z.array(z.enum(ROLES)),
  generals: z.array(OfferedGeneralSchema),
  /** Generals whose applied file the node ignores, because `node.generalsDir` has that name too. */
  shadowedGenerals: z.array(z.string()).optional(),
  /** Applied generals that the node does not offer, because its credential does not name them (T2). */
  deniedGenerals: z.array(z.string()).optional(),
  /** The defaults for all repositories that this orchestrator has in its configuration and its applied set. */
  reviewDefaults: z.array(ReviewLayerSchema).optional(),
  /**
   * The budgets, routes, routing and approvals that somebody has set on this orchestrator, by dotted key and in the
   * notation of the configuration (T16).
   */
  settings: z.record(z.string(), z.unknown()).optional(),
  /**
   * Set while this orchestrator's `definitions.dir` has files that were never applied, so that their exclusions are
   * unknown. Empty until the first attempt has failed.
   */
  unapplied: z.object({ problem: z.string().optional(), fix: z.string().optional() }).optional(),
  /** Sources whose webhooks this aggregator accepts. */
  webhooks: z.array(z.string()).optional(),
  /** Webhooks whose deliveries this aggregator can list, each as 8 hex digits of the sha256 of its name (I3). */
  sweeps: z.array(z.string()).optional(),
  /** Start of its default sweep, in wall-clock milliseconds. Earlier missed deliveries are not backfilled (I3). */
  sweepsSince: z.int().optional(),
  /** Repositories that this aggregator polls, each as 8 hex digits of the sha256 of its name (I5). */
  polls: z.array(z.string()).optional(),
  /**
   * When the node first ran a version that reconciles pull requests and writes the check `mindmesh`, in wall-clock
   * milliseconds (W12).
   */
  reconcilesSince: z.int().optional(),
  /** The node can query GitHub for other nodes, e.g. for a user's permission. */
  asksGitHub: z.literal(true).optional(),
  /** Hosts of the other forges for which the node has credentials. */
  forges: z.array(z.string()).optional(),
  /**
   * Kinds of effects that the node can write on pull requests for all generals. Absent: none, or its generals write for
   * themselves.
   */
  writes: z.array(z.string()).optional(),
  /** Its generals may open issues. Not in `writes`, whose length ranks publishers. */
  writesIssues: z.literal(true).optional(),
  /** The enabled `effects`, if its generals have a forge credential. */
  effects: z.array(z.string()).optional(),
  /** Chat channels to which this aggregator can post, each as 8 hex digits of a hash of its name. */
  notices: z.array(z.string()).optional(),
  /** Globs over the generals whose output `chat` those channels get. */
  chat: z.array(z.string()).optional(),
  /** This aggregator can receive questions from Slack, and post their answers. */
  takesMentions: z.literal(true).optional(),
  /** The node's generals can answer questions on pull requests, which requires writing comments. */
  answersQuestions: z.literal(true).optional(),
  /** Tools of the node's generals: `kubernetes`, `prometheus`, `mcp:NAME`. Omitted if there are none. */
  tools: z.array(z.string()).optional(),
  /** The services that may answer for the node's generals. Omitted if there are none. */
  endpoints: z.array(OfferedEndpointSchema).optional(),
  /** Models that the node's generals can use, as `PROVIDER/MODEL`. */
  models: z.array(z.string()).optional(),
  /** Whether the node's generals can run builds and tests (W13). */
  sandbox: z.boolean().optional(),
  /**
   * The node has a sandbox only for proofs, because it may not push. `sandbox` is then false, so that no orchestrator
   * sends it development.
   */
  proofSandbox: z.literal(true).optional(),
  /** It has `runs`, so its generals may hand a task to a coding agent. */
  requestsRuns: z.literal(true).optional(),
  /** With `effects.checks`, in any role: its GitHub App, or `token`. Only the same author can complete a check there. */
  checkAuthor: z.string().optional(),
  /**
   * Names and patterns of the repositories whose code the node reads for investigations (T11). Omitted if there are
   * none.
   */
  servesCode: z.array(z.string()).optional(),
  /** Its `alerts.issues`, if it may open issues. A list that would not fit is given as `**`. */
  alertIssues: z.object({ repositories: z.array(z.string()), fallback: z.string().optional() }).optional(),
  /** Its `approvals.waive`, if it can build and push (T13). */
  waives: z.array(WaiverSchema).optional(),
  /** Orders the versions: see `NODE_LEVEL`. Default 0. */
  level: z.int().nonnegative().optional(),
  /** Version of the build. */
  version: z.string(),
  /** Commit of the build, if it was built from git. */
  commit: z.string().optional(),
});
export type NodeCard = z.infer<typeof NodeCardSchema>;

/**
 * An open circuit breaker. The general accepts no tasks for now, because a service that it needs is unavailable or
 * rejects its key. Times are wall-clock milliseconds of its node.
 */
const CircuitStatusSchema = z.object({
  since: z.int(),
  /** When the next task is tried. */
  retryAt: z.int(),
  /** The unavailable service. */
  service: z.string().optional(),
  /** Half-open: the general accepts one trial task. */
  trial: z.literal(true).optional(),
});
export type CircuitStatus = z.infer<typeof CircuitStatusSchema>;

export const GeneralLoadSchema = z.object({
  name: z.string(),
  running: z.int().nonnegative(),
  queued: z.int().nonnegative(),
  capacity: z.int().positive(),
  /** Median duration of its last tasks in milliseconds; absent before the first. */
  latencyMs: z.number().nonnegative().optional(),
  /** Share of the last tasks that failed within the last minute, 0–1. */
  failureRate: z.number().min(0).max(1),
  rest: CircuitStatusSchema.optional(),
});
export type GeneralLoad = z.infer<typeof GeneralLoadSchema>;

/** The state of a repository that an aggregator polls (I5). */
const PollReportSchema = z.object({
  repository: z.string(),
  /** End of the last complete poll, in wall-clock milliseconds. Absent: none since the node started. */
  at: z.int().optional(),
  isFailing: z.literal(true).optional(),
});
export type PollReport = z.infer<typeof PollReportSchema>;

/** The problems that a node reports to its peers (W1). */
const HealthSchema = z.object({
  /** Random for each process, to distinguish two processes with the same key. */
  boot: z.string(),
  /** Most severe first. `level` is any string, so that a later version may add one. */
  concerns: z.array(
    z.object({
      id: z.string().optional(),
      explains: z.array(z.string()).optional(),
      level: z.string(),
      about: z.string(),
      problem: z.string(),
      fix: z.string(),
      /** The command in `fix`, for programs. `action` is any string, so that a later version may add one. */
      remedy: z.object({ action: z.string(), target: z.string().optional() }).optional(),
    }),
  ),
  /** Number of concerns that did not fit. */
  omitted: z.int().positive().optional(),
  /** Models of the node's generals whose context window is assumed. No concern: the node works. */
  assumedContexts: z.array(AssumedContextSchema).optional(),
  /** As many of the card's `polls` as fit, failing ones first. */
  polls: z.array(PollReportSchema).optional(),
  /** What this aggregator knows to have been posted, as much as fits, if another one may have to continue. */
  posted: z.array(PostedProblemSchema).optional(),
  /** Digests of the settings that all orchestrators must share, by name. */
  settings: z.record(z.string(), z.string()).optional(),
  /** Digest of the routes that choose reviewers, if an applied set changes them. Otherwise `settings.routes` holds. */
  reviewRoutes: z.string().optional(),
});
export type Health = z.infer<typeof HealthSchema>;

/**
 * Gossiped at every presence interval and when something changes (W1). Ordered by (epoch, counter): older messages are
 * ignored, so that a replay cannot keep a node alive.
 */
export const PresenceSchema = z.object({
  v: z.int().positive(),
  card: NodeCardSchema,
  epoch: EpochSchema,
  counter: z.int().nonnegative(),
  /** Wall clock of the sender in milliseconds, only used to detect drift. */
  clock: z.int().nonnegative(),
  ready: z.boolean(),
  /** The node accepts no new work: it shuts down or, if it is not `ready`, may be unable to write (L11, L12). */
  draining: z.boolean(),
  load: z.array(GeneralLoadSchema),
  /** Orgs that the node is connected to. Omitted without a border. */
  partners: z.array(z.string()).optional(),
  /** Digest of the revoked nodes and credentials, if there are any (T2). */
  revoked: z.string().optional(),
  /** The applied set that the node runs (T12). */
  definitions: SetReportSchema.optional(),
  /** Multiaddrs where the node can be reached, the most likely first. Only a hint: an address admits no one. */
  addresses: z.array(z.string()).optional(),
  /** Peers for which the node has work but which it cannot reach. They are asked to connect to it. */
  seeks: z.array(PeerIdSchema).optional(),
  /** Digest of the node and the peers to which it sends this directly. Absent: the presence is always forwarded. */
  reach: z.string().optional(),
  /** Omitted while the node is starting. */
  health: HealthSchema.optional(),
});
export type Presence = z.infer<typeof PresenceSchema>;

export function isNewer(a: Presence, b: Presence): boolean {
  return (compareText(a.epoch, b.epoch) || a.counter - b.counter) > 0;
}

/** Returns max(5 s, nodes × 100 ms). A node is live if it was heard of within three intervals (W1). */
export function presenceIntervalMs(nodes: number): number {
  return Math.max(5_000, nodes * 100);
}
