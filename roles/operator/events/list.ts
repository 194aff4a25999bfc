import type { EventLine, EventsQuery } from '../../../protocols/api/operator.ts';
import type { Page, PageQuery } from '../../../protocols/api/page.ts';
import { KEY_SEPARATOR, newestFirst, type Rows, type Tables, tableKey } from '../../ports/tables.ts';
import { loadFacts, type StoryParts } from '../../replica/queries/event-histories.ts';
import { foldStory } from '../../replica/queries/fold-history.ts';
import { isOfRepository, knownSubject } from '../../replica/tables/repository-names.ts';
import { eachRow, getRow, type Row } from '../../replica/tables/rows.ts';
import { type Keyed, pageOf, sortedAfter } from '../paging.ts';
import { eventLine } from './line.ts';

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
  const subject = filter.subject === undefined ? undefined : knownSubject(filter.subject, tables);
  for await (const [key, row] of candidates({ state, subject }, after, tables)) {
    if (subject !== undefined && row.subject !== subject) continue;
    if (kind !== undefined && row.kind !== kind) continue;
    if (repository !== undefined && !isOfRepository(row, repository, tables)) continue;
    const settled = getRow(tables, 'settled', row.eventId);
    if (state !== undefined && settled !== undefined && settled.outcome !== state) continue;
    const facts = await loadFacts(row.eventId, parts, settled === undefined ? {} : { types: END });
    const line = eventLine(row, foldStory(row.eventId, facts));
    if (state === undefined || line.state === state) yield [key, line];
  }
}

/** Yields rows of events that follow a key, among them all that have the state and the subject. */
async function* candidates(
  { state, subject }: Pick<EventsFilter, 'state' | 'subject'>,
  after: string,
  tables: Tables,
): AsyncGenerator<Keyed<Row<'events'>>> {
  if (subject === undefined && (state === undefined || state === 'done'))
    return yield* eachRow(tables, 'events', { after });
  const ids = new Set([...(await tables.range('open')).map(([id]) => id), ...(await endedIds(state, subject, tables))]);
  const keyed = [...ids].map((id) => [tableKey(newestFirst(getRow(tables, 'ids', id)?.at ?? 0), id), id] as const);
  for (const [key] of sortedAfter(keyed, after)) {
    const row = getRow(tables, 'events', key);
    if (row !== undefined) yield [key, row];
  }
}

/** An event settles only after a decision, and as `dead` or `partly` only with a dead letter. */
async function endedIds(state: string | undefined, subject: string | undefined, tables: Tables): Promise<string[]> {
  const partsOf = ([key]: Rows[number]) => key.split(KEY_SEPARATOR);
  if (subject !== undefined) {
    const decisions = await tables.range('subject_events', { prefix: tableKey(subject, '') });
    return decisions.flatMap((row) => partsOf(row).slice(-1));
  }
  if (state !== 'dead' && state !== 'partly') return [];
  return (await tables.range('dead')).flatMap((row) => partsOf(row).slice(0, 1));
}
