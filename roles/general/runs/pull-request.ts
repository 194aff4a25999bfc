import type { PullRequestBody } from '../../../protocols/effect-bodies.ts';
import type { MeshEvent } from '../../../protocols/event.ts';
import type { RunTask } from '../../../protocols/run.ts';
import { PULL_REQUEST } from '../../replica/tables/developed.ts';
import { harmless } from '../agents/developer/names.ts';
import type { AgentParts } from '../context/agent-parts.ts';
import type { Given, Outcome } from './outcome.ts';
import { testsOfRun } from './tests-of-run.ts';

/**
 * Opens one pull request for the branch of a run. The agent's text is shown as such; the target was decided before the
 * agent began.
 * @returns its number; undefined if this node opens none
 */
export async function openPullRequest(
  outcome: Outcome,
  context: Given,
  parts: AgentParts,
): Promise<number | undefined> {
  const { event, assignment, signal } = context;
  const { effects } = parts;
  if (effects?.serves('pull-request') !== true) return undefined;
  const { left, branch, task } = outcome;
  const { title, body } = left;
  const text = [
    harmless(body).trim(),
    await testsOfRun(outcome, context, parts),
    referencesOf(task, event),
    `Written by a coding agent for \`${event.id}\`.`,
  ];
  const pull: PullRequestBody = {
    title: harmless(title).replaceAll(/\s+/g, ' ').trim() || `Work on ${branch}`,
    text: text.filter((part) => part !== '').join('\n\n'),
    draft: true,
  };
  const about = { ...assignment, hops: event.hops + 1, name: PULL_REQUEST, kind: 'pull-request' } as const;
  const target = branchesOf(outcome, event);
  const { ref } = await effects.perform({ ...about, target, body: pull }, signal);
  return Number(ref.id);
}

/** Returns source and target branch. */
export function branchesOf(
  { left, branch, task: { kind, spec } }: Outcome,
  { repository }: Pick<MeshEvent, 'repository'>,
) {
  return { repository, head: branch, base: kind === 'docs' ? spec.sourceBranch : left.base };
}

/** Returns the lines that the forge acts on. Only the daemon writes them. */
function referencesOf({ kind, spec }: RunTask, { data }: MeshEvent): string {
  const isIssue = kind === 'code' && spec.issue !== undefined && data.facts?.scheduled !== true;
  if (kind === 'code') return isIssue ? `Closes #${spec.taskId}` : '';
  return spec.pullRequest === undefined ? '' : `It follows #${spec.pullRequest.number}.`;
}
