import type {
  Experiment,
  ExperimentNote,
  ExperimentsView,
  Figure,
  Measure,
  VariantLine,
} from '../../../protocols/api/experiments.ts';
import { formatElapsed, formatTimestamp } from '../output/humanize.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { sanitize } from '../output/sanitize.ts';
import { type Column, renderTable } from '../output/table.ts';

const formatShare = (share: number) => `${Math.round(100 * share)}%`;

const MEASURE_FORMATS: Readonly<Record<Measure, readonly [label: string, format: (value: number) => string]>> = {
  done: ['tasks done', formatShare],
  fixed: ['remarks fixed', formatShare],
  disputed: ['remarks disputed', formatShare],
  fixes: ['fixes per subject', (count) => count.toFixed(2)],
  cost: ['cost per subject', (usd) => `$${usd.toFixed(4)}`],
  time: ['time per event', (ms) => formatElapsed(Math.round(ms))],
};

const VARIANT_COLUMNS: readonly Column<VariantLine>[] = [
  { head: 'VARIANT', cell: ({ name }) => name },
  { head: 'GENERALS', flexible: true, cell: ({ generals }) => (generals ? generals.join(', ') || 'nobody' : '') },
  { head: 'STRATEGY', cell: ({ strategy = '' }) => strategy },
  { head: 'MODEL', flexible: true, cell: ({ model = '' }) => model },
  { head: 'SUBJECTS', right: true, cell: ({ subjects }) => String(subjects) },
  { head: 'OPEN', right: true, cell: ({ open }) => String(open) },
  { head: 'LEFT OUT', right: true, cell: ({ leftOut }) => String(leftOut) },
];

export const experimentsRendering: Rendering<ExperimentsView> = {
  names: ({ experiments }) => [...new Set(experiments.map(({ route }) => route))],
  table: ({ since, needed, experiments, notes }, display) =>
    experiments.length === 0
      ? `No experiment since ${since}. Give a route \`variants\`: see docs/outcomes.md.\n`
      : [...experiments.map((each) => renderExperiment(each, needed, display)), renderNotes(notes, display)]
          .filter((part) => part !== '')
          .join('\n'),
};

function renderExperiment(experiment: Experiment, needed: number, display: Display): string {
  const { route, design, from, until, variants, notes } = experiment;
  const period =
    from === undefined || until === undefined
      ? 'no subject yet'
      : `${formatTimestamp(from)} to ${formatTimestamp(until)}`;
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
  const findBase = ({ measure }: Figure) => base.figures.find((each) => each.measure === measure);
  const formatVerdict = (figure: Figure) => {
    const subjects = Math.min(figure.effectiveSubjects, findBase(figure)?.effectiveSubjects ?? 0);
    if (figure.verdict === 'too-few') return `too few: ${subjects} of ${needed} subjects`;
    return figure.verdict === 'unreliable' ? 'unreliable: see the notes' : (figure.verdict ?? '');
  };
  const columns: readonly Column<Figure>[] = [
    { head: 'MEASURE', cell: ({ measure }) => MEASURE_FORMATS[measure][0] },
    { head: sanitize(base.name), right: true, cell: (figure) => formatValue(findBase(figure)) },
    { head: sanitize(other.name), right: true, cell: formatValue },
    { head: 'DIFFERENCE', cell: formatDifference },
    { head: 'VERDICT', cell: formatVerdict },
  ];
  return renderTable(other.figures, columns, display);
}

function formatValue(figure: Figure | undefined): string {
  return figure?.value === undefined ? '' : MEASURE_FORMATS[figure.measure][1](figure.value);
}

function formatDifference({ measure, difference }: Figure): string {
  const formatSigned = (value: number) => `${value < 0 ? '-' : '+'}${MEASURE_FORMATS[measure][1](Math.abs(value))}`;
  return difference === undefined ? '' : `${formatSigned(difference.low)} to ${formatSigned(difference.high)}`;
}

function renderNotes(notes: readonly ExperimentNote[], { paint }: Display): string {
  return notes.map(({ problem, fix }) => `${paint.yellow('note')} ${sanitize(`${problem}. ${fix}`)}\n`).join('');
}
