import type { PeerId } from '#protocols/ids.ts';
import { hasClusterTools } from '#protocols/work/capabilities.ts';
import type { Assets } from './assets.ts';

/** One node that offers a general, as this node currently sees it. */
export interface Offering extends Assets {
  readonly peer: PeerId;
  /** Display name. */
  readonly node: string;
  readonly cluster: string;
  readonly region: string;
  readonly org: string;
  readonly specialisations: readonly string[];
  /**
   * - live: takes work
   * - starting: has not caught up yet
   * - draining: is shutting down
   * - away: not seen within three presence intervals, or not since this node's start
   */
  readonly state: 'live' | 'starting' | 'draining' | 'away';
  /** Status that a person set for this general in this cluster. */
  readonly status: 'active' | 'inactive' | 'busy';
  /** Running and queued tasks, as currently estimated. */
  readonly load: number;
  /** Part of the load that this node assigned. This part is certain; the rest may be out of date. */
  readonly assigned: number;
  readonly capacity: number;
  /** Its circuit breaker is open, because a service is unavailable or its tasks keep failing. */
  readonly isCircuitOpen?: boolean;
  /** A service answers for the general. */
  readonly hasService?: boolean;
  /** The service whose outage has opened it. */
  readonly awaitedEndpoint?: string;
  /** Why it has failed, while its circuit breaker is open or half-open. Continues "because". */
  readonly outage?: string;
  /** The general belongs to this org, although its name looks like a partner's. */
  readonly own?: true;
  /** The model that the task needs, if the node does not have it. */
  readonly lackedModel?: string;
  /** What the task needs, if another node has it and this one does not (W13). */
  readonly missing?: string;
  /** Median duration of its last tasks, milliseconds. */
  readonly latencyMs?: number;
  /** Share of failures among its last tasks, 0–1. */
  readonly failureRate: number;
}

/** Returns why a node cannot get offers at all; undefined if it can. */
export function findUnavailableReason(offering: Offering, org: string): string | undefined {
  if (offering.org !== org) return `in another org: ${offering.org}`;
  if (offering.status === 'inactive') return `inactive: disabled by an operator in ${offering.cluster}`;
  if (offering.lackedModel !== undefined) return `missing the model ${offering.lackedModel}`;
  if (offering.missing !== undefined) return `missing ${offering.missing}`;
  switch (offering.state) {
    case 'away':
      return 'unreachable: no recent heartbeat';
    case 'draining':
      return 'draining: shutting down';
    case 'starting':
      return 'starting: still catching up';
    case 'live':
      return undefined;
  }
}

export function isLive(offering: Offering, org: string): boolean {
  return findUnavailableReason(offering, org) === undefined;
}

/** Excludes the nodes without tools, in each cluster that has a live one with tools. */
export function preferTools(offerings: readonly Offering[], org: string): readonly Offering[] {
  const equipped = offerings.filter((each) => hasClusterTools(each) && isLive(each, org));
  return offerings.filter((each) => hasClusterTools(each) || equipped.every(({ cluster }) => cluster !== each.cluster));
}

/** Marks a node as unavailable for a task that needs a model which it does not have. */
export function requireModel(offering: Offering, model: string | undefined): Offering {
  return model === undefined || offering.models?.includes(model) ? offering : { ...offering, lackedModel: model };
}

/** True if tasks from this node alone fill the other node's capacity, so that an offer would be useless. */
export function isKnownFull({ assigned, capacity }: Offering): boolean {
  return assigned >= capacity;
}

export function hasCapacity({ load, capacity, isCircuitOpen }: Offering): boolean {
  return isCircuitOpen !== true && load < capacity;
}

/** Returns why the general is paused, if it is paused on all of these nodes. */
export function findCommonOutage(offerings: readonly Offering[]): string | undefined {
  return offerings.every(({ outage }) => outage !== undefined) ? offerings[0]?.outage : undefined;
}

/** Says why a node has no capacity. */
export function formatFull({ load, capacity, isCircuitOpen, awaitedEndpoint }: Offering): string {
  if (awaitedEndpoint !== undefined) return `waiting for the service ${awaitedEndpoint}`;
  return isCircuitOpen === true ? 'backing off after failures' : `full: ${load}/${capacity}`;
}
