import type { EventLine, EventsQuery } from '#protocols/api/operator.ts';
import type { Page, PageQuery } from '#protocols/api/page.ts';
import { isListedAsKind } from '#protocols/work/thread-command.ts';
import { newestFirst, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isInRepository, resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { type KeyedItem, paginate } from '../paging.ts';
import { iterateCandidates } from './candidates.ts';
import { toEventLine } from './line.ts';

export type EventsFilter = Omit<EventsQuery, keyof PageQuery> & PageQuery;

/** For a settled event, read only its final records, and the results: they may be incomplete. */
const FINAL_RECORD_TYPES = ['event', 'distribution', 'done', 'settled', 'retried'] as const;

/** Returns the newest first. */
export function listEvents(filter: EventsFilter, parts: EventHistoryParts): Promise<Page<EventLine>> {
  const start = findKeyOfEvent(filter.before, parts.tables);
  return paginate('events', filter, (after) => iterateMatchingLines(after || start, filter, parts));
}

/** Returns the event's key in the table `events`. For an unknown event it is empty, which precedes all keys. */
export function findKeyOfEvent(id: string | undefined, tables: Tables): string {
  const known = id === undefined ? undefined : getRow(tables, 'ids', id);
  return known && id ? tableKey(newestFirst(known.at), id) : '';
}

async function* iterateMatchingLines(
  after: string,
  filter: EventsFilter,
  parts: EventHistoryParts,
): AsyncGenerator<KeyedItem<EventLine>> {
  const { kind, repository, state } = filter;
  const { tables } = parts;
  const subject = filter.subject === undefined ? undefined : resolveKnownSubject(filter.subject, tables);
  for await (const [key, row] of iterateCandidates(filter, after, tables)) {
    if (subject !== undefined && row.subject !== subject) continue;
    if (kind !== undefined && !isListedAsKind(row, kind)) continue;
    if (repository !== undefined && !isInRepository(row, repository, tables)) continue;
    const settled = getRow(tables, 'settled', row.eventId);
    if (state !== undefined && settled !== undefined && settled.outcome !== state) continue;
    const history = await loadEventHistory(
      row.eventId,
      parts,
      settled === undefined ? {} : { types: FINAL_RECORD_TYPES },
    );
    const line = toEventLine(row, history);
    if (state === undefined || line.state === state) yield [key, line];
  }
}
