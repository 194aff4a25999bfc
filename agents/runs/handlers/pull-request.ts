import { formatDetailsHint } from '#protocols/display/details-hint.ts';
import type { PullRequestBody } from '#protocols/effects/effect-bodies.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import type { RunTask } from '#protocols/work/run.ts';
import { PULL_REQUEST_EFFECT } from '#roles/replica/tables/developed-pulls.ts';
import { cleanLine, defusePlain, renderDescription } from '../../context/markdown/commit-text.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import { listReviewers } from '../../develop/developer/conventions/approver.ts';
import {
  applyCommitConventions,
  loadCommitConventions,
} from '../../develop/developer/conventions/commit-conventions.ts';
import type { DevelopmentParts } from '../../develop/developer/parts.ts';
import { findGrant } from '../../develop/tables/grant.ts';
import { getTargetBranch, type PushedRun, type RunTaskContext } from './outcome.ts';
import { verifyRun } from './verify-run.ts';

/**
 * Opens one pull request for the branch of a run. The agent's text is shown as such; the target was decided before the
 * agent began.
 * @returns its number; undefined if this node opens none
 */
export async function openPullRequest(
  outcome: PushedRun,
  context: RunTaskContext,
  parts: DevelopmentParts,
): Promise<number | undefined> {
  const { event, assignment, signal } = context;
  const { effects } = parts;
  if (effects?.serves('pull-request') !== true) return undefined;
  const { lastPr, branch, task } = outcome;
  const { title, body } = lastPr;
  const text = [
    renderDescription(body, parts.redact),
    await verifyRun(outcome, context, parts),
    formatReferences(task, event),
    `Written by a coding agent. ${formatDetailsHint(event.id)}`,
  ];
  const form = await loadCommitConventions({ ...locateEvent(event), forge: parts.forge, signal });
  const subject = cleanLine(title, parts.redact) || `Work on ${branch}`;
  const grant = await findGrant(event, parts);
  const pull: PullRequestBody = {
    title: defusePlain(applyCommitConventions(subject, chooseCommitType(task, event), form), event.repository),
    ...(grant && { reviewers: listReviewers(event.subject, grant.textHash, parts.tables) }),
    text: text.filter((part) => part !== '').join('\n\n'),
    draft: true,
  };
  const effectBase = { ...assignment, hops: event.hops + 1, name: PULL_REQUEST_EFFECT, kind: 'pull-request' } as const;
  const target = toPullTarget(outcome, event);
  const { ref } = await effects.perform({ ...effectBase, target, body: pull }, signal);
  return Number(ref.id);
}

function chooseCommitType({ kind }: RunTask, { data }: MeshEvent): 'feat' | 'fix' | 'docs' {
  if (kind === 'docs') return 'docs';
  return data.issue?.labels.some((label) => /\bbug\b/i.test(label)) ? 'fix' : 'feat';
}

/** Returns source and target branch. */
export function toPullTarget(outcome: PushedRun, { repository }: Pick<MeshEvent, 'repository'>) {
  return { repository, head: outcome.branch, base: getTargetBranch(outcome) };
}

/** Returns the lines that the forge acts on. Only the daemon writes them. */
function formatReferences({ kind, spec }: RunTask, { data }: MeshEvent): string {
  const isIssue = kind === 'code' && spec.issue !== undefined && data.facts?.scheduled !== true;
  if (kind === 'code') return isIssue ? `Closes #${spec.taskId}` : '';
  return spec.pullRequest === undefined ? '' : `Follow-up to #${spec.pullRequest.number}.`;
}
