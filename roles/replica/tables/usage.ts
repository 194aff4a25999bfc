import { effectKey } from '#protocols/effects/effects.ts';
import type { EventId, SlotId } from '#protocols/ids.ts';
import type { UsageRecord, UsageTotalsRecord } from '#protocols/records/agent-records.ts';
import { formatUtcDay } from '#protocols/time.ts';
import { KEY_SEPARATOR, newestFirst, type TableOp, type Tables, tableKey } from '../../ports/store/tables.ts';
import { PULL_REQUEST_EFFECT } from './developed-pulls.ts';
import { byType, type Projection, put, type RowReader, remove } from './projection.ts';
import { getRow, type Row, rangeRows } from './rows.ts';

/**
 * Model usage, summed up: for people by day, general, repository and model and by task, and for budgets by day and
 * scope. Sums do not depend on the order of logs. Usage whose records lie below a floor has rows of its own, which a
 * rebuild keeps (L5). A node that never had those records has the totals that others recorded.
 */
export const USAGE: Projection = {
  name: 'usage',
  version: 3,
  tables: ['usage', 'usage_totals', 'spent'],
  keeps: (_table, key) =>
    [USAGE_CUT, USAGE_BY_CHANGE, USAGE_RECORDED].some((section) => key.startsWith(tableKey(section, ''))),
  project: byType({
    usage: ({ record }, rows) => buildUsageOps([record], { section: USAGE_HELD, sign: 1 }, rows),
    'usage-totals': ({ record }, rows) => raiseTotals(record, rows),
  }),
};

/** Usage whose records are in the logs of this node. */
export const USAGE_HELD = 'held';
/** Usage whose records lie below a floor by now. */
export const USAGE_CUT = 'cut';
export const USAGE_SECTIONS = [USAGE_HELD, USAGE_CUT] as const;
/** What `usage_totals` adds up to for a budget. It overlaps with the other sections, so the larger counts. */
export const USAGE_RECORDED = 'recorded';
/** The same for one task with all its attempts. Deleted together with the task's records. */
const USAGE_BY_TASK = 'task';

/** The same for all tasks of one pull request, by the day of their event, once their records lie below a floor. */
export const USAGE_BY_CHANGE = 'change';

/** The change to which the cost of a task is attributed. */
export interface UsageAttribution {
  /** Day of the task's event. */
  readonly day: string;
  /** `acme/app#7`; empty if the task belonged to no pull request. */
  readonly pull: string;
}

/** Returns the pull request that a task was about, or that it produced; undefined if the event is no longer known. */
export function attributeUsage(
  { eventId, slot }: Pick<UsageRecord, 'eventId' | 'slot'>,
  rows: Pick<RowReader, 'get'>,
): UsageAttribution | undefined {
  const known = rows.get('ids', eventId);
  const line = known && rows.get('events', tableKey(newestFirst(known.at), eventId));
  if (line === undefined) return undefined;
  // Any subject with a `#` counts as a pull request. Stored sums have these keys, and all nodes must use the same.
  const [repository = '', number] = line.subject.split('#');
  const producedPull = rows.get('code_generations', effectKey(eventId, slot, PULL_REQUEST_EFFECT))?.pr_number;
  const isPull = number !== undefined && !NON_PULL_KINDS.test(line.kind);
  return {
    day: formatUtcDay(line.at),
    pull: producedPull ? `${repository}#${producedPull}` : isPull ? line.subject : '',
  };
}

/** Kinds whose subjects have numbers but are not pull requests. */
const NON_PULL_KINDS = /^(?:issue_|discussion|needs_attention)/;

/** Returns the usage of all tasks of which this node has records, or of those of one event. */
export async function loadTaskUsages(tables: Tables, of?: EventId) {
  const prefix = of === undefined ? tableKey(USAGE_BY_TASK, '') : tableKey(USAGE_BY_TASK, of, '');
  const rows = await rangeRows(tables, 'usage', { prefix });
  return rows.map(([key, row]) => {
    const [, eventId, slot] = key.split(KEY_SEPARATOR) as [string, EventId, SlotId];
    return { task: { eventId, slot }, row };
  });
}

/** Parts of a key of `usage` after the first one, in this order. */
export const USAGE_KEY = ['day', 'general', 'repository', 'provider', 'model', 'modelClass'] as const;

/** Returns the model usage of one task; undefined if no log here holds a call of it. */
export function getTaskUsage(
  { eventId, slot }: Pick<UsageRecord, 'eventId' | 'slot'>,
  tables: Pick<Tables, 'get'>,
): Row<'usage'> | undefined {
  return getRow(tables, 'usage', tableKey(USAGE_BY_TASK, eventId, slot));
}

/**
 * Returns what the organisation spent within a budget scope on the day that `today` returns, as far as records are
 * here.
 */
export function createSpendReader(tables: Pick<Tables, 'get'>, today: () => string) {
  return ({ scope, name }: { readonly scope: string; readonly name: string }): Row<'spent'> => {
    const day = today();
    const read = (section: string) =>
      getRow(tables, 'spent', tableKey(section, day, scope, name)) ?? { nanoUsd: 0, tokens: 0 };
    const [own, recorded] = [addFigures(read(USAGE_HELD), read(USAGE_CUT), 1), read(USAGE_RECORDED)];
    return { nanoUsd: Math.max(own.nanoUsd, recorded.nanoUsd), tokens: Math.max(own.tokens, recorded.tokens) };
  };
}

