import { effectKey } from '#protocols/effects/effects.ts';
import { parseEffectKey } from '#protocols/effects/marker.ts';
import type { Wait } from '#roles/general/workflow/waits.ts';
import {
  lookupDevelopedPull,
  PULL_REQUEST_EFFECT,
  type PullCandidate,
  toPullCandidate,
} from '#roles/replica/tables/developed-pulls.ts';
import { renderBlocks, renderCode } from '../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../context/markdown/result-comment.ts';
import { postAnswer } from '../../develop/developer/answer.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { findPriorWork } from '../../develop/developer/prior-work.ts';
import { describeAnswer, describeDraft, reportProgress } from '../../develop/developer/progress.ts';
import { updateDescription } from '../../develop/developer/pull/description.ts';
import { loadRepairReason } from '../../develop/developer/pull/repair.ts';
import { loadAskedPlaces } from '../../develop/developer/pull/rounds.ts';
import { recordBuild, recordUpdate } from './generation.ts';
import type { PushedRun, RunTaskContext } from './outcome.ts';
import { openPullRequest, toPullTarget } from './pull-request.ts';
import { verifyRun } from './verify-run.ts';

/**
 * Publishes what the agent pushed: as a new pull request, or as a comment on the one that it continued.
 * @returns a summary of the outcome
 */
export async function publishRun(
  outcome: PushedRun,
  context: RunTaskContext,
  parts: DevelopmentParts,
): Promise<string | Wait> {
  const { lastPr, branch } = outcome;
  const open = await findExistingPull(outcome, context, parts);
  if (open !== undefined) return replyOnPull(open, outcome, context, parts);
  if (lastPr.sha === undefined) return reportNoChange(context, parts);
  await recordBuild(outcome, 'generated', context, parts);
  const number = await openPullRequest(outcome, context, parts);
  const sha = lastPr.sha.slice(0, 12);
  const pushed =
    lastPr.sha === lastPr.before ? `${branch} was already at ${sha}` : `The agent pushed ${sha} to ${branch}`;
  if (number === undefined) {
    const untested = `${pushed}. No tests were run. Pull requests are disabled on this node (effects.pullRequests).`;
    await reportProgress(renderBlocks(untested, parts.redact), context, parts);
    return untested;
  }
  await recordBuild({ ...outcome, number }, 'pr_created', context, parts);
  await reportProgress(describeDraft(number), context, parts);
  return `${pushed}: pull request #${number}.`;
}

/** @returns a summary of the outcome */
export async function reportNoChange(context: RunTaskContext, parts: DevelopmentParts): Promise<string> {
  const summary = 'The coding agent made no changes.';
  await reportProgress(summary, context, parts);
  return summary;
}

/**
 * Returns the pull request of the branch if it existed before the run: one under review, one for an earlier text of the
 * issue, or one by a run of the same task.
 */
async function findExistingPull(
  outcome: PushedRun,
  context: RunTaskContext,
  { forge, tables }: DevelopmentParts,
): Promise<PullCandidate | undefined> {
  const { branch, task } = outcome;
  const { repository, data } = context.event;
  if (task.kind === 'code' && data.pullRequest !== undefined) return toPullCandidate(context.event);
  if (forge === undefined) return undefined;
  if (data.issue?.isPullRequest) return forge.pullRequest({ repository, number: data.issue.number }, context.signal);
  if (task.kind === 'code' && task.spec.issue !== undefined) {
    const { open } = await findPriorWork(context, { tables, forge });
    if (open?.head.ref === branch) return open;
  }
  const open = await forge.openPullRequest(toPullTarget(outcome, context.event), context.signal);
  const ownKey = effectKey(context.assignment.eventId, context.assignment.slot, PULL_REQUEST_EFFECT);
  // Excludes the run's own pull request, opened before this node restarted.
  return open !== undefined && parseEffectKey(open.body) !== ownKey ? open : undefined;
}

async function replyOnPull(
  pull: PullCandidate,
  outcome: PushedRun,
  context: RunTaskContext,
  parts: DevelopmentParts,
): Promise<string | Wait> {
  const { sha, title, body, before = context.event.data.pullRequest?.head.sha } = outcome.lastPr;
  const { number } = pull;
  const isNew = sha !== undefined && sha !== before;
  if (isNew) await recordUpdate(pull, outcome, context, parts);
  const { effects } = parts;
  if (effects !== undefined) {
    const answer = isNew
      ? {
          lead: `In ${renderCode(sha.slice(0, 7), parts.redact)}:`,
          notes: body,
          details: await verifyRun(outcome, context, parts),
        }
      : { lead: body === '' ? 'No changes are needed.' : 'No changes were made.', notes: body };
    const lead = joinBlocks([(await loadRepairReason(context, parts)) ?? '', answer.lead]);
    const places = await loadAskedPlaces(context.event, parts.tables);
    const { agent, model = 'unknown' } = outcome.lastPr;
    const by = { engine: 'model', model: agent === undefined ? 'of a coding agent' : `${model} (${agent})` } as const;
    const wait = await postAnswer({ ...answer, lead, number, by }, places, context, { ...parts, effects });
    if (wait !== undefined) return wait;
    if (isNew && lookupDevelopedPull(pull, parts.tables) !== undefined) {
      const commit = { number, sha, subject: title, notes: body, evidence: answer.details ?? '' };
      await updateDescription(commit, context, { ...parts, effects });
    }
  }
  await reportProgress(describeAnswer(number), context, parts);
  return isNew ? `Updated #${number} with commit ${sha.slice(0, 7)}.` : `Replied on #${number} without changes.`;
}
