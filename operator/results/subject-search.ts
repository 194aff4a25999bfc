import { findIncidentId } from '#agents/investigate/incidents/members.ts';
import { loadReviewState, type ReviewStateParts } from '#agents/review/queries/review-state.ts';
import type { Page } from '#protocols/api/page.ts';
import type { SubjectLine, SubjectsQuery } from '#protocols/api/results.ts';
import { parseSearch, type Term } from '#protocols/display/search.ts';
import type { Severity } from '#protocols/events/event.ts';
import { isAtLeast, SEVERITIES } from '#protocols/events/event-constants.ts';
import type { EventId } from '#protocols/ids.ts';
import { isQuestionSubject } from '#protocols/work/question.ts';
import {
  createRepositoryMatcher,
  type RepositoryFilter,
  resolveKnownSubject,
} from '#roles/replica/tables/repository-names.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { NameResolver } from '../names/name-resolver.ts';
import { paginate } from '../paging.ts';
import { isForgotten, type ListedLine, withCampaignState, withReportState } from './later-states.ts';
import { createPersonMatcher, iterateMatches, type SearchParts } from './search.ts';

export type SubjectSearchParts = SearchParts & ReviewStateParts;

/** Lists subjects by the time of their line, newest first. Each filter applies to the subject as a whole. */
export function searchSubjects(query: SubjectsQuery, parts: SubjectSearchParts): Promise<Page<SubjectLine>> {
  const { severity, unfixed, dismissed, status, review, incidents } = query;
  const list = severity !== undefined || unfixed || dismissed || status === 'firing' ? 'severe' : 'all';
  return paginate('subjects', query, async function* (after) {
    const filter = { ...query, repository: await new NameResolver(parts.tables).expandRepository(query.repository) };
    const filters = [matchLine(filter, parts), await matchTerms(filter, parts), await matchEvent(filter, parts)];
    for await (const batch of parts.summaries.lines.scan(list, after)) {
      for (const stored of batch) {
        const listed = withReportState(stored, parts);
        const { key, line, campaignTask } = listed;
        if (isForgotten(listed) || !filters.every((matches) => matches(listed))) continue;
        if (review !== undefined && !(await isInReviewState(line.subject, review, parts))) continue;
        if (await belongsToIncident(line.subject, parts)) {
          if (incidents !== false) yield [key, { ...line, isOfIncident: true }] as const;
        } else yield [key, campaignTask === undefined ? line : await withCampaignState(listed, parts)] as const;
      }
    }
  });
}

type SubjectFilter = Omit<SubjectsQuery, 'repository'> & { readonly repository: RepositoryFilter };
type Filter = (listed: ListedLine) => boolean;

async function belongsToIncident(subject: string, parts: SubjectSearchParts): Promise<boolean> {
  if (isQuestionSubject(subject)) return (await findIncidentId(subject as EventId, parts)) !== undefined;
  return getRow(parts.tables, 'alert_groups', subject) !== undefined;
}

async function isInReviewState(subject: string, state: string, parts: ReviewStateParts): Promise<boolean> {
  return (
    getRow(parts.tables, 'open_pulls', subject) === true && (await loadReviewState(subject, parts))?.state === state
  );
}

function matchLine(query: SubjectFilter, { tables }: SearchParts): Filter {
  const { type, repository, severity, unfixed, dismissed } = query;
  const statuses = query.status?.split(',');
  const subject = query.subject === undefined ? undefined : resolveKnownSubject(query.subject, tables);
  const isInRepository = createRepositoryMatcher(repository, tables);
  const showsRoutine = hasRoutine(query);
  const reaches = (found: Severity | undefined) => found !== undefined && isAtLeast(found, severity ?? found);
  const wanted = SEVERITIES.filter(reaches);
  return ({ line, isRoutine, standing, repositories }) =>
    (showsRoutine || !isRoutine || line.status === 'firing') &&
    (type === undefined || line.type === type) &&
    (statuses === undefined || statuses.includes(line.status ?? '')) &&
    (subject === undefined || line.subject === subject) &&
    (!unfixed || wanted.some((each) => line.findings[each]) || reaches(line.unknownUpTo)) &&
    (!dismissed || line.dismissed?.some((each) => reaches(each.severity)) === true) &&
    (severity === undefined || unfixed || dismissed || reaches(standing) || reaches(line.unknownUpTo)) &&
    (repository === undefined ||
      ['', ...repositories].some((each) => isInRepository({ repository: each, subject: line.subject })));
}

function hasRoutine({ all, kind, review }: SubjectFilter): boolean {
  return all === true || kind !== undefined || review !== undefined;
}

/** The person and each of the words may be in another event, or in the line itself. */
async function matchTerms(query: SubjectFilter, parts: SearchParts): Promise<Filter> {
  const [terms, isPerson] = [parseSearch(query.search), createPersonMatcher(query)];
  if (terms.length === 0 && isPerson === undefined) return () => true;
  const [withPerson, missing] = [new Set<string>(), new Map<string, readonly Term[]>()];
  const listMissing = (subject: string, text: string, kinds: readonly string[]) => {
    const before = missing.get(subject) ?? terms;
    const found = parts.summaries.findTerms(text, kinds, before);
    return found.length === 0 ? before : before.filter((term) => !found.includes(term));
  };
  const scope = { subject: query.subject, repository: query.repository, all: hasRoutine(query) };
  for await (const { line, text } of iterateMatches(scope, '', parts)) {
    if (isPerson?.(line.actor)) withPerson.add(line.subject);
    const rest = listMissing(line.subject, text, [line.kind]);
    if (rest !== terms) missing.set(line.subject, rest);
  }
  return ({ line: { subject, title, author } }) =>
    (isPerson === undefined || withPerson.has(subject) || isPerson(author)) &&
    listMissing(subject, `${subject}\n${title}`, []).length === 0;
}

/** Kind, state and time describe one event, which the subject must have. */
async function matchEvent(query: SubjectFilter, parts: SearchParts): Promise<Filter> {
  const { kind, state, since, until, subject, repository } = query;
  if ((kind ?? state ?? since ?? until) === undefined) return () => true;
  const subjects = new Set<string>();
  const filter = { kind, state, since, until, subject, repository, all: hasRoutine(query) };
  for await (const { line } of iterateMatches(filter, '', parts)) subjects.add(line.subject);
  return ({ line }) => subjects.has(line.subject);
}
