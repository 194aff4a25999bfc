import { plural } from '#lib/plural.ts';
import {
  type BacktestBug,
  type BacktestCommit,
  type BacktestSample,
  type BacktestTotals,
  type BacktestView,
  SAMPLE_LINES,
  type SpendingLimit,
} from '#protocols/api/backtest.ts';
import type { ReviewFinding } from '#protocols/api/review.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { formatUsd } from '#protocols/work/cost.ts';
import { optionalRow, renderFacts } from '../../output/facts.ts';
import type { Paint } from '../../output/paint.ts';
import type { Display, Rendering } from '../../output/rendering.ts';
import { sanitize } from '../../output/sanitize.ts';
import { type Column, renderTable } from '../../output/table.ts';
import { renderParagraph, textWidth, wrapHanging } from '../../output/wrap.ts';
import { formatCost, formatLocation } from '../../views/review.ts';

/** A commit has one row for each of its bugs, or one without a bug. */
interface Row {
  readonly commit: BacktestCommit;
  readonly bug?: BacktestBug;
}

const HASH_LENGTH = 10;
const OUTCOME_WIDTH = 'not reviewed  '.length;

const PLAN_COLUMNS: readonly Column<Row>[] = [
  { head: 'COMMIT', cell: ({ commit }) => shorten(commit.commit) },
  { head: 'DATE', cell: ({ commit }) => commit.date.slice(0, 10), optional: 1 },
  { head: 'LINES', cell: ({ commit }) => String(commit.lines), right: true, optional: 2 },
  { head: 'SUBJECT', cell: ({ commit }) => commit.subject, flexible: true },
  { head: 'LINK', cell: ({ bug }) => bug?.link.confidence ?? '' },
  { head: 'RESULT', cell: formatOutcome, optional: 3 },
  { head: 'FIX', cell: ({ bug }) => (bug ? formatCommit(bug.fix) : ''), flexible: true },
  { head: 'KIND', cell: ({ bug }) => bug?.fix.kind ?? '', wide: true },
  { head: 'EVIDENCE', cell: ({ bug }) => bug?.link.reason ?? '', wide: true },
];

export const backtestRendering: Rendering<BacktestView> = {
  table: (view, display) => {
    if (view.state === 'planned') return formatPlan(view, display);
    const started = listRows(view).filter(({ commit, bug }) => (bug ?? commit).outcome !== 'pending');
    return [...started.map((row) => formatRow(row, display)), formatSummary(view, display)].join('\n');
  },
  names: ({ commits }) => commits.map(({ commit }) => commit),
};

/** The report without its rows. */
export const summaryRendering: Rendering<BacktestView> = { ...backtestRendering, table: formatSummary };

function listRows({ commits }: BacktestView): Row[] {
  return commits.flatMap((commit) =>
    commit.bugs.length > 0 ? commit.bugs.map((bug) => ({ commit, bug })) : [{ commit }],
  );
}

function formatPlan(view: BacktestView, display: Display): string {
  const { totals, estimate, limit, notes } = view;
  const size = `${plural(totals.bugs, 'bug')} and ${plural(totals.others.commits, 'commit')} without a known bug`;
  const tokens = `${Number(estimate.tokens.toPrecision(2))} tokens`;
  const unpriced = view.model === undefined ? 'no model is configured' : 'the price of the model is unknown';
  const cost =
    estimate.usd === undefined ? `about ${tokens}; ${unpriced}` : `about ${formatDollars(estimate.usd)} for ${tokens}`;
  const facts = [
    ['Backtest', size],
    ...listSettings(view),
    ...optionalRow('Saved', totals.reviews > 0 ? `${plural(totals.reviews, 'review')} of earlier runs` : undefined),
    ['Estimate', estimate.tokens === 0 ? 'nothing is left to pay for' : cost],
    ...optionalRow('Limit', estimate.tokens === 0 ? undefined : formatLimit(limit)),
  ] as const;
  const table = renderTable(listRows(view), PLAN_COLUMNS, display);
  return `${table}\n${formatSample(view.sample, display)}\n${renderFacts(facts, display, '')}${formatNotes(notes, display)}`;
}

