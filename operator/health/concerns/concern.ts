import type { Concern, Remedy } from '#protocols/api/operator.ts';
import type { MeshError } from '#protocols/errors.ts';
import type { EventId, PeerId } from '#protocols/ids.ts';
import type { QuotaState } from '#protocols/orgs/border.ts';
import type { JoinRefusalReason } from '#protocols/orgs/enrolment.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { PressureStage } from '#roles/policy/pressure.ts';
import type { ServiceBacklog } from '#roles/ports/endpoints.ts';
import type { FailingHook } from '#roles/ports/ingest.ts';
import type { DuplicateNode, Member } from '#roles/ports/mesh/roster.ts';
import type { RetiringModel } from '#roles/ports/models/model.ts';
import type { PartnerState, Rejections } from '#roles/ports/orgs/border.ts';
import type { KnownNode } from '#roles/replica/queries/nodes/known-nodes.ts';
import type { RetentionHold } from '#roles/replica/retention/holds.ts';
import type { Task } from '#roles/replica/tables/event-history.ts';
import type { PressureFacts } from '../../pressure-watch.ts';
import type { StalledReviews } from '../../reviews/review-view.ts';
import type { Unposted } from '../../unposted.ts';

export interface RefusedKey {
  readonly about: 'model' | 'github' | 'gitea';
  readonly service: string;
  /** A path, or `$NAME`. */
  readonly origin: string;
  readonly refusal: string;
}

/** A key that somebody has to replace by hand. */
export interface ExpiringKey {
  readonly about: string;
  readonly name: string;
  /** Wall-clock milliseconds. */
  readonly expiresAt: number;
  readonly leftMs: number;
  readonly fix: string;
}

/** The refusal of an invite that this node has created. */
export interface RefusedJoin {
  readonly reason: JoinRefusalReason;
  readonly peer: PeerId;
  /** The node that has used the invite. */
  readonly holder?: PeerId;
  /** Of the holder, or else of the refused node, if that has been a member. */
  readonly name?: string;
  readonly roles: readonly string[];
  readonly cluster: string;
  /** Wall-clock milliseconds. */
  readonly at: number;
}

/** Why a node whose settings need a sandbox runs no tests. */
export interface MissingSandbox {
  readonly problem: string;
  readonly fix: string;
  /** The first check has not ended. */
  readonly isPending?: boolean;
}

