import { MAX_HOPS } from '#protocols/effects/marker.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { timestamp } from '#protocols/time.ts';
import { getAnswerer, getGeneralAnswerer } from '#protocols/work/answerer.ts';
import { type Analysis, createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait, type Wait } from '#roles/general/workflow/waits.ts';
import type { AuditedAction } from '#roles/general/workflow/workflow.ts';
import { allowedOutput } from '#roles/policy/allowed-tools.ts';
import { isOwnWork } from '#roles/replica/tables/developed-pulls.ts';
import { formatComment } from '../../context/markdown/result-comment.ts';
import { isReplying } from '../../context/prompts/reply.ts';
import type { StepContext } from '../../context/task/step-context.ts';
import { buildExplanationOutputs } from '../../runtime/outputs/explanation.ts';
import { createSignature, hasFindingAtLeast, type Output, type PlannedEffect } from '../../runtime/outputs/output.ts';
import { OUTPUT_BUILDERS, PULL_OUTPUT_BUILDERS } from '../../runtime/outputs/outputs.ts';
import { loadPublishedAnswers, withoutRepeats } from '../../runtime/outputs/repeated-findings.ts';
import { buildReplyOutputs } from '../../runtime/outputs/reply.ts';
import { minSeverityOf, withOpenFindings, withoutRemarked } from '../note.ts';
import type { ReviewSession } from '../reviewing.ts';
import { partitionByApproval, requiresApproval } from './approval.ts';

/** Effect name of an answer that another node may publish. */
export const PUBLISHED_ELSEWHERE = 'told';

/**
 * Plans the effects of an answer, as far as the manifest, the trust level and the node allow. On an open pull request
 * that is only a label or a check, because one node posts for all generals (`agents/review/publishing/publisher.ts`).
 */
export async function planEffects(
  analysis: Analysis,
  step: StepContext,
  reviewing?: ReviewSession,
): Promise<readonly PlannedEffect[]> {
  const { manifest, trust, task, parts } = step;
  if (!canPublish(step)) return [];
  if (task.failedRun !== undefined && manifest.output !== 'chat')
    return filterServedOutputs(buildExplanationOutputs(analysis, step), step);
  // The mesh may always review its own pull requests, but that grants no further writes.
  const output = isOwnWork(task.event, parts.tables) ? manifest.output : allowedOutput(trust, manifest.output);
  if (reviewing !== undefined)
    return filterServedOutputs(PULL_OUTPUT_BUILDERS[output](withOpenFindings(analysis, reviewing), step), step);
  // Once a pull request is closed, only findings of a model are worth a comment.
  if (!getAnswerer(analysis).judges && output !== 'release-note' && isPullClosed(task.event)) return [];
  const isReply = getAnswerer(analysis).judges && isReplying(manifest, task.event, parts);
  const build = isReply ? buildReplyOutputs : OUTPUT_BUILDERS[output];
  return filterServedOutputs(await build(await dropRepeatedFindings(analysis, step), step, analysis), step);
}

/**
 * Sets the general's check to in progress while its review waits for the model or its service. The task itself fails
 * with that error.
 */
export async function markCheckPending(reviewing: ReviewSession | undefined, step: StepContext): Promise<void> {
  if (reviewing === undefined || step.manifest.output !== 'check-run') return;
  const { runtime } = step.parts;
  const cause = getGeneralAnswerer(step.manifest).kind;
  const incomplete = { state: 'not-done', cause, retryAt: timestamp(runtime) } as const;
  const plan = await planEffects(
    { ...createNoteAnalysis(`The review is waiting for the ${cause}.`), incomplete },
    step,
    reviewing,
  );
  const checks = plan.filter((each) => !requiresApproval(each, step)).map((each) => ({ ...each, name: 'owed' }));
  await performPlan(checks, step).catch((error: unknown) => {
    runtime.log.warn(
      { eventId: step.task.event.id, problem: errorMessage(error) },
      'cannot mark a check as in progress; the review is not affected',
    );
  });
}

/** Plans the approval that the manifest requires for an answer which another node writes. */
export function planApproval(analysis: Analysis, step: StepContext, reviewing?: object): readonly PlannedEffect[] {
  const { task, manifest, toolContext } = step;
  const { approval, output } = manifest;
  const kind = output === 'review' && approval.includes('review') ? 'review' : 'comment';
  const needsApproval = approval.includes(kind) && hasFindingAtLeast(analysis, minSeverityOf(step));
  if (reviewing === undefined || !needsApproval || toolContext.number === undefined) return [];
  const target = { repository: toolContext.repository, number: toolContext.number };
  const body = formatComment(analysis, createSignature(step));
  return [{ name: PUBLISHED_ELSEWHERE, kind, target, body, hops: task.event.hops + 1, isTold: true }];
}

function isPullClosed({ data: { pullRequest } }: MeshEvent): boolean {
  return pullRequest !== undefined && (pullRequest.merged || pullRequest.state === 'closed');
}

async function dropRepeatedFindings(analysis: Analysis, step: StepContext): Promise<Analysis> {
  const { task, parts } = step;
  const { answer } = analysis;
  if (task.assignment === undefined || answer.findings.length === 0) return analysis;
  const { eventId, slot } = task.assignment;
  const before = await loadPublishedAnswers({ eventId, slot, subject: task.event.subject }, parts);
  return { ...analysis, answer: await withoutRemarked(withoutRepeats(answer, before), step) };
}

/** Keeps the outputs that this node can write. */
export function filterServedOutputs(outputs: readonly Output[], step: StepContext): readonly PlannedEffect[] {
  const { task, parts } = step;
  if (!canPublish(step)) return [];
  return outputs.flatMap(({ intent, fallback, ...output }): PlannedEffect[] => {
    const served = [intent, fallback].find((each) => each !== undefined && parts.effects?.serves(each.kind) === true);
    return served === undefined ? [] : [{ ...served, ...output, hops: task.event.hops + 1 }];
  });
}

function canPublish({ task, parts }: StepContext): boolean {
  return task.assignment !== undefined && parts.effects !== undefined && task.event.hops + 1 <= MAX_HOPS;
}

/**
 * Performs each part of a plan once and in order. If the manifest requires approval, a person sees everything before
 * any of it is done.
 * @returns what that person rejected, or a wait, which the step must pass on
 */
export async function performPlan(
  plan: readonly PlannedEffect[],
  step: StepContext,
): Promise<readonly AuditedAction[] | Wait> {
  const { task, parts } = step;
  // Not part of planning, because an approval may take days.
  if (plan.some(({ kind }) => kind === 'comment') && (await task.failedRun?.isOutdated())) return [];
  const decided = await partitionByApproval(plan, step);
  if (isWait(decided)) return decided;
  const { approved, refused } = decided;
  for (const planned of approved) {
    if (task.assignment === undefined || parts.effects === undefined) return refused;
    if (planned.isTold === true) continue;
    try {
      await parts.effects.perform({ ...task.assignment, ...planned }, task.signal);
    } catch (error) {
      if (!isOptional(planned, error)) throw error;
      parts.runtime.log.warn(
        { eventId: task.event.id, kind: planned.kind, problem: error.message },
        'cannot merge or revert automatically; do it manually',
      );
      return refused;
    }
  }
  return refused;
}

/** A revert or a merge is optional: if files changed since, or the branch is protected, people do it. */
function isOptional({ kind }: PlannedEffect, error: unknown): error is MeshError {
  // compat: 0.5.0 stored the effects of a revert in the plan of a checkpoint.
  return (
    (kind === 'branch' || kind === 'pull-request' || kind === 'merge') && error instanceof MeshError && !error.retryable
  );
}
