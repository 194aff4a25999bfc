import type { PeerView } from '../../../protocols/api/operator.ts';
import { isMissingRevocations } from '../../../roles/operator/concerns/revocations.ts';
import { forgetNode } from '../../../roles/operator/forget-node.ts';
import { attachLinks, buildForeignViews, type LinkFacts, toAbsentView } from '../../../roles/operator/peer-views.ts';
import { pingPeer } from '../../../roles/operator/ping.ts';
import type { Queries } from '../../../roles/operator/queries.ts';
import type { OperatorApi } from '../../http/routes/operator.ts';
import { parseHostPort, withoutPeer } from '../../mesh/addresses.ts';
import type { Core } from '../core.ts';
import type { HealthParts } from '../health/parts.ts';
import { collectRevocationFacts, describeCredential, listLoggedNodes } from '../orgs/org-nodes.ts';

/** Lists the nodes of the mesh and how this one reaches them. */
export function composePeers({
  core,
  queries,
  refusedJoins,
}: HealthParts): Pick<OperatorApi, 'peers' | 'ping' | 'forgetNode'> {
  const { mesh, runtime, replica, roster } = core;
  return {
    peers: async ({ all = false }) => {
      const own = await listOwnNodes(core, queries, all);
      return attachLinks([...own, ...buildForeignViews(mesh.foreign(), runtime.monotonic())], await listLinks(core));
    },
    forgetNode: (request) =>
      forgetNode(request, {
        journal: replica,
        tables: replica.tables,
        runtime,
        roster,
        forgetRefusedJoins: (node) => refusedJoins.forget(node),
      }),
    ping: (target) => pingPeer(target, queries.peers(), (peer) => mesh.ping(peer)),
  };
}

async function listLinks({ mesh, overlay }: Core): Promise<readonly LinkFacts[]> {
  const wayTo = await overlay.createPathLookup();
  return mesh.links().map((link) => {
    const endpoint = parseHostPort(withoutPeer(link.address ?? ''));
    return { ...link, ...(endpoint && wayTo(endpoint.host)) };
  });
}

/** Returns the members, plus the absent nodes whose logs are stored here: the revoked ones, or all with `isAll`. */
async function listOwnNodes(core: Core, queries: Queries, isAll: boolean): Promise<PeerView[]> {
  const { roster, revoked, runtime } = core;
  const logged = await listLoggedNodes(core);
  const present = new Map(roster.members().map(({ peer, presence }) => [peer, presence.card]));
  const absent = logged.filter(({ card: { peer } }) => !present.has(peer) && (isAll || revoked.has(peer)));
  const cards = new Map([...present, ...absent.map(({ card }) => [card.peer, card] as const)]);
  const views = [
    ...queries.peers(),
    ...absent.map(({ card, at }) => toAbsentView(card, Math.max(0, runtime.wall() - at))),
  ];
  const facts = collectRevocationFacts(core);
  const missing = new Set(
    roster.members().flatMap((member) => (isMissingRevocations(member, facts) ? [member.peer] : [])),
  );
  return views.map((view) => {
    const credential = describeCredential(core, cards.get(view.peer) ?? core.card);
    return {
      ...view,
      ...(credential && { credential }),
      ...(revoked.has(view.peer) && { state: 'banned' }),
      ...(!view.self && missing.has(view.peer) && { missesRevocations: true }),
    };
  });
}
