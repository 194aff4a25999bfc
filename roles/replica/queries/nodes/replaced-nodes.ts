import { compareText } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { decodeEpochTime } from '#protocols/records/next-epoch.ts';
import type { Member } from '../../../ports/mesh/roster.ts';
import type { KnownNode } from './known-nodes.ts';

/**
 * The name of a Deployment's Pod: DEPLOYMENT-HASH-RANDOM, and `.CLUSTER` after `mindmesh join`. Kubernetes generates
 * the hash without vowels.
 */
const POD_NAME = /^(.+)-[bcdfghj-np-tv-xz24-9]{5,10}-[a-z0-9]{5}(?:\..+)?$/;

/** Returns the same text for a node and for the node that replaces it. */
export function toSuccessionKey({ org, cluster, name }: Pick<NodeCard, 'org' | 'cluster' | 'name'>): string {
  return [org, cluster, name.replace(POD_NAME, '$1/')].join('/');
}

/**
 * A node without its old disk has a new key. It keeps its name, unless it is a Pod of a Deployment. A node that crashed
 * is replaced only by one that first started later: two that ran at the same time are replicas, or share a host name.
 */
export function findReplacedNodes(known: readonly KnownNode[]): ReadonlySet<KnownNode> {
  const newestFirst = known.toSorted((a, b) => compareText(b.epoch, a.epoch));
  const replaced = [...Map.groupBy(newestFirst, ({ card }) => toSuccessionKey(card)).values()].flatMap((group) => {
    const isAnyLive = group.some(({ state }) => state === 'live');
    const former = isAnyLive ? group.filter(({ state }) => state !== 'live') : group.slice(1);
    const newest = group.reduce((a, b) => (compareText(b.firstEpoch, a.firstEpoch) > 0 ? b : a));
    const startedAt = decodeEpochTime(newest.firstEpoch);
    return former.filter((node) => node.state === 'left' || (node !== newest && node.aliveAt < startedAt));
  });
  return new Set(replaced);
}

/** Returns the nodes that are not in the roster and may return: nobody has forgotten or replaced them. */
export function selectAbsentNodes(known: readonly KnownNode[], members: readonly Pick<Member, 'peer'>[]): KnownNode[] {
  const [replaced, present] = [findReplacedNodes(known), new Set(members.map(({ peer }) => peer))];
  return known.filter((node) => !node.isForgotten && !present.has(node.card.peer) && !replaced.has(node));
}
