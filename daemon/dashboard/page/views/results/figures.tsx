import { asObject } from '../../../../../lib/json.ts';
import { sumBy } from '../../../../../lib/sum.ts';
import type { Overview, WorkCounts } from '../../../../../protocols/api/results.ts';
import { SEVERITIES } from '../../../../../protocols/events/event-constants.ts';
import { formatDollars, formatElapsed } from '../../parts/format.ts';
import { buildHref } from '../../router.ts';
import { useQuery } from '../../use-query.ts';
import { Chart, type Series } from './chart.tsx';

const FINDINGS = SEVERITIES.toReversed().map(
  (name): Series => ({ name, tone: name, read: ({ findings }) => findings[name] }),
);

/** The graphs of the overview. */
export function FigureCharts({ overview: { days, total, keptSince } }: { readonly overview: Overview }) {
  const { reviews, alerts, tracked, fixed, reviewMs } = total;
  const range = { days, keptSince };
  const pulls = buildHref('results', '', { type: 'pull-request' });
  return (
    <div class="charts">
      <Chart {...range} title="Reviews" href={pulls} {...describeWork(reviews)} series={listWorkSeries('reviews')} />
      <Chart
        {...range}
        title="Findings"
        href={buildHref('results', '', { type: 'pull-request', severity: 'info' })}
        value={sumBy(FINDINGS, ({ read }) => read(total) ?? 0).toLocaleString('en')}
        note={tracked === 0 ? '' : `${Math.floor((100 * fixed) / tracked)}% fixed (${fixed} of ${tracked})`}
        series={FINDINGS}
      />
      <Chart
        {...range}
        title="Time to review"
        href={pulls}
        value={reviewMs === undefined ? '–' : formatElapsed(reviewMs)}
        note="median"
        series={[{ name: 'median', tone: 'usual', read: (each) => each.reviewMs }]}
        format={formatElapsed}
      />
      <Chart
        {...range}
        title="Pull requests opened"
        href={buildHref('results', '', { type: 'issue' })}
        value={total.pullRequests.toLocaleString('en')}
        series={[{ name: 'opened', tone: 'usual', read: (each) => each.pullRequests }]}
      />
      <Chart
        {...range}
        title="Alerts investigated"
        href={buildHref('results', '', { type: 'alert' })}
        {...describeWork(alerts)}
        series={listWorkSeries('alerts')}
      />
      <CostChart days={days} total={total} />
    </div>
  );
}

function CostChart({ days, total }: Pick<Overview, 'days' | 'total'>) {
  const { answer: settings } = useQuery('config');
  const readBudget = (period: string) => {
    const { usd } = asObject(settings?.find(({ key }) => key === `model.budgets.${period}`)?.value);
    return typeof usd === 'number' ? usd * 1e9 : undefined;
  };
  const [daily, monthly] = [readBudget('day'), readBudget('month')];
  const since = `${days.at(-1)?.day.slice(0, 8)}01`;
  const { answer: month } = useQuery('usage', { by: 'day', since }, { when: monthly !== undefined });
  return (
    <Chart
      title="Cost"
      href={buildHref('cost')}
      value={formatDollars(total.costNanoUsd)}
      note={
        month && monthly ? `month: ${Math.floor((100 * month.total.costNanoUsd) / monthly)}% of $${monthly / 1e9}` : ''
      }
      days={days}
      series={[{ name: 'spent', tone: 'usual', read: (each) => each.costNanoUsd }]}
      format={formatDollars}
      limit={daily}
    />
  );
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
