import { sumBy } from '#lib/sum.ts';
import type { PeerView } from '#protocols/api/operator.ts';
import { count, formatElapsed } from '../../parts/format.ts';

/** Round-trip times change without a message. */
export const POLLED = { everyMs: 10_000 } as const;

export function getPeerState({ state, live, refused }: PeerView): string {
  return refused ? 'refused' : (state ?? (live ? 'online' : 'offline'));
}

export function describeLoad(nodes: readonly PeerView[]): string {
  const sum = (field: 'running' | 'queued' | 'capacity') => sumBy(nodes, (node) => (node.live ? node[field] : 0));
  if (sum('capacity') === 0) return '';
  return `${sum('running')} of ${sum('capacity')} busy${sum('queued') > 0 ? `, ${sum('queued')} queued` : ''}`;
}

/** How the node that serves the page reaches another one. */
export function describeLink({ self, live, connected, problem, way, relay, rttMs, heardAgoMs }: PeerView): string {
  if (self) return 'serves this page';
  if (!connected) return problem ?? (live ? 'through other nodes' : `last seen ${formatElapsed(heardAgoMs)} ago`);
  const path = way === 'relay' ? `via relay ${relay ?? ''}` : (way ?? 'connected');
  return rttMs === undefined ? path : `${path}, ${formatRtt(rttMs)}`;
}

export interface LinkSummary {
  readonly way: 'direct' | 'relay' | 'indirect' | 'down';
  readonly text: string;
}

/** The links into one cluster, with their median round-trip time. A large mesh does not link every pair of nodes. */
export function summarizeLinks(nodes: readonly PeerView[]): LinkSummary {
  const linked = nodes.filter(({ connected }) => connected);
  if (linked.length === 0)
    return nodes.some(({ live }) => live)
      ? { way: 'indirect', text: 'through other nodes' }
      : { way: 'down', text: 'no link' };
  const relayed = linked.filter(({ way }) => way === 'relay').length;
  const times = linked.flatMap(({ rttMs }) => rttMs ?? []).sort((a, b) => a - b);
  const median = times[Math.floor(times.length / 2)];
  const facts = [
    count(linked.length, 'link'),
    relayed > 0 && `${relayed} relayed`,
    median !== undefined && formatRtt(median),
  ];
  return { way: relayed > 0 ? 'relay' : 'direct', text: facts.filter(Boolean).join(', ') };
}

function formatRtt(ms: number): string {
  return `${ms.toFixed(ms < 10 ? 1 : 0)} ms`;
}
