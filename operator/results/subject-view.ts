import { type FindingOverride, listFindingOverrides, listOverrides } from '#agents/review/overrides/overrides.ts';
import type { SubjectFinding, SubjectView } from '#protocols/api/results.ts';
import { isUnfixed } from '#protocols/display/results-text.ts';
import { MeshError } from '#protocols/errors.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { loadSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import { resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import { loadReviewView } from '../reviews/review-view.ts';
import type { CodeQuotes } from './code-quotes.ts';
import { mergeRepeats } from './findings.ts';
import { listHeadOverrides } from './head-overrides.ts';
import { loadSubjectLine } from './later-states.ts';
import { listReviews, withCurrentState } from './reviews.ts';
import { loadSubjectCost } from './subject-cost.ts';
import type { EventSummary } from './summary.ts';
import { listLinks, loadTimeline, type TimelineParts } from './timeline.ts';

export interface SubjectViewParts extends TimelineParts {
  readonly quotes: CodeQuotes;
}

interface SubjectQuery {
  readonly subject: string;
  readonly all?: boolean;
}

const FIX =
  'Check the repository and the number (acme/app#7), or search with `mindmesh events --search WORDS`. Events expire after node.retention (default: 7 days). If the pull request is older than the repository’s connection, comment `/mindmesh review` on it.';

/** @throws MeshError `not-found` */
export async function loadSubjectView(query: SubjectQuery, parts: SubjectViewParts): Promise<SubjectView> {
  const { tables, summaries } = parts;
  const subject = resolveKnownSubject(query.subject, tables);
  const events = await summaries.getAll(await loadSubjectEventIds(subject, tables));
  // The state and the overrides of a pull request outlive its events.
  const review = await loadReviewView(subject, parts);
  const lastKnownAt = review?.since ?? listOverrides(subject, tables).at(-1)?.at;
  const line = await loadSubjectLine(subject, events, parts);
  if (events.length === 0 && lastKnownAt === undefined && line.status === undefined)
    throw new MeshError('not-found', { what: 'event about', id: query.subject }, { fix: FIX });

  const isShown = ({ isRoutine }: Pick<EventSummary, 'isRoutine'>) => query.all === true || !isRoutine;
  const { timeline, omitted, read, work } = await loadTimeline(events, isShown, parts);
  // This org's credentials must not be used to read a repository that a partner names.
  const own = read.some(({ data }) => data.lentTo) ? [] : read;
  const findings = mergeRepeats(events.flatMap((each) => each.findings)).sort(compareFindings);
  const repository = own[0]?.repository;
  const overrides = listHeadOverrides(subject, tables);
  const expiredOverrides = listFindingOverrides(subject, tables)
    .filter((override) => !findings.some((finding) => showsOverride(finding, override)))
    .map(({ eventId: _, ...override }) => override);
  const hasExpired = lastKnownAt !== undefined && events.length === 0;
  const isPullRequest = hasExpired || line.type === 'pull-request';
  const cost = await loadSubjectCost({ subject, isPullRequest, work, read: own, now: parts.runtime.wall() }, tables);
  return {
    ...line,
    ...(hasExpired && { type: 'pull-request', at: lastKnownAt }),
    ...(review && { review }),
    ...(overrides.length > 0 && { overrides }),
    ...(expiredOverrides.length > 0 && { expiredOverrides }),
    author: events.find(({ author }) => author)?.author,
    links: own.map(listLinks).find((links) => links.length > 0) ?? [],
    findings: repository ? await parts.quotes.attach(repository, findings) : findings,
    timeline,
    hidden: events.filter((summary) => !isShown(summary)).length,
    omitted,
    tokens: cost.tokens,
    costUsd: cost.nanoUsd / 1e9,
    isUnpriced: cost.isUnpriced,
    costSince: cost.since,
    reviews: listReviews(work).map(({ durationMs: _, ...line }) => withCurrentState(line, review)),
  };
}

/** An override may name a finding by an alias, so its words identify it too. */
function showsOverride({ id, dismissal }: SubjectFinding, { remark, by, reason }: FindingOverride): boolean {
  return id === remark || (dismissal?.how === 'override' && dismissal.by === by && dismissal.reason === reason);
}

function compareFindings(a: SubjectFinding, b: SubjectFinding): number {
  const isReproduced = ({ proof }: SubjectFinding) => proof?.result === 'reproduced';
  return (
    Number(isUnfixed(b)) - Number(isUnfixed(a)) ||
    Number(isReproduced(b)) - Number(isReproduced(a)) ||
    SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity)
  );
}
