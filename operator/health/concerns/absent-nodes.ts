import { plural } from '#lib/plural.ts';
import { CONCERN_IDS } from '#protocols/api/concern-ids.ts';
import type { Concern } from '#protocols/api/operator.ts';
import { compareText } from '#protocols/ids.ts';
import { type NodeCard, presenceIntervalMs } from '#protocols/presence.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import type { KnownNode } from '#roles/replica/queries/nodes/known-nodes.ts';
import { findReplacedNodes } from '#roles/replica/queries/nodes/replaced-nodes.ts';
import { type ConcernFacts, warning, withSubject, withTagAdvice } from './concern.ts';
import { formatTime } from './work.ts';

/** A node that is cut off from a large mesh misses all others. */
export const MAX_ABSENT_NODES = 10;
/** A node that has just started allows its peers as many heartbeats as the roster does (W1). */
const GRACE_INTERVALS = 3;

/** Reports nodes that stopped without a goodbye, and clusters without a node, until they return or are forgotten (W1). */
export function checkAbsentNodes(facts: ConcernFacts): Concern[] {
  const { lost, silent, unmet } = findAbsences(facts);
  return [
    ...lost.map(({ name, first, others }) => ({
      ...withSubject(name, describeLostCluster(name, first, others)),
      explains: [first, ...others].map(({ card }) => `${CONCERN_IDS.unheardNode}/${card.name}`),
    })),
    ...describeSilentNodes(silent, facts.self),
    ...facts.members.flatMap(describeLostConnection).slice(0, MAX_ABSENT_NODES),
    ...unmet.map(describeUnmetPeer).map((concern) => ({ ...concern, fix: withTagAdvice(concern.fix, facts) })),
  ];
}

/** Returns the known nodes that `checkAbsentNodes` reports. */
export function listAbsentNodes(facts: ConcernFacts): KnownNode[] {
  const { lost, silent } = findAbsences(facts);
  return [...lost.flatMap(({ first, others }) => [first, ...others]), ...silent];
}

function findAbsences(facts: ConcernFacts) {
  const { self, listed, members, uptimeMs, awaited, known = [], unlisted = [], tooOld = [] } = facts;
  // Until then, peers may be on their way, and so may their goodbyes.
  const isSettled = uptimeMs >= GRACE_INTERVALS * presenceIntervalMs(members.length) && awaited === undefined;
  const isRunning = ({ card, state }: KnownNode) =>
    state === 'live' || [...unlisted, ...tooOld].some(({ peer }) => peer === card.peer);
  const isMissed = (node: KnownNode) => node.state === 'silent' || (isSettled && node.state === 'missing');

  const ofOrg = known.filter(({ card }) => card.org === self.org);
  const replaced = findReplacedNodes(ofOrg);
  const clusters = [...Map.groupBy(ofOrg, ({ card }) => card.cluster)].map(([name, nodes]) => ({
    name,
    nodes,
    isDown: name !== self.cluster && !nodes.some(isRunning),
    silent: nodes.filter((node) => isMissed(node) && !isRunning(node) && !node.isForgotten && !replaced.has(node)),
  }));
  const lost = clusters.flatMap(({ name, nodes, isDown, silent }) => {
    if (!isDown) return [];
    // Earlier nodes of the cluster were scaled down or rescheduled, so only the last one has to be forgotten.
    const last = nodes.reduce((a, b) => (b.aliveAt > a.aliveAt ? b : a));
    const [first = isSettled && !last.isForgotten ? last : undefined, ...others] = silent;
    return first === undefined ? [] : [{ name, first, others }];
  });
  const silent = clusters.flatMap(({ isDown, silent }) => (isDown ? [] : silent));
  const met = new Set([...members, ...tooOld, ...known.map(({ card }) => card)].map(({ peer }) => peer));
  const unmet = isSettled ? listed.filter(({ peer }) => !met.has(peer)) : [];
  return { lost, silent, unmet };
}

function describeLostCluster(cluster: string, first: KnownNode, others: readonly KnownNode[]): Concern {
  const { name } = first.card;
  const cause =
    first.state === 'left' ? `node ${name} shut down at ${formatTime(first.aliveAt)}` : describeSilence(first, name);
  const [more, each] = others.length === 0 ? ['', ''] : [`, or from ${listNames(others)}`, ', and likewise for each'];
  return warning(
    'mesh',
    `cluster ${cluster} has no running node: ${cause}${more}`,
    `Start a node there. If its volume was lost, join with a new invite from \`mindmesh org invite\`. If the cluster was removed, run \`mindmesh peers forget ${name}\`${each}.`,
  );
}

function describeSilentNodes(nodes: readonly KnownNode[], self: NodeCard): Concern[] {
  const sorted = nodes.toSorted((a, b) => compareText(a.card.name, b.card.name));
  const suggestFix = (subject: string, name: string) =>
    `Start ${subject}, or check its network. If it was removed permanently, run \`mindmesh peers forget ${name}\`.`;
  const named = sorted.slice(0, MAX_ABSENT_NODES).map((node) => {
    const { name, cluster } = node.card;
    const who = cluster === self.cluster ? name : `${name} (cluster ${cluster})`;
    const concern = warning('mesh', describeSilence(node, who), suggestFix('the node', name));
    return { ...withSubject(`${cluster}/${name}`, concern), explains: [`${CONCERN_IDS.unheardNode}/${name}`] };
  });
  const others = sorted.slice(MAX_ABSENT_NODES);
  if (others.length === 0) return named;
  const problem = `no heartbeat from ${plural(others.length, 'more node')}: ${listNames(others)}`;
  return [...named, warning('mesh', problem, suggestFix('each node', 'NAME'))];
}

/** Has the id of the warning about its heartbeats, which replaces it. */
function describeLostConnection({ presence: { card }, dialProblem }: Member): Concern[] {
  if (dialProblem === undefined) return [];
  const problem = `lost the connection to node ${card.name}: ${dialProblem}`;
  const fix = 'Start the node, or check its network.';
  return [withSubject(`${card.cluster}/${card.name}`, warning('mesh', problem, fix))];
}

function describeSilence({ state, aliveAt }: KnownNode, who: string): string {
  return `no heartbeat from node ${who} since ${state === 'silent' ? formatTime(aliveAt) : 'this node started'}`;
}

function describeUnmetPeer({ peer, name }: ConcernFacts['listed'][number]): Concern {
  return warning(
    'mesh',
    `no heartbeat from node ${name ?? peer} since this node started`,
    'Check that the node is running, that mesh.peers has its address and peer id, and that it lists this node.',
  );
}

function listNames(nodes: readonly KnownNode[]): string {
  const names = nodes.slice(0, MAX_ABSENT_NODES).map(({ card }) => card.name);
  return `${names.join(', ')}${nodes.length > names.length ? ` and ${nodes.length - names.length} more` : ''}`;
}
