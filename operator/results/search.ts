import type { EventLine, SearchQuery } from '#protocols/api/operator.ts';
import type { Page } from '#protocols/api/page.ts';
import { countBySeverity, isRefuted } from '#protocols/display/results-text.ts';
import { createNameMatcher, parseSearch } from '#protocols/display/search.ts';
import type { Severity } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { isListedAsKind } from '#protocols/work/thread-command.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import {
  createRepositoryMatcher,
  type RepositoryFilter,
  resolveKnownSubject,
} from '#roles/replica/tables/repository-names.ts';
import { findKeyOfEvent } from '../events/list.ts';
import { NameResolver } from '../names/name-resolver.ts';
import { paginate } from '../paging.ts';
import { withCancellations } from './later-states.ts';
import type { Summaries } from './summaries.ts';
import { type EventSummary, toSortKey } from './summary.ts';

export interface SearchParts extends EventHistoryParts {
  readonly summaries: Summaries;
}

type EventFilter = Omit<SearchQuery, 'limit' | 'repository'> & { readonly repository?: RepositoryFilter };

/** Other queries are plain lists, which hide nothing and read less. */
export function isSearch({ search, person, severity, since, until, all }: SearchQuery): boolean {
  return [search, person, severity, since, until, all].some((field) => field !== undefined);
}

export function searchEvents(query: SearchQuery, parts: SearchParts): Promise<Page<EventLine>> {
  return paginate('events', query, async function* (after) {
    const filter = { ...query, repository: await new NameResolver(parts.tables).expandRepository(query.repository) };
    for await (const summary of iterateMatches(filter, after || findKeyOfEvent(query.before, parts.tables), parts))
      yield [toSortKey(summary), toLineWithOutcomes(withCancellations(summary, parts.tables))] as const;
  });
}

function toLineWithOutcomes({ line, findings }: EventSummary): EventLine {
  const { fixed, resolved } = Object.groupBy(findings, ({ state }) => state);
  return {
    ...line,
    ...(fixed && { fixed: countBySeverity(fixed) }),
    ...(resolved && { resolved: countBySeverity(resolved) }),
  };
}

export async function* iterateMatches(
  query: EventFilter,
  after: string,
  parts: SearchParts,
): AsyncGenerator<EventSummary> {
  const { kind, state, subject, repository, since, until, severity, search } = query;
  const matches = createMatcher(query, parts);
  // Every event with a severity counts for a figure.
  const isCountedOnly = severity !== undefined && search === undefined && subject === undefined;
  for await (const batch of parts.summaries.scan({
    kind,
    state,
    subject,
    repository,
    since,
    until,
    after,
    isCountedOnly,
  }))
    yield* batch.filter(matches);
}

/** Undefined if the search names no person. */
export function createPersonMatcher({ person }: EventFilter): ((login?: string) => boolean) | undefined {
  if (person === undefined) return undefined;
  const matches = createNameMatcher(person.trim().replace(/^@/, ''));
  // Few people cause many events.
  const known = new Map<string, boolean>();
  return (login) => login !== undefined && known.getOrInsertComputed(login, matches);
}

function createMatcher(query: EventFilter, { tables, summaries }: SearchParts): (summary: EventSummary) => boolean {
  const { kind, state, repository, severity, until, all } = query;
  const [terms, isPerson] = [parseSearch(query.search), createPersonMatcher(query)];
  const subject = query.subject === undefined ? undefined : resolveKnownSubject(query.subject, tables);
  const isInRepository = createRepositoryMatcher(repository, tables);
  return (summary) => {
    const { line, author } = summary;
    return (
      // Filtering by kind also shows routine events.
      (kind === undefined ? all === true || !summary.isRoutine : isListedAsKind(line, kind)) &&
      (until === undefined || line.at < until) &&
      (state === undefined || line.state === state) &&
      (subject === undefined || line.subject === subject) &&
      (isPerson === undefined || isPerson(line.actor) || isPerson(author)) &&
      (severity === undefined || reachesSeverity(summary, severity)) &&
      isInRepository(line) &&
      summaries.findTerms(summary.text, [line.kind], terms, terms.length).length === terms.length
    );
  };
}

function reachesSeverity({ line, findings }: EventSummary, least: Severity): boolean {
  if (line.severity !== undefined && isAtLeast(line.severity, least)) return true;
  return findings.some((each) => !isRefuted(each) && isAtLeast(each.severity, least));
}
