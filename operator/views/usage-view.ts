import type { UsageGroup, UsageLine, UsageView } from '#protocols/api/usage.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import { INTERNAL_QUESTION_TYPE, OPERATOR_QUESTION_TYPE } from '#protocols/node-tools.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, type KeyRange, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { loadFacts } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { filterByType } from '#roles/replica/tables/event-history.ts';
import type { RowReader } from '#roles/replica/tables/projection.ts';
import { isInRepository } from '#roles/replica/tables/repository-names.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import {
  attributeUsage,
  loadTaskUsages,
  maxUsage,
  toUtcDay,
  USAGE_BY_CHANGE,
  USAGE_CUT,
  USAGE_KEY,
  USAGE_SECTIONS,
} from '#roles/replica/tables/usage.ts';

const DEFAULT_DAYS = 30;

export interface UsageFilter {
  readonly by: UsageGroup;
  /** A UTC day. Default: the last thirty days, today included. */
  readonly since?: string;
  /** Any of its names. Ignored for sums by pull request or asker. */
  readonly repository?: string;
  /** Wall-clock milliseconds. */
  readonly now: number;
}

export function computeDefaultSince(now: number): string {
  return toUtcDay(Math.max(0, now - (DEFAULT_DAYS - 1) * DAY_MS));
}

/**
 * Returns the model usage of the org, as far as this node knows.
 * @param journal required to attribute the questions of generals to an asker
 */
export async function loadUsageView(filter: UsageFilter, tables: Tables, journal?: Journal): Promise<UsageView> {
  const { by, since, repository, now } = filter;
  const first = since ?? computeDefaultSince(now);
  const lines = new Map<string, UsageLine>();
  const sums =
    by === 'asker'
      ? await sumByAsker(first, tables, journal)
      : by === 'pull-request'
        ? await sumByPullRequest(first, tables)
        : await sumByDay(first, repository, tables);
  for (const [key, row] of sums) {
    const name = readGroupName(key, by);
    lines.set(name, { name, ...addUsage(row, lines.get(name)) });
  }
  const all = [...lines.values()].sort(by === 'day' ? newestFirst : byCostDescending);
  const none: Row<'usage'> = { calls: 0, promptTokens: 0, completionTokens: 0, costNanoUsd: 0 };
  return { by, since: first, lines: all, total: all.reduce((total, line) => addUsage(line, total), none) };
}

/** By the key of their rows, without its first part. */
type UsageSums = Map<string, Row<'usage'>>;

async function sumByDay(since: string, repository: string | undefined, tables: Tables): Promise<UsageSums> {
  const sums: UsageSums = new Map();
  for (const partition of USAGE_SECTIONS)
    merge(sums, await rangeRows(tables, 'usage', rangeSince(partition, since)), addUsage);
  merge(sums, await rangeRows(tables, 'usage_totals', rangeSince(USAGE_CUT, since)), maxUsage);
  if (repository === undefined) return sums;
  const isWanted = (key: string) =>
    isInRepository({ repository: readGroupName(key, 'repository') }, repository, tables);
  return new Map([...sums].filter(([key]) => isWanted(key)));
}

/** Adds up usage by pull request, over all generals and runs. The day is that of the event. */
async function sumByPullRequest(since: string, tables: Tables): Promise<UsageSums> {
  const sums: UsageSums = new Map();
  const rows: Pick<RowReader, 'get'> = { get: (table, key) => getRow(tables, table, key) };
  for (const { task, row } of await loadTaskUsages(tables)) {
    const { day, pull } = attributeUsage(task, rows) ?? { day: since, pull: '' };
    if (day >= since) merge(sums, [[tableKey(USAGE_BY_CHANGE, day, pull), row]], addUsage);
  }
  merge(sums, await rangeRows(tables, 'usage', rangeSince(USAGE_BY_CHANGE, since)), addUsage);
  return merge(sums, await rangeRows(tables, 'usage_totals', rangeSince(USAGE_BY_CHANGE, since)), maxUsage);
}

/** Adds up the usage of the stored events by the operator who asked. The day is that of the event. */
async function sumByAsker(since: string, tables: Tables, journal: Journal | undefined): Promise<UsageSums> {
  const sums: UsageSums = new Map();
  for (const { task, row } of await loadTaskUsages(tables)) {
    const event = getEventRow(task.eventId, tables);
    if (event !== undefined && toUtcDay(event.at) < since) continue;
    const isNested = event?.type === INTERNAL_QUESTION_TYPE;
    const first = isNested && journal ? await loadFirstEvent(task.eventId, tables, journal) : event;
    const asker = first?.type === OPERATOR_QUESTION_TYPE ? first.actor : '';
    sums.set(asker, addUsage(row, sums.get(asker)));
  }
  return sums;
}

/** Returns the event that led to a general's question, which may also be an alert or a schedule. */
async function loadFirstEvent(id: EventId, tables: Tables, journal: Journal): Promise<Row<'events'> | undefined> {
  const [fact] = filterByType(await loadFacts(id, { journal, tables }, { types: ['event'] }), 'event');
  const firstId = EventIdSchema.safeParse(fact?.record.event.correlationid).data;
  return firstId && getEventRow(firstId, tables);
}

function merge(sums: UsageSums, rows: readonly (readonly [string, Row<'usage'>])[], join: typeof addUsage): UsageSums {
  for (const [fullKey, row] of rows) {
    const key = fullKey.slice(fullKey.indexOf(KEY_SEPARATOR) + 1);
    sums.set(key, join(row, sums.get(key)));
  }
  return sums;
}

/** Returns the key range of one partition from a day on. */
function rangeSince(partition: string, day: string): KeyRange {
  return { prefix: tableKey(partition, ''), after: tableKey(partition, day) };
}

function readGroupName(key: string, by: UsageGroup): string {
  if (by === 'asker') return key;
  const parts = key.split(KEY_SEPARATOR);
  if (by === 'pull-request') return parts[1] ?? '';
  const part = (name: (typeof USAGE_KEY)[number]) => parts[USAGE_KEY.indexOf(name)] ?? '';
  return by === 'model' ? `${part('provider')}/${part('model')}` : part(by);
}

function addUsage(row: Row<'usage'>, total: Row<'usage'> | undefined): Row<'usage'> {
  return {
    calls: row.calls + (total?.calls ?? 0),
    promptTokens: row.promptTokens + (total?.promptTokens ?? 0),
    completionTokens: row.completionTokens + (total?.completionTokens ?? 0),
    costNanoUsd: row.costNanoUsd + (total?.costNanoUsd ?? 0),
  };
}

function newestFirst(a: UsageLine, b: UsageLine): number {
  return a.name < b.name ? 1 : -1;
}

function byCostDescending(a: UsageLine, b: UsageLine): number {
  const tokens = (line: UsageLine) => line.promptTokens + line.completionTokens;
  return b.costNanoUsd - a.costNanoUsd || tokens(b) - tokens(a) || (a.name < b.name ? -1 : 1);
}
