import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import { isWait } from '#roles/general/workflow/waits.ts';
import type { StepResult, Workflow } from '#roles/general/workflow/workflow.ts';
import { canCommentApprove, scopeApprovers } from '#roles/policy/approvers.ts';
import type { ForgeCheck, ForgePullRequest, ForgeReview, Listing } from '#roles/ports/forge/forge.ts';
import { type DevelopedPull, lookupDevelopedPull } from '#roles/replica/tables/developed-pulls.ts';
import { resolveKnownName } from '#roles/replica/tables/repository-names.ts';
import { createStepContext, type StepContext } from '../../context/task/step-context.ts';
import { toIssueRef } from '../../context/task/tool-context.ts';
import { fetchPermissions } from '../../repository/issues/permissions.ts';
import { filterServedOutputs, performPlan } from '../../review/default-workflow/publish.ts';
import type { Output } from '../../runtime/outputs/output.ts';
import { loadBlockingRemarks } from '../checks/blocking-remarks.ts';
import { type CheckVerdict, combineChecks, isMeshCheck, toCheckFindings } from '../checks/check-report.ts';
import { CHECKS_ENDED, type ChecksEnd, isFixableFailure } from '../routing/repair.ts';
import { recordGeneration, withGenerationStatus } from '../tables/generations.ts';
import { recordAction } from '../tables/record-action.ts';
import type { DeploymentParts } from './parts.ts';

/**
 * Handles an open pull request when its checks finish or it is approved, without a model. Failed checks are not posted,
 * because the forge shows them. A developer's draft is marked ready for review once all checks have passed and no
 * finding of the mesh blocks it, and merged if that is configured.
 */
export function createPullMonitor(parts: DeploymentParts): Workflow<null> {
  return {
    begin: () => ({ step: 'look', state: null }),
    decode: (state) => (state === null ? null : undefined),
    steps: { look: (_state, context) => inspectPull(createStepContext(context, parts)) },
  };
}

/** Reads the current state instead of the event's, so that the last of several concurrent events sees everything. */
async function inspectPull(step: StepContext<DeploymentParts>): Promise<StepResult<null>> {
  const { forge, repository, signal } = step.toolContext;
  const pull = await findOpenPull(step);
  if (forge === undefined || pull === undefined)
    return endWith('No open pull request has this commit as its latest commit.');
  const checks = await forge.checks({ repository, sha: pull.head.sha }, signal);
  const others = { ...checks, items: checks.items.filter((check) => !isMeshCheck(check)) };
  if (others.items.some(({ status }) => status !== 'completed'))
    return endWith(`Checks on #${pull.number} are still running.`);
  const verdict = combineChecks(others.items);
  const developed = lookupDevelopedPull(pull, step.parts.tables);
  if (developed !== undefined && !isUnknown(others)) await recordCheckVerdict(developed, verdict, step);
  const merge = developed === undefined ? [] : await planMerge(pull, checks, step);
  const hasPassed = developed !== undefined && pull.draft && verdict === 'passed' && !checks.cut;
  // A human approval of this commit overrides blocking findings.
  const heldBy = hasPassed && merge.length === 0 ? await findDraftHold(pull, step) : undefined;
  if (developed !== undefined)
    await recordChecksEnd(pull, { hasFailed: others.items.some(isFixableFailure), heldBy }, step);
  const outputs = [...(hasPassed && heldBy === undefined ? [toReadyOutput(pull)] : []), ...merge];
  const actions = await performPlan(filterServedOutputs(outputs, step), step);
  if (isWait(actions)) return actions;
  const result = isUnknown(others) ? 'unknown, because some checks could not be read' : verdict;
  const { answer, ...rest } = createNoteAnalysis(`Checks on #${pull.number}: ${result}.`);
  const findings = toCheckFindings(others.items, step.toolContext.redact);
  return { end: { ...rest, answer: { ...answer, findings } }, actions };
}

/** Checks that were not read may have failed. */
function isUnknown({ items, cut }: Listing<ForgeCheck>): boolean {
  return cut && combineChecks(items) !== 'failed';
}

function endWith(summary: string): StepResult<null> {
  return { end: createNoteAnalysis(summary) };
}

/** Returns the pull request of the event, or the one whose newest commit was checked. */
async function findOpenPull({ task, toolContext }: StepContext): Promise<ForgePullRequest | undefined> {
  const { forge, repository, sha = '', signal } = toolContext;
  const issueRef = toIssueRef(toolContext);
  if (forge === undefined || repository === '') return undefined;
  const isPullEvent = task.event.data.pullRequest !== undefined && issueRef !== undefined;
  const pulls = isPullEvent
    ? [await forge.pullRequest(issueRef, signal)]
    : (await forge.pullRequestsOf({ repository, sha }, signal)).items.filter(({ head }) => head.sha === sha);
  const open = pulls.filter(({ state }) => state === 'open');
  // If several share a branch, prefers the one that the event belongs to.
  return open.find(({ number }) => task.event.subject.endsWith(`#${number}`)) ?? open[0];
}

