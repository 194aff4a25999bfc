import { MAX_HOPS } from '../../../../protocols/marker.ts';
import { mayApproveByRecord } from '../../../policy/approvers.ts';
import type { ForgeCheck, ForgePullRequest, ForgeReview, Listed } from '../../../ports/forge.ts';
import { type Developed, developedBy } from '../../../replica/tables/developed.ts';
import { knownName } from '../../../replica/tables/repository-names.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { type StepContext, stepContext } from '../../context/step-context.ts';
import { numberedThing } from '../../context/tool-context.ts';
import { keepGeneration, movedOn } from '../../development/generations.ts';
import { permissionsOf } from '../../development/permissions.ts';
import { perform, servedOf, TOLD, toldPlan } from '../../loop/publish.ts';
import type { Output } from '../../outputs/output.ts';
import { leastOf } from '../../review/note.ts';
import { leftOutBy } from '../../settings/review-scope.ts';
import { type Analysis, noted } from '../../workflow/analysis.ts';
import { isWait } from '../../workflow/waits.ts';
import type { Next, Workflow } from '../../workflow/workflow.ts';
import { type CheckVerdict, failuresIn, isOfMesh, verdictOn } from './check-report.ts';
import { decideMerge } from './merge.ts';

/**
 * Looks after an open pull request when its checks end or somebody approves it, without a model. Failed checks are
 * remarks in its summary until they pass. A developer's draft is marked ready for review once all checks have passed,
 * and merged if that is configured.
 */
export function keeper(options: AgentOptions, parts: AgentParts): Workflow<null> {
  return {
    begin: () => ({ step: 'look', state: null }),
    decode: (state) => (state === null ? null : undefined),
    steps: { look: (_state, context) => look(stepContext(context, options, parts)) },
  };
}

/** Uses the current state, not that of the event: of several simultaneous events, the last one sees everything. */
async function look(step: StepContext): Promise<Next<null>> {
  const { forge, repository, signal } = step.site;
  const pull = await openPull(step);
  if (forge === undefined || pull === undefined) return ended('No open pull request has this head.');
  const checks = await forge.checks({ repository, sha: pull.head.sha }, signal);
  const others = { ...checks, items: checks.items.filter((check) => !isOfMesh(check)) };
  if (others.items.some(({ status }) => status !== 'completed'))
    return ended(`Checks of #${pull.number} are still running.`);
  const verdict = verdictOn(others.items);
  const made = developedBy(pull, step.parts.tables);
  if (made !== undefined) await keepVerdict(made, verdict, step);
  const outputs = [
    ...(made !== undefined && pull.draft && verdict === 'passed' && !checks.cut ? [readyFor(pull)] : []),
    ...(made === undefined ? [] : await mergeOf(pull, checks, step)),
  ];
  const analysis = await remarksOn(pull, others.items, step);
  const told = toldPlan(analysis, { ...step, site: { ...step.site, number: pull.number } }, analysis.review);
  const actions = await perform([...told, ...servedOf(outputs, step)], step);
  if (isWait(actions)) return actions;
  const { review: _, ...untold } = analysis;
  return { end: actions.some(({ name }) => name === TOLD) ? untold : analysis, actions };
}

/** For the one node that writes to the pull request. Reports no failures if the repository excludes it from reviews. */
async function remarksOn(pull: ForgePullRequest, checks: readonly ForgeCheck[], step: StepContext): Promise<Analysis> {
  const { task, site, manifest, parts } = step;
  const verdict = verdictOn(checks);
  const { answer, ...rest } = noted(`Checks of #${pull.number}: ${verdict}.`);
  const analysis = { ...rest, answer: { ...answer, findings: failuresIn(checks, site.redact) } };
  if (verdict === 'none' || task.event.hops + 1 > MAX_HOPS) return analysis;
  if (verdict === 'failed' && (await isLeftOut(pull, step))) return analysis;
  const subject = `${knownName(pull.repository, parts.tables)}#${pull.number}`;
  const note = { title: manifest.title, head: pull.head.sha, least: leastOf(step), onLines: false } as const;
  const isBeside = subject !== task.event.subject;
  return { ...analysis, review: { ...note, ofChecks: true, ...(isBeside && { subject }) } };
}

async function isLeftOut(pull: ForgePullRequest, { site, parts }: StepContext): Promise<boolean> {
  const { settings } = (await parts.settings?.(site)) ?? {};
  return settings !== undefined && leftOutBy(settings.reviews, { ...pull, base: pull.base.ref }) !== undefined;
}

function ended(summary: string): Next<null> {
  return { end: noted(summary) };
}

/** Returns the pull request of the event, or the one whose newest commit was checked. */
async function openPull({ task, site }: StepContext): Promise<ForgePullRequest | undefined> {
  const { forge, repository, sha = '', signal } = site;
  const at = numberedThing(site);
  if (forge === undefined || repository === '') return undefined;
  const isAbout = task.event.data.pullRequest !== undefined && at !== undefined;
  const pulls = isAbout
    ? [await forge.pullRequest(at, signal)]
    : (await forge.pullRequestsOf({ repository, sha }, signal)).items.filter(({ head }) => head.sha === sha);
  const open = pulls.filter(({ state }) => state === 'open');
  // If several share a branch, prefers the one that the event belongs to.
  return open.find(({ number }) => task.event.subject.endsWith(`#${number}`)) ?? open[0];
}

async function keepVerdict(made: Developed, verdict: CheckVerdict, { task, parts }: StepContext): Promise<void> {
  const isKnown = verdict === 'passed' || verdict === 'failed';
  const now = isKnown ? movedOn(made, verdict === 'passed' ? 'ci_passed' : 'ci_failed') : undefined;
  if (now !== undefined && task.assignment !== undefined) await keepGeneration(now, task.assignment, parts);
}

function readyFor({ repository, number }: ForgePullRequest): Output {
  return { name: 'ready', intent: { kind: 'ready-for-review', target: { repository, number }, body: {} } };
}

async function mergeOf(
  pull: ForgePullRequest,
  checks: Listed<ForgeCheck>,
  step: StepContext,
): Promise<readonly Output[]> {
  const { forge, repository, signal } = step.site;
  const { isMergeWanted = () => false, effects, approvers, runtime } = step.parts;
  if (forge === undefined || !isMergeWanted(repository)) return [];
  if (effects?.serves('merge') !== true) {
    runtime.log.warn({ repository, number: pull.number }, 'approvals.autoMerge requires effects.merges on this node');
    return [];
  }
  const reviews = (await forge.reviews(pull, signal)).items;
  const permissions = await permissionsOf(reviews, repository, forge, signal);
  const mayApprove = (review: ForgeReview) => mayApproveByRecord(review, approvers, permissions.get(review.author));
  const decision = decideMerge({ pull, checks, reviews, mayApprove });
  if ('leave' in decision) {
    runtime.log.info({ repository, number: pull.number, why: decision.leave }, 'not merged');
    return [];
  }
  const target = { repository, number: pull.number };
  return [{ name: 'merge', intent: { kind: 'merge', target, body: { sha: decision.merge } } }];
}
