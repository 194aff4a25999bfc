import { getAnswerer } from '#protocols/work/answerer.ts';
import type { Analysis } from '#roles/general/workflow/analysis.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { renderInline } from '../../../context/markdown/outgoing.ts';
import { formatAnswerBody, formatFooter, formatHeading, joinBlocks } from '../../../context/markdown/result-comment.ts';
import type { StepContext } from '../../../context/task/step-context.ts';
import { toIssueRef } from '../../../context/task/tool-context.ts';
import { createSignature, hasFindingAtLeast, type Output } from '../output.ts';
import { type Deployment, formatDeploymentNotice } from './deployment-notice.ts';
import { handleFailedDeployment } from './failed-deployment.ts';
import { findBreakingChanges } from './notes.ts';

/** A deployment may contain many changes; only this many pull requests are notified. */
export const MAX_NOTIFIED_PULLS = 10;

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
  // The revert is no part of the plan, because the notice reports its outcome. Its effects have shared keys (E1).
  const failure = await handleFailedDeployment(deployment, pulls, step);
  const text = joinBlocks([notice, failure?.text ?? '']);
  const numbers = new Set([...pulls.map(({ number }) => number), ...(failure?.deployed ?? [])]);
  return [...numbers].slice(0, MAX_NOTIFIED_PULLS).map((number) => buildNotice(number, text, analysis, step));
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

function buildNotice(number: number, text: string, analysis: Analysis, step: StepContext): Output {
  const { repository, since } = step.toolContext;
  const body = formatComment(text, analysis, step);
  return { name: `notice-${number}`, intent: { kind: 'comment', target: { repository, number, since }, body } };
}

function formatComment(text: string, analysis: Analysis, step: StepContext): string {
  const by = createSignature(step);
  return joinBlocks([formatHeading(by), text, formatFooter(analysis, by)]);
}
