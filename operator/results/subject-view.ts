import { isDecisionEvent } from '#agents/people/decisions.ts';
import { type FindingOverride, listFindingOverrides, listOverrides } from '#agents/review/overrides/overrides.ts';
import type { ReviewStateParts } from '#agents/review/queries/review-state.ts';
import { truncate } from '#lib/truncate.ts';
import type { SubjectFinding, SubjectView } from '#protocols/api/results.ts';
import type { TimelineEntry, TimelineTask } from '#protocols/api/timeline.ts';
import { describeLargestFiles } from '#protocols/display/explain-text.ts';
import { describeOfflineHolder } from '#protocols/display/offline-text.ts';
import { isUnfixed } from '#protocols/display/results-text.ts';
import { describeTeamwork } from '#protocols/display/specialist-text.ts';
import { MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { SEVERITIES } from '#protocols/events/event-constants.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { PeerId } from '#protocols/ids.ts';
import { sumCosts } from '#protocols/work/cost.ts';
import { formatCause, NOT_NEEDED } from '#protocols/work/incomplete.ts';
import type { OfflineHolder } from '#protocols/work/offline-holder.ts';
import type { Result } from '#protocols/work/result.ts';
import { parseProofEvent } from '#roles/policy/proof.ts';
import { isReply, parseReviewRetry } from '#roles/policy/review.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isCancelled } from '#roles/replica/queries/session-orders.ts';
import { loadSubjectEventIds } from '#roles/replica/queries/subject-events.ts';
import { type EventHistory, findLastFailure, findLastNode, type Task } from '#roles/replica/tables/event-history.ts';
import { resolveKnownSubject } from '#roles/replica/tables/repository-names.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { loadAskedTrees } from '../asking/tree.ts';
import { toEffectView } from '../events/explain-view.ts';
import { loadReviewView } from '../reviews/review-view.ts';
import type { CodeQuotes } from './code-quotes.ts';
import { mergeRepeats } from './findings.ts';
import { listHeadOverrides } from './head-overrides.ts';
import { loadSubjectLine } from './later-states.ts';
import { listReviews, withCurrentState } from './reviews.ts';
import type { SearchParts } from './search.ts';
import { describeTaskState, type EventSummary, listWaiting } from './summary.ts';

export interface SubjectViewParts extends SearchParts, ReviewStateParts {
  readonly quotes: CodeQuotes;
  readonly redact: Redact;
  nameOf(peer: PeerId): string;
  findOfflineHolder(task: Task): OfflineHolder | undefined;
}

interface SubjectQuery {
  readonly subject: string;
  readonly all?: boolean;
}

/** Limits the histories that are read for the timeline. Findings and cost come from the summaries of all events. */
export const MAX_STEPS = 500;
const MAX_TEXT_CHARS = 2_000;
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
  // A task of a hidden event may have asked a question, which has a cost. The newest event has the links.
  const needed = events.filter((summary, at) => at === 0 || isShown(summary) || summary.tasks.length > 0);
  const steps = await Promise.all(needed.slice(0, MAX_STEPS).map((summary) => loadStep(summary, parts)));
  // A question of a general has a subject of its own.
  const questions = steps.flatMap(({ entry }) => entry.tasks.flatMap(({ tree }) => tree?.children ?? []));
  const work = [...events, ...(await summaries.getAll(questions.map(({ eventId }) => eventId)))];
  const { tokens, nanoUsd, isUnpriced } = sumCosts(work.flatMap(({ cost }) => cost ?? []));
  // This org's credentials must not be used to read a repository that a partner names.
  const own = steps.some(({ event }) => event?.data.lentTo) ? [] : steps.flatMap(({ event }) => event ?? []);
  const findings = mergeRepeats(events.flatMap((each) => each.findings)).sort(compareFindings);
  const repository = own[0]?.repository;
  const overrides = listHeadOverrides(subject, tables);
  const expiredOverrides = listFindingOverrides(subject, tables)
    .filter((override) => !findings.some((finding) => showsOverride(finding, override)))
    .map(({ eventId: _, ...override }) => override);
  return {
    ...line,
    ...(lastKnownAt !== undefined && events.length === 0 && { type: 'pull-request', at: lastKnownAt }),
    ...(review && { review }),
    ...(overrides.length > 0 && { overrides }),
    ...(expiredOverrides.length > 0 && { expiredOverrides }),
    author: events.find(({ author }) => author)?.author,
    links: own.map(listLinks).find((links) => links.length > 0) ?? [],
    findings: repository ? await parts.quotes.attach(repository, findings) : findings,
    timeline: steps
      .filter(isShown)
      .map(({ entry }) => entry)
      .toReversed(),
    hidden: events.filter((summary) => !isShown(summary)).length,
    omitted: needed.length - steps.length,
    tokens,
    costUsd: nanoUsd / 1e9,
    isUnpriced,
    reviews: listReviews(work).map(({ durationMs: _, ...line }) => withCurrentState(line, review)),
  };
}

/** An override may name a finding by an alias, so its words identify it too. */
function showsOverride({ id, dismissal }: SubjectFinding, { remark, by, reason }: FindingOverride): boolean {
  return id === remark || (dismissal?.how === 'override' && dismissal.by === by && dismissal.reason === reason);
}

