import { isAtLeast } from '../../../../protocols/event-words.ts';
import type { ForgePullRequest } from '../../../ports/forge.ts';
import type { StepContext } from '../../context/step-context.ts';
import { numberedThing } from '../../context/tool-context.ts';
import { oneLine } from '../../markdown/outgoing.ts';
import { bodyOf, footerOf, headOf, joined } from '../../markdown/result-comment.ts';
import type { Analysis } from '../../workflow/analysis.ts';
import { isGrave, isWorthSaying, type Output, signatureOf } from '../output.ts';
import { type Deployment, deploymentNotice, endingOf } from './deployment-notice.ts';
import { breakingChanges } from './notes.ts';
import { endingBefore } from './previous-deployment.ts';
import { decideRevert, revertEffects } from './revert.ts';

/** A deployment may contain many changes; only this many pull requests are notified. */
const MOST_TOLD = 10;
/** GitHub reports `false` for such names too, unless the deployer says more, so either is enough. */
const PRODUCTION = /^prod(?:uction)?$/i;

/** Shows what a merge breaks, where a deployment is, and a revert for a bad one. */
export async function releaseNoteOutputs(analysis: Analysis, step: StepContext): Promise<readonly Output[]> {
  const { event } = step.task;
  const { deployment, check, pullRequest } = event.data;
  if (deployment !== undefined) return deploymentOutputs(deployment, analysis, step);
  // The summary of the pull request reports failed checks (roles/general/agents/deployment/keeper.ts).
  if (check !== undefined) return [];
  if (pullRequest?.merged === true) return mergedOutputs(analysis, step);
  const { repository, number, since } = step.site;
  if (number === undefined || pullRequest?.state === 'closed' || !isWorthSaying(analysis, 'medium')) return [];
  const body = textOf(bodyOf(analysis.answer, step.site.redact), analysis, step);
  return [{ name: 'result', intent: { kind: 'comment', target: { repository, number, since }, body } }];
}

async function deploymentOutputs(
  deployment: Deployment,
  analysis: Analysis,
  step: StepContext,
): Promise<readonly Output[]> {
  const notice = deploymentNotice(deployment, step.site.redact);
  if (notice === undefined) return [];
  const pulls = (await pullsOf(deployment.sha, step)).filter(({ merged }) => merged);
  const notices = pulls.slice(0, MOST_TOLD).map((pull) => noticeOn(pull, notice, analysis, step));
  return [...notices, ...(await revertOutputs(deployment, pulls, step))];
}

async function revertOutputs(deployment: Deployment, pulls: readonly ForgePullRequest[], step: StepContext) {
  const { task, parts, site } = step;
  const { effects, forge } = parts;
  const mayRevert = effects?.serves('branch') === true && effects.serves('pull-request');
  if (endingOf(deployment) !== 'failed' || !mayRevert || forge === undefined) return [];
  const { environment, production = PRODUCTION.test(environment) } = deployment;
  // Only where there are users.
  const environments = production ? [environment] : [];
  const before = await endingBefore(task.event, parts);
  const decision = decideRevert({ deployment, pulls, before, environments });
  if ('leave' in decision) return [];
  const parent = await forge.tip({ repository: site.repository, branch: decision.revert.base.ref }, site.signal);
  if (parent === undefined) return [];
  const author = { name: 'mindmesh', email: parts.addresses?.commitEmail('mindmesh') ?? 'mindmesh@mindmesh.invalid' };
  const planned = revertEffects({ decision, deployment, parent, at: task.event.time, author });
  return planned.map(({ name, ...intent }): Output => ({ name, intent }));
}

/** People can see there what was merged. Its release notes are in the result (`withNotes`). */
async function mergedOutputs(analysis: Analysis, step: StepContext): Promise<readonly Output[]> {
  const { forge, repository, since, signal, redact } = step.site;
  const at = numberedThing(step.site);
  if (at === undefined || forge === undefined) return [];
  const [pull, commits] = [await forge.pullRequest(at, signal), await forge.commits(at, signal)];
  const breaking = breakingChanges(pull, commits.items).map((text) => `- ${oneLine(text, redact)}`);
  const findings = analysis.answer.findings.filter(({ severity }) => isAtLeast(severity, 'high'));
  const worries = isGrave(analysis) ? bodyOf({ summary: '', findings, recommendations: [] }, redact) : '';
  if (breaking.length === 0 && worries === '') return [];
  const told = breaking.length === 0 ? '' : ['**Breaking changes**', ...breaking].join('\n');
  const body = joined([headOf(signatureOf(step)), told, worries]);
  return [{ name: 'result', intent: { kind: 'comment', target: { repository, number: at.number, since }, body } }];
}

async function pullsOf(sha: string, { site }: StepContext): Promise<readonly ForgePullRequest[]> {
  const { forge, repository, signal } = site;
  if (forge === undefined || sha === '' || repository === '') return [];
  return (await forge.pullRequestsOf({ repository, sha }, signal)).items;
}

function noticeOn(pull: ForgePullRequest, text: string, analysis: Analysis, step: StepContext): Output {
  const { repository, since } = step.site;
  const body = textOf(text, analysis, step);
  const target = { repository, number: pull.number, since };
  return { name: noticeName(pull), intent: { kind: 'comment', target, body } };
}

function noticeName({ number }: ForgePullRequest): string {
  return `notice-${number}`;
}

function textOf(text: string, analysis: Analysis, step: StepContext): string {
  const by = signatureOf(step);
  return joined([headOf(by), text, footerOf(analysis, by)]);
}
