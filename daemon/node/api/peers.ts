import { forgetNode } from '#operator/forget-node.ts';
import { isMissingRevocations } from '#operator/health/concerns/revocations.ts';
import { pingPeer } from '#operator/ping.ts';
import {
  attachLinks,
  buildForeignViews,
  buildPeerViews,
  type LinkFacts,
  toAbsentView,
} from '#operator/views/peer-views.ts';
import type { PeerView } from '#protocols/api/operator.ts';
import type { Member } from '#roles/ports/mesh/roster.ts';
import { selectCurrentMembers } from '#roles/replica/queries/nodes/current-members.ts';
import { parseHostPort, withoutPeer } from '../../adapters/mesh/addresses.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';
import type { Core } from '../core.ts';
import { loadUnheardNodes } from '../health/health.ts';
import type { HealthParts } from '../health/parts.ts';
import { collectRevocationFacts, describeCredential, listLoggedNodes } from '../orgs/org-nodes.ts';
import { listAwaitedNodes } from '../orgs/required-credentials.ts';

/** Lists the nodes of the mesh and how this one reaches them. */
export function composePeers(parts: HealthParts): Pick<OperatorApi, 'peers' | 'ping' | 'forgetNode'> {
  const { core, queries, refusedJoins } = parts;
  const { mesh, runtime, replica, roster } = core;
  return {
    peers: async ({ all = false }) => {
      const own = await listOwnNodes(parts, all);
      return attachLinks([...own, ...buildForeignViews(mesh.foreign(), runtime.monotonic())], await listLinks(core));
    },
    forgetNode: (request) =>
      forgetNode(request, {
        journal: replica,
        tables: replica.tables,
        runtime,
        roster: { members: () => markUnprovenOffline(roster.announced(), core) },
        forgetRefusedJoins: (node) => refusedJoins.forget(node),
      }),
    ping: (target) => pingPeer(target, queries.peers(), (peer) => mesh.ping(peer)),
  };
}

/** A node without a credential is heard whenever it tries to connect, but it is not online. */
function markUnprovenOffline(members: readonly Member[], { roster, card }: Core): Member[] {
  const unproven = new Set(roster.unproven().flatMap(({ peer }) => (peer === card.peer ? [] : peer)));
  return members.map((member) => (unproven.has(member.peer) ? { ...member, live: false } : member));
}

async function listLinks({ mesh, overlay }: Core): Promise<readonly LinkFacts[]> {
  const wayTo = await overlay.createPathLookup();
  return mesh.links().map((link) => {
    const endpoint = parseHostPort(withoutPeer(link.address ?? ''));
    return { ...link, ...(endpoint && wayTo(endpoint.host)) };
  });
}

/** Returns the members, the absent nodes that `status` reports, and revoked ones. `isAll` adds all whose logs are here. */
async function listOwnNodes(parts: HealthParts, isAll: boolean): Promise<PeerView[]> {
  const { core } = parts;
  const { roster, revoked, runtime, replica } = core;
  const logged = await listLoggedNodes(core);
  const current = isAll ? roster.announced() : selectCurrentMembers(roster.announced(), replica.tables);
  const present = new Map(roster.announced().map(({ peer, presence }) => [peer, presence.card]));
  const unheard = await loadUnheardNodes(parts);
  const listed = new Set([...present.keys(), ...unheard.map(({ card }) => card.peer)]);
  const absent = [
    ...unheard.map(({ card, aliveAt, state }) => ({ card, at: aliveAt, hasLeft: state === 'left' })),
    ...logged
      .filter(({ card: { peer } }) => !listed.has(peer) && (isAll || revoked.has(peer)))
      .map(({ card, at }) => ({ card, at, hasLeft: false })),
  ];
  const cards = new Map([...present, ...absent.map(({ card }) => [card.peer, card] as const)]);
  const views = [
    ...buildPeerViews(markUnprovenOffline(current, core), core.card.peer, runtime.monotonic()),
    ...absent.map(({ card, at, hasLeft }) =>
      toAbsentView(card, roster.revokedHeardAgoMs(card.peer) ?? Math.max(0, runtime.wall() - at), hasLeft),
    ),
  ];
  const facts = collectRevocationFacts(core);
  const missing = new Set(
    roster.members().flatMap((member) => (isMissingRevocations(member, facts) ? [member.peer] : [])),
  );
  const awaited = new Set((isAll ? await listAwaitedNodes(core) : []).map(({ peer }) => peer));
  return views.map((view) => {
    const credential = describeCredential(core, cards.get(view.peer) ?? core.card);
    return {
      ...view,
      ...(credential && { credential }),
      ...(revoked.has(view.peer) && { state: 'banned' }),
      ...(!view.self && missing.has(view.peer) && { missesRevocations: true }),
      ...(awaited.has(view.peer) && { needsCredential: true }),
    };
  });
}
