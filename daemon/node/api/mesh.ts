import { attachSets } from '#operator/views/general-views.ts';
import { PlacementReport } from '#roles/orchestrator/placement-report.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { OperatorApi } from '../../web/http/routes/operator.ts';
import type { HealthParts } from '../health/parts.ts';
import { explainUnposted } from '../health/unposted.ts';
import { composePeers } from './peers.ts';

type MeshApi = Pick<OperatorApi, 'peers' | 'ping' | 'forgetNode' | 'generals' | 'explain'>;

/** Composes the views of nodes, generals and events, with what each node can do. */
export function composeMeshApi(parts: HealthParts): MeshApi {
  const { loaded, core, queries } = parts;
  const { alerts } = loaded.config;
  const { card, roster, runtime, replica: journal } = core;
  const { tables } = core.store;
  const loadReport = () =>
    PlacementReport.load(card, { tables, roster, runtime, isRevoked: (peer) => core.revoked.has(peer) });
  const nodes = composePeers(parts);
  return {
    ...nodes,
    peers: async (query) => (await loadReport()).annotatePeers(await nodes.peers(query)),
    generals: async () => {
      const stamps = core.definitions.history().map(({ stamp }) => stamp);
      return (await loadReport()).annotateGenerals(attachSets(queries.generals(), roster.members(), stamps));
    },
    explain: async (id) => {
      const found = await queries.explain(id);
      const view = { ...found, unposted: explainUnposted(found.repository, found.askedBy ? [] : [found], parts) };
      const { event } = await loadEventHistory(view.eventId, { journal, tables });
      return event === undefined ? view : (await loadReport()).annotateExplanation(view, event, alerts.clusterLabel);
    },
  };
}
