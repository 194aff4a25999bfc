import type { OutcomeLine, OutcomesView } from '../../../../protocols/api/outcomes.ts';
import { formatPercent } from '../../../../protocols/display/percent.ts';
import type { RemarkOutcome } from '../../../../protocols/records/outcome-records.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { type Column, renderTable } from '../../output/table.ts';

const FIGURE_COLUMNS: readonly Column<OutcomeLine>[] = [
  buildCountColumn('POSTED', 'posted'),
  buildCountColumn('FIXED', 'fixed'),
  { head: 'SHARE', right: true, cell: ({ fixedShare }) => (fixedShare === undefined ? '' : formatPercent(fixedShare)) },
  buildCountColumn('RESOLVED', 'resolved'),
  buildCountColumn('OBJECTED', 'objected'),
  buildCountColumn('WITHDRAWN', 'withdrawn'),
  buildCountColumn('+1', 'thumbsUp'),
  buildCountColumn('-1', 'thumbsDown'),
  { ...buildCountColumn('REJECTED', 'rejected'), wide: true },
];

export const outcomesRendering: Rendering<OutcomesView> = {
  names: ({ lines }) => lines.flatMap(({ name }) => (name === '' ? [] : [name])),
  table: renderOutcomesTable,
};

function renderOutcomesTable({ by, since, lines, total }: OutcomesView, display: Display): string {
  const columns: readonly Column<OutcomeLine>[] = [
    { head: by.toUpperCase(), flexible: true, cell: ({ name }) => name || '(unknown)' },
    ...FIGURE_COLUMNS,
  ];
  const all = lines.length > 1 ? [...lines, { name: 'all', ...total }] : lines;
  return `remarks since ${since}; SHARE is FIXED divided by POSTED\n${renderTable(all, columns, display)}`;
}

function buildCountColumn(head: string, outcome: RemarkOutcome): Column<OutcomeLine> {
  return { head, right: true, cell: (line) => String(line[outcome]) };
}
