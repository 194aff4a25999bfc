import { truncate } from '#lib/truncate.ts';
import type { CampaignRow } from '#protocols/api/campaign.ts';
import { CAMPAIGN_SKIPS } from '#protocols/display/campaign-rules.ts';
import { getAnswerer } from '#protocols/work/answerer.ts';
import { sumCosts } from '#protocols/work/cost.ts';
import { formatCause } from '#protocols/work/incomplete.ts';
import { REPOSITORY_PAUSED } from '#protocols/work/pause.ts';
import type { ProposalNote } from '#protocols/work/proposal.ts';
import type { Result } from '#protocols/work/result.ts';
import { getConversation } from '#roles/replica/queries/conversation.ts';
import { loadEventCost } from '#roles/replica/queries/event-cost.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import { getSessionOrders } from '#roles/replica/queries/session-orders.ts';
import { loadDecidedEvents } from '#roles/replica/queries/subject-events.ts';
import { type EventHistory, findLastFailure } from '#roles/replica/tables/event-history.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { hasFindingAtLeast } from '../../runtime/outputs/output.ts';
import { describeBrief, joinDetails, type Outcome } from './brief-outcome.ts';

const MAX_DETAIL_CHARACTERS = 1_200;

const SKIP_REASONS: Readonly<Record<string, string>> = CAMPAIGN_SKIPS;

const DECIDED_STATES: readonly Outcome['state'][] = ['denied', 'closed', 'building', 'draft', 'merged'];
const OPEN_STATES: readonly Outcome['state'][] = ['waiting-for-approval', 'building', 'draft'];

export function isWritten({ outcome }: ProposalNote): boolean {
  return outcome === 'opened' || outcome === 'updated';
}

/** @param isOld whether missing records have expired, rather than not been written yet */
export async function loadCampaignRow(
  history: EventHistory,
  isOld: boolean,
  parts: EventHistoryParts,
): Promise<Omit<CampaignRow, 'repository'>> {
  const { event, tasks, receivedAt = 0 } = history;
  const result = tasks[0]?.done?.result;
  const proposal = result?.proposal;
  const {
    builds = [],
    detail,
    ...outcome
  } = result ? await describeResult(result, parts) : describeUnanswered(history, isOld, parts);
  const built = await Array.fromAsync(builds, (id) => loadEventHistory(id, parts));
  const own = [history, ...built.filter((each) => (each.receivedAt ?? 0) >= receivedAt)];
  const costs = await Array.fromAsync(own, (each) => loadEventCost(each, parts.tables));
  // A brief that failed in an earlier campaign was reported then.
  const isReported = proposal ? isWritten(proposal) : outcome.state === 'failed' || outcome.state === 'answered';
  return {
    ...outcome,
    eventId: event?.id,
    detail: detail && truncate(detail.replaceAll(/\s+/g, ' ').trim(), MAX_DETAIL_CHARACTERS),
    proposal,
    isNew: isReported || result?.incomplete !== undefined,
    cost: sumCosts(costs.filter((cost) => cost !== undefined)),
  };
}

function describeUnanswered(history: EventHistory, isOld: boolean, { tables }: EventHistoryParts): Outcome {
  const {
    eventId,
    tasks: [task],
    distribution,
  } = history;
  if (task === undefined && distribution?.waiting.length === 0) return describeSkip(distribution.rule);
  const orders = task && getSessionOrders({ eventId, slot: task.slot }, tables);
  if (task?.state === 'dead')
    return { state: orders?.state === 'cancelled' ? 'cancelled' : 'failed', detail: task.dead?.reason };
  if (task?.state === 'superseded') return { state: 'superseded' };
  if (isOld && getRow(tables, 'open', eventId) === undefined) return { state: 'expired' };
  if (task === undefined) return { state: 'queued', detail: distribution?.waiting[0]?.reason };
  if (orders?.state === 'paused') return { state: 'queued', detail: `paused by ${orders.by}` };
  if (task.isOffline) return { state: 'queued', detail: 'its node is offline' };
  if (task.state === 'running') return { state: 'running' };
  const failure = findLastFailure(task);
  return { state: 'queued', detail: failure && `will be retried: ${failure.message}` };
}

