import type { MeshEvent } from '#protocols/events/event.ts';
import type { BorderOffer, SharedEvent } from '#protocols/orgs/border.ts';

/** Another org that the policy names. */
export interface KnownOrg {
  readonly name: string;
  /** Public root keys, 32 bytes each in base64url. Several during a key rotation. */
  readonly keys: readonly string[];
  /** `mesh.network` of its nodes. Default: the same as here. */
  readonly network?: string;
  /** HOST:PORT of its border. Without any, that org dials. */
  readonly addresses: readonly { readonly host: string; readonly port: number }[];
  /** Days after the end of a task for this org at which its text and its result are deleted. Default: 7. */
  readonly keepDays?: number;
  /** No rule accepts anything from that org. */
  readonly acceptsNothing?: true;
}

export interface PolicyDenial {
  readonly allowed: false;
  /** Shown to both orgs. */
  readonly reason: string;
  /** What would allow it. Only for people of this org, because it reveals what the policy contains. */
  readonly fix?: string;
}

export type ShareDecision =
  | PolicyDenial
  /** Exactly what may be shared, and the rule that allows it. */
  | {
      readonly allowed: true;
      readonly rule: string;
      readonly event: SharedEvent;
      /** Findings in the answer are shown on the pull request. */
      readonly publish?: boolean;
      /** Its coding agent may read the repository while it works on the task. */
      readonly code?: boolean;
      /** The diff of its pull request is shared too. */
      readonly diff?: boolean;
    };

export type AcceptDecision =
  | PolicyDenial
  | {
      readonly allowed: true;
      readonly rule: string;
      /** A person of this org has to approve the task first. */
      readonly needsApproval: boolean;
      /** A coding agent may do the work in a run. */
      readonly runs?: boolean;
    };

/** Daily limits for another org. Absent: no limit. */
export interface OrgQuota {
  readonly offers?: number;
  readonly bytes?: number;
  readonly tokens?: number;
  readonly usd?: number;
}

/** The current content of `orgs.yaml`. Whatever it does not allow is denied, in both directions (T4). */
export interface OrgPolicy {
  orgs(): readonly KnownOrg[];
  /** Whether an event may be sent to a general of another org. */
  share(org: string, general: string, event: MeshEvent): ShareDecision;
  /** Whether an offer of another org may reach a general of this one. */
  accept(org: string, offer: Pick<BorderOffer, 'general' | 'event'>): AcceptDecision;
  /**
   * Whether at least one rule lets us send events to this general of `org`. Use it only to list generals: `share`
   * decides about each event.
   */
  isShared(org: string, general: string): boolean;
  /**
   * Whether at least one rule lets `org` send work to this general of ours. Use it only to list generals: `accept`
   * decides about each offer.
   */
  isAccepted(org: string, general: string): boolean;
  /** Whether every rule that shares events with this general of another org has `publish`. */
  isAlwaysPublished(org: string, general: string): boolean;
  quotaOf(org: string): OrgQuota;
  /** Calls `listener` after a valid change of the file. */
  onChange(listener: () => void): void;
}
