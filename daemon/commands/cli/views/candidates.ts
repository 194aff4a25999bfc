import type { Candidate } from '#protocols/records/record.ts';
import { shortPeer } from '../output/humanize.ts';
import type { Display } from '../output/rendering.ts';
import { type Column, renderTable } from '../output/table.ts';

type Names = Readonly<Record<string, string>>;

/** Renders the nodes that were considered; those that are asked come first, in order. */
export function renderCandidateTable(candidates: readonly Candidate[], names: Names, display: Display): string {
  if (candidates.length === 0) return 'no node runs this general\n';
  const columns: readonly Column<Candidate>[] = [
    { head: 'ASKED', cell: ({ rank }) => (rank === undefined ? 'no' : `${rank + 1}.`) },
    { head: 'NODE', cell: ({ peer }) => nodeName(peer, names) },
    { head: 'CLUSTER', cell: ({ cluster }) => cluster },
    { head: 'SCORE', right: true, cell: ({ score }) => formatScore(score) },
    { head: 'REASON', flexible: true, wraps: true, cell: ({ reason }) => reason },
    { head: 'PEER', wide: true, cell: ({ peer }) => peer },
  ];
  const last = Number.MAX_SAFE_INTEGER;
  const sorted = [...candidates].sort((a, b) => (a.rank ?? last) - (b.rank ?? last));
  return renderTable(sorted, columns, display);
}

export function nodeName(peer: string, names: Names): string {
  return names[peer] ?? shortPeer(peer);
}

function formatScore(score: number): string {
  return Number.isInteger(score) ? String(score) : score.toFixed(3);
}
