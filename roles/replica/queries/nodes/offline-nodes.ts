import type { PeerId } from '#protocols/ids.ts';
import { borrowedName } from '#protocols/orgs/lent-work.ts';
import { findAwaitedEndpoint, presenceIntervalMs } from '#protocols/presence.ts';
import { LEASE_MS } from '#protocols/work/dispatch.ts';
import type { Roster } from '../../../ports/mesh/roster.ts';
import type { Runtime } from '../../../ports/runtime.ts';
import type { Tables } from '../../../ports/store/tables.ts';
import { getRow } from '../../tables/rows.ts';

export interface OfflineNodeParts {
  readonly roster?: Pick<Roster, 'members'>;
  readonly tables: Pick<Tables, 'get'>;
  readonly runtime: Pick<Runtime, 'wall' | 'monotonic'>;
}

/** Returns the wall-clock time by which the leases of an offline node end (W3); undefined for any other node. */
export function findLeaseEnd(peer: PeerId, { roster, tables, runtime }: OfflineNodeParts): number | undefined {
  if (roster === undefined) return undefined;
  const members = roster.members();
  const member = members.find((each) => each.peer === peer);
  const stored = getRow(tables, 'sightings', peer);
  // Without a sighting, the node may be running where this one does not hear it.
  if (member ? member.live && member.dialProblem === undefined : stored === undefined) return undefined;
  const heardAt = member ? runtime.wall() - (runtime.monotonic() - member.heardAt) : (stored?.at ?? 0);
  // It may have renewed the lease until its next heartbeat was due.
  return Math.round(heardAt + presenceIntervalMs(members.length) + LEASE_MS);
}

/** Whether a node has been offline for longer than a lease. A restart or a takeover ends sooner. */
export function isLongOffline(peer: PeerId, parts: OfflineNodeParts): boolean {
  return (findLeaseEnd(peer, parts) ?? Number.POSITIVE_INFINITY) <= parts.runtime.wall();
}

/** Such a node declines the general's tasks, so no record says why they wait. */
function isServiceDown(peer: PeerId, general: string, { roster }: OfflineNodeParts): boolean {
  const member = roster?.members().find((each) => each.peer === peer);
  return member !== undefined && findAwaitedEndpoint(member.presence, general) !== undefined;
}

/** Whether a live node has no connection to the partner that lends a general. */
function isLenderDisconnected(peer: PeerId, general: string, { roster }: OfflineNodeParts): boolean {
  const member = roster?.members().find((each) => each.peer === peer);
  return member?.live === true && !member.presence.partners?.some((org) => general.endsWith(borrowedName('', org)));
}

/** Adds what the states of tasks and reviews need to report offline nodes, services and partners. */
export function withOfflineNodes<Parts extends OfflineNodeParts>(parts: Parts) {
  return {
    ...parts,
    isOffline: (peer: PeerId) => findLeaseEnd(peer, parts) !== undefined,
    isLongOffline: (peer: PeerId) => isLongOffline(peer, parts),
    isServiceDown: (peer: PeerId, general: string) => isServiceDown(peer, general, parts),
    isLenderDisconnected: (peer: PeerId, general: string) => isLenderDisconnected(peer, general, parts),
  };
}
