import type { BranchBody, CommitBody, PullRequestBody } from '#protocols/effects/effect-bodies.ts';
import { effectKey } from '#protocols/effects/effects.ts';
import type { GenerationState } from '#protocols/records/agent-records.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import type { EffectService } from '#roles/ports/effects.ts';
import { PULL_REQUEST_EFFECT } from '#roles/replica/tables/developed-pulls.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { SealedForge } from '../../context/gate/forge-methods.ts';
import type { SealedFile } from '../../context/gate/gate-workspace.ts';
import { renderDescription } from '../../context/markdown/commit-text.ts';
import { renderCode } from '../../context/markdown/outgoing.ts';
import { joinBlocks } from '../../context/markdown/result-comment.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import { formatTestResults } from '../../repository/testing/summary.ts';
import { CODE_DIGITS } from '../routing/approval-code.ts';
import { type Generation, recordGeneration } from '../tables/generations.ts';
import { listReviewers } from './conventions/approver.ts';
import { applyCommitConventions, loadCommitConventions } from './conventions/commit-conventions.ts';
import { formatUnconfirmed } from './doubts/texts.ts';
import type { Change } from './form.ts';
import { buildBranchName, describeChanges, formatCommitMessage } from './names.ts';
import type { DevelopmentParts } from './parts.ts';
import { formatRefusedFiles } from './protected-paths.ts';
import { recordReportedTests } from './pull/reported-tests.ts';
import { type DeveloperState, splitIssue } from './state.ts';
import { formatAddedPackages } from './writing/dependencies.ts';

export type AssignedTask = TaskContext & { readonly assignment: NonNullable<TaskContext['assignment']> };
export type PublishParts = DevelopmentParts & { readonly effects: EffectService };
export type ReviewParts = PublishParts & { readonly forge: SealedForge };

export interface ChangeSet {
  readonly files: ReadonlyMap<string, string | null>;
  /** Files of the base commit by path. */
  readonly base: ReadonlyMap<string, SealedFile>;
  readonly baseSha: string;
}

/**
 * Publishes one branch with one commit, a draft pull request, and the record of the generated code. Idempotent: names
 * derive from the task.
 * @returns the number of the pull request
 */
export async function publishPullRequest(
  changeSet: ChangeSet,
  state: DeveloperState,
  work: AssignedTask,
  parts: PublishParts,
): Promise<number> {
  const { event, assignment, signal } = work;
  const { repository } = event;
  await recordGeneration(buildGeneration(state, work, 'generated', parts), assignment, parts);
  const { plan, issue, earlier, branchPrefix: prefix } = state;
  const branch = buildBranchName({ kind: plan?.kind ?? 'feature', prefix, ...issue, earlier });
  const effectBase = { ...assignment, hops: event.hops + 1 };
  const commit = await buildCommit(changeSet, state, work, parts);
  const push: BranchBody = { expected: null, commit };
  const pushed = await parts.effects.perform(
    { ...effectBase, name: 'branch', kind: 'branch', target: { repository, branch }, body: push },
    signal,
  );
  const { redact } = parts;
  const pull: PullRequestBody = {
    title: commit.message.split('\n')[0] ?? '',
    text: formatPullDescription(state, redact),
    notes: formatNotes(state, redact),
    draft: true,
    reviewers: listReviewers(event.subject, issue.textHash, parts.tables),
  };
  const target = { repository, head: branch, base: state.base };
  const { ref } = await parts.effects.perform(
    { ...effectBase, name: PULL_REQUEST_EFFECT, kind: 'pull-request', target, body: pull },
    signal,
  );
  const prNumber = Number(ref.id);
  await recordGeneration({ ...buildGeneration(state, work, 'pr_created', parts), prNumber }, assignment, parts);
  await recordReportedTests({ number: prNumber, sha: pushed.ref.id }, state, work, parts);
  return prNumber;
}

