import type { EventsQuery } from '#protocols/api/operator.ts';
import { compareKeys, KEY_SEPARATOR, newestFirst, type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { loadStaleKeys } from '#roles/replica/queries/stale-summaries.ts';
import { loadSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import {
  parseLeadingRepository,
  type RepositoryFilter,
  resolveKnownName,
  resolveKnownSubject,
} from '#roles/replica/tables/repository-names.ts';
import { eachRow, getRow, type Row } from '#roles/replica/tables/rows.ts';
import { FACETS } from '#roles/replica/tables/summaries.ts';
import { type KeyedItem, sortAfter } from '../paging.ts';

export type CandidateFilter = Pick<EventsQuery, 'state' | 'subject' | 'kind'> & {
  readonly repository?: RepositoryFilter;
};

/** Index rows read at a time. */
const PAGE_SIZE = 64;
/** Merging the index of more repositories is slower than reading all events. */
const MAX_INDEXED_REPOSITORIES = 32;

/** Whether `iterateCandidates` can skip events. */
export function isSelective({ state = 'done', subject, repository, kind }: CandidateFilter): boolean {
  return state !== 'done' || (subject ?? repository ?? kind) !== undefined;
}

/** Yields event rows after a key, newest first: a superset of those that match the filter. */
export async function* iterateCandidates(
  filter: CandidateFilter,
  after: string,
  tables: Tables,
): AsyncGenerator<KeyedItem<Row<'events'>>> {
  const keys = await selectKeys(filter, after, tables);
  if (keys === undefined) return yield* eachRow(tables, 'events', { after });
  for await (const key of keys) {
    const row = getRow(tables, 'events', key);
    if (row !== undefined) yield [key, row];
  }
}

/** Undefined if no index applies. */
async function selectKeys(filter: CandidateFilter, after: string, tables: Tables) {
  const { state = 'done', subject } = filter;
  if (subject !== undefined)
    return toSortedKeys(await loadSubjectEventIds(resolveKnownSubject(subject, tables), tables), after, tables);
  if (state !== 'done') {
    const open = (await tables.range('open')).map(([id]) => id);
    return toSortedKeys([...open, ...(await listEndedIds(state, tables))], after, tables);
  }
  const facets = listFacets(filter, tables);
  if (facets.length === 0) return undefined;
  // The index is written with the summaries. Read the marks first, so that no event is missed in between.
  const stale = await loadStaleKeys('stale_events', tables);
  return stale.isAll ? iterateIndex(facets, toSortedKeys(stale.keys, after, tables), after, tables) : undefined;
}

function toSortedKeys(ids: readonly string[], after: string, tables: Tables): string[] {
  const keyed = [...new Set(ids)].map(
    (id) => [tableKey(newestFirst(getRow(tables, 'ids', id)?.at ?? 0), id), id] as const,
  );
  return sortAfter(keyed, after).map(([key]) => key);
}

/** An event settles as `dead` or `partly` only with a dead letter. */
async function listEndedIds(state: string, tables: Tables): Promise<string[]> {
  if (state !== 'dead' && state !== 'partly') return [];
  return (await tables.range('dead')).flatMap(([key]) => key.split(KEY_SEPARATOR).slice(0, 1));
}

/** Every matching event has one of these facets. */
function listFacets({ repository, kind }: CandidateFilter, tables: Tables): string[] {
  const given = [repository ?? []].flat();
  const names =
    given.length > MAX_INDEXED_REPOSITORIES ? [] : given.flatMap((name) => [name, resolveKnownName(name, tables)]);
  // An owner's name matches the subjects of all its repositories, but is not indexed.
  if (names.length > 0 && names.every((name) => parseLeadingRepository(name) === name))
    return [...new Set(names.map(FACETS.repository))];
  return kind === undefined ? [] : [FACETS.kind(kind)];
}

/** Yields the keys of the events with any of the facets, merged with further keys, in order. */
async function* iterateIndex(facets: readonly string[], further: readonly string[], start: string, tables: Tables) {
  for (let after = start; ;) {
    const keys = new Set(further.filter((key) => compareKeys(key, after) > 0));
    for (const facet of facets) {
      const prefix = tableKey(facet, '');
      const rows = await tables.range('event_index', { prefix, after: prefix + after, limit: PAGE_SIZE });
      for (const [key] of rows) keys.add(key.slice(prefix.length));
    }
    const page = [...keys].sort(compareKeys).slice(0, PAGE_SIZE);
    yield* page;
    if (page.length < PAGE_SIZE) return;
    after = page.at(-1) ?? after;
  }
}