function formatRow(row: Row, display: Display): string {
  const { commit, bug } = row;
  const { paint, wide } = display;
  const outcome = formatOutcome(row);
  const width = textWidth(display, 0);
  const field = (label: string, text: string | undefined) =>
    text === undefined ? [] : wrapHanging(`  ${paint.dim(label.padEnd(OUTCOME_WIDTH - 2))}`, sanitize(text), width);
  const blocking = commit.findings?.filter(({ kind, severity }) => kind === 'defect' && isAtLeast(severity, 'high'));
  const remarks = bug ? [bug.remark ?? []].flat() : (blocking ?? []);
  const others = commit.findings?.filter(({ id }) => wide && !remarks.some((remark) => remark.id === id)) ?? [];
  const lines = [
    ...wrapHanging(
      paintOutcome(row, paint)(outcome) + ' '.repeat(OUTCOME_WIDTH - outcome.length),
      sanitize(formatCommit(commit)),
      width,
    ),
    ...field('fixed by', bug && formatCommit(bug.fix)),
    ...field('link', bug && `${bug.link.confidence}: ${bug.link.reason}`),
    ...remarks.flatMap((remark) => field('finding', formatRemark(remark))),
    ...field('judge', wide || bug?.outcome !== 'caught' ? bug?.reason : undefined),
    ...field('note', bug?.isDiffTruncated ? 'The judge saw only a part of the diffs.' : undefined),
    ...field('why', (commit.failure ?? bug?.failure)?.problem),
    ...field('unchecked', commit.checkFailure),
    ...others.flatMap((remark) => field('also', formatRemark(remark))),
    ...(wide ? (commit.notes ?? []) : []).flatMap((note) => field('note', note)),
    ...field('cost', commit.usage?.calls ? formatCost(commit.usage) : undefined),
  ];
  return `${lines.join('\n')}\n`;
}

function formatSummary(view: BacktestView, display: Display): string {
  const { totals, failure, spent, resultsDir, judge } = view;
  const { others, perReview, usage } = totals;
  const { paint } = display;
  const count = (label: string, n: number | undefined, text = '') => optionalRow(label, n ? `${n}${text}` : undefined);
  const reviews = plural(totals.reviews, 'review');
  const unreviewed = others.commits > others.reviewed ? `; ${others.commits - others.reviewed} more not reviewed` : '';
  const blocked = `${others.blocked} of ${plural(others.reviewed, 'commit')} without a known bug${unreviewed}`;
  const facts = [
    ...count('Caught', totals.caught, ` (${totals.caughtAsSerious} by a finding that would have blocked the merge)`),
    ...count('Missed', totals.missed),
    ...count('Unrelated', totals.unrelated, ' (the fix corrects no bug of that commit)'),
    ...count('Excluded', totals.excluded, ' (by reviews.paths)'),
    ...count('Not reviewed', totals.notReviewed),
    ...count('Not judged', totals.notJudged),
    ...optionalRow('Blocked', others.blocked === undefined ? undefined : blocked),
    ...optionalRow('Median size', formatSizes(view)),
    ...count('Unchecked', totals.unchecked, ` of ${reviews} (the check of findings failed; not saved)`),
    ...count('Less context', totals.contextLimited, ` of ${reviews} (see below)`),
    ...listSettings(view),
    ...optionalRow('Each review', perReview && formatCost(perReview)),
    ...optionalRow('Judging', usage.judge.calls > 0 ? formatCost(usage.judge) : undefined),
    ['This run', formatCost(spent)],
  ] as const;
  const notes = [
    ...(usage.judge.calls > 0
      ? [
          `A model (${judge}) judged the findings, so check the rows that matter to you. A model may remember public code and its fixes, and then catches more than in new code.`,
        ]
      : []),
    ...view.notes,
    ...(resultsDir && totals.reviews > totals.unchecked
      ? [`Results are saved in ${resultsDir}. To start afresh, delete that directory.`]
      : []),
  ];
  const problem = failure && [
    `${paint.yellow('Incomplete:')} ${sanitize(failure.problem)}`,
    `${paint.bold('fix:')} ${sanitize(failure.fix)}`,
  ];
  const heading = [paint.bold(formatVerdict(totals)), ...(problem ?? [])].map((text) => renderParagraph(text, display));
  return `${heading.join('')}${renderFacts(facts, display)}\n${formatSample(view.sample, display)}${formatNotes(notes, display)}`;
}

