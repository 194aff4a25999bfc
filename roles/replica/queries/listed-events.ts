import type { EventId } from '#protocols/ids.ts';
import { type Tables, tableKey } from '../../ports/store/tables.ts';
import { EVENT_LISTS, type EventList, type ListPlace, toListKey } from '../tables/event-lists.ts';
import type { ListedChange } from '../tables/listed-change.ts';
import { decodeRows, type Row } from '../tables/rows.ts';
import { getEventRow } from './subject-events.ts';

/** Yields the events of a list, or those that follow a place in it. */
export async function* eachListed(list: EventList, tables: Tables, after?: ListPlace): AsyncGenerator<Row<'events'>> {
  for await (const page of eachListPage(list, tables, after))
    for (const [key, { eventId }] of page) {
      const row = getEventRow(eventId, tables);
      // Only one copy of an event counts (I2).
      if (row !== undefined && toListKey(list, row) === key) yield row;
    }
}

/** Returns the merges and deployments that arrived between two times, the latest first, without reading their events. */
export async function loadListedChanges(since: number, before: number, tables: Tables) {
  const changes: (ListedChange & { readonly eventId: EventId })[] = [];
  const end = toListKey(EVENT_LISTS.changes, { at: since - 1, eventId: '' });
  for await (const page of eachListPage(EVENT_LISTS.changes, tables, { at: before, eventId: '' }))
    for (const [key, { eventId, change }] of page) {
      if (key > end) return changes;
      if (change !== undefined) changes.push({ eventId, ...change });
    }
  return changes;
}

/** Most readers stop after a few events, so the pages start small. */
const PAGE_SIZES = { first: 16, last: 1_024 } as const;

async function* eachListPage(list: EventList, tables: Tables, start?: ListPlace) {
  let after = start && toListKey(list, start);
  for (let limit: number = PAGE_SIZES.first; ; limit = Math.min(4 * limit, PAGE_SIZES.last)) {
    const page = await tables.range('event_lists', { prefix: tableKey(list.name, ''), after, limit });
    yield decodeRows('event_lists', page);
    after = page[limit - 1]?.[0];
    if (after === undefined) return;
  }
}
