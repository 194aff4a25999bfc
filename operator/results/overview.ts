import type { Figures, Overview, OverviewQuery, WorkCounts } from '#protocols/api/results.ts';
import { countBySeverity, isRefuted } from '#protocols/display/results-text.ts';
import { DAY_MS, formatUtcDay, HOUR_MS } from '#protocols/time.ts';
import { sumCosts } from '#protocols/work/cost.ts';
import { findPeriodStart } from '#protocols/work/period.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { Remembered } from '#roles/replica/queries/remembered.ts';
import { isInRepository } from '#roles/replica/tables/repository-names.ts';
import { eachRow } from '#roles/replica/tables/rows.ts';
import { loadUsageView } from '../views/usage-view.ts';
import { listReviews, type Review, rateWork } from './reviews.ts';
import type { SearchParts } from './search.ts';
import type { EventSummary } from './summary.ts';

export interface OverviewRange extends OverviewQuery {
  readonly now: number;
  readonly keepMs: number;
}

const OVERVIEWS = new Remembered<Overview, { readonly tables: Tables; readonly keptSince: number }>(32);

export async function loadOverview(range: OverviewRange, { summaries, tables }: SearchParts): Promise<Overview> {
  const { days, hours, repository, now, keepMs } = range;
  const { start } = divideRange(range);
  const keptSince = now - keepMs;
  const since = Math.max(start, keptSince);
  const key = JSON.stringify([start, days, hours, repository]);
  const overview = (await summaries.catchUp())
    ? await OVERVIEWS.get(key, { tables, keptSince }, async (watched, observe) => {
        const all = await loadStoredCounted(since, watched);
        const oldest = all.at(-1)?.line.at ?? Number.POSITIVE_INFINITY;
        // A later query gives the same figures until the oldest event passes the retention.
        observe(isKeptSinceWithin(keptSince, oldest));
        return computeOverview(range, all, watched);
      })
    : await computeOverview(range, await summaries.counted(since, repository), tables);
  return { ...overview, ...(keptSince > start && { keptSince }) };
}

function isKeptSinceWithin(from: number, to: number): (parts: { readonly keptSince: number }) => boolean {
  return ({ keptSince }) => keptSince >= from && keptSince <= to;
}

function divideRange({ days, hours, now }: OverviewRange): { start: number; length: number; periodMs: number } {
  const [length, periodMs] = hours === undefined ? [days, DAY_MS] : [hours, HOUR_MS];
  return { start: findPeriodStart(length * periodMs, now, periodMs), length, periodMs };
}

async function loadStoredCounted(since: number, tables: Tables): Promise<EventSummary[]> {
  const all: EventSummary[] = [];
  for await (const [, row] of eachRow(tables, 'counted_summaries')) {
    if ((row as EventSummary).line.at < since) break;
    all.push(row as EventSummary);
  }
  return all;
}

async function computeOverview(range: OverviewRange, all: readonly EventSummary[], tables: Tables): Promise<Overview> {
  const { hours, repository, now } = range;
  const { start, length, periodMs } = divideRange(range);
  const events = repository === undefined ? all : all.filter(({ line }) => isInRepository(line, repository, tables));
  const reviews = listReviews(events);
  // Another node's clock may be ahead.
  const findPeriod = (at: number) => Math.min(length - 1, Math.floor((at - start) / periodMs));
  const eventsByPeriod = Map.groupBy(events, ({ line }) => findPeriod(line.at));
  const reviewsByPeriod = Map.groupBy(reviews, ({ at }) => findPeriod(at));
  const periods = Array.from({ length }, (_, index) => ({
    at: start + index * periodMs,
    figures: computeFigures(eventsByPeriod.get(index) ?? [], reviewsByPeriod.get(index) ?? []),
  }));
  const overview = {
    total: computeFigures(events, reviews),
    isUnpriced: events.some(({ cost }) => cost?.isUnpriced),
  };
  if (hours !== undefined)
    return { ...overview, days: [], hours: periods.map(({ at, figures }) => ({ at, ...figures })) };

  // The sums by day outlive the events.
  const byDay = await loadUsageView({ by: 'day', since: formatUtcDay(start), repository, now }, tables);
  return {
    total: { ...overview.total, costNanoUsd: byDay.total.costNanoUsd },
    isUnpriced: byDay.total.isUnpriced === true,
    days: periods.map(({ at, figures }) => {
      const day = formatUtcDay(at);
      return { day, ...figures, costNanoUsd: byDay.lines.find(({ name }) => name === day)?.costNanoUsd ?? 0 };
    }),
  };
}

function computeFigures(events: readonly EventSummary[], reviews: readonly Review[]): Figures {
  const atPulls = events.filter(({ type }) => type === 'pull-request');
  const findings = atPulls.flatMap((each) => each.findings).filter((finding) => !isRefuted(finding));
  const fixed = findings.filter(({ state }) => state === 'fixed').length;
  const alerts = events.filter(({ type, status }) => type === 'alert' && status === 'firing');
  return {
    reviews: countWork(reviews.map(({ state }) => state)),
    reviewMs: findMedian(reviews.flatMap(({ durationMs }) => durationMs ?? [])),
    findings: countBySeverity(findings),
    tracked: findings.filter(({ state }) => state !== 'reported').length,
    fixed,
    pullRequests: new Set(events.flatMap(({ tasks }) => tasks.flatMap(({ pullRequest }) => pullRequest ?? []))).size,
    alerts: countWork(alerts.map(({ tasks }) => rateWork(tasks))),
    costNanoUsd: sumCosts(events.flatMap(({ cost }) => cost ?? [])).nanoUsd,
    ...computeUnitCosts(reviews, fixed),
  };
}

function computeUnitCosts(reviews: readonly Review[], fixed: number): Pick<Figures, 'reviewCost' | 'fixCost'> {
  const { tokens, nanoUsd, isUnpriced } = sumCosts(reviews.map(({ cost }) => cost));
  // Reviews that failed or needed no model would make the typical one look cheap.
  const paid = reviews.filter(({ state, cost }) => (state === 'done' || state === 'partial') && cost.tokens > 0);
  const median = (key: 'tokens' | 'nanoUsd') => findMedian(paid.map(({ cost }) => cost[key])) ?? 0;
  return {
    ...(paid.length > 0 && { reviewCost: { tokens: median('tokens'), nanoUsd: median('nanoUsd'), isUnpriced } }),
    ...(fixed > 0 && {
      fixCost: { tokens: Math.round(tokens / fixed), nanoUsd: Math.round(nanoUsd / fixed), isUnpriced },
    }),
  };
}

/** Rounded, because the figures are integers. */
function findMedian(numbers: readonly number[]): number | undefined {
  const [sorted, middle] = [numbers.toSorted((a, b) => a - b), (numbers.length - 1) / 2];
  const [lower, upper] = [sorted[Math.floor(middle)], sorted[Math.ceil(middle)]];
  return lower === undefined || upper === undefined ? undefined : Math.round((lower + upper) / 2);
}

function countWork(ratings: readonly (keyof WorkCounts | undefined)[]): WorkCounts {
  const counts = { done: 0, partial: 0, notDone: 0 };
  for (const rating of ratings) if (rating !== undefined) counts[rating] += 1;
  return counts;
}
