import { isDecisionEvent } from '#agents/people/decisions.ts';
import type { ReviewStateParts } from '#agents/review/queries/review-state.ts';
import { truncate } from '#lib/truncate.ts';
import type { SubjectView } from '#protocols/api/results.ts';
import type { TimelineEntry, TimelineTask } from '#protocols/api/timeline.ts';
import { formatCommand } from '#protocols/display/event-text.ts';
import { describeLargestFiles } from '#protocols/display/explain-text.ts';
import { describeOfflineHolder } from '#protocols/display/offline-text.ts';
import { describeTeamwork } from '#protocols/display/specialist-text.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { PeerId } from '#protocols/ids.ts';
import { isMonitoringAlert } from '#protocols/node-tools.ts';
import { sumCosts } from '#protocols/work/cost.ts';
import { formatCause, NOT_NEEDED } from '#protocols/work/incomplete.ts';
import type { OfflineHolder } from '#protocols/work/offline-holder.ts';
import { getNotAsked } from '#protocols/work/question.ts';
import type { Result } from '#protocols/work/result.ts';
import { parseProofEvent } from '#roles/policy/proof.ts';
import { isReply, parseReviewRetry } from '#roles/policy/review.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { isCancelled } from '#roles/replica/queries/session-orders.ts';
import { type EventHistory, findLastFailure, findLastNode, type Task } from '#roles/replica/tables/event-history.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { loadAskedTrees } from '../asking/tree.ts';
import { toEffectView } from '../events/explain-view.ts';
import type { SearchParts } from './search.ts';
import { describeTaskState, type EventSummary, listWaiting } from './summary.ts';

export interface TimelineParts extends SearchParts, ReviewStateParts {
  readonly redact: Redact;
  nameOf(peer: PeerId): string;
  findOfflineHolder(task: Task): OfflineHolder | undefined;
}

/** Limits the histories that are read. The cost comes from the summaries of all events. */
export const MAX_STEPS = 500;
const MAX_TEXT_CHARS = 2_000;

/**
 * Returns the timeline of some events, and their cost with that of the generals that their tasks have asked.
 * @param events newest first
 */
export async function loadTimeline(
  events: readonly EventSummary[],
  isShown: (event: Pick<EventSummary, 'isRoutine'>) => boolean,
  parts: TimelineParts,
) {
  // A task of a hidden event may have asked a question, which has a cost. The newest event has the links.
  const needed = events.filter((summary, at) => at === 0 || isShown(summary) || summary.tasks.length > 0);
  const steps = await Promise.all(needed.slice(0, MAX_STEPS).map((summary) => loadStep(summary, parts)));
  // A question of a general has a subject of its own.
  const questions = steps.flatMap(({ entry }) => entry.tasks.flatMap(({ tree }) => tree?.children ?? []));
  const work = [...events, ...(await parts.summaries.getAll(questions.map(({ eventId }) => eventId)))];
  return {
    timeline: steps
      .filter(isShown)
      .map(({ entry }) => entry)
      .toReversed(),
    omitted: needed.length - steps.length,
    read: steps.flatMap(({ event }) => event ?? []),
    work,
    cost: sumCosts(work.flatMap(({ cost }) => cost ?? [])),
  };
}

async function loadStep({ line: { eventId, at, kind, actor }, isRoutine }: EventSummary, parts: TimelineParts) {
  const history = await loadEventHistory(eventId, parts);
  const { event, tasks, effects = [] } = history;
  const trees = await loadAskedTrees(history, parts);
  const entry: TimelineEntry = {
    eventId,
    at,
    kind,
    ...describeOrigin(actor, history),
    text: event && history.command === undefined ? quoteText(event, parts.redact) : undefined,
    notAsked: getNotAsked(event?.data.question),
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
function describeOrigin(actor: string, { event, command }: EventHistory): Pick<TimelineEntry, 'actor' | 'label'> {
  if (command !== undefined) return { actor: command.by, label: formatCommand(command.name) };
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
  if (alert === undefined) return { actor };
  // The timeline of an incident has alerts of several names.
  const name = isMonitoringAlert(event) ? `${alert.name} ` : '';
  return { actor: '', label: [name + alert.status, alert.summary].filter(Boolean).join(': ').trim() };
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

function describeTask(task: Task, { nameOf, findOfflineHolder, runtime }: TimelineParts): TimelineTask {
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

export function listLinks({ data: { pullRequest, issue, alert } }: MeshEvent): SubjectView['links'] {
  const urls = { forge: (pullRequest ?? issue)?.url, graph: alert?.labels.url, runbook: alert?.labels.runbook };
  return Object.entries(urls).flatMap(([name, url = '']) => (/^https?:\/\//.test(url) ? [{ name, url }] : []));
}
