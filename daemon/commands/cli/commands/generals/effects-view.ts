import type { EffectLine } from '#protocols/api/audit.ts';
import { formatAge, formatTimestamp } from '../../output/humanize.ts';
import type { Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';

const COLUMNS: readonly Column<EffectLine>[] = [
  { head: 'AGE', right: true, cell: ({ at }, { now }) => formatAge(at, now) },
  { head: 'WRITTEN', wide: true, cell: ({ at }) => formatTimestamp(at) },
  { head: 'WHAT', cell: ({ kind }) => kind },
  {
    head: 'WHERE',
    flexible: true,
    cell: ({ repository = '', number }) => (number === undefined ? repository : `${repository}#${number}`),
  },
  { head: 'GENERAL', cell: ({ general }) => general },
  { head: 'EVENT', id: true, cell: ({ eventId }) => eventId },
  { head: 'SLOT', wide: true, cell: ({ slot }) => slot },
  { head: 'LINK', cell: linkOf },
];

/** `-o name` prints the links. */
export const effectsRendering: Rendering<readonly EffectLine[]> = {
  names: (lines) => lines.map(linkOf),
  table: (lines, display) => renderTable(lines, COLUMNS, display),
};

/** Some effects, like a branch, have an id but no URL. */
function linkOf({ url, id }: EffectLine): string {
  return url ?? id;
}
