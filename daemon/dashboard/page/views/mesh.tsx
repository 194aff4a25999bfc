import { useState } from 'preact/hooks';
import type { GeneralView, PeerView } from '../../../../protocols/api/operator.ts';
import { showToast } from '../actions.ts';
import { send } from '../api.ts';
import { ActionButton } from '../parts/action-button.tsx';
import { Search } from '../parts/filters.tsx';
import { count, formatElapsed } from '../parts/format.ts';
import { QueryResult } from '../parts/query-result.tsx';
import { State } from '../parts/state.tsx';
import { Table } from '../parts/table.tsx';
import { route } from '../router.ts';
import { useQuery } from '../use-query.ts';

const REFRESH_MS = 10_000;

/** The nodes, their connections and their load. */
export function Mesh() {
  const search = (route.value.query.q ?? '').toLowerCase();
  const status = useQuery('status', undefined, { everyMs: REFRESH_MS });
  return (
    <>
      <h1>Mesh</h1>
      <QueryResult asked={useQuery('peers', undefined, { everyMs: REFRESH_MS })}>
        {(peers) => (
          <>
            <p class="quiet">
              {count(peers.length, 'node')}, {peers.filter(({ live }) => live).length} live.{' '}
              {(status.answer?.orgs ?? []).map(({ name, connected }) => (
                <span key={name}>
                  Partner {name}: {connected ? 'connected' : 'not connected'}.{' '}
                </span>
              ))}
            </p>
            <div class="filters">
              <Search label="Search node, role, general" />
            </div>
            <Clusters nodes={peers.filter((peer) => matchesSearch(peer, search))} />
          </>
        )}
      </QueryResult>
      <h2>Generals</h2>
      <QueryResult asked={useQuery('generals', undefined, { everyMs: REFRESH_MS })}>
        {(generals) => <Generals generals={generals} />}
      </QueryResult>
    </>
  );
}

function matchesSearch({ name, roles, generals, cluster }: PeerView, search: string): boolean {
  return search === '' || [name, cluster, ...roles, ...generals].some((text) => text.toLowerCase().includes(search));
}

function groupByCluster(peers: readonly PeerView[]): readonly (readonly [string, readonly PeerView[]])[] {
  const groups = Map.groupBy(peers, ({ org, cluster, region }) => `${org} / ${cluster} (${region})`);
  return [...groups].sort(([a], [b]) => a.localeCompare(b));
}

/** With more nodes, a cluster shows only those that need attention until it is expanded. */
const MAX_EXPANDED_NODES = 60;

function Clusters({ nodes }: { readonly nodes: readonly PeerView[] }) {
  const areFew = nodes.length <= MAX_EXPANDED_NODES;
  return (
    <>
      {groupByCluster(nodes).map(([title, members]) => (
        <Cluster key={`${title} ${areFew}`} title={title} nodes={members} isOpenFirst={areFew} />
      ))}
    </>
  );
}

interface ClusterProps {
  readonly title: string;
  readonly nodes: readonly PeerView[];
  readonly isOpenFirst: boolean;
}

function Cluster({ title, nodes, isOpenFirst }: ClusterProps) {
  const [isOpen, setOpen] = useState(isOpenFirst);
  const visible = isOpen ? nodes : nodes.filter((node) => stateOf(node) !== 'online');
  return (
    <section>
      <h2>{title}</h2>
      {visible.length < nodes.length && (
        <p>
          {count(nodes.length - visible.length, 'node')} online{' '}
          <button type="button" class="plain" onClick={() => setOpen(true)}>
            Show all
          </button>
        </p>
      )}
      <ul class="nodes">
        {visible.map((node) => (
          <Node key={node.peer} node={node} />
        ))}
      </ul>
    </section>
  );
}

function stateOf({ state, live }: PeerView): string {
  return state ?? (live ? 'online' : 'offline');
}

function Node({ node }: { readonly node: PeerView }) {
  const { name, roles, self, running, queued, capacity, problem } = node;
  return (
    <li class="card node">
      <span class="both">
        <strong>{name}</strong>
        <State is={stateOf(node)} />
      </span>
      <span class="quiet">{roles.join(', ')}</span>
      {capacity > 0 && (
        <span class="quiet">
          <meter max={capacity} value={Math.min(running, capacity)} aria-label={`Load of ${name}`} /> {running} of{' '}
          {capacity} busy{queued > 0 && `, ${queued} queued`}
        </span>
      )}
      <span class="quiet">{self ? 'this node' : (problem ?? describeConnection(node))}</span>
    </li>
  );
}

/** How this node reaches another one. */
function describeConnection({ connected, way, relay, rttMs, heardAgoMs }: PeerView): string {
  if (!connected) return `not connected, last seen ${formatElapsed(heardAgoMs)} ago`;
  const path = way === 'relay' ? `via relay ${relay ?? ''}` : (way ?? 'connected');
  return rttMs === undefined ? path : `${path}, ${rttMs.toFixed(rttMs < 10 ? 1 : 0)} ms`;
}

function Generals({ generals }: { readonly generals: readonly GeneralView[] }) {
  return (
    <Table>
      <thead>
        <tr>
          <th>General</th>
          <th>Cluster</th>
          <th>State</th>
          <th>Load</th>
          <th>Nodes</th>
          <th>
            <span class="hidden">Actions</span>
          </th>
        </tr>
      </thead>
      <tbody>
        {generals.map((general) => (
          <General key={`${general.cluster} ${general.name}`} general={general} />
        ))}
      </tbody>
    </Table>
  );
}

function General({ general }: { readonly general: GeneralView }) {
  const { name, cluster, status, current_load: load, max_load: maxLoad, replicas } = general;
  const isOff = general.isSwitchedOff === true;
  const hasNoNode = status === 'inactive' && !isOff;
  const toggle = async () => {
    const path = `/generals/${encodeURIComponent(cluster)}/${encodeURIComponent(name)}/status`;
    try {
      await send('PUT', path, { status: isOff ? 'active' : 'inactive' });
      showToast(isOff ? `${name} is enabled.` : `${name} is disabled: it gets no new tasks.`);
    } catch (error) {
      showToast((error as Error).message, true);
    }
  };
  return (
    <tr>
      <td>{name}</td>
      <td>{cluster}</td>
      <td>
        <State is={status} />
      </td>
      <td>
        {load} of {maxLoad}
      </td>
      <td>{replicas.filter(({ live }) => live).length}</td>
      <td>
        {hasNoNode ? (
          <span class="quiet">No node is available</span>
        ) : (
          <ActionButton
            run={toggle}
            {...(!isOff && { confirm: `${name} in ${cluster} gets no new tasks until you enable it again.` })}
          >
            {isOff ? 'Enable' : 'Disable'}
          </ActionButton>
        )}
      </td>
    </tr>
  );
}
