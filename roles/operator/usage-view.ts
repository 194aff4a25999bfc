import type { UsageGroup, UsageLine, UsageView } from '../../protocols/api/usage.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { KEY_SEPARATOR, type Range, type Tables, tableKey } from '../ports/tables.ts';
import type { RowReader } from '../replica/tables/projection.ts';
import { getRow, type Row, rangeRows } from '../replica/tables/rows.ts';
import {
  CUT,
  changeOf,
  dayOf,
  largerOf,
  OF_CHANGE,
  USAGE_KEY,
  USAGE_PARTS,
  usageOfTasks,
} from '../replica/tables/usage.ts';

const DAYS = 30;

export interface UsageQuestion {
  readonly by: UsageGroup;
  /** A UTC day. Default: the last thirty days, today included. */
  readonly since?: string | undefined;
  /** Wall-clock milliseconds. */
  readonly now: number;
}

/** Returns the model usage of the org, as far as this node knows. */
export async function usageView({ by, since, now }: UsageQuestion, tables: Tables): Promise<UsageView> {
  const first = since ?? dayOf(Math.max(0, now - (DAYS - 1) * DAY_MS));
  const lines = new Map<string, UsageLine>();
  const sums = by === 'pull-request' ? await usageOfChanges(first, tables) : await usageOfDays(first, tables);
  for (const [key, row] of sums) {
    const name = nameOf(key, by);
    lines.set(name, { name, ...sum(row, lines.get(name)) });
  }
  const all = [...lines.values()].sort(by === 'day' ? newestFirst : dearestFirst);
  const none: Row<'usage'> = { calls: 0, promptTokens: 0, completionTokens: 0, costNanoUsd: 0 };
  return { by, since: first, lines: all, total: all.reduce((total, line) => sum(line, total), none) };
}

/** By the key of their rows, without its first part. */
type Sums = Map<string, Row<'usage'>>;

async function usageOfDays(since: string, tables: Tables): Promise<Sums> {
  const sums: Sums = new Map();
  for (const where of USAGE_PARTS) merge(sums, await rangeRows(tables, 'usage', from(where, since)), sum);
  return merge(sums, await rangeRows(tables, 'usage_totals', from(CUT, since)), largerOf);
}

/** Adds up usage by pull request, over all generals and runs. The day is that of the event. */
async function usageOfChanges(since: string, tables: Tables): Promise<Sums> {
  const sums: Sums = new Map();
  const rows: Pick<RowReader, 'get'> = { get: (table, key) => getRow(tables, table, key) };
  for (const { task, row } of await usageOfTasks(tables)) {
    const { day, pull } = changeOf(task, rows) ?? { day: since, pull: '' };
    if (day >= since) merge(sums, [[tableKey(OF_CHANGE, day, pull), row]], sum);
  }
  merge(sums, await rangeRows(tables, 'usage', from(OF_CHANGE, since)), sum);
  return merge(sums, await rangeRows(tables, 'usage_totals', from(OF_CHANGE, since)), largerOf);
}

function merge(sums: Sums, rows: readonly (readonly [string, Row<'usage'>])[], join: typeof sum): Sums {
  for (const [whole, row] of rows) {
    const key = whole.slice(whole.indexOf(KEY_SEPARATOR) + 1);
    sums.set(key, join(row, sums.get(key)));
  }
  return sums;
}

/** Returns the range of one part from a day on. */
function from(where: string, day: string): Range {
  return { prefix: tableKey(where, ''), after: tableKey(where, day) };
}

function nameOf(key: string, by: UsageGroup): string {
  const parts = key.split(KEY_SEPARATOR);
  if (by === 'pull-request') return parts[1] ?? '';
  const part = (name: (typeof USAGE_KEY)[number]) => parts[USAGE_KEY.indexOf(name)] ?? '';
  return by === 'model' ? `${part('provider')}/${part('model')}` : part(by);
}

function sum(row: Row<'usage'>, before: Row<'usage'> | undefined): Row<'usage'> {
  return {
    calls: row.calls + (before?.calls ?? 0),
    promptTokens: row.promptTokens + (before?.promptTokens ?? 0),
    completionTokens: row.completionTokens + (before?.completionTokens ?? 0),
    costNanoUsd: row.costNanoUsd + (before?.costNanoUsd ?? 0),
  };
}

function newestFirst(a: UsageLine, b: UsageLine): number {
  return a.name < b.name ? 1 : -1;
}

function dearestFirst(a: UsageLine, b: UsageLine): number {
  const tokens = (line: UsageLine) => line.promptTokens + line.completionTokens;
  return b.costNanoUsd - a.costNanoUsd || tokens(b) - tokens(a) || (a.name < b.name ? -1 : 1);
}
