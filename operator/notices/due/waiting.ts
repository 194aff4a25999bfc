import * as z from 'zod';
import { isWritten } from '#agents/automate/campaigns/row.ts';
import { describeWantedApproval, findDecision } from '#agents/develop/tables/approval-decision.ts';
import { loadBriefState } from '#agents/develop/tables/brief-state.ts';
import { sharedKey } from '#protocols/effects/effects.ts';
import type { Notice } from '#protocols/effects/notice.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest, type EventId } from '#protocols/ids.ts';
import { parseBrief } from '#protocols/work/proposal.ts';
import type { QuestionThread } from '#protocols/work/question.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { loadFacts } from '#roles/replica/queries/event-histories.ts';
import { isWaivedBy } from '#roles/replica/queries/proposals.ts';
import { filterByType, type Task } from '#roles/replica/tables/event-history.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import type { Message, MessageScope } from '../message.ts';
import { buildApprovalNotice, buildQuestionsNotice, buildThreadApprovalNotice } from '../messages/waiting-notice.ts';

const QuestionsSchema = z.object({ questions: z.array(z.string()) });

/** Returns a message for each pending approval and unanswered question of an event. */
export async function listOpenRequests(
  event: MeshEvent,
  tasks: readonly Task[],
  scope: MessageScope,
): Promise<readonly Message[]> {
  const briefs = await Array.fromAsync(tasks, (task) => listBriefRequests(event, task, scope));
  return [...(await listAskedApprovals(event, scope)), ...listIssueRequests(event, scope), ...briefs.flat()];
}

export async function listAskedApprovals(event: MeshEvent, scope: MessageScope): Promise<readonly Message[]> {
  return (await loadPendingApprovals(event.id, scope)).map(({ general, what, textHash }) =>
    toMessage(event, ['approval', textHash], buildApprovalNotice(event, `${general}: ${what}`), scope),
  );
}

/** Returns a reply for each approval that a question waits for, also through the questions that its generals ask. */
export async function listThreadApprovals(
  eventId: EventId,
  thread: QuestionThread,
  scope: MessageScope,
): Promise<readonly Message[]> {
  const { channel, tables } = scope;
  if (thread.entry !== channel.id || getRow(tables, 'open', eventId) === undefined) return [];
  const ids = new Set([eventId]);
  for (const id of ids)
    for (const { record } of filterByType(await loadFacts(id, scope, { types: ['asked'] }), 'asked'))
      ids.add(record.child);
  const pending = await Array.fromAsync(ids, (id) => loadPendingApprovals(id, scope));
  return pending.flat().map(({ general, what, subject, textHash }) => ({
    eventId,
    name: `${channel.name} approval ${computeDigest([textHash], 20)}`,
    notice: buildThreadApprovalNotice(subject, `${general}: ${what}`),
    target: { channel: thread.channel, thread: thread.root },
  }));
}

async function loadPendingApprovals(
  eventId: EventId,
  { tables, since }: MessageScope,
): Promise<Row<'approvals_asked'>[]> {
  if (getRow(tables, 'open', eventId) === undefined) return [];
  const rows = await rangeRows(tables, 'approvals_asked', { prefix: tableKey(eventId, '') });
  return rows.map(([, row]) => row).filter((row) => row.at >= since && findDecision(row, {}, tables) === undefined);
}

function listIssueRequests(event: MeshEvent, scope: MessageScope): readonly Message[] {
  const { tables, since, needsApproval } = scope;
  const conversation = getConversation(event.subject, tables);
  if (conversation?.eventId !== event.id || conversation.updated_at < since) return [];
  const { status, textHash, code = '', analysis, repo_full_name: repository, issue_number: number } = conversation;
  if (status === 'needs_clarification') {
    // Absent in a record that only restores the state, and asks nothing new.
    const questions = QuestionsSchema.safeParse(analysis).data?.questions ?? [];
    if (questions.length === 0) return [];
    return [toMessage(event, ['questions', ...questions], buildQuestionsNotice(event, questions), scope)];
  }
  if (status !== 'ready_for_dev' || !(needsApproval(repository) || parseBrief(conversation))) return [];
  const wanted = describeWantedApproval(conversation);
  if (findDecision({ subject: event.subject, textHash }, wanted, tables) !== undefined) return [];
  const notice = buildApprovalNotice(event, `development of issue #${number}`, true);
  // A brief is one request with or without its code, which `listBriefRequests` does not know.
  const version = parseBrief(conversation) ? '' : code;
  return [toMessage(event, ['development', textHash, version, String(wanted.round ?? 0)], notice, scope)];
}

/** A brief is an issue other than the event's subject, and requires approval unless a node waives it. */
async function listBriefRequests(
  event: MeshEvent,
  { general, done }: Task,
  scope: MessageScope,
): Promise<readonly Message[]> {
  const proposal = done !== undefined && done.at >= scope.since ? done.result.proposal : undefined;
  if (proposal?.output !== 'pull-request' || !isWritten(proposal)) return [];
  if ((await loadBriefState(proposal.subject, scope)).is !== 'pending') return [];
  for (const { live, presence } of scope.roster.members())
    if (live && (await isWaivedBy(presence.card, proposal, scope.tables))) return [];
  const { subject, textHash, url } = proposal;
  const issue = { ...event, subject };
  const notice = { ...buildApprovalNotice(issue, `a change that the automation ${general} proposes`, true), url };
  return [toMessage(issue, ['development', textHash, '', '0'], notice, scope)];
}

/** @param request the values that identify the request. Several events of a subject may lead to the same one. */
function toMessage(event: MeshEvent, request: readonly string[], notice: Notice, { channel }: MessageScope): Message {
  const name = `${channel.name} waiting ${computeDigest(request, 20)}`;
  return { eventId: event.id, name, key: sharedKey(event.subject, name), notice };
}