/** Returns the rows that change when these records are dropped below a floor. No usage is lost. */
export function cutUsage(records: readonly UsageRecord[], rows: RowReader): readonly TableOp[] {
  const changes = new Map<string, Row<'usage'>>();
  for (const record of records) {
    const { day, pull } = attributeUsage(record, rows) ?? { day: formatUtcDay(record.at), pull: '' };
    const key = tableKey(USAGE_BY_CHANGE, day, pull);
    changes.set(key, addFigures(changes.get(key) ?? rows.get('usage', key), toUsageRow(record), 1));
  }
  return [
    ...buildUsageOps(records, { section: USAGE_HELD, sign: -1 }, rows),
    ...buildUsageOps(records, { section: USAGE_CUT, sign: 1 }, rows),
    ...[...changes].map(([key, row]) => put('usage', key, row)),
  ];
}

/** Returns the maximum of each figure. Both are sums of the same calls, and either may be incomplete. */
export function maxUsage(a: Row<'usage'>, b: Row<'usage'> | undefined): Row<'usage'> {
  return {
    calls: Math.max(a.calls, b?.calls ?? 0),
    promptTokens: Math.max(a.promptTokens, b?.promptTokens ?? 0),
    completionTokens: Math.max(a.completionTokens, b?.completionTokens ?? 0),
    costNanoUsd: Math.max(a.costNanoUsd, b?.costNanoUsd ?? 0),
  };
}

/** Returns the rows that these totals raise. Idempotent. */
export function raiseTotals({ at, days, pulls }: UsageTotalsRecord, rows: RowReader): readonly TableOp[] {
  const totals = new Map<string, Row<'usage_totals'>>();
  const spent = new Map<string, Row<'spent'>>();
  /** Returns what that adds to budgets. */
  const raise = (key: string, line: Row<'usage'>): Row<'spent'> => {
    const known = totals.get(key) ?? rows.get('usage_totals', key);
    const row = { ...maxUsage(line, known), at: Math.max(at, known?.at ?? 0) };
    totals.set(key, row);
    return known === undefined ? toSpend(row) : addFigures(toSpend(row), toSpend(known), -1);
  };
  for (const line of pulls) raise(tableKey(USAGE_BY_CHANGE, line.day, line.pull), line);
  for (const line of days) {
    const increase = raise(tableKey(USAGE_CUT, ...USAGE_KEY.map((name) => line[name])), line);
    for (const [scope, name] of listBudgetScopes(line)) {
      const key = tableKey(USAGE_RECORDED, line.day, scope, name);
      spent.set(key, addFigures(spent.get(key) ?? rows.get('spent', key), increase, 1));
    }
  }
  return [
    ...[...totals].map(([key, row]) => put('usage_totals', key, row)),
    ...[...spent].map(([key, row]) => put('spent', key, row)),
  ];
}

interface UsageUpdate {
  readonly section: string;
  readonly sign: 1 | -1;
}

function buildUsageOps(
  records: readonly UsageRecord[],
  { section, sign }: UsageUpdate,
  rows: RowReader,
): readonly TableOp[] {
  const usage = new Map<string, Row<'usage'>>();
  const spent = new Map<string, Row<'spent'>>();
  for (const record of records) {
    const { at, eventId, slot, general, repository, provider, model, modelClass } = record;
    const day = formatUtcDay(at);
    const dayKey = tableKey(section, day, general, repository, provider, model, modelClass);
    for (const key of section === USAGE_HELD ? [dayKey, tableKey(USAGE_BY_TASK, eventId, slot)] : [dayKey]) {
      usage.set(key, addFigures(usage.get(key) ?? rows.get('usage', key), toUsageRow(record), sign));
    }
    for (const [scope, name] of listBudgetScopes(record)) {
      const key = tableKey(section, day, scope, name);
      spent.set(key, addFigures(spent.get(key) ?? rows.get('spent', key), toSpend(record), sign));
    }
  }
  return [
    ...[...usage].map(([key, row]) => (row.calls === 0 ? remove('usage', key) : put('usage', key, row))),
    ...[...spent].map(([key, row]) =>
      row.tokens === 0 && row.nanoUsd === 0 ? remove('spent', key) : put('spent', key, row),
    ),
  ];
}

function listBudgetScopes({
  general,
  repository,
  outsider,
}: Pick<UsageRecord, 'general' | 'repository' | 'outsider'>): readonly (readonly [scope: string, name: string])[] {
  const repositoryScopes = repository === '' ? [] : [['repository', repository] as const];
  const outsiderScopes = outsider === undefined ? [] : ['', outsider].map((name) => ['outsiders', name] as const);
  return [['day', ''], ['general', general], ...repositoryScopes, ...outsiderScopes];
}

function toUsageRow({ promptTokens, completionTokens, costNanoUsd }: UsageRecord): Row<'usage'> {
  return { calls: 1, promptTokens, completionTokens, costNanoUsd };
}

function toSpend({ promptTokens, completionTokens, costNanoUsd }: Omit<Row<'usage'>, 'calls'>): Row<'spent'> {
  return { nanoUsd: costNanoUsd, tokens: promptTokens + completionTokens };
}

export function addFigures<R extends Readonly<Record<string, number>>>(before: R | undefined, by: R, sign: 1 | -1): R {
  const summed = Object.entries(by).map(([name, value]) => [name, (before?.[name] ?? 0) + sign * value]);
  // The same keys with other numbers.
  return Object.fromEntries(summed) as R;
}
