import type { EventLine, SearchQuery } from '#protocols/api/operator.ts';
import type { Page } from '#protocols/api/page.ts';
import type { SubjectFinding, SubjectLine, SubjectsQuery } from '#protocols/api/results.ts';
import { countBySeverity, isRefuted, isUnfixed, listSeverityCounts } from '#protocols/display/results-text.ts';
import type { Severity } from '#protocols/events/event.ts';
import { isAtLeast } from '#protocols/events/event-constants.ts';
import { parseSubjectSuffix } from '#protocols/repositories/subject-name.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import { resolveKnownName, resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import { findKeyOfEvent } from '../events/list.ts';
import { paginate } from '../paging.ts';
import { loadSubjectLine, withCancellations } from './later-states.ts';
import type { Summaries } from './summaries.ts';
import { type EventSummary, toSortKey } from './summary.ts';

export interface SearchParts extends EventHistoryParts {
  readonly summaries: Summaries;
}

/** Other queries are plain lists, which hide nothing and read less. */
export function isSearch({ search, person, severity, since, until, all }: SearchQuery): boolean {
  return [search, person, severity, since, until, all].some((field) => field !== undefined);
}

export function searchEvents(query: SearchQuery, parts: SearchParts): Promise<Page<EventLine>> {
  return paginate('events', query, async function* (after) {
    for await (const summary of iterateMatches(query, after || findKeyOfEvent(query.before, parts.tables), parts))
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

export function searchSubjects(query: SubjectsQuery, parts: SearchParts): Promise<Page<SubjectLine>> {
  return paginate('subjects', query, async function* (after) {
    const seen = new Set<string>();
    // From the start, to know which subjects the earlier pages had.
    for await (const summary of iterateMatches(query, '', parts)) {
      const { subject, eventId } = summary.line;
      if (seen.has(subject)) continue;
      seen.add(subject);
      const key = toSortKey(summary);
      if (key <= after) continue;
      // All events, because an open finding may be in the oldest.
      const ids = await loadDecidedEventIds(subject, parts.tables, Number.POSITIVE_INFINITY);
      const line = await loadSubjectLine(subject, await parts.summaries.getAll([eventId, ...ids]), parts);
      if (matchesSubject(line, query)) yield [key, line] as const;
    }
  });
}

/** Applies the filters that depend on more than one event. */
export function matchesSubject(line: SubjectLine, { status, unfixed, dismissed, severity }: SubjectsQuery): boolean {
  if (status !== undefined && line.status !== status) return false;
  if (dismissed && !line.dismissed?.some((each) => isAtLeast(each.severity, severity ?? each.severity))) return false;
  return unfixed !== true || listSeverityCounts(line.findings).some(([each]) => isAtLeast(each, severity ?? each));
}

async function* iterateMatches(query: SubjectsQuery, after: string, parts: SearchParts): AsyncGenerator<EventSummary> {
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

export function createMatcher(
  query: SubjectsQuery,
  { tables, summaries }: SearchParts,
): (summary: EventSummary) => boolean {
  const { kind, state, type, repository, severity, until, all } = query;
  const words = query.search?.toLowerCase().match(/\S+/g) ?? [];
  const person = query.person?.replace(/^@/, '').toLowerCase();
  const subject = query.subject === undefined ? undefined : resolveKnownSubject(query.subject, tables);
  const knownName = repository === undefined ? '' : resolveKnownName(repository, tables);
  return (summary) => {
    const { line, author } = summary;
    return (
      // Filtering by kind also shows routine events.
      (kind === undefined ? all === true || !summary.isRoutine : line.kind === kind) &&
      (until === undefined || line.at < until) &&
      (state === undefined || line.state === state) &&
      (type === undefined || summary.type === type) &&
      (subject === undefined || line.subject === subject) &&
      (person === undefined || line.actor.toLowerCase() === person || author?.toLowerCase() === person) &&
      (severity === undefined || reachesSeverity(summary, severity, query)) &&
      (repository === undefined ||
        line.repository.toLowerCase() === repository.toLowerCase() ||
        parseSubjectSuffix(line.subject, knownName) !== undefined) &&
      summaries.hasWords(summary, words)
    );
  };
}

/** With `unfixed` or `dismissed`, other findings do not count, so that their subjects need not be read. */
function reachesSeverity(
  { line, findings }: EventSummary,
  least: Severity,
  { unfixed, dismissed }: SubjectsQuery,
): boolean {
  if (line.severity !== undefined && isAtLeast(line.severity, least)) return true;
  const counts = (finding: SubjectFinding) =>
    dismissed ? ['resolved', 'withdrawn'].includes(finding.state) : unfixed ? isUnfixed(finding) : !isRefuted(finding);
  return findings.some((each) => counts(each) && isAtLeast(each.severity, least));
}
