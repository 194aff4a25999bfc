import type { EventLine, EventsQuery } from '../../protocols/operator.ts';
import type { Page, PageQuery } from '../../protocols/page.ts';
import { newestFirst, tableKey } from '../ports/tables.ts';
import { foldStory } from '../replica/fold-story.ts';
import { isOfRepository } from '../replica/repository-names.ts';
import { eachRow, getRow } from '../replica/rows.ts';
import { loadFacts, type StoryParts } from '../replica/stories.ts';
import { eventLine } from './event-line.ts';
import { type Keyed, pageOf } from './paging.ts';

export type EventsFilter = Omit<EventsQuery, keyof PageQuery> & PageQuery;

/** Records that say how an event ended. Of a settled event the others, like answers of generals, would be read in vain. */
const END = ['event', 'settled', 'retried'] as const;

/** Returns the newest first. */
export function listEvents(filter: EventsFilter, parts: StoryParts): Promise<Page<EventLine>> {
  const { before } = filter;
  const last = before === undefined ? undefined : getRow(parts.tables, 'ids', before);
  const start = last && before ? tableKey(newestFirst(last.at), before) : '';
  return pageOf('events', filter, (after) => matchingLines(after || start, filter, parts));
}

async function* matchingLines(
  after: string,
  filter: EventsFilter,
  parts: StoryParts,
): AsyncGenerator<Keyed<EventLine>> {
  const { kind, repository, state } = filter;
  const { tables } = parts;
  for await (const [key, row] of eachRow(tables, 'events', { after })) {
    if (kind !== undefined && row.kind !== kind) continue;
    if (repository !== undefined && !isOfRepository(row, repository, tables)) continue;
    const settled = getRow(tables, 'settled', row.eventId);
    const facts = await loadFacts(row.eventId, parts, settled === undefined ? {} : { types: END });
    const line = eventLine(row, foldStory(row.eventId, facts));
    if (state === undefined || line.state === state) yield [key, line];
  }
}