/** The facts that the checks of a node read. */
export interface ConcernFacts {
  readonly self: NodeCard;
  readonly failingWork?: readonly Concern[];
  /** Runs without a job, whose general does not request the next one. */
  readonly strandedRuns?: readonly string[];
  /** The node belongs to `mindmesh dev`. */
  readonly isDemo?: boolean;
  /** Time since this node could first receive messages from peers. */
  readonly uptimeMs: number;
  readonly members: readonly Member[];
  /** The same, and the nodes without a valid credential. */
  readonly announced?: readonly Member[];
  /** All nodes that this one knows of, including absent ones. Read only on request. */
  readonly known?: readonly KnownNode[];
  /** The static list of peers. */
  readonly listed: readonly { readonly peer: PeerId; readonly name?: string }[];
  /** DNS names behind which peers are looked up. */
  readonly joined: readonly string[];
  /** Number of tasks of partners that wait for a person of this org. */
  readonly unapprovedTasks?: number;
  /** The node is set up to work only for partners, so it needs no aggregator. */
  readonly onlyLends?: boolean;
  /** Why lookups and dials found no peer. */
  readonly joinProblems?: readonly { readonly where: string; readonly problem: string }[];
  /** The tag of the org on the tailnet, if this machine does not have it, or is not known to. */
  readonly suspectedTag?: { readonly name: string; readonly isMissing: boolean };
  /** Why the machines of the tailnet cannot be listed. */
  readonly overlayProblems?: readonly { readonly where: string; readonly problem: string }[];
  /**
   * Unreachable peers that work waits for: since when (monotonic milliseconds), the addresses dialled and the reason.
   */
  readonly unreached?: readonly { readonly peer: PeerId; readonly since: number; readonly problem: string }[];
  /** Nodes that members know but that are missing from this node's peer list. */
  readonly unlisted?: readonly NodeCard[];
  /** Running nodes that are refused because their version is too old. */
  readonly tooOld?: readonly NodeCard[];
  /** Peers that run, but end each connection: during the handshake, or after it. */
  readonly rejections?: readonly { readonly peer: PeerId; readonly stage: 'handshake' | 'admission' }[];
  /** Nodes that are not in the roster because this node refuses their credential, with the reason. */
  readonly unproven?: readonly { readonly card: NodeCard; readonly problem: string }[];
  /** This node is not in its own roster, because it has no credential. */
  readonly isUnproven?: boolean;
  /** Nodes that have used an invite of this one, and that it refuses because it does not list them. */
  readonly refusedInvitees?: readonly PeerId[];
  /** Generals that receive events, by a route or as the fallback; only an orchestrator knows them. */
  readonly routed: readonly string[];
  /** The Markdown generals that the routes know. */
  readonly defined?: ReadonlyMap<string, { readonly manifest: { readonly endpoint?: string } }>;
  /** The services of this node that fail their probes, by endpoint. */
  readonly endpointOutages?: ReadonlyMap<string, { readonly error: MeshError }>;
  readonly serviceBacklogs?: readonly ServiceBacklog[];
  readonly model: {
    readonly configured: boolean;
    /** The operator has chosen to run without a model. */
    readonly isOff?: boolean;
    /** Why the last call failed; absent while the model works. */
    readonly problem?: Pick<MeshError, 'message' | 'fix'>;
    /** Models in use that their provider has shut down or soon will. */
    readonly retiring?: readonly RetiringModel[];
    /** Models without a price, which budgets in dollars do not cover. */
    readonly unpriced?: readonly Concern[];
  };
  readonly twins?: readonly DuplicateNode[];
  readonly refusedKeys?: readonly RefusedKey[];
  /** Repositories whose check runs the GitHub credential may not read. */
  readonly unreadableChecks?: readonly string[];
  readonly expiringKeys?: readonly ExpiringKey[];
  readonly refusedHooks?: readonly FailingHook[];
  /** This node is an aggregator for webhooks of GitHub. */
  readonly servesGitHub?: boolean;
  /** The node sweeps none of them, and the sweep was not disabled on purpose. */
  readonly lacksSweep?: boolean;
  readonly unposted?: readonly Unposted[];
  /** `ingest.forwardTo` is set, which has no effect. */
  readonly forwards?: boolean;
  /** Number of webhook secrets of an aggregator. */
  readonly webhookSecrets: number;
  /** The first damage that was found in the store (L11). Such a node is also `draining`. */
  readonly damage?: string;
  readonly unreadable: number;
  /** Records that do not count, because no credential allowed them. */
  readonly refused?: number;
  /** Logs in which two signed heads disagree. */
  readonly quarantined: readonly string[];
  /** What the node waits for; absent once it is ready. */
  readonly awaited?: { readonly logs: number; readonly links: number };
  /** Free disk space, and the resulting backpressure (I4). */
  readonly room: Omit<PressureFacts, 'openEvents' | 'storeBytes'> & { readonly stage: PressureStage };
  /** This aggregator acknowledges an event only once another node has a copy (I1). */
  readonly copiesWanted: boolean;
  /** Events were acknowledged that no connected peer has copied yet (I1). */
  readonly areCopiesLate?: boolean;
  readonly draining: boolean;
  /** Why this aggregator refuses webhooks; absent while it accepts them. */
  readonly closed?: string;
  /** Webhooks whose missed deliveries this node cannot query on GitHub (I3). */
  readonly sweeps?: readonly { readonly hook: string; readonly problem: string; readonly fix: string }[];
  /** Repositories that this node fails to poll (I5); absent if polling is not configured. */
  readonly polls?:
    | readonly { readonly repository: string; readonly problem: string; readonly fix: string }[]
    | undefined;
  /** Repositories whose polls do not fail, but are overdue. */
  readonly latePolls?: readonly string[];
  /** Repositories in which polling has recently skipped updates. */
  readonly pollGaps?: readonly string[];
  /** Repositories whose open pull requests this node cannot compare with their reviews (W12). */
  readonly unreconciled?: ConcernFacts['polls'];
  /** Why people are not notified of events. */
  readonly notices?: readonly { readonly text: string; readonly fix: string }[];
  /** Why findings of generals do not appear on pull requests. */
  readonly publishProblem?: { readonly subject?: string; readonly text: string; readonly fix: string };
  /** Settings that probably do not work as intended. */
  readonly settings?: readonly Concern[];
  /** Why the changed policy for other orgs is not used. */
  readonly refusedPolicy?: string;
  /** Branches that several runs hold: two nodes each admitted one while they were disconnected (E3). */
  readonly contested?: readonly string[];
  /** Proves to other orgs that this node belongs to its org; absent without a credential. */
  readonly credential?: {
    readonly org: string;
    /** Absent while the node waits for its first one. */
    readonly leftMs?: number;
    /** Why the last renewal failed. */
    readonly problem?: string;
    /** The issuer's fix for that, if it has refused. */
    readonly fix?: string;
    /** Remaining lifetime of this node's issuing key. */
    readonly issuerLeftMs?: number;
    /** The org of that key. */
    readonly issuerOrg?: string;
    /** Ids of the issuing keys that it has replaced, and that should be revoked by now. */
    readonly unrevokedKeys?: readonly string[];
  };
  /** Present on an orchestrator whose policy names other orgs. */
  readonly partners?: PartnerFacts;
  readonly revocations?: RevocationFacts;
  readonly refusedJoins?: readonly RefusedJoin[];
  /** The org has revoked this node. */
  readonly revocation?: { readonly message: string; readonly fix: string };
  /** Why another node refuses the credential of this one. */
  readonly refusal?: { readonly message: string; readonly fix: string };
  /** Coding agents run as processes of this node without a sandbox. */
  readonly bareAgents?: boolean;
  readonly missingSandbox?: MissingSandbox | undefined;
  /** Tasks that wait after a failure, or for a general that accepts no work. */
  readonly waiting?: readonly Pick<Task, 'general' | 'state' | 'attempts' | 'retried'>[];
  /** Tasks that were dead-lettered and neither retried nor dropped since. */
  readonly deadLetters?: number;
  /** Alerts of the last hour that the hourly limit has left uninvestigated, the most recent first. */
  readonly limitedAlerts?: readonly { readonly eventId: EventId; readonly limit?: number }[];
  readonly stalledReviews?: StalledReviews;
  /** What keeps old records from being dropped (L10). */
  readonly retentionHolds?: readonly RetentionHold[];
  /** The event that has been open longest. */
  readonly oldestOpen?: { readonly eventId: EventId; readonly ageMs: number };
}

