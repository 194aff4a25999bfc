import { asObject } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import type { Figures, Overview, WorkCounts } from '#protocols/api/results.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { formatAmount } from '#protocols/work/cost.ts';
import { findFirstDayOfMonth, formatPeriod } from '#protocols/work/period.ts';
import { count, formatDollars, formatElapsed } from '../../parts/format.ts';
import { now } from '../../parts/time.tsx';
import { buildHref } from '../../router.ts';
import { useQuery } from '../../use-query.ts';
import { Chart, listPeriods, type Series } from './chart.tsx';

const FINDINGS = SEVERITIES.toReversed().map(
  (name): Series => ({ name, tone: name, read: ({ findings }) => findings[name] }),
);

interface FiguresProps {
  readonly overview: Overview;
  /** Empty: all. */
  readonly repository: string;
}

/** The graphs of the overview, without those of features that were not used in the range. */
export function FigureCharts({ overview, repository }: FiguresProps) {
  const { reviews, alerts, pullRequests, tracked, fixed, reviewMs } = overview.total;
  const periods = listPeriods(overview);
  const link = (filters: Readonly<Record<string, string>>) => buildHref('results', '', { ...filters, repository });
  const pulls = { periods, href: link({ type: 'pull-request' }) };
  const found = sumBy(FINDINGS, ({ read }) => read(overview.total) ?? 0);
  const hasAlerts = hasWork(alerts);
  const showsReviews = hasWork(reviews) || found > 0 || (!hasAlerts && pullRequests === 0);
  return (
    <div class="charts">
      {showsReviews && (
        <>
          <Chart {...pulls} title="Reviews" {...describeWork(reviews)} series={listWorkSeries('reviews')} />
          <Chart
            periods={periods}
            title="Findings"
            href={link({ type: 'pull-request', severity: 'info' })}
            value={found.toLocaleString('en')}
            note={tracked === 0 ? '' : `${Math.floor((100 * fixed) / tracked)}% fixed (${fixed} of ${tracked})`}
            series={FINDINGS}
          />
          <Chart
            {...pulls}
            title="Time to review"
            value={reviewMs === undefined ? '–' : formatElapsed(reviewMs)}
            note="median"
            series={[{ name: 'median', tone: 'usual', read: (each) => each.reviewMs }]}
            format={formatElapsed}
          />
        </>
      )}
      <CostChart overview={overview} repository={repository} />
      {overview.total.reviewCost && (
        <Chart {...pulls} title="Cost per review" {...describeUnitCost(overview.total, 'reviewCost', 'median')} />
      )}
      {tracked > 0 && (
        <Chart {...pulls} title="Cost per fixed finding" {...describeUnitCost(overview.total, 'fixCost', 'average')} />
      )}
      {pullRequests > 0 && (
        <Chart
          periods={periods}
          title="Pull requests opened"
          href={link({ type: 'issue' })}
          value={pullRequests.toLocaleString('en')}
          series={[{ name: 'opened', tone: 'usual', read: (each) => each.pullRequests }]}
        />
      )}
      {hasAlerts && (
        <Chart
          periods={periods}
          title="Alerts investigated"
          href={link({ type: 'alert' })}
          note={`(${alerts.done} ${describeWork(alerts).note})`}
          value={(alerts.done + alerts.partial).toLocaleString('en')}
          series={listWorkSeries('alerts')}
        />
      )}
    </div>
  );
}

function CostChart({ overview, repository }: FiguresProps) {
  const { days, hours, total, isUnpriced = false } = overview;
  const { answer: settings } = useQuery('config');
  // These budgets cover all repositories.
  const readBudget = (period: string) => {
    const { usd } = asObject(settings?.find(({ key }) => key === `model.budgets.${period}`)?.value);
    return typeof usd === 'number' && repository === '' ? usd * 1e9 : undefined;
  };
  const [daily, monthly] = [readBudget('day'), readBudget('month')];
  const { answer: month } = useQuery(
    'usage',
    { by: 'day', since: findFirstDayOfMonth(now.value) },
    { when: monthly !== undefined },
  );
  const period = hours ? `for events ${formatPeriod(hours[0]?.at ?? 0)}` : formatPeriod(days[0]?.day ?? 0);
  const share =
    month && monthly && `month: ${Math.floor((100 * month.total.costNanoUsd) / monthly)}% of $${monthly / 1e9}`;
  return (
    <Chart
      title="Cost"
      href={buildHref('cost', '', { [hours ? 'hours' : 'days']: String((hours ?? days).length), repository })}
      value={formatAmount({ nanoUsd: total.costNanoUsd, isUnpriced }, formatDollars)}
      note={[period, share].filter(Boolean).join('; ')}
      // The cost by day outlives the events.
      periods={listPeriods(hours ? overview : { ...overview, keptSince: undefined })}
      series={[{ name: 'spent', tone: 'usual', read: (each) => each.costNanoUsd }]}
      format={formatDollars}
      limit={hours ? undefined : daily}
    />
  );
}

/** Shows tokens if no amount is known. */
function describeUnitCost(total: Figures, figure: 'reviewCost' | 'fixCost', name: string) {
  const cost = total[figure];
  if (cost === undefined) return { value: '–', note: 'none fixed yet', series: [] };
  const unit = cost.nanoUsd === 0 ? 'tokens' : 'nanoUsd';
  const formatTokens = (tokens: number) => count(tokens, 'token');
  return {
    value: unit === 'tokens' ? formatTokens(cost.tokens) : formatAmount(cost, formatDollars),
    note: name,
    series: [{ name, tone: 'usual', read: (each: Figures) => each[figure]?.[unit] }],
    format: unit === 'tokens' ? formatTokens : formatDollars,
  };
}

function hasWork({ done, partial, notDone }: WorkCounts): boolean {
  return done + partial + notDone > 0;
}

/** The large figure counts only complete work. */
function describeWork({ done, partial, notDone }: WorkCounts): { readonly value: string; readonly note: string } {
  const notes = ['complete', partial > 0 && `${partial} partial`, notDone > 0 && `${notDone} not done`];
  return { value: done.toLocaleString('en'), note: notes.filter(Boolean).join(', ') };
}

function listWorkSeries(work: 'reviews' | 'alerts'): Series[] {
  return [
    { name: 'complete', tone: 'usual', read: (figures) => figures[work].done },
    { name: 'partial', tone: 'medium', read: (figures) => figures[work].partial },
    { name: 'not done', tone: 'high', read: (figures) => figures[work].notDone },
  ];
}
