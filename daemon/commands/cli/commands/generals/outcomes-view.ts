import type { OutcomeLine, OutcomesView } from '#protocols/api/outcomes.ts';
import { formatPercent } from '#protocols/display/percent.ts';
import { countGrade, PROOF_GRADES, PROOF_LABELS } from '#protocols/display/proof-text.ts';
import type { RemarkOutcome } from '#protocols/records/outcome-records.ts';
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

const PROOF_COLUMNS = PROOF_GRADES.map(
  (grade): Column<OutcomeLine> => ({
    head: (grade === 'observed' ? grade : PROOF_LABELS[grade]).toUpperCase(),
    right: true,
    cell: (line) => String(countGrade(grade, line)),
  }),
);

export const outcomesRendering: Rendering<OutcomesView> = {
  names: ({ lines }) => lines.flatMap(({ name }) => (name === '' ? [] : [name])),
  table: renderOutcomesTable,
};

function renderOutcomesTable({ by, since, lines, total }: OutcomesView, display: Display): string {
  const group: Column<OutcomeLine> = {
    head: by.toUpperCase(),
    flexible: true,
    cell: ({ name }) => name || '(unknown)',
  };
  const render = (rows: readonly OutcomeLine[], columns: readonly Column<OutcomeLine>[]) =>
    renderTable(rows.length > 1 ? [...rows, { name: 'all', ...total }] : rows, [group, ...columns], display);
  const proved = lines.filter(({ proofs }) => proofs !== undefined);
  const proofs = proved.length === 0 ? '' : `\nfindings with a proof\n${render(proved, PROOF_COLUMNS)}`;
  return `findings since ${since}; SHARE is FIXED divided by POSTED\n${render(lines, FIGURE_COLUMNS)}${proofs}`;
}

function buildCountColumn(head: string, outcome: RemarkOutcome): Column<OutcomeLine> {
  return { head, right: true, cell: (line) => String(line[outcome]) };
}
