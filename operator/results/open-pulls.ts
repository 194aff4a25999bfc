import { loadReviewState, type ReviewStateParts } from '#agents/review/queries/review-state.ts';
import type { Page } from '#protocols/api/page.ts';
import type { SubjectLine, SubjectsQuery } from '#protocols/api/results.ts';
import { parseSubjectSuffix } from '#protocols/repositories/subject-name.ts';
import { newestFirst, tableKey } from '#roles/ports/store/tables.ts';
import { loadSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import { resolveKnownName } from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { paginate, sortAfter } from '../paging.ts';
import { loadSubjectLine } from './later-states.ts';
import { createMatcher, matchesSubject, type SearchParts } from './search.ts';

/**
 * Lists the open pull requests whose review is in a state, the last changed first. A search of events would miss those
 * that have outlived their events.
 */
export function searchOpenPulls(
  query: SubjectsQuery,
  parts: SearchParts & ReviewStateParts,
): Promise<Page<SubjectLine>> {
  const { tables, summaries } = parts;
  const prefix = query.repository === undefined ? '' : resolveKnownName(query.repository, tables);
  const matchesEvent = createMatcher({ ...query, repository: undefined, all: true }, parts);
  return paginate('pulls', query, async function* (after) {
    const pulls = (await tables.range('open_pulls', { prefix })).flatMap(([subject]) => {
      if (prefix !== '' && parseSubjectSuffix(subject, prefix) === undefined) return [];
      const pull = getRow(tables, 'pulls', subject);
      return pull === undefined ? [] : [[tableKey(newestFirst(pull.at), subject), { subject, ...pull }] as const];
    });
    for (const [key, { subject, at, isDraft }] of sortAfter(pulls, after)) {
      if ((await loadReviewState(subject, parts))?.state !== query.review) continue;
      const events = await summaries.getAll(await loadSubjectEventIds(subject, tables));
      const found = await loadSubjectLine(subject, events, parts);
      const status = isDraft ? 'draft' : 'open';
      const line: SubjectLine = { ...found, type: 'pull-request', status, at: Math.max(found.at, at) };
      const hasMatch = events.some((event) => event.line.at >= (query.since ?? 0) && matchesEvent(event));
      if ((hasMatch || !filtersEvents(query)) && matchesSubject(line, query)) yield [key, line] as const;
    }
  });
}

function filtersEvents(query: SubjectsQuery): boolean {
  const { search, person, severity, since, until, kind, state, subject, type = 'pull-request' } = query;
  const fields = [search, person, severity, since, until, kind, state, subject];
  return type !== 'pull-request' || fields.some((field) => field !== undefined);
}
