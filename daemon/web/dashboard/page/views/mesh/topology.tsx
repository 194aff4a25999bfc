import type { ComponentChildren } from 'preact';
import type { PeerView, StatusView } from '#protocols/api/operator.ts';
import { Text } from '../../parts/text.tsx';
import { buildHref } from '../../router.ts';
import { MAX_TILES, NodeTiles } from './node-tiles.tsx';
import { describeLoad, getPeerState, type LinkSummary, summarizeLinks } from './peers.ts';
import './topology.css';

interface TopologyProps {
  readonly peers: readonly PeerView[];
  readonly partners: NonNullable<StatusView['orgs']>;
  readonly matches: (peer: PeerView) => boolean;
}

/** The mesh as a tree from the node that serves the page: a node knows only its own links. */
export function Topology({ peers, partners, matches }: TopologyProps) {
  const self = peers.find((peer) => peer.self);
  const isDense = peers.filter(matches).length > MAX_TILES;
  const renderGroups = (nodes: readonly PeerView[], toTitle: (peer: PeerView) => string) =>
    [...Map.groupBy(nodes, toTitle)]
      .filter(([, members]) => members.some(matches))
      .sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }))
      .map(([title, members]) => (
        <Branch key={title} link={summarizeLinks(members)}>
          <GroupHeader title={title} members={members} />
          <NodeTiles nodes={members.filter(matches)} isDense={isDense} />
        </Branch>
      ));
  return (
    <div class="topology">
      <section class="org">
        <h2>
          {self?.org} <span class="quiet">seen from {self && toClusterTitle(self)}</span>
        </h2>
        {self && <NodeTiles nodes={[self]} isDense={false} />}
        {renderGroups(
          peers.filter((peer) => !peer.self && !peer.refused),
          toClusterTitle,
        )}
        {isDense && (
          <p class="quiet">Each square is a node, filled according to its load. × means offline, ? means suspect.</p>
        )}
      </section>
      {partners.map(({ name, connected }) => (
        <Branch
          key={name}
          link={connected ? { way: 'direct', text: 'connected' } : { way: 'down', text: 'not connected' }}
        >
          <h2>
            <a href={buildHref('partners', name)}>{name}</a> <span class="quiet">partner</span>
          </h2>
        </Branch>
      ))}
      {renderGroups(
        peers.filter(({ refused }) => refused),
        ({ org }) => `Rejected nodes of the organisation ${org}`,
      )}
    </div>
  );
}

function Branch({ link, children }: { readonly link: LinkSummary; readonly children: ComponentChildren }) {
  return (
    <div class="branch">
      <span class={`link ${link.way}`}>{link.text}</span>
      <section>{children}</section>
    </div>
  );
}

function GroupHeader({ title, members }: { readonly title: string; readonly members: readonly PeerView[] }) {
  const states = [...Map.groupBy(members, getPeerState)].map(([state, { length }]) => `${length} ${state}`);
  return (
    <h3>
      <Text>{title}</Text>{' '}
      <span class="quiet">{[states.join(', '), describeLoad(members)].filter(Boolean).join(' · ')}</span>
    </h3>
  );
}

function toClusterTitle({ cluster, region }: PeerView): string {
  return cluster === region ? cluster : `${cluster} (${region})`;
}
