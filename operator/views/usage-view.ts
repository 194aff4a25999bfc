import type { UsageFigures, UsageGroup, UsageLine, UsageView } from '#protocols/api/usage.ts';
import { isUnpricedUsage, sumUsage, UNKNOWN_ASKER } from '#protocols/display/usage-text.ts';
import { type EventId, EventIdSchema } from '#protocols/ids.ts';
import { INTERNAL_QUESTION_TYPE, OPERATOR_QUESTION_TYPE } from '#protocols/node-tools.ts';
import { DAY_MS, formatUtcDay } from '#protocols/time.ts';
import { findFirstDay } from '#protocols/work/period.ts';
import type { Journal } from '#roles/ports/store/journal.ts';
import { KEY_SEPARATOR, type KeyRange, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { loadFacts } from '#roles/replica/queries/event-histories.ts';
import { getEventRow } from '#roles/replica/queries/subject-events.ts';
import { filterByType } from '#roles/replica/tables/event-history.ts';
import type { RowReader } from '#roles/replica/tables/projection.ts';
import { isInRepository } from '#roles/replica/tables/repository-names.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import {
  addFigures,
  attributeUsage,
  loadTaskUsages,
  maxUsage,
  USAGE_BY_CHANGE,
  USAGE_CUT,
  USAGE_KEY,
  USAGE_SECTIONS,
} from '#roles/replica/tables/usage.ts';

export interface UsageFilter {
  readonly by: UsageGroup;
  /** A UTC day. Default: the last thirty days, today included. */
  readonly since?: string;
  /** Any of its names. */
  readonly repository?: string;
  /** Wall-clock milliseconds. */
  readonly now: number;
}

/**
 * Returns the model usage of the org, as far as this node knows. Every grouping has the same total: that of the sums
 * by day, which outlive the events.
 * @param journal required to attribute the questions of generals to an asker
 */
export async function loadUsageView(filter: UsageFilter, tables: Tables, journal?: Journal): Promise<UsageView> {
  const { by, repository, now, since = findFirstDay(now) } = filter;
  const isWanted: UsageScope['isWanted'] = (item) =>
    repository === undefined || isInRepository(item, repository, tables);
  const days = [...(await sumByDay((partition) => rangeSince(partition, since), tables))].filter(([key]) =>
    isWanted({ repository: readGroupName(key, 'repository') }),
  );
  const total = sumUsage(days.map(([, row]) => row));
  const scope = { since, isWanted, unpricedDays: findUnpricedDays(days) };
  const parts =
    by === 'asker'
      ? withRemainder(await listByAsker(scope, tables, journal), total, UNKNOWN_ASKER)
      : by === 'pull-request'
        ? withRemainder(listByPullRequest(await loadChangeRows(since, tables), scope, tables), total, '')
        : days.map(([key, row]) => ({ name: readGroupName(key, by), ...row }));
  const lines = [...Map.groupBy(parts, ({ name }) => name)].map(([name, rows]) => ({ name, ...sumUsage(rows) }));
  return { by, since, lines: lines.sort(by === 'day' ? newestFirst : byCostDescending), total };
}

/**
 * Returns the line that a pull request has in the view by pull request, over all days, and so also for expired events.
 * @param eventIds its stored events, and the event for which a developer opened it
 */
export async function loadPullRequestUsage(
  { subject, eventIds, now }: { readonly subject: string; readonly eventIds: readonly EventId[]; readonly now: number },
  tables: Tables,
): Promise<UsageFigures> {
  const cut = await loadExpiredRows('usage', subject, now, tables);
  const recorded = await loadExpiredRows('usage_totals', subject, now, tables);
  const tasks = await Array.fromAsync(new Set(eventIds), (id) => loadTaskUsages(tables, id));
  const days = new Set([...cut, ...recorded].map(([key]) => key.split(KEY_SEPARATOR)[1] ?? ''));
  const sums = await Array.fromAsync(days, (day) =>
    sumByDay((partition) => ({ prefix: tableKey(partition, day, '') }), tables),
  );
  const scope = { since: '', isWanted: () => true, unpricedDays: findUnpricedDays(sums.flatMap((each) => [...each])) };
  const lines = listByPullRequest({ cut, recorded, tasks: tasks.flat() }, scope, tables);
  return sumUsage(lines.filter(({ name }) => name === subject));
}

/** The keys start with the day, so this looks up each day instead of reading the rows of all pull requests. */
async function loadExpiredRows(table: 'usage' | 'usage_totals', subject: string, now: number, tables: Tables) {
  const rows: UsageRow[] = [];
  const [first] = await rangeRows(tables, table, { prefix: tableKey(USAGE_BY_CHANGE, ''), limit: 1 });
  const start = Date.parse(first?.[0].split(KEY_SEPARATOR)[1] ?? '');
  for (let at = start; at <= now; at += DAY_MS) {
    const key = tableKey(USAGE_BY_CHANGE, formatUtcDay(at), subject);
    const row = getRow(tables, table, key);
    if (row !== undefined) rows.push([key, row]);
  }
  return rows;
}

type UsageRow = readonly [key: string, row: Row<'usage'>];

/** The usage of expired events, as this node and as others summed it, and the usage of stored tasks. */
interface ChangeRows {
  readonly cut: readonly UsageRow[];
  readonly recorded: readonly UsageRow[];
  readonly tasks: Awaited<ReturnType<typeof loadTaskUsages>>;
}

async function loadChangeRows(since: string, tables: Tables): Promise<ChangeRows> {
  return {
    cut: await rangeRows(tables, 'usage', rangeSince(USAGE_BY_CHANGE, since)),
    recorded: await rangeRows(tables, 'usage_totals', rangeSince(USAGE_BY_CHANGE, since)),
    tasks: await loadTaskUsages(tables),
  };
}

