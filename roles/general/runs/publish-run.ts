import { effectKey } from '../../../protocols/effects.ts';
import { keyIn } from '../../../protocols/marker.ts';
import { PULL_REQUEST, type PullInQuestion, pullOf } from '../../replica/tables/developed.ts';
import { answer } from '../agents/developer/answer.ts';
import { earlierOf } from '../agents/developer/earlier.ts';
import type { AgentOptions, AgentParts } from '../context/agent-parts.ts';
import { code } from '../markdown/outgoing.ts';
import { joined } from '../markdown/result-comment.ts';
import type { Wait } from '../workflow/waits.ts';
import { recordBuild, recordUpdate } from './generation.ts';
import type { Given, Outcome } from './outcome.ts';
import { branchesOf, openPullRequest } from './pull-request.ts';
import { testsOfRun } from './tests-of-run.ts';

/**
 * Shows people what the agent pushed: in a new pull request, or in a comment at the one that it continued.
 * @returns a summary of that
 */
export async function publishRun(
  outcome: Outcome,
  context: Given,
  options: AgentOptions,
  parts: AgentParts,
): Promise<string | Wait> {
  const { left, branch } = outcome;
  const open = await openBefore(outcome, context, parts);
  if (open !== undefined) return answerIn(open, outcome, context, options, parts);
  if (left.sha === undefined) return 'The agent found nothing to change: there is no new commit.';
  await recordBuild(outcome, 'generated', context, parts);
  const number = await openPullRequest(outcome, context, parts);
  const sha = left.sha.slice(0, 12);
  const pushed = left.sha === left.before ? `${branch} had ${sha} before` : `The agent pushed ${sha} to ${branch}`;
  if (number === undefined) return `${pushed}. This node opens no pull requests (effects.pullRequests).`;
  await recordBuild({ ...outcome, number }, 'pr_created', context, parts);
  return `${pushed}: pull request #${number}.`;
}

/**
 * Returns the pull request of the branch if it existed before the run: one under review, one for an earlier text of the
 * issue, or one by a run of the same task.
 */
async function openBefore(
  outcome: Outcome,
  context: Given,
  { forge, tables }: AgentParts,
): Promise<PullInQuestion | undefined> {
  const { branch, task } = outcome;
  if (context.event.data.review !== undefined) return pullOf(context.event);
  if (forge === undefined) return undefined;
  if (task.kind === 'code' && task.spec.issue !== undefined) {
    const { open } = await earlierOf(context, { tables, forge });
    if (open?.head.ref === branch) return open;
  }
  const open = await forge.openPullRequest(branchesOf(outcome, context.event), context.signal);
  const own = effectKey(context.assignment.eventId, context.assignment.slot, PULL_REQUEST);
  // Excludes the run's own pull request, opened before this node ended.
  return open !== undefined && keyIn(open.body) !== own ? open : undefined;
}

async function answerIn(
  pull: PullInQuestion,
  outcome: Outcome,
  context: Given,
  options: AgentOptions,
  parts: AgentParts,
): Promise<string | Wait> {
  const { sha, body, before = context.event.data.pullRequest?.head.sha } = outcome.left;
  const { number } = pull;
  const isNew = sha !== undefined && sha !== before;
  if (isNew) await recordUpdate(pull, outcome, context, parts);
  const { effects } = parts;
  if (effects !== undefined) {
    const said = joined([body, isNew ? await testsOfRun(outcome, context, parts) : '']);
    const text = isNew ? joined([`In ${code(sha.slice(0, 7))}:`, said]) : said || 'Nothing has to change.';
    const { agent, model = 'unknown' } = outcome.left;
    const by = { engine: 'model', model: agent === undefined ? 'of a coding agent' : `${model} (${agent})` } as const;
    const wait = await answer({ text, number, by }, context, options, { ...parts, effects });
    if (wait !== undefined) return wait;
  }
  return `#${number} is answered${isNew ? ` by ${sha.slice(0, 7)}` : ', and nothing changed'}.`;
}
