import { compareText } from '../../../../protocols/ids.ts';
import { decodeEpochTime } from '../../../../protocols/records/next-epoch.ts';
import type { Member } from '../../../ports/mesh/roster.ts';
import type { KnownNode } from './known-nodes.ts';

/**
 * The name of a Deployment's Pod: DEPLOYMENT-HASH-RANDOM, and `.CLUSTER` after `mindmesh join`. Kubernetes generates
 * the hash without vowels.
 */
const POD_NAME = /^(.+)-[bcdfghj-np-tv-xz24-9]{5,10}-[a-z0-9]{5}(?:\..+)?$/;

/** A node without its old disk has a new key. It keeps its name, unless it is a Pod of a Deployment. */
export function findReplacedNodes(known: readonly KnownNode[]): ReadonlySet<KnownNode> {
  const newestFirst = known.toSorted((a, b) => compareText(b.epoch, a.epoch));
  const groupBy = (toKey: (name: string) => string) =>
    Map.groupBy(newestFirst, ({ card }) => [card.org, card.cluster, toKey(card.name)].join('/')).values();
  const listFormer = (group: readonly KnownNode[]) =>
    group.some(({ state }) => state === 'live') ? group.filter(({ state }) => state !== 'live') : group.slice(1);
  const pods = groupBy((name) => name.replace(POD_NAME, '$1/')).flatMap((group) => {
    const startedAt = group[0] ? decodeEpochTime(group[0].epoch) : 0;
    return listFormer(group).filter((node) => node.state === 'left' || (node !== group[0] && node.aliveAt < startedAt));
  });
  return new Set([...groupBy((name) => name).flatMap(listFormer), ...pods]);
}

/** Returns the nodes that are not in the roster and may return: nobody has forgotten or replaced them. */
export function selectAbsentNodes(known: readonly KnownNode[], members: readonly Pick<Member, 'peer'>[]): KnownNode[] {
  const [replaced, present] = [findReplacedNodes(known), new Set(members.map(({ peer }) => peer))];
  return known.filter((node) => !node.isForgotten && !present.has(node.card.peer) && !replaced.has(node));
}