function describeSkip(rule: string, detail = SKIP_REASONS[rule] ?? `rule ${rule}`): Outcome {
  if (rule === REPOSITORY_PAUSED) return { state: 'paused', detail: 'the applied routes.yaml pauses this repository' };
  if (rule === 'campaign-expired') return { state: 'failed', detail };
  return { state: rule === 'campaign-withdrawn' ? 'cancelled' : 'skipped', detail };
}

/** Only a model's complete answer counts as "nothing to do" (W9). */
async function describeResult(result: Result, parts: EventHistoryParts): Promise<Outcome> {
  const { answer, incomplete, proposal, leftOut, degraded, passed, chat } = result;
  const text = [answer.summary, ...answer.findings.map(({ severity, title }) => `${severity}: ${title}`)].join(' • ');
  const problem = incomplete && `${formatCause(incomplete)}. ${incomplete.problem ?? degraded ?? ''}`;
  if (proposal?.isPartial) {
    const outcome = await describeProposal(proposal, isWritten(proposal) ? text : 'unchanged', parts);
    const cause = problem ?? 'the run that wrote it could not check everything.';
    return { ...outcome, isPartial: true, detail: joinDetails(`Incomplete, because ${cause}`, outcome.detail) };
  }
  if (problem !== undefined) {
    const detail = chat && getAnswerer(result).judges ? `${problem} Its partial answer: ${text}` : problem;
    return { state: 'failed', url: proposal?.url, detail };
  }
  const reason = text.replace(/^\W*NO_REPLY[\s*`.:-]*/, '');
  if (proposal !== undefined) {
    const kept = getAnswerer(result).judges && reason !== '' ? `unchanged: ${reason}` : 'unchanged';
    return describeProposal(proposal, isWritten(proposal) ? text : kept, parts);
  }
  if (leftOut !== undefined) return describeSkip(leftOut, text);
  if (!getAnswerer(result).judges)
    return {
      state: passed === undefined ? 'failed' : 'skipped',
      detail: `no model was used: ${passed ?? degraded ?? text}`,
    };
  if (chat !== undefined) return { state: 'answered', detail: text };
  // The model proposed nothing, but reports a problem.
  if (hasFindingAtLeast(result, 'medium')) return { state: 'answered', needsPerson: true, detail: reason };
  return { state: 'nothing-to-do', detail: reason || passed };
}

async function withManualWork(row: Outcome, proposal: ProposalNote, { tables }: EventHistoryParts): Promise<Outcome> {
  const { manual, subject, url } = proposal;
  if (manual === undefined) return row;
  if (manual === 'all') {
    // No general follows an issue that has nothing to build, so only its events show its state.
    const events = await loadDecidedEvents(subject, tables);
    const last = events.find(({ kind, type }) => kind === 'issue_closed' || type.endsWith('.reopened'));
    return last?.kind === 'issue_closed'
      ? { state: 'closed', url, detail: 'the issue was closed' }
      : { ...row, needsPerson: true };
  }
  // The merge leaves the issue open, until a person has done the rest.
  const isLeft = row.state === 'merged' && getConversation(subject, tables)?.status === 'ready_for_dev';
  if (!isLeft && !OPEN_STATES.includes(row.state)) return row;
  const note = `A person must make part of the change, as ${row.url === url ? 'the issue' : url} describes.`;
  return { ...row, needsPerson: true, detail: joinDetails(note, row.detail && `(${row.detail})`) };
}

async function describeProposal(proposal: ProposalNote, detail: string, parts: EventHistoryParts): Promise<Outcome> {
  const { output, outcome, url, isObsolete } = proposal;
  const row: Outcome =
    output === 'issue' ? { state: 'issue', url, detail } : { url, ...(await describeBrief(proposal, detail, parts)) };
  if (outcome === 'declined') {
    if (DECIDED_STATES.includes(row.state)) return { ...row, detail: joinDetails(row.detail, '(not proposed again)') };
    return {
      state: 'closed',
      url,
      detail: `a person ${output === 'issue' ? 'closed an issue with' : 'declined'} the same proposal earlier`,
    };
  }
  if (!isObsolete) return withManualWork(row, proposal, parts);
  if (row.state === 'closed' || row.state === 'merged') return row;
  return {
    ...row,
    detail: joinDetails(
      'This is no longer needed, so the issue can be closed.',
      row.detail?.replace(/^unchanged:?/, ''),
    ),
  };
}
