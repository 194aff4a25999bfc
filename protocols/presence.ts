import * as z from 'zod';
import { compareText, EpochSchema, PeerIdSchema } from './ids.ts';
import { ROLES } from './names.ts';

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
});
export type OfferedGeneral = z.infer<typeof OfferedGeneralSchema>;

/** Static description of a node: it changes only with the configuration. */
export const NodeCardSchema = z.object({
  peer: PeerIdSchema,
  name: z.string(),
  org: z.string(),
  cluster: z.string(),
  region: z.string(),
  roles: z.array(z.enum(ROLES)),
  generals: z.array(OfferedGeneralSchema),
  /** Webhooks whose deliveries this aggregator can list, each as 8 hex digits of the sha256 of its name (I3). */
  sweeps: z.array(z.string()).optional(),
  /** Start of its default sweep, in wall-clock milliseconds. Earlier missed deliveries are not backfilled (I3). */
  sweepsSince: z.int().optional(),
  /** Repositories that this aggregator polls, each as 8 hex digits of the sha256 of its name (I5). */
  polls: z.array(z.string()).optional(),
  /**
   * When the node first ran a build that reconciles pull requests and writes the check `mindmesh`, in wall-clock
   * milliseconds (W12). Absent: it runs an older build.
   */
  reconcilesSince: z.int().optional(),
  /**
   * The node can query GitHub for others, e.g. a person's permission in a repository. Absent: it cannot, or it runs an
   * older build.
   */
  asksGitHub: z.literal(true).optional(),
  /** Hosts of the other forges for which it has credentials. Absent: it runs an older build, which knows only GitHub. */
  forges: z.array(z.string()).optional(),
  /**
   * Kinds of effects that the node can write on pull requests for all generals. Absent: none, or its generals write for
   * themselves.
   */
  writes: z.array(z.string()).optional(),
  /** Chat channels to which this aggregator can post, each as 8 hex digits of a hash of its name. */
  notices: z.array(z.string()).optional(),
  /** The node understands approval codes. Absent: only hashes of texts. */
  knowsCodes: z.literal(true).optional(),
  /** The node can read what other orgs send. Absent: it runs an older build, which sees no text. */
  opensTexts: z.literal(true).optional(),
  /** The node can read a diff that another org sends. Absent: it runs an older build, which would drop it. */
  readsSharedDiffs: z.literal(true).optional(),
  /** The node can read the records that outlive the retention (L10). Absent: it runs an older build. */
  readsKept: z.literal(true).optional(),
  /** Its generals can answer questions on pull requests. Absent: it writes no comments, or runs an older build. */
  answersQuestions: z.literal(true).optional(),
  /** It also answers a mention of the mesh's account. Absent: an older build, which would take that for a review. */
  answersMentions: z.literal(true).optional(),
  /** What its generals can see: `kubernetes`, `prometheus`, `mcp:NAME`. Absent: none, or an older build. */
  tools: z.array(z.string()).optional(),
  /** The node can read and route the questions of operators and generals. Absent: it runs an older build. */
  knowsAsking: z.literal(true).optional(),
  /** The node exchanges sign-ins with other orchestrators. Absent: it has other roles, or runs an older build. */
  sharesSignIns: z.literal(true).optional(),
  /** Models that its generals can ask, as `PROVIDER/MODEL`. Absent: it runs an older build, which knows no variants. */
  models: z.array(z.string()).optional(),
  /** Version of the build. */
  version: z.string(),
  /** Commit of the build. Absent: an older build, or one without git. */
  commit: z.string().optional(),
});
export type NodeCard = z.infer<typeof NodeCardSchema>;

/**
 * An open circuit breaker. The general accepts no tasks for now, because a service that it needs is unavailable or
 * several tasks in a row have failed. Times are wall-clock milliseconds of its node.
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
  /** Share of failed tasks among the last ones, 0–1. */
  failureRate: z.number().min(0).max(1),
  rest: CircuitStatusSchema.optional(),
});
export type GeneralLoad = z.infer<typeof GeneralLoadSchema>;

/** The problems that a node reports to its peers (W1). */
const HealthSchema = z.object({
  /** Random for each process, to distinguish two processes with the same key. */
  boot: z.string(),
  /** Most severe first. `level` is any string, so that a later build may add one. */
  concerns: z.array(
    z.object({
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
  /** Digests of the settings that all orchestrators must share, by name. */
  settings: z.record(z.string(), z.string()).optional(),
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
  /** True while the node shuts down and accepts no new work. */
  draining: z.boolean(),
  load: z.array(GeneralLoadSchema),
  /** Orgs that the node is connected with. Absent: it has no border, or runs an older build. */
  partners: z.array(z.string()).optional(),
  /** Digest of the revoked nodes and credentials that the node refuses (T2). Absent: none, or an older build. */
  revoked: z.string().optional(),
  /** Multiaddrs where the node can be reached, the most likely first. Only a hint: an address admits no one. */
  addresses: z.array(z.string()).optional(),
  /** Peers for which the node has work but which it cannot reach. They are asked to connect to it. */
  seeks: z.array(PeerIdSchema).optional(),
  /** Digest of the node and the peers to which it sends this directly. Absent: the presence is always forwarded. */
  reach: z.string().optional(),
  /** Absent: the node is starting, or runs an older build. */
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
