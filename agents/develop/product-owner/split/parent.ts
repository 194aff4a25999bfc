import { MeshError } from '#protocols/errors.ts';
import { DAY_MS } from '#protocols/time.ts';
import type { IssuePlan } from '#protocols/work/issue-plan.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult } from '#roles/general/workflow/workflow.ts';
import type { Effect, EffectService } from '#roles/ports/effects.ts';
import { tableKey } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { findIssue } from '../../../repository/issues/find-issue.ts';
import { parseRelayFacts } from '../../tables/development-rule.ts';
import { isPlanApproved, listPartIssues, withNumber } from '../../tables/issue-plan.ts';
import { loadStoredConversation, recordConversation } from '../conversation-store.ts';
import type { IssueScope } from '../machine.ts';
import type { ProductOwnerParts } from '../parts.ts';
import { classifyPart, findDuePart, formatProgress, type Progress, summarizeProgress } from './progress.ts';
import { upsertComment } from './upsert-comment.ts';

/** Returns the plan that is being carried out for exactly this text of the issue. */
export function findActivePlan(
  { context, reading, known }: IssueScope,
  parts: ProductOwnerParts,
): IssuePlan | undefined {
  const plan = known?.textHash === reading.textHash ? known.plan : undefined;
  if (plan === undefined) return undefined;
  if (plan.isDone === true) return parseRelayFacts(context.event)?.part === undefined ? undefined : plan;
  const isStarting = reading.isOpen && isPlanApproved(plan, getApproval({ context, reading }, parts));
  return isStarting || plan.issues !== undefined ? plan : undefined;
}

/**
 * Opens the sub-issues of an approved plan, records which part is next, and posts the progress. Uses the current states
 * of the sub-issues, so any event of the issue makes up for a missed one.
 */
export async function advancePlan(
  plan: IssuePlan,
  scope: IssueScope,
  parts: ProductOwnerParts,
): Promise<StepResult<never>> {
  const { context, reading, known } = scope;
  const approval = getApproval(scope, parts);
  const issues = plan.issues ?? (await openSubIssues(plan, approval?.at ?? plan.proposedAt, scope, parts));
  const planned = listPartIssues(context.event.subject, plan);
  const states = issues.map(async (number, index) => {
    const ref = { repository: context.event.repository, number };
    const issue = parts.forge && (await findIssue(parts.forge, ref, context.signal));
    return { number, state: classifyPart(issue, planned[index]?.textHash ?? '') };
  });
  const halt = reading.isOpen ? (isPlanApproved(plan, approval) ? undefined : 'denied') : 'closed';
  const progress: Progress = { parts: await Promise.all(states), halt, code: known?.code };
  const isDone = progress.parts.every(({ state }) => state === 'done');
  const status = reading.isOpen ? 'in_development' : 'completed';
  const updated = { ...plan, issues, due: findDuePart(progress), isDone };
  await recordConversation({ status, asked: known?.asked ?? [], code: known?.code, plan: updated }, scope, parts);
  const comment = { name: `parts ${plan.proposedAt}`, text: formatProgress(progress) };
  const refused = await upsertComment(comment, scope, parts);
  return isWait(refused) ? refused : { end: createNoteAnalysis(summarizeProgress(progress)), actions: refused };
}

function getApproval({ context, reading }: Omit<IssueScope, 'known'>, { tables }: ProductOwnerParts) {
  return getRow(tables, 'approvals', tableKey(context.event.subject, reading.textHash));
}

/** Returns their numbers. @throws MeshError `effect-unserved` */
async function openSubIssues(plan: IssuePlan, approvedAt: number, scope: IssueScope, parts: ProductOwnerParts) {
  const { context, reading } = scope;
  const { event, assignment, signal } = context;
  const { effects } = parts;
  if (effects === undefined || assignment === undefined)
    throw new MeshError(
      'effect-unserved',
      { kind: 'issue' },
      {
        fix: 'To create sub-issues, set effects.issues to "on" on this node, and configure credentials for the forge.',
      },
    );
  const { repository, subject: parent } = event;
  const target = { repository, since: new Date(approvedAt - DAY_MS).toISOString() };
  const numbers: number[] = [];
  for (const [index, { title, text, marker, textHash }] of listPartIssues(parent, plan).entries()) {
    const issue = { name: `part-${index}`, kind: 'issue', target, body: { title, text } } as const;
    const number = Number((await effects.perform({ ...assignment, ...issue, ...marker }, signal)).ref.id);
    numbers.push(number);
    const subject = withNumber(parent, number);
    if (loadStoredConversation(subject, parts.tables) === undefined) {
      const part = { context: { ...context, event: { ...event, subject } }, known: undefined };
      const update = { status: 'in_development', asked: [], partOf: parent } as const;
      await recordConversation(update, { ...part, reading: { ...reading, number, textHash, heard: '' } }, parts);
    }
    const link = { name: `link-${index}`, target: { repository, number: reading.number }, body: { number } };
    await linkPart({ ...assignment, ...link, kind: 'sub-issue', hops: marker.hops }, signal, { ...parts, effects });
  }
  return numbers;
}

/** Not every forge has sub-issues. The comment with the progress lists the parts anyway. */
async function linkPart(
  link: Effect,
  signal: AbortSignal,
  parts: ProductOwnerParts & { readonly effects: EffectService },
) {
  try {
    await parts.effects.perform(link, signal);
  } catch (error) {
    if (signal.aborted || !(error instanceof MeshError) || error.retryable) throw error;
    parts.runtime.log.warn(
      { eventId: link.eventId, problem: error.message },
      'cannot link a sub-issue to its parent; continuing without the link',
    );
  }
}