/** Builds a commit that follows the repository's conventions. */
export async function buildCommit(
  { files, base, baseSha }: ChangeSet,
  { changes, issue, plan }: DeveloperState,
  { event, general, signal }: AssignedTask,
  { forge, redact }: Pick<AgentParts, 'forge' | 'redact'>,
): Promise<CommitBody> {
  const form = await loadCommitConventions({ ...locateEvent(event), forge, signal });
  const { commitMessage } = describeChanges(changes);
  const message = applyCommitConventions(commitMessage, plan?.kind === 'feature' ? 'feat' : 'fix', form);
  return {
    parent: baseSha,
    message: formatCommitMessage(message, { repository: event.repository, issue: issue.number }, redact),
    ...(form.signOff && { signOff: true }),
    author: { name: 'mindmesh developer', email: `${general.name}@mindmesh.invalid` },
    at: event.time,
    files: [...files].map(([path, text]) => ({ path, text, executable: base.get(path)?.executable === true })),
  };
}

const PRE_PULL_STATES: readonly GenerationState[] = ['generated', 'failed'];

/** Describes the outcome of a development. @param status ignored if it would move a recorded status backwards */
export function buildGeneration(
  { changes, issue }: Pick<DeveloperState, 'changes'> & { readonly issue: { readonly textHash: string } },
  { event, assignment }: AssignedTask,
  status: GenerationState,
  { tables }: Pick<AgentParts, 'tables'>,
): Generation {
  const generationId = effectKey(assignment.eventId, assignment.slot, PULL_REQUEST_EFFECT);
  const row = getRow(tables, 'code_generations', generationId);
  return {
    generationId,
    conversationId: event.subject,
    textHash: issue.textHash,
    ...(typeof row?.pr_number === 'number' && { prNumber: row.pr_number }),
    filesChanged: collectPaths(changes, 'files'),
    testsGenerated: collectPaths(changes, 'tests'),
    // Checks may have ended before this node recorded that it opened the pull request.
    status: row === undefined || PRE_PULL_STATES.includes(row.status) ? status : row.status,
    createdAt: Date.parse(event.time),
  };
}

export function collectPaths(changes: readonly Change[], group: 'files' | 'tests'): string[] {
  return [...new Set(changes.flatMap((change) => change[group].map(({ path }) => path)))];
}

/** Matches agents/develop/deployment/pull-monitor.ts, which gets no event if a repository has no checks. */
const DRAFT_NOTE =
  'This draft is marked as ready for review automatically once its checks have passed and it has no blocking findings. If the repository has no checks, mark it as ready yourself.';

/** Starts with what was built, which may differ from the plan, and attributes the text to the model. */
export function formatPullDescription(state: DeveloperState, redact: Redact): string {
  const { issue, tests, lacking, added, model, refused } = state;
  const hasManualWork = splitIssue(state).manual !== undefined;
  return joinBlocks([
    formatNotes(state, redact),
    // The issue stays open until a person has done the rest.
    `${refused?.length || hasManualWork ? 'Part of' : 'Closes'} #${issue.number}`,
    hasManualWork ? 'That issue also lists changes that a person must make, so merging leaves it open.' : '',
    formatRefusedFiles(state, redact),
    formatAddedPackages(added, redact),
    formatTestResults(tests ?? [], lacking ?? [], redact, false, formatUnconfirmed(state, redact)),
    DRAFT_NOTE,
    `Written by the AI model ${renderCode(model, redact)} for the ${state.waivedBy === undefined ? 'approved ' : ''}text of the issue (version \`${issue.textHash.slice(0, CODE_DIGITS)}\`).`,
    formatWaiver(state, redact),
  ]);
}

/** Returns the start of the hash of the text that a pull request was opened for, if its description has it. */
export function parseTextVersion(description: string): string | undefined {
  return /^Written by the AI model .*\(version `([0-9a-f]+)`\)/m.exec(description)?.[1];
}

/** Empty unless the work depends on a waiver. */
export function formatWaiver({ waivedBy }: DeveloperState, redact: Redact): string {
  if (waivedBy === undefined) return '';
  return `No person approved this proposal: mindmesh is configured to implement it without approval (\`approvals.waive\` on ${renderCode(waivedBy, redact)}).`;
}

function formatNotes({ changes }: DeveloperState, redact: Redact): string {
  const { notes, commitMessage } = describeChanges(changes);
  return renderDescription(notes || commitMessage, redact);
}
