import { MeshError, messageOf } from '../../../protocols/errors.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import { MAX_HOPS } from '../../../protocols/marker.ts';
import { timestamp } from '../../../protocols/time.ts';
import { allowedOutput } from '../../policy/allowed-tools.ts';
import { isOwnWork } from '../../replica/tables/developed.ts';
import type { StepContext } from '../context/step-context.ts';
import { commentOf } from '../markdown/result-comment.ts';
import { isWorthSaying, type Output, type Planned, signatureOf } from '../outputs/output.ts';
import { OUTPUTS, OWN_AT_PULLS } from '../outputs/outputs.ts';
import { saidBefore, unsaid } from '../outputs/repeated-findings.ts';
import { leastOf, unremarked, wholeOf } from '../review/note.ts';
import type { Reviewing } from '../review/reviewing.ts';
import { type Analysis, noted } from '../workflow/analysis.ts';
import { isWait, type Wait } from '../workflow/waits.ts';
import type { AuditedAction } from '../workflow/workflow.ts';
import { approvedOf, isAsked } from './approval.ts';

/** Name of an answer that another node may write. */
export const TOLD = 'told';

/**
 * Plans what this node publishes of an answer: what the manifest says, the event's trust allows and the node can do. At
 * an open pull request that is only a label or a check, because one node writes for all generals there
 * (`roles/general/review/publisher.ts`).
 */
export async function planOf(
  analysis: Analysis,
  step: StepContext,
  reviewing?: Reviewing,
): Promise<readonly Planned[]> {
  const { manifest, trust, task, parts } = step;
  if (!maySay(step)) return [];
  // The mesh may always review what it opened itself. Its agents still write no more than that.
  const output = isOwnWork(task.event, parts.tables) ? manifest.output : allowedOutput(trust, manifest.output);
  if (reviewing !== undefined) return servedOf(OWN_AT_PULLS[output](wholeOf(analysis, reviewing), step), step);
  // After the end of a pull request only findings of a model are worth a comment.
  if (analysis.engine === 'offline-rules' && output !== 'release-note' && isOver(task.event)) return [];
  return servedOf(await OUTPUTS[output](await newIn(analysis, step), step, analysis), step);
}

/** Sets the general's check in progress while its review waits for the model. The task itself fails for the model. */
export async function announceOwed(reviewing: Reviewing | undefined, step: StepContext): Promise<void> {
  if (reviewing === undefined || step.manifest.output !== 'check-run') return;
  const { runtime } = step.parts;
  const incomplete = { state: 'not-done', cause: 'model', retryAt: timestamp(runtime) } as const;
  const plan = await planOf({ ...noted('The review waits for the model.'), incomplete }, step, reviewing);
  const checks = plan.filter((each) => !isAsked(each, step)).map((each) => ({ ...each, name: 'owed' }));
  await perform(checks, step).catch((error: unknown) => {
    runtime.log.warn({ eventId: step.task.event.id, problem: messageOf(error) }, 'cannot set a check in progress');
  });
}

/** Plans the approval that the manifest requires for an answer which another node writes. */
export function toldPlan(analysis: Analysis, step: StepContext, reviewing?: object): readonly Planned[] {
  const { task, manifest, site } = step;
  const { approval, output } = manifest;
  const kind = output === 'review' && approval.includes('review') ? 'review' : 'comment';
  const needsApproval = approval.includes(kind) && isWorthSaying(analysis, leastOf(step));
  if (reviewing === undefined || !needsApproval || site.number === undefined) return [];
  const target = { repository: site.repository, number: site.number };
  const body = commentOf(analysis, signatureOf(step));
  return [{ name: TOLD, kind, target, body, hops: task.event.hops + 1, isTold: true }];
}

function isOver({ data: { pullRequest } }: MeshEvent): boolean {
  return pullRequest !== undefined && (pullRequest.merged || pullRequest.state === 'closed');
}

async function newIn(analysis: Analysis, step: StepContext): Promise<Analysis> {
  const { task, parts } = step;
  const { answer } = analysis;
  if (task.assignment === undefined || answer.findings.length === 0) return analysis;
  const { eventId, slot } = task.assignment;
  const before = await saidBefore({ eventId, slot, subject: task.event.subject }, parts);
  return { ...analysis, answer: await unremarked(unsaid(answer, before), step) };
}

/** Keeps the outputs that this node can write. */
export function servedOf(shown: readonly Output[], step: StepContext): readonly Planned[] {
  const { task, parts } = step;
  if (!maySay(step)) return [];
  return shown.flatMap(({ intent, instead, ...output }): Planned[] => {
    const served = [intent, instead].find((each) => each !== undefined && parts.effects?.serves(each.kind) === true);
    return served === undefined ? [] : [{ ...served, ...output, hops: task.event.hops + 1 }];
  });
}

function maySay({ task, parts }: StepContext): boolean {
  return task.assignment !== undefined && parts.effects !== undefined && task.event.hops + 1 <= MAX_HOPS;
}

/**
 * Whether a plan must be kept. A commit depends on the state of its branch at planning time: a second plan would
 * produce another commit.
 */
export function isToBeKept(plan: readonly Planned[]): boolean {
  return plan.some(({ kind }) => kind === 'branch');
}

/**
 * Performs each part of a plan once and in order. If the manifest requires approval, a person sees everything before
 * any of it is done.
 * @returns what that person rejected, or a wait, which the step must pass on
 */
export async function perform(plan: readonly Planned[], step: StepContext): Promise<readonly AuditedAction[] | Wait> {
  const { task, parts } = step;
  const decided = await approvedOf(plan, step);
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
        'optional effect left to people',
      );
      return refused;
    }
  }
  return refused;
}

/** A revert or a merge is optional: if files changed since, or the branch is protected, people do it. */
function isOptional({ kind }: Planned, error: unknown): error is MeshError {
  return (
    (kind === 'branch' || kind === 'pull-request' || kind === 'merge') && error instanceof MeshError && !error.retryable
  );
}