/** Smaller commits are blocked less often, so the reader needs both sizes. */
function formatSizes({ commits }: BacktestView): string | undefined {
  const [blamed, others] = [true, false].map((hasBugs) => {
    const reviewed = commits.filter(({ findings, bugs }) => findings && bugs.length > 0 === hasBugs);
    return reviewed.map(({ lines }) => lines).sort((a, b) => a - b)[Math.floor(reviewed.length / 2)];
  });
  return blamed && others ? `${plural(blamed, 'line')} with a bug, ${others} without` : undefined;
}

function formatSample({ examined, selected, skipped, notExamined, groups }: BacktestSample, display: Display): string {
  const older = notExamined > 0 ? ` ${plural(notExamined, 'older fix was', 'older fixes were')} not examined.` : '';
  const formatShare = (group: keyof typeof groups, label: string) =>
    groups[group].linked > 0 ? [`${groups[group].selected} of ${groups[group].linked} ${label}`] : [];
  const kinds = [
    ...formatShare('small', `with up to ${SAMPLE_LINES.smallFix} lines of code`),
    ...formatShare('large', `with over ${SAMPLE_LINES.smallFix} lines of code`),
    ...formatShare('addition', 'with only added code'),
  ];
  const large = formatShare('largeCommit', `for commits of over ${SAMPLE_LINES.smallCommit} lines`);
  const formatCount = (count: number, text: string) =>
    wrapHanging(`  ${String(count).padStart(String(examined).length)} `, text, textWidth(display, 0));
  const lines = [
    ...formatCount(selected, `selected: ${[kinds.join(', '), ...large].join('; among them, ')}`),
    ...skipped.flatMap(({ fixes, description }) => formatCount(fixes, `skipped, because ${description}`)),
  ];
  return `${renderParagraph(`Examined ${plural(examined, 'fix', 'fixes')}.${older}`, display)}${lines.join('\n')}\n`;
}

function formatVerdict({ bugs, caught, missed = 0 }: BacktestTotals): string {
  if (caught === undefined) return 'No result: no bug was measured.';
  const unmeasured = bugs - caught - missed;
  return `Caught ${caught} of ${plural(caught + missed, 'bug')}${unmeasured > 0 ? `; ${unmeasured} more not counted` : ''}.`;
}

function listSettings({ reviewers, model, judge }: BacktestView): [string, string][] {
  return [['Reviewers', model ? `${reviewers}, with ${model}` : reviewers], ...optionalRow('Judge', judge)];
}

function formatNotes(notes: readonly string[], display: Display): string {
  return notes.length === 0 ? '' : `\n${notes.map((note) => renderParagraph(sanitize(note), display)).join('')}`;
}

function formatOutcome({ commit, bug }: Row): string {
  return (bug ?? commit).outcome.replace('-', ' ');
}

function paintOutcome({ commit, bug }: Row, paint: Paint): (text: string) => string {
  const { outcome } = bug ?? commit;
  if (outcome === 'caught' || outcome === 'passed') return paint.green;
  return outcome === 'missed' || outcome === 'blocked' ? paint.red : paint.yellow;
}

function formatRemark(finding: ReviewFinding): string {
  const { kind, severity, title } = finding;
  return [`${kind === 'test' ? 'test' : severity}: ${title}`, formatLocation(finding)].filter(Boolean).join(' · ');
}

function formatLimit({ usd, tokens }: SpendingLimit): string {
  return [usd && formatDollars(usd), tokens && `${tokens} tokens`].filter(Boolean).join(' and ');
}

function formatDollars(usd: number): string {
  return formatUsd(usd, usd < 0.1 ? 4 : 2);
}

function formatCommit({ commit, subject }: BacktestBug['fix']): string {
  return `${shorten(commit)} ${subject}`;
}

function shorten(sha: string): string {
  return sha.slice(0, HASH_LENGTH);
}
