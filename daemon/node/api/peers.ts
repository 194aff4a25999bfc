import type { PeerView } from '../../../protocols/api/operator.ts';
import { missesRevocations } from '../../../roles/operator/concerns/revocations.ts';
import { absentView, foreignViews, type LinkFacts, peersWithLinks } from '../../../roles/operator/peer-views.ts';
import { pingPeer } from '../../../roles/operator/ping.ts';
import type { Queries } from '../../../roles/operator/queries.ts';
import type { OperatorApi } from '../../http/routes/operator.ts';
import { parseHostPort, withoutPeer } from '../../mesh/addresses.ts';
import type { Core } from '../core.ts';
import { credentialOf, nodesOf, revocationFacts } from '../org-nodes.ts';

/** Shows the nodes of the mesh, with how this one reaches them. */
export function composePeers(core: Core, queries: Queries): Pick<OperatorApi, 'peers' | 'ping'> {
  const { mesh, runtime } = core;
  return {
    peers: async ({ all = false }) => {
      const own = await ownNodes(core, queries, all);
      return peersWithLinks([...own, ...foreignViews(mesh.foreign(), runtime.monotonic())], await links(core));
    },
    ping: (called) => pingPeer(called, queries.peers(), (peer) => mesh.ping(peer)),
  };
}

async function links({ mesh, overlay }: Core): Promise<readonly LinkFacts[]> {
  const wayTo = await overlay.ways();
  return mesh.links().map((link) => {
    const at = parseHostPort(withoutPeer(link.address ?? ''));
    return { ...link, ...(at && wayTo(at.host)) };
  });
}

/** Returns the members, and of the nodes whose logs are here the revoked ones, or all. */
async function ownNodes(core: Core, queries: Queries, isAll: boolean): Promise<PeerView[]> {
  const { roster, revoked, runtime } = core;
  const logged = await nodesOf(core);
  const present = new Map(roster.members().map(({ peer, presence }) => [peer, presence.card]));
  const absent = logged.filter(({ card: { peer } }) => !present.has(peer) && (isAll || revoked.has(peer)));
  const cards = new Map([...present, ...absent.map(({ card }) => [card.peer, card] as const)]);
  const views = [
    ...queries.peers(),
    ...absent.map(({ card, at }) => absentView(card, Math.max(0, runtime.wall() - at))),
  ];
  const facts = revocationFacts(core);
  const missing = new Set(
    roster.members().flatMap((member) => (missesRevocations(member, facts) ? [member.peer] : [])),
  );
  return views.map((view) => {
    const credential = credentialOf(core, cards.get(view.peer) ?? core.card);
    return {
      ...view,
      ...(credential && { credential }),
      ...(revoked.has(view.peer) && { state: 'banned' }),
      ...(!view.self && missing.has(view.peer) && { missesRevocations: true }),
    };
  });
}
