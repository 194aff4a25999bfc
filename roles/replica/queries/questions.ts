import type { TaskId } from '#protocols/ids.ts';
import type { AskedRecord } from '#protocols/records/asked-record.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { DirectoryFacts } from '../../policy/asking/directory.ts';
import type { Roster } from '../../ports/mesh/roster.ts';
import type { Runtime } from '../../ports/runtime.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { filterByType } from '../tables/event-history.ts';
import { getRow, rangeRows } from '../tables/rows.ts';
import { type EventHistoryParts, loadFacts } from './event-histories.ts';

/** Returns what a task has asked in all its executions, each question once, the oldest first. */
export async function loadAskedRecords({ eventId, slot }: TaskId, parts: EventHistoryParts): Promise<AskedRecord[]> {
  const facts = filterByType(await loadFacts(eventId, parts, { types: ['asked'], slot }), 'asked');
  const records = facts.map(({ record }) => record).sort((a, b) => a.at - b.at);
  return [...new Map(records.map((record) => [record.child, record])).values()];
}

export interface DirectoryParts {
  readonly roster: Pick<Roster, 'members'>;
  readonly tables: Tables;
  readonly runtime: Pick<Runtime, 'wall'>;
}

/** As long as a broadcast waits for an absent cluster (W6). */
const CARD_TTL_MS = 7 * DAY_MS;

export async function loadDirectoryFacts(
  org: string,
  { roster, tables, runtime }: DirectoryParts,
): Promise<DirectoryFacts> {
  const rows = await rangeRows(tables, 'cards');
  return {
    org,
    members: roster.members(),
    cards: rows.flatMap(([, { card, at }]) => (runtime.wall() - at < CARD_TTL_MS ? [card] : [])),
    isDisabled: (cluster, general) => getRow(tables, 'generals', tableKey(cluster, general))?.status === 'inactive',
  };
}