async function loadStep({ line: { eventId, at, kind, actor }, isRoutine }: EventSummary, parts: SubjectViewParts) {
  const history = await loadEventHistory(eventId, parts);
  const { event, tasks, effects = [] } = history;
  const trees = await loadAskedTrees(history, parts);
  const entry: TimelineEntry = {
    eventId,
    at,
    kind,
    ...describeOrigin(actor, event),
    text: event && quoteText(event, parts.redact),
    tasks: [
      ...tasks.map((task) => ({
        ...describeTask(task, parts),
        ...(isCancelled(eventId, task, parts.tables) && { state: 'cancelled' }),
        tree: trees.get(task.slot),
      })),
      ...describeWaiting(history),
    ],
    effects: [...tasks.flatMap((task) => task.effects), ...effects].map(toEffectView),
  };
  return { event, entry, isRoutine };
}

/** A retry or replay copies its event, but must not be attributed to the original actor again. */
function describeOrigin(actor: string, event: MeshEvent | undefined): Pick<TimelineEntry, 'actor' | 'label'> {
  if (event === undefined) return { actor };
  const retry = parseReviewRetry(event);
  if (retry !== undefined) return { actor: '', label: retry.number === 0 ? 'specialist requested' : 'review retried' };
  if (parseProofEvent(event) !== undefined) return { actor: '', label: 'proofs requested by reviews.prove' };
  if (event.id.startsWith('replay:')) return { actor: '', label: 'replayed' };
  const verdict = isDecisionEvent(event.id) ? event.data.facts?.verdict : undefined;
  if (verdict !== undefined) return { actor, label: `development ${verdict}` };
  // The developer answers the empty review around a reply, not the reply itself.
  if (isReply(event)) return { actor, label: 'reply in a thread' };
  const { alert } = event.data;
  return alert ? { actor: '', label: [alert.status, alert.summary].filter(Boolean).join(': ') } : { actor };
}

/** Returns what a person wrote. An echo would repeat an answer, and viewers may not read what partners sent. */
function quoteText(event: MeshEvent, redact: Redact): string | undefined {
  const { comment, review, question, lentTo, facts } = event.data;
  if (event.hops > 0 || event.actortype === 'bot' || event.id.startsWith('replay:') || lentTo !== undefined) return;
  const written = event.kind.endsWith('_commented') ? comment : event.kind === 'review_submitted' ? review : undefined;
  const reason = isDecisionEvent(event.id) ? facts?.reason : undefined;
  const text = String(question?.text ?? written?.body ?? reason ?? '').trim();
  // Masked first, because a part of a secret is not recognised.
  return text === '' ? undefined : truncate(redact(text), MAX_TEXT_CHARS);
}

function summarize(general: string, result: Result): string {
  const { summary, findings } = result.answer;
  const questions = hasTrait(general, 'refines-issues') ? findings.map(({ detail }) => `- ${detail}`) : [];
  const notes = [...describeTeamwork(result), ...describeLargestFiles(result), ...(result.caveats ?? [])];
  return [summary, ...questions, ...notes.map((text) => `- ${text}`)].join('\n');
}

function describeTask(task: Task, { nameOf, findOfflineHolder, runtime }: SubjectViewParts): TimelineTask {
  const { general, attempts, done, dead, superseded } = task;
  const peer = findLastNode(task);
  const incomplete = done?.result.incomplete;
  const offline = findOfflineHolder(task);
  const obstacle = offline ? describeOfflineHolder(offline, runtime.wall()) : findLastFailure(task)?.message;
  return {
    general,
    state: done?.result.passed === undefined ? describeTaskState(task) : NOT_NEEDED,
    node: peer && nameOf(peer),
    startedAt: attempts[0]?.startedAt,
    endedAt: (done ?? dead ?? superseded)?.at,
    ...(attempts.length > 1 && { attempts: attempts.length }),
    summary: done && summarize(general, done.result),
    problem: done
      ? incomplete && [formatCause(incomplete), incomplete.problem].filter(Boolean).join(': ')
      : (dead?.reason ?? obstacle),
  };
}

function describeWaiting(history: EventHistory): TimelineTask[] {
  return listWaiting(history).map(({ general, reason }) => ({ general, state: 'waiting', problem: reason }));
}

function listLinks({ data: { pullRequest, issue, alert } }: MeshEvent): SubjectView['links'] {
  const urls = { forge: (pullRequest ?? issue)?.url, graph: alert?.labels.url, runbook: alert?.labels.runbook };
  return Object.entries(urls).flatMap(([name, url = '']) => (/^https?:\/\//.test(url) ? [{ name, url }] : []));
}

function compareFindings(a: SubjectFinding, b: SubjectFinding): number {
  const isReproduced = ({ proof }: SubjectFinding) => proof?.result === 'reproduced';
  return (
    Number(isUnfixed(b)) - Number(isUnfixed(a)) ||
    Number(isReproduced(b)) - Number(isReproduced(a)) ||
    SEVERITIES.indexOf(b.severity) - SEVERITIES.indexOf(a.severity)
  );
}
