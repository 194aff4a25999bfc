import type { LockLine } from '#protocols/api/work.ts';
import { formatAge, formatTimestamp } from '../../output/humanize.ts';
import type { Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<LockLine>[] = [
  { head: 'REPOSITORY', cell: ({ repository }) => repository },
  { head: 'BRANCH', cell: ({ branch }) => branch },
  {
    head: 'POSITION',
    cell: ({ state, place }) => (state === 'holds' ? 'holder' : `waiting, ${formatOrdinal(place)}`),
    paint: ({ state }, paint) => (state === 'holds' ? paint.green : paint.yellow),
  },
  { head: 'FOR', right: true, cell: ({ since }, { now }) => formatAge(since, now) },
  { head: 'SINCE', wide: true, cell: ({ since }) => formatTimestamp(since) },
  { head: 'RUN', cell: ({ run }) => run },
  { head: 'ATTEMPT', wide: true, right: true, cell: ({ attempt }) => String(attempt) },
  { head: 'KIND', cell: ({ kind }) => kind },
  { head: 'SLOT', cell: ({ slot }) => slot },
  { head: 'CLUSTER', wide: true, cell: ({ cluster }) => cluster },
  { head: 'ALL BRANCHES', wide: true, flexible: true, cell: ({ branches }) => branches.join(',') },
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
];

/** `-o name` prints repository and branch. */
export const locksRendering: Rendering<readonly LockLine[]> = {
  names: (lines) => [...new Set(lines.map(({ repository, branch }) => `${repository} ${branch}`))],
  table: (lines, display) => renderTable(lines, COLUMNS, display),
};

const ORDINAL_SUFFIXES: Readonly<Record<number, string>> = { 1: 'st', 2: 'nd', 3: 'rd' };

/** `1st`, `2nd`, `11th`, `23rd`. */
function formatOrdinal(position: number): string {
  const isTeen = Math.floor(position / 10) % 10 === 1;
  return `${position}${isTeen ? 'th' : (ORDINAL_SUFFIXES[position % 10] ?? 'th')}`;
}
