import type { Experiment, ExperimentNote, ExperimentsView, VariantLine } from '#protocols/api/experiments.ts';
import { type ComparisonRow, formatComparison } from '#protocols/display/experiment-text.ts';
import { formatElapsed, formatTimestamp } from '../../output/humanize.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';

const VARIANT_COLUMNS: readonly Column<VariantLine>[] = [
  { head: 'VARIANT', cell: ({ name }) => name },
  { head: 'GENERALS', flexible: true, cell: ({ generals }) => (generals ? generals.join(', ') || 'none' : '') },
  { head: 'STRATEGY', cell: ({ strategy = '' }) => strategy },
  { head: 'MODEL', flexible: true, cell: ({ model = '' }) => model },
  { head: 'SUBJECTS', right: true, cell: ({ subjects }) => String(subjects) },
  { head: 'OPEN', right: true, cell: ({ open }) => String(open) },
  { head: 'EXCLUDED', right: true, cell: ({ leftOut }) => String(leftOut) },
];

export const experimentsRendering: Rendering<ExperimentsView> = {
  names: ({ experiments }) => [...new Set(experiments.map(({ route }) => route))],
  table: ({ since, needed, experiments, notes }, display) =>
    experiments.length === 0
      ? `No experiments since ${since}. To start one, add \`variants\` to a route. See docs/outcomes.md.\n`
      : [...experiments.map((each) => renderExperiment(each, needed, display)), renderNotes(notes, display)]
          .filter((part) => part !== '')
          .join('\n'),
};

function renderExperiment(experiment: Experiment, needed: number, display: Display): string {
  const { route, design, from, until, variants, notes } = experiment;
  const period =
    from === undefined || until === undefined ? 'no data yet' : `${formatTimestamp(from)} to ${formatTimestamp(until)}`;
  const [base, ...others] = variants;
  const comparisons =
    base && from !== undefined ? others.map((each) => renderComparison(base, each, needed, display)) : [];
  return [
    `${display.paint.bold(sanitize(route))} (${sanitize(design)}), ${period}\n${renderTable(variants, VARIANT_COLUMNS, display)}`,
    ...comparisons,
    renderNotes(notes, display),
  ]
    .filter((part) => part !== '')
    .join('\n');
}

function renderComparison(base: VariantLine, other: VariantLine, needed: number, display: Display): string {
  const columns: readonly Column<ComparisonRow>[] = [
    { head: 'MEASURE', cell: ({ measure }) => measure },
    { head: sanitize(base.name), right: true, cell: (row) => row.base },
    { head: sanitize(other.name), right: true, cell: (row) => row.other },
    { head: 'DIFFERENCE', cell: ({ difference }) => difference },
    { head: 'VERDICT', cell: ({ verdict }) => verdict },
  ];
  return renderTable(formatComparison(base, other, needed, formatElapsed), columns, display);
}

function renderNotes(notes: readonly ExperimentNote[], { paint }: Display): string {
  return notes.map(({ problem, fix }) => `${paint.yellow('note')} ${sanitize(`${problem}. ${fix}`)}\n`).join('');
}
