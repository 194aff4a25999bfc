import type { PeerView } from '#protocols/api/operator.ts';
import { matchesSearch, Search } from '../../parts/filters.tsx';
import { count } from '../../parts/format.ts';
import { Empty, QueryResult } from '../../parts/query-result.tsx';
import { route } from '../../router.ts';
import { useQuery } from '../../use-query.ts';
import { Generals } from './generals.tsx';
import { MeshHead } from './mesh-head.tsx';
import { getPeerState, POLLED } from './peers.ts';
import { Topology } from './topology.tsx';

/** Organisations, clusters and nodes, their links and their load. */
export function Mesh() {
  const matches = (peer: PeerView) =>
    matchesSearch(peer.name, peer.cluster, getPeerState(peer), ...peer.roles, ...peer.generals);
  const { answer: status } = useQuery('status', undefined, POLLED);
  return (
    <>
      <MeshHead />
      <div class="filters">
        <Search label="Search node, cluster, role, general, state" />
      </div>
      <QueryResult asked={useQuery('peers', undefined, POLLED)}>
        {(peers) => (
          <>
            <p class="quiet">
              {count(peers.length, 'node')}, {peers.filter(({ live }) => live).length} live
              {route.value.query.q && `, ${peers.filter(matches).length} found`}
            </p>
            <Topology peers={peers} partners={status?.orgs ?? []} matches={matches} />
          </>
        )}
      </QueryResult>
      <h2>Generals</h2>
      <QueryResult asked={useQuery('generals', undefined, POLLED)}>
        {(generals) => {
          const found = generals.filter(({ name, cluster, status: state, replicas }) =>
            matchesSearch(name, cluster, state, ...replicas.map(({ node }) => node)),
          );
          return found.length > 0 ? <Generals generals={found} /> : <Empty title="No matching generals." />;
        }}
      </QueryResult>
    </>
  );
}
