import assert from 'node:assert/strict';
import { loadRemarkStates } from '../../agents/review/outcomes/remark-states.ts';
import { toListedLine } from '../../operator/results/later-states.ts';
import { Summaries } from '../../operator/results/summaries.ts';
import { type EventSummary, isCounted, omitTexts } from '../../operator/results/summary.ts';
import { computeSummary } from '../../operator/results/summary-writer.ts';
import { compareText } from '../../protocols/ids.ts';
import type { TableName } from '../../protocols/tables/tables.ts';
import type { Replica } from '../../roles/replica/replica.ts';
import { rangeRows } from '../../roles/replica/tables/rows.ts';
import { maskSecrets, type Redact } from '../../roles/text/secrets/redact.ts';
import { AT } from '../fakes/records.ts';

/** Returns the parts that searches and the overview need, as a node composes them. */
export function openSummaries(journal: Replica, redact: Redact = maskSecrets) {
  const logs = { journal, tables: journal.tables, runtime: { wall: () => AT } };
  const parts = { ...logs, redact, loadRemarks: (subject: string) => loadRemarkStates(subject, logs) };
  return { ...parts, summaries: new Summaries({ ...parts, runtime: {} }) };
}

/** Does the background work until none is left. */
export async function fillSummaries(summaries: Summaries): Promise<void> {
  while ((await Array.fromAsync(summaries.fill())).length > 0);
}

/** Returns the summaries of all events, without reading a stored one. */
export async function computeSummaries(journal: Replica): Promise<EventSummary[]> {
  const parts = openSummaries(journal);
  const summaries: EventSummary[] = [];
  for (const [, row] of await rangeRows(journal.tables, 'events')) summaries.push(await computeSummary(row, parts));
  return summaries;
}

/** Checks that the rows are those that the logs give, and that no other row is left. Returns the summaries. */
export async function assertStoredSummaries(journal: Replica): Promise<EventSummary[]> {
  const expected = await computeSummaries(journal);
  const read = async (table: TableName) => journal.tables.range(table);
  const values = async (table: TableName) => (await read(table)).map(([, value]) => value);
  assert.deepEqual([await read('stale_events'), await read('stale_subjects')], [[], []]);
  assert.deepEqual(await values('summaries'), expected);
  assert.deepEqual(await values('counted_summaries'), expected.filter(isCounted).map(omitTexts));
  assert.equal((await read('summarized')).length, expected.length);
  const indexed = new Set((await read('event_index')).map(([key]) => key.slice(key.indexOf('\0') + 1)));
  assert.deepEqual(indexed, new Set((await journal.tables.range('events')).map(([key]) => key)));
  const lines = [...Map.groupBy(expected, ({ line }) => line.subject)]
    .map(([subject, events]) => toListedLine(subject, events, journal.tables))
    .sort((a, b) => compareText(a.key, b.key));
  assert.deepEqual(await read('stale_lines'), []);
  assert.equal((await read('line_keys')).length, lines.length);
  assert.deepEqual(
    await values('subject_lines'),
    JSON.parse(JSON.stringify([...lines, ...lines.filter(({ isSevere }) => isSevere)])),
  );
  return expected;
}
