import { formatDetailsHint } from '#protocols/display/details-hint.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { hasTrait } from '#protocols/generals.ts';
import type { DistributionRecord } from '#protocols/records/record.ts';
import { mayBuildIssues } from '#protocols/work/builders.ts';
import type { SessionAction } from '#protocols/work/session-action.ts';
import type { CommentCommand } from '#roles/policy/commands.ts';
import { hasProveCommand } from '#roles/policy/proof.ts';
import { listNamedSpecialists } from '#roles/policy/review.ts';
import type { Roster } from '#roles/ports/mesh/roster.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import type { EventHistoryParts } from '#roles/replica/queries/event-histories.ts';
import { loadDecidedEventIds } from '#roles/replica/queries/subject-events.ts';
import { getRow, rangeRows } from '#roles/replica/tables/rows.ts';
import { isFeedbackOnOwnPull } from '../develop/routing/fix-request.ts';
import { computeEventTextHash, READY_LABEL } from '../develop/tables/development-rule.ts';
import { countDevelopments, loadDevelopmentState } from '../develop/tables/rounds.ts';
import { isTaskOf } from '../review/queries/review-tasks.ts';
import { judgeCommentOrder } from './comment-orders.ts';

export interface DecidedComment {
  readonly event: MeshEvent;
  readonly distribution: DistributionRecord;
  /** Wall clock. The records of its commands have this time. */
  readonly receivedAt: number;
}

type CommandParts = EventHistoryParts & { readonly roster: Pick<Roster, 'members'> };

/** Explains the first command of a comment that has no effect; undefined if all have one. */
export async function explainIneffectiveCommands(
  commands: readonly CommentCommand[],
  comment: DecidedComment,
  parts: CommandParts,
): Promise<string | undefined> {
  for (const { name } of commands) {
    const reason = await explainUnmet(name, comment, parts);
    if (reason !== undefined) return reason;
  }
  return undefined;
}

async function explainUnmet(
  name: CommentCommand['name'],
  comment: DecidedComment,
  parts: CommandParts,
): Promise<string | undefined> {
  const { event, distribution } = comment;
  const generals = [...distribution.slots, ...distribution.waiting].map(({ general }) => general);
  switch (name) {
    case 'ok':
      return event.kind === 'issue_commented' ? explainApproval(comment, parts) : explainCommitApproval(event, parts);
    case 'pause':
    case 'resume':
    case 'cancel':
    case 'steer':
      if (name === 'steer' && generals.some((general) => hasTrait(general, 'develops'))) return undefined;
      return explainOrder(name, comment, parts);
    case 'fix':
      return explainFix(event, generals, parts);
    case 'prove':
      return explainProof(comment);
    case 'review':
    case 'why':
    case 'ask':
      if (generals.length === 0 && distribution.reviewedFor === undefined) return describeNoAgent(name, event);
      return name === 'review' ? explainSpecialists(comment) : undefined;
    // `chooseReply` explains these from their own records.
    case 'deny':
    case 'forget':
    case 'override':
    case 'accept':
      return undefined;
  }
}

function explainSpecialists({ event, distribution: { slots, waiting } }: DecidedComment) {
  const missing = listNamedSpecialists(event).find((name) => !slots.some(({ general }) => isTaskOf(general, name)));
  if (missing === undefined) return undefined;
  const isQueued = waiting.some(({ general }) => general === missing);
  return describeNoAgent(`review ${missing.replace(/-general$/, '')}`, event, isQueued);
}

function explainFix(event: MeshEvent, generals: readonly string[], { tables }: EventHistoryParts) {
  // A comment on a line reaches the developer of that pull request with its review.
  const comesLater = event.kind === 'review_commented' && isFeedbackOnOwnPull(event, tables);
  if (generals.some((general) => hasTrait(general, 'develops')) || comesLater) return undefined;
  return describeNoAgent('fix', event);
}