async function recordCheckVerdict(
  developed: DevelopedPull,
  verdict: CheckVerdict,
  { task, parts }: StepContext,
): Promise<void> {
  const isKnown = verdict === 'passed' || verdict === 'failed';
  const updated = isKnown
    ? withGenerationStatus(developed, verdict === 'passed' ? 'ci_passed' : 'ci_failed')
    : undefined;
  if (updated !== undefined && task.assignment !== undefined) await recordGeneration(updated, task.assignment, parts);
}

async function findDraftHold(pull: ForgePullRequest, { task, parts }: StepContext): Promise<ChecksEnd['heldBy']> {
  const { remarks, awaits } = await loadBlockingRemarks(pull, task, parts);
  if (awaits === 'reviews') return 'reviews';
  return remarks.length === 0 ? undefined : 'remarks';
}

/** From this record, the owner of the pull request starts a repair or re-evaluates a draft. */
async function recordChecksEnd(
  { repository, number, head }: ForgePullRequest,
  outcome: Pick<ChecksEnd, 'hasFailed' | 'heldBy'>,
  { task, parts }: StepContext,
): Promise<void> {
  const payload: ChecksEnd = { eventId: task.event.id, general: task.general.name, head: head.sha, ...outcome };
  // A status names only its branch or its commit.
  const event = { ...task.event, subject: `${resolveKnownName(repository, parts.tables)}#${number}` };
  const name = `${head.sha} ${outcome.hasFailed} ${outcome.heldBy}`;
  await recordAction({ type: CHECKS_ENDED.type, name, payload }, { ...task, event }, parts);
}

function toReadyOutput({ repository, number }: ForgePullRequest): Output {
  return { name: 'ready', intent: { kind: 'ready-for-review', target: { repository, number }, body: {} } };
}

async function planMerge(
  pull: ForgePullRequest,
  checks: Listing<ForgeCheck>,
  step: StepContext<DeploymentParts>,
): Promise<readonly Output[]> {
  const { forge, repository, signal } = step.toolContext;
  const { isMergeWanted, effects, runtime } = step.parts;
  const approvers = scopeApprovers(step.parts.approvers, step.task.event.repository);
  if (forge === undefined || !isMergeWanted(repository) || effects?.serves('merge') !== true) return [];
  const reviews = (await forge.reviews(pull, signal)).items;
  const permissions = await fetchPermissions(reviews, repository, forge, signal);
  const mayApprove = (review: ForgeReview) => canCommentApprove(review, approvers, permissions.get(review.author));
  const decision = decideMerge({ pull, checks, reviews, mayApprove });
  if ('leave' in decision) {
    runtime.log.info({ repository, number: pull.number, why: decision.leave }, 'not merged');
    return [];
  }
  const target = { repository, number: pull.number };
  runtime.log.info(target, 'merge requested');
  return [{ name: 'merge', intent: { kind: 'merge', target, body: { sha: decision.merge } } }];
}

export interface MergeCandidate {
  readonly pull: ForgePullRequest;
  /** All checks of the head, including those of the mesh. */
  readonly checks: Listing<ForgeCheck>;
  /** Oldest first. */
  readonly reviews: readonly ForgeReview[];
  /** Whether the author of a review may approve. */
  readonly mayApprove: (review: ForgeReview) => boolean;
}

type MergeDecision =
  /** Merge exactly this head. */
  | { readonly merge: string }
  /** The reason for not merging. */
  | { readonly leave: string };

/**
 * Decides whether a developer's pull request is merged automatically: all checks of its head have passed, at least one
 * of them not by the mesh, somebody who may approve has approved exactly that head, and nobody who may approve requests
 * changes.
 */
export function decideMerge({ pull, checks, reviews, mayApprove }: MergeCandidate): MergeDecision {
  if (pull.state !== 'open') return { leave: 'the pull request is closed' };
  if (checks.cut) return { leave: 'it has too many checks to read' };
  if (checks.items.every(isMeshCheck)) return { leave: 'no check of another tool has reported yet' };
  if (combineChecks(checks.items) !== 'passed') return { leave: 'its checks have not passed' };
  const verdicts = latestVerdicts(reviews.filter((review) => review.author !== pull.author && mayApprove(review)));
  if (verdicts.some(({ state }) => state === 'changes-requested')) return { leave: 'a review requests changes' };
  const isApproved = verdicts.some(({ state, sha }) => state === 'approved' && sha === pull.head.sha);
  return isApproved ? { merge: pull.head.sha } : { leave: 'no approver has approved its latest commit' };
}

/** Returns the last verdict of each reviewer; comments are not verdicts. */
function latestVerdicts(reviews: readonly ForgeReview[]): readonly ForgeReview[] {
  const last = new Map(reviews.filter(({ state }) => state !== 'commented').map((review) => [review.author, review]));
  return [...last.values()];
}