interface QuotaFacts {
  readonly quota?: QuotaState;
  /** Why the quota blocks tasks. */
  readonly quotaProblem?: string;
}

/** The partner's quota in this org, and this org's quota in the partner's. */
export type PartnerQuotas = Readonly<Record<'lent' | 'borrowed', QuotaFacts>>;

export interface PartnerFacts {
  /** By org. */
  readonly quotas?: ReadonlyMap<string, PartnerQuotas>;
  readonly states: readonly PartnerState[];
  readonly rejections?: readonly Rejections[];
  /** This org's entry in their policies. */
  readonly own: { readonly org: string; readonly network: string };
}

export interface RevocationFacts {
  /** Digest of what this node refuses; undefined while nothing is revoked. */
  readonly digest: string | undefined;
  /** The org requires credentials. */
  readonly isRequired: boolean;
}

export type ConcernCheck = (facts: ConcernFacts) => Concern[];

/** Grace period after startup in which peers may still be unknown. */
export const STARTUP_GRACE_MS = 15_000;

export function error(about: string, problem: string, fix: string): Concern {
  return { level: 'error', about, problem, fix };
}

export function warning(about: string, problem: string, fix: string, remedy?: Remedy): Concern {
  return { level: 'warning', about, problem, fix, ...(remedy && { remedy }) };
}

/** Distinguishes a concern from others of its check, so that a new one is posted although an old one lasts. */
export function withSubject(subject: string, concern: Concern): Concern {
  return { ...concern, id: subject };
}

/** Puts the missing tag first, if that may be why this node has met no peer. */
export function withTagAdvice(fix: string, { suspectedTag: tag, members, self }: ConcernFacts): string {
  if (tag === undefined || members.some(({ peer, live }) => live && peer !== self.peer)) return fix;
  const cause = tag.isMissing ? `This machine lacks ${tag.name}.` : `On a tailnet, this machine needs ${tag.name}.`;
  return `${cause} Connect it with an auth key that has this tag: the shipped policy closes the mesh port to other machines. If that is not the cause: ${fix}`;
}

/** Among errors, causes come first. */
export function sortErrorsFirst(concerns: readonly Concern[]): Concern[] {
  const rank = ({ level, explains }: Concern) => (level === 'error' ? 1 + Number(explains !== undefined) : 0);
  return concerns.toSorted((a, b) => rank(b) - rank(a));
}
