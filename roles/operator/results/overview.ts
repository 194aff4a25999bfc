import type { Figures, Overview, WorkCounts } from '../../../protocols/api/results.ts';
import { countBySeverity, isDismissed } from '../../../protocols/display/results-text.ts';
import { DAY_MS } from '../../../protocols/time.ts';
import { toUtcDay } from '../../replica/tables/usage.ts';
import { loadUsageView } from '../usage-view.ts';
import type { SearchParts } from './search.ts';
import type { EventSummary, TaskSummary } from './summary.ts';

export interface OverviewRange {
  /** Today included. */
  readonly days: number;
  readonly now: number;
  readonly keepMs: number;
}

export async function loadOverview({ days, now, keepMs }: OverviewRange, parts: SearchParts): Promise<Overview> {
  const start = (Math.floor(now / DAY_MS) - days + 1) * DAY_MS;
  const keptSince = now - keepMs;
  const events = await loadWorkedEvents(Math.max(start, keptSince), parts);
  const byDay = Map.groupBy(events, ({ line }) => Math.min(days - 1, Math.floor((line.at - start) / DAY_MS)));
  const usage = await loadUsageView({ by: 'day', since: toUtcDay(start), now }, parts.tables);
  return {
    days: Array.from({ length: days }, (_, index) => {
      const day = toUtcDay(start + index * DAY_MS);
      const costNanoUsd = usage.lines.find(({ name }) => name === day)?.costNanoUsd ?? 0;
      return { day, ...computeFigures(byDay.get(index) ?? []), costNanoUsd };
    }),
    total: { ...computeFigures(events), costNanoUsd: usage.total.costNanoUsd },
    ...(keptSince > start && { keptSince }),
  };
}

async function loadWorkedEvents(since: number, { summaries }: SearchParts): Promise<EventSummary[]> {
  const events: EventSummary[] = [];
  for await (const batch of summaries.scan()) {
    for (const summary of batch) {
      if (summary.line.at < since) return events;
      if (isCounted(summary)) events.push(summary);
    }
  }
  return events;
}

/** Most events contribute to no figure. */
function isCounted({ type, findings, tasks }: EventSummary): boolean {
  return type === 'alert' || findings.length > 0 || tasks.some(({ isReview, pullRequest }) => isReview || pullRequest);
}

function computeFigures(events: readonly EventSummary[]): Omit<Figures, 'costNanoUsd'> {
  const reviews = events
    .filter(({ tasks }) => tasks.some(({ isReview }) => isReview))
    .map(({ line, tasks }) => ({ at: line.at, tasks: tasks.filter(({ isReview }) => isReview) }));
  const times = reviews
    .filter(({ tasks }) => rateWork(tasks) === 'done')
    .map(({ at, tasks }) => Math.max(at, ...tasks.map(({ doneAt = at }) => doneAt)) - at)
    .sort((a, b) => a - b);
  const atPulls = events.filter(({ type }) => type === 'pull-request');
  const findings = atPulls.flatMap((each) => each.findings).filter((finding) => !isDismissed(finding));
  const alerts = events.filter(({ type, status }) => type === 'alert' && status === 'firing');
  return {
    reviews: countWork(reviews),
    reviewMs: times[Math.floor(times.length / 2)],
    findings: countBySeverity(findings),
    tracked: findings.filter(({ state }) => state !== 'reported').length,
    fixed: findings.filter(({ state }) => state === 'fixed').length,
    pullRequests: new Set(events.flatMap(({ tasks }) => tasks.flatMap(({ pullRequest }) => pullRequest ?? []))).size,
    alerts: countWork(alerts),
  };
}

function countWork(events: readonly Pick<EventSummary, 'tasks'>[]): WorkCounts {
  const counts = { done: 0, partial: 0, notDone: 0 };
  for (const { tasks } of events) {
    const rating = rateWork(tasks);
    if (rating !== undefined) counts[rating] += 1;
  }
  return counts;
}

const FAILED_STATES = ['not done', 'dead'];
const RATED_STATES = ['done', 'partial', ...FAILED_STATES];

/** Undefined while the work is in progress, and if it was skipped or superseded. */
function rateWork(tasks: readonly TaskSummary[]): keyof WorkCounts | undefined {
  const states = tasks.map(({ state }) => state).filter((state) => state !== 'skipped');
  if (states.length === 0 || !states.every((state) => RATED_STATES.includes(state))) return undefined;
  if (states.every((state) => state === 'done')) return 'done';
  return states.every((state) => FAILED_STATES.includes(state)) ? 'notDone' : 'partial';
}
