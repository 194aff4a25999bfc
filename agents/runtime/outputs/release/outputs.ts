import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { renderInline } from '../../../context/markdown/outgoing.ts';
import { formatAnswerBody, formatFooter, formatHeading, joinBlocks } from '../../../context/markdown/result-comment.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { toIssueRef } from '../../../context/task/tool-context.ts';
import { createSignature, hasFindingAtLeast, type Output } from '../output.ts';
import { classifyDeployment, type Deployment, formatDeploymentNotice } from './deployment-notice.ts';
import { findBreakingChanges } from './notes.ts';
import { findPreviousOutcome } from './previous-deployment.ts';
import { decideRevert } from './revert.ts';
import { canRevert, revertChange } from './revert-change.ts';

/** A deployment may contain many changes; only this many pull requests are notified. */
const MAX_NOTIFIED_PULLS = 10;
/** GitHub reports `production: false` for such names unless the deployer sets it, so either one counts. */
const PRODUCTION = /^prod(?:uction)?$/i;

/** Reports the breaking changes of a merge and the outcome of a deployment. */
export async function buildReleaseOutputs(analysis: Analysis, step: StepContext): Promise<readonly Output[]> {
  const { event } = step.task;
  const { deployment, check, pullRequest } = event.data;
  if (deployment !== undefined) return buildDeploymentOutputs(deployment, analysis, step);
  // The summary of the pull request reports failed checks (agents/develop/deployment/pull-monitor.ts).
  if (check !== undefined) return [];
  if (pullRequest?.merged === true) return buildMergeOutputs(analysis, step);
  const { repository, number, since } = step.toolContext;
  if (number === undefined || pullRequest?.state === 'closed' || !hasFindingAtLeast(analysis, 'medium')) return [];
  const body = formatComment(formatAnswerBody(analysis.answer, step.toolContext.redact), analysis, step);
  return [{ name: 'result', intent: { kind: 'comment', target: { repository, number, since }, body } }];
}

async function buildDeploymentOutputs(
  deployment: Deployment,
  analysis: Analysis,
  step: StepContext,
): Promise<readonly Output[]> {
  const notice = formatDeploymentNotice(deployment, step.toolContext.redact);
  if (notice === undefined) return [];
  const pulls = (await listPullRequests(deployment.sha, step)).filter(({ merged }) => merged);
  return pulls.slice(0, MAX_NOTIFIED_PULLS).map((pull) => buildNotice(pull, notice, analysis, step));
}

/** Opens a pull request that reverts the change whose deployment failed, if the event reports one. */
export async function revertFailedDeployment(step: StepContext): Promise<void> {
  const { task, parts, toolContext } = step;
  const { event, assignment } = task;
  const { deployment } = event.data;
  const { effects, forge, redact } = parts;
  if (deployment === undefined || classifyDeployment(deployment) !== 'failed') return;
  if (!canRevert(effects) || forge === undefined || assignment === undefined) return;
  const { environment, production = PRODUCTION.test(environment) } = deployment;
  // Only production deployments are reverted.
  const environments = production ? [environment] : [];
  const before = await findPreviousOutcome(event, parts);
  const pulls = await listPullRequests(deployment.sha, step);
  const decision = decideRevert({ deployment, pulls, before, environments });
  if ('leave' in decision) return;
  const { repository, signal } = toolContext;
  const reason = `${deployment.sha.slice(0, 7)} failed its health check in ${environment}.`;
  const origin = { eventId: assignment.eventId, slot: assignment.slot, hops: event.hops + 1 };
  const email = parts.addressesOf?.(repository).commitEmail('mindmesh');
  const outcome = await revertChange(
    { repository, change: { pullRequest: decision.revert.number }, reason, isReasonPublic: true, at: event.time },
    { forge, effects, origin, email, redact, signal },
  );
  if ('refusal' in outcome)
    parts.runtime.log.warn({ eventId: event.id, problem: outcome.refusal }, 'cannot revert a failed deployment');
}

/** Comments only on breaking changes and a model's findings. The release notes are in the result (`withReleaseNotes`). */
async function buildMergeOutputs(analysis: Analysis, step: StepContext): Promise<readonly Output[]> {
  const { forge, repository, since, signal, redact } = step.toolContext;
  const at = toIssueRef(step.toolContext);
  if (at === undefined || forge === undefined) return [];
  const [pull, commits] = [await forge.pullRequest(at, signal), await forge.commits(at, signal)];
  const breaking = findBreakingChanges(pull, commits.items).map((text) => `- ${renderInline(text, redact)}`);
  const hasFindings = getAnswerer(analysis).judges && hasFindingAtLeast(analysis, 'medium');
  const findingsSection = hasFindings ? formatAnswerBody(analysis.answer, redact) : '';
  if (breaking.length === 0 && findingsSection === '') return [];
  const breakingSection = breaking.length === 0 ? '' : ['**Breaking changes**', ...breaking].join('\n');
  const body = joinBlocks([formatHeading(createSignature(step)), breakingSection, findingsSection]);
  return [{ name: 'result', intent: { kind: 'comment', target: { repository, number: at.number, since }, body } }];
}

async function listPullRequests(sha: string, { toolContext }: StepContext): Promise<readonly ForgePullRequest[]> {
  const { forge, repository, signal } = toolContext;
  if (forge === undefined || sha === '' || repository === '') return [];
  return (await forge.pullRequestsOf({ repository, sha }, signal)).items;
}

function buildNotice(pull: ForgePullRequest, text: string, analysis: Analysis, step: StepContext): Output {
  const { repository, since } = step.toolContext;
  const body = formatComment(text, analysis, step);
  const target = { repository, number: pull.number, since };
  return { name: noticeName(pull), intent: { kind: 'comment', target, body } };
}

function noticeName({ number }: ForgePullRequest): string {
  return `notice-${number}`;
}

function formatComment(text: string, analysis: Analysis, step: StepContext): string {
  const by = createSignature(step);
  return joinBlocks([formatHeading(by), text, formatFooter(analysis, by)]);
}
