import { useState } from 'preact/hooks';
import type { PeerView } from '#protocols/api/operator.ts';
import { sanitizeText } from '../../parts/format.ts';
import { State } from '../../parts/state.tsx';
import { Text } from '../../parts/text.tsx';
import { buildHref } from '../../router.ts';
import { describeLink, describeLoad, getPeerState } from './peers.ts';

/** Above this number, nodes are shown as small squares. */
export const MAX_TILES = 40;

export function NodeTiles({ nodes, isDense }: { readonly nodes: readonly PeerView[]; readonly isDense: boolean }) {
  const [isExpanded, setExpanded] = useState(false);
  if (isExpanded || !isDense)
    return (
      <div class="tiles">
        {nodes.map((node) => (
          <Tile key={node.peer} node={node} />
        ))}
      </div>
    );
  return (
    <div class="squares">
      {nodes.map((node) => (
        <Square key={node.peer} node={node} />
      ))}
      <button type="button" class="plain" onClick={() => setExpanded(true)}>
        Show names
      </button>
    </div>
  );
}

function Tile({ node }: { readonly node: PeerView }) {
  const state = getPeerState(node);
  const load = describeLoad([node]);
  return (
    <a class={`tile ${state}`} href={buildHref('nodes', node.peer)} style={{ '--load': toLoadShare(node) }}>
      <strong>
        <Text>{node.name}</Text>
      </strong>
      <State is={state} />
      <span class="quiet">{[node.roles.join(', '), load].filter(Boolean).join(' · ')}</span>
      <span class="quiet">
        <Text>{describeLink(node)}</Text>
      </span>
      {load && <span class="load" />}
    </a>
  );
}

function Square({ node }: { readonly node: PeerView }) {
  const state = getPeerState(node);
  const label = sanitizeText([node.name, ...node.roles, state, describeLoad([node])].filter(Boolean).join(', '));
  return (
    <a class={state} href={buildHref('nodes', node.peer)} title={label} style={{ '--load': toLoadShare(node) }}>
      <span class="hidden">{label}</span>
    </a>
  );
}

function toLoadShare({ live, running, capacity }: PeerView): string {
  return `${live && capacity > 0 ? Math.min(100, (100 * running) / capacity) : 0}%`;
}