function explainProof({ event, distribution: { slots, waiting } }: DecidedComment) {
  if (!hasProveCommand(event)) return 'Nothing was proved. Post `/mindmesh prove` as a separate comment.';
  const isProver = ({ general }: { readonly general: string }) => hasTrait(general, 'develops');
  if (slots.some(isProver)) return undefined;
  return describeNoAgent('prove', event, waiting.some(isProver));
}

export function describeNoAgent(command: string, { id }: MeshEvent, isQueued = false): string {
  const text = `No agent is available for \`/mindmesh ${command}\` here. ${formatDetailsHint(id)}`;
  return isQueued ? `${text} The request is queued until an agent is available.` : text;
}

/** Explains why the approval of an issue does not start development. */
async function explainApproval({ event, distribution }: DecidedComment, parts: CommandParts) {
  const { subject } = event;
  const textHash = computeEventTextHash(event);
  if (textHash === undefined || distribution.development !== undefined) return undefined;
  const approval = getRow(parts.tables, 'approvals', tableKey(subject, textHash));
  if (approval?.eventId !== event.id || approval.verdict !== 'approved') return undefined;
  if (event.data.issue?.state !== 'open')
    return 'This issue is closed, so development does not start. Reopen it first.';
  if (approval.plan !== undefined) {
    const isRepeated = (approval.counted?.length ?? 0) > 1;
    return isRepeated
      ? 'The plan is already approved. See the comment that lists its sub-issues for progress.'
      : undefined;
  }
  if (!mayBuildIssues(parts.roster.members().map(({ presence }) => presence.card)))
    return 'Nothing will be built, because no node has `effects.pullRequests`. Whoever runs mindmesh can enable it.';
  const text = { subject, textHash };
  if (countDevelopments(text, parts.tables) <= (approval.round ?? 0))
    return `Approved. Development starts when this issue has the label \`${READY_LABEL}\`.`;
  const state = await loadDevelopmentState(text, parts);
  if (state.is === 'building') return 'This issue is already being implemented.';
  if (state.is !== 'proposed') return undefined;
  return `This issue is already implemented in #${state.pull}. Request changes there, or close it and comment \`/mindmesh ok\` here again.`;
}

/** Explains an approval of a commit that no agent has asked for. */
async function explainCommitApproval({ id, subject }: MeshEvent, { tables }: EventHistoryParts) {
  const approvals = await rangeRows(tables, 'approvals', { prefix: tableKey(subject, '') });
  const own = approvals.filter(([, { eventId }]) => eventId === id).map(([key]) => key);
  const asked = await rangeRows(tables, 'approvals_asked');
  if (own.length === 0 || asked.some(([, row]) => own.includes(tableKey(row.subject, row.textHash)))) return undefined;
  return 'The approval is recorded, but no agent is waiting for it. To allow a merge, submit an approving review.';
}

async function explainOrder(order: SessionAction['order'], comment: DecidedComment, parts: EventHistoryParts) {
  if (await hasOrdered(order, comment, parts)) return undefined;
  const judged = await judgeCommentOrder(comment.event, order, parts);
  if (judged.length === 0) return `No agent is working on this now, so there is nothing to ${order}.`;
  const [refusal] = judged.flatMap((task) => task.refusal ?? []);
  // Without a refusal, the task has changed since the comment was decided.
  const reason = refusal ? `: ${refusal.problem}. ${refusal.fix}` : '. Post it again as a separate comment.';
  return `\`/mindmesh ${order}\` was not run${reason}`;
}

/** Whether a session of the subject got the order with this comment, or a later one that replaced it. */
async function hasOrdered(
  order: SessionAction['order'],
  { event, receivedAt }: DecidedComment,
  { tables }: EventHistoryParts,
): Promise<boolean> {
  for (const eventId of await loadDecidedEventIds(event.subject, tables)) {
    for (const [, { newest, said }] of await rangeRows(tables, 'session_orders', { prefix: tableKey(eventId, '') })) {
      if (order === 'steer' && said.some(({ at }) => at >= receivedAt)) return true;
      if (order === 'steer' || newest === undefined) continue;
      if (newest.order === order ? newest.at >= receivedAt : newest.at > receivedAt) return true;
    }
  }
  return false;
}
