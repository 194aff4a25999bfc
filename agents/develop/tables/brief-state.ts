import { hasTrait } from '#protocols/generals.ts';
import type { EventId } from '#protocols/ids.ts';
import { isWaiverEvent } from '#protocols/work/waiver.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { IssueText } from '#roles/replica/queries/proposals.ts';
import { getVerdict } from '#roles/replica/queries/proposals.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { developmentKey } from './developments.ts';
import { withNumber } from './issue-plan.ts';
import { countDevelopments, loadDevelopmentState, loadPullState } from './rounds.ts';

export interface BriefState {
  /** closed: the issue, or its draft without a merge. */
  readonly is: 'pending' | 'denied' | 'building' | 'draft' | 'merged' | 'closed' | 'failed';
  readonly pull?: number;
  readonly reason?: string;
  /** A waiver started the build, and no person has approved the text. */
  readonly isWaived?: boolean;
  /** The events that started the builds of the text. */
  readonly eventIds: readonly EventId[];
}

type Outcome = Pick<BriefState, 'is' | 'pull' | 'reason'>;

/** Returns what became of a text of a brief, by default the current one. It is pending until it has been replicated. */
export async function loadBriefState(subject: string, parts: EventHistoryParts, hash?: string): Promise<BriefState> {
  const { tables } = parts;
  const { textHash: current = '', status = 'ready_for_dev' } = getConversation(subject, tables) ?? {};
  const textHash = hash ?? current;
  const text = { subject, textHash };
  const eventIds = Array.from(
    { length: countDevelopments(text, tables) },
    (_, round) => getRow(tables, 'developments', developmentKey(subject, textHash, round))?.eventId ?? [],
  ).flat();
  const approval = getRow(tables, 'approvals', tableKey(subject, textHash));
  const isWaived = approval === undefined && isWaiverEvent(eventIds[0]);
  const latest = eventIds.at(-1);
  const outcome = latest && (await loadOutcome(text, latest, parts));
  const built = outcome && { ...outcome, ...(isWaived && outcome.is !== 'pending' && { isWaived }), eventIds };
  if (built?.is === 'draft' || built?.is === 'merged') return built;
  if (status !== 'ready_for_dev') return built?.is === 'closed' ? built : { is: 'closed', eventIds };
  if (approval?.verdict === 'denied') return { is: 'denied', reason: approval.reason, eventIds };
  if (approval !== undefined && (approval.round ?? 0) >= eventIds.length)
    return { is: 'building', reason: 'approved, but not started yet', eventIds };
  return built !== undefined && (approval !== undefined || isWaived) ? built : { is: 'pending', eventIds };
}

async function loadOutcome(text: IssueText, eventId: EventId, parts: EventHistoryParts): Promise<Outcome> {
  const { tables } = parts;
  const development = await loadDevelopmentState(text, parts);
  if (development.is === 'building') return { is: 'building' };
  if (development.is === 'proposed') return { is: 'draft', pull: development.pull };
  if (development.is === 'unattended') return { is: 'failed', reason: 'no route leads to the developer general' };
  const { tasks } = await loadEventHistory(eventId, parts);
  const { dead, done } = tasks.find(({ general }) => hasTrait(general, 'develops')) ?? {};
  const reason = done?.result.answer.summary ?? dead?.reason;
  if (done === undefined ? dead !== undefined : done.result.incomplete?.state === 'not-done')
    return { is: 'failed', reason };
  const [generation] = (await rangeRows(tables, 'developed_pulls'))
    .filter(([, { subject, textHash }]) => subject === text.subject && textHash === text.textHash)
    .flatMap(([id]) => getRow(tables, 'code_generations', id) ?? [])
    .sort((a, b) => b.created_at - a.created_at);
  if (typeof generation?.pr_number !== 'number')
    return { is: generation === undefined && getVerdict(text, tables) === undefined ? 'pending' : 'failed', reason };
  const pull = generation.pr_number;
  const state = await loadPullState(withNumber(text.subject, pull), generation, parts);
  return { is: state === 'open' ? 'draft' : state, pull };
}
