import { useState } from 'preact/hooks';
import type { GeneralView, PeerView } from '../../../../protocols/api/operator.ts';
import { say } from '../acts.ts';
import { send } from '../api.ts';
import { ActButton } from '../parts/act-button.tsx';
import { Answered } from '../parts/answered.tsx';
import { Search } from '../parts/filters.tsx';
import { State } from '../parts/state.tsx';
import { Table } from '../parts/table.tsx';
import { count, duration } from '../parts/words.ts';
import { place } from '../place.ts';
import { useAnswer } from '../use-answer.ts';

const REFRESH_MS = 10_000;

/** Who is there, how they are connected, and how much they have to do. */
export function Mesh() {
  const words = (place.value.query.q ?? '').toLowerCase();
  const status = useAnswer('status', undefined, { everyMs: REFRESH_MS });
  return (
    <>
      <h1>Mesh</h1>
      <Answered asked={useAnswer('peers', undefined, { everyMs: REFRESH_MS })}>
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
            <Clusters nodes={peers.filter((peer) => fits(peer, words))} />
          </>
        )}
      </Answered>
      <h2>Generals</h2>
      <Answered asked={useAnswer('generals', undefined, { everyMs: REFRESH_MS })}>
        {(generals) => <Generals generals={generals} />}
      </Answered>
    </>
  );
}

function fits({ name, roles, generals, cluster }: PeerView, words: string): boolean {
  return words === '' || [name, cluster, ...roles, ...generals].some((text) => text.toLowerCase().includes(words));
}

function clustersOf(peers: readonly PeerView[]): readonly (readonly [string, readonly PeerView[]])[] {
  const groups = Map.groupBy(peers, ({ org, cluster, region }) => `${org} / ${cluster} (${region})`);
  return [...groups].sort(([a], [b]) => a.localeCompare(b));
}

/** With more nodes, a cluster shows only those that need attention, until somebody wants to see all. */
const FEW = 60;

function Clusters({ nodes }: { readonly nodes: readonly PeerView[] }) {
  const areFew = nodes.length <= FEW;
  return (
    <>
      {clustersOf(nodes).map(([title, members]) => (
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
  const shown = isOpen ? nodes : nodes.filter((node) => stateOf(node) !== 'online');
  return (
    <section>
      <h2>{title}</h2>
      {shown.length < nodes.length && (
        <p>
          {count(nodes.length - shown.length, 'node')} online{' '}
          <button type="button" class="plain" onClick={() => setOpen(true)}>
            Show all
          </button>
        </p>
      )}
      <ul class="nodes">
        {shown.map((node) => (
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
      <span class="quiet">{self ? 'this node' : (problem ?? linkOf(node))}</span>
    </li>
  );
}

/** How this node reaches another one. */
function linkOf({ connected, way, relay, rttMs, heardAgoMs }: PeerView): string {
  if (!connected) return `not connected, last seen ${duration(heardAgoMs)} ago`;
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
  const { name, cluster, status, current_load: load, max_load: most, replicas } = general;
  const isOff = general.isSwitchedOff === true;
  const hasNoNode = status === 'inactive' && !isOff;
  const change = async () => {
    const path = `/generals/${encodeURIComponent(cluster)}/${encodeURIComponent(name)}/status`;
    try {
      await send('PUT', path, { status: isOff ? 'active' : 'inactive' });
      say(isOff ? `${name} is enabled.` : `${name} is disabled: it gets no new tasks.`);
    } catch (error) {
      say((error as Error).message, true);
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
        {load} of {most}
      </td>
      <td>{replicas.filter(({ live }) => live).length}</td>
      <td>
        {hasNoNode ? (
          <span class="quiet">No node is available</span>
        ) : (
          <ActButton
            run={change}
            {...(!isOff && { confirm: `${name} in ${cluster} gets no new tasks until you enable it again.` })}
          >
            {isOff ? 'Enable' : 'Disable'}
          </ActButton>
        )}
      </td>
    </tr>
  );
}