function findUnpricedDays(days: readonly UsageRow[]): Set<string> {
  return new Set(days.flatMap(([key, row]) => (isUnpricedUsage(row) ? readGroupName(key, 'day') : [])));
}

interface UsageScope {
  readonly since: string;
  readonly isWanted: (item: Parameters<typeof isInRepository>[0]) => boolean;
  /** Days on which a model without a price was called. */
  readonly unpricedDays: ReadonlySet<string>;
}

/** Adds a line for the part of the total that `lines` do not cover. */
function withRemainder(lines: readonly UsageLine[], total: UsageFigures, name: string): readonly UsageLine[] {
  const covered = sumUsage(lines);
  const subtract = (figure: keyof Row<'usage'>) => Math.max(0, total[figure] - covered[figure]);
  const rest = {
    calls: subtract('calls'),
    promptTokens: subtract('promptTokens'),
    completionTokens: subtract('completionTokens'),
    costNanoUsd: subtract('costNanoUsd'),
  };
  return rest.calls === 0 ? lines : [...lines, { name, ...rest, isUnpriced: total.isUnpriced }];
}

/** By the key of their rows, without its first part. */
type UsageSums = Map<string, Row<'usage'>>;

async function sumByDay(toRange: (partition: string) => KeyRange, tables: Tables): Promise<UsageSums> {
  const sums: UsageSums = new Map();
  for (const partition of USAGE_SECTIONS) merge(sums, await rangeRows(tables, 'usage', toRange(partition)), addUsage);
  return merge(sums, await rangeRows(tables, 'usage_totals', toRange(USAGE_CUT)), maxUsage);
}

/** Lists the usage of each pull request on each day, over all generals and runs. The day is that of the event. */
function listByPullRequest({ cut, recorded, tasks }: ChangeRows, scope: UsageScope, tables: Tables): UsageLine[] {
  const { since, isWanted, unpricedDays } = scope;
  const sums = merge(new Map(), cut, addUsage);
  // The sums of expired events do not name their models, so any unpriced call of their day may be among them.
  const expired = [...merge(new Map(sums), recorded, maxUsage).keys()];
  const unpriced = new Set(expired.filter((key) => unpricedDays.has(readGroupName(key, 'day'))));
  const rows: Pick<RowReader, 'get'> = { get: (table, key) => getRow(tables, table, key) };
  for (const { task, row } of tasks) {
    const change = attributeUsage(task, rows);
    if (change === undefined || change.day < since) continue;
    const key = tableKey(change.day, change.pull);
    sums.set(key, addUsage(row, sums.get(key)));
    if (hasUnpricedCalls(task.eventId, tables)) unpriced.add(key);
  }
  return [...merge(sums, recorded, maxUsage)].flatMap(([key, row]) => {
    const [, pull = ''] = key.split(KEY_SEPARATOR);
    // The key for a requested run has its branch between the repository and the number.
    const name = pull.replace(/@refs\/heads\/[^#]*/, '');
    const isListed = name !== '' && isWanted({ repository: '', subject: name });
    return isListed ? { name, ...row, isUnpriced: unpriced.has(key) } : [];
  });
}

/** Lists the usage of each stored task under the operator who asked. The day is that of the event. */
async function listByAsker({ since, isWanted }: UsageScope, tables: Tables, journal?: Journal): Promise<UsageLine[]> {
  const lines: UsageLine[] = [];
  for (const { task, row } of await loadTaskUsages(tables)) {
    const event = getEventRow(task.eventId, tables);
    if (event === undefined || formatUtcDay(event.at) < since || !isWanted(event)) continue;
    const isNested = event.type === INTERNAL_QUESTION_TYPE;
    const first = isNested && journal ? await loadFirstEvent(task.eventId, tables, journal) : event;
    if (first === undefined) continue;
    const name = first.type === OPERATOR_QUESTION_TYPE ? first.actor : '';
    lines.push({ name, ...row, isUnpriced: hasUnpricedCalls(task.eventId, tables) });
  }
  return lines;
}

function hasUnpricedCalls(id: EventId, tables: Tables): boolean {
  return getRow(tables, 'unpriced_calls', id) !== undefined;
}

/** Returns the event that led to a general's question, which may also be an alert or a schedule. */
async function loadFirstEvent(id: EventId, tables: Tables, journal: Journal): Promise<Row<'events'> | undefined> {
  const [fact] = filterByType(await loadFacts(id, { journal, tables }, { types: ['event'] }), 'event');
  const firstId = EventIdSchema.safeParse(fact?.record.event.correlationid).data;
  return firstId && getEventRow(firstId, tables);
}

function merge(sums: UsageSums, rows: readonly UsageRow[], join: typeof addUsage): UsageSums {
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

function readGroupName(key: string, by: Exclude<UsageGroup, 'asker' | 'pull-request'>): string {
  const parts = key.split(KEY_SEPARATOR);
  const part = (name: (typeof USAGE_KEY)[number]) => parts[USAGE_KEY.indexOf(name)] ?? '';
  return by === 'model' ? `${part('provider')}/${part('model')}` : part(by);
}

function addUsage(row: Row<'usage'>, total: Row<'usage'> | undefined): Row<'usage'> {
  return addFigures(total, row, 1);
}

function newestFirst(a: UsageLine, b: UsageLine): number {
  return a.name < b.name ? 1 : -1;
}

function byCostDescending(a: UsageLine, b: UsageLine): number {
  const tokens = (line: UsageLine) => line.promptTokens + line.completionTokens;
  return b.costNanoUsd - a.costNanoUsd || tokens(b) - tokens(a) || (a.name < b.name ? -1 : 1);
}
