import type { BranchBody, PullRequestBody } from '../../../../protocols/effect-bodies.ts';
import { effectKey } from '../../../../protocols/effects.ts';
import type { GenerationState } from '../../../../protocols/records/agent-records.ts';
import type { EffectService } from '../../../ports/effects.ts';
import type { BaseFile } from '../../../ports/workspace.ts';
import { PULL_REQUEST } from '../../../replica/tables/developed.ts';
import { getRow } from '../../../replica/tables/rows.ts';
import { maskSecrets, type Redact } from '../../../text/secrets/redact.ts';
import type { AgentOptions, AgentParts } from '../../context/agent-parts.ts';
import { type Generation, keepGeneration } from '../../development/generations.ts';
import { code, plain } from '../../markdown/outgoing.ts';
import { joined } from '../../markdown/result-comment.ts';
import type { TaskContext } from '../../workflow/workflow.ts';
import type { Change } from './form.ts';
import { branchName, commitMessage, prose } from './names.ts';
import type { DeveloperState } from './state.ts';
import { toldTests } from './testing/summary.ts';

export type Work = TaskContext & { readonly assignment: NonNullable<TaskContext['assignment']> };
export type PublishParts = AgentParts & { readonly effects: EffectService };

export interface Made {
  readonly files: ReadonlyMap<string, string | null>;
  /** Files of the base commit by path. */
  readonly base: ReadonlyMap<string, BaseFile>;
  readonly baseSha: string;
}

/**
 * Publishes one branch with one commit, a draft pull request, and the record of the generated code. Names derive from
 * the task and the commit time from the event, so a repeat has the same result.
 * @returns the number of the pull request
 */
export async function publish(
  made: Made,
  state: DeveloperState,
  work: Work,
  options: AgentOptions,
  parts: PublishParts,
): Promise<number> {
  const { event, assignment, signal } = work;
  const { repository } = event;
  await keepGeneration(generationOf(state, work, 'generated', parts), assignment, parts);
  const { plan, issue, earlier } = state;
  const branch = branchName({ kind: plan?.kind ?? 'feature', ...issue, earlier });
  const about = { ...assignment, hops: event.hops + 1 };
  const push: BranchBody = { expected: null, commit: commitOf(made, state, work, options, parts) };
  await parts.effects.perform(
    { ...about, name: 'branch', kind: 'branch', target: { repository, branch }, body: push },
    signal,
  );
  const { redact = maskSecrets } = parts;
  const pull: PullRequestBody = { title: redact(titleOf(state)), text: descriptionOf(state, redact), draft: true };
  const target = { repository, head: branch, base: state.base };
  const { ref } = await parts.effects.perform(
    { ...about, name: PULL_REQUEST, kind: 'pull-request', target, body: pull },
    signal,
  );
  const prNumber = Number(ref.id);
  await keepGeneration({ ...generationOf(state, work, 'pr_created', parts), prNumber }, assignment, parts);
  return prNumber;
}

/** Builds a commit that is identical on every node and at any time. */
export function commitOf(
  { files, base, baseSha }: Made,
  { changes, issue }: DeveloperState,
  { event, general }: Work,
  { self }: AgentOptions,
  { redact = maskSecrets }: Pick<AgentParts, 'redact'>,
) {
  return {
    parent: baseSha,
    message: redact(commitMessage(changes.at(-1)?.commitMessage ?? '', issue.number)),
    author: { name: `${general.name} of ${self.org}`, email: `${general.name}@mindmesh.invalid` },
    at: event.time,
    files: [...files].map(([path, text]) => ({ path, text, executable: base.get(path)?.executable === true })),
  };
}

const NOT_OFFERED: readonly GenerationState[] = ['generated', 'failed'];

/**
 * Describes the outcome of a development.
 * @param status applies only if it does not set a known status back
 */
export function generationOf(
  { changes, issue }: DeveloperState,
  { event, assignment }: Work,
  status: GenerationState,
  { tables }: Pick<AgentParts, 'tables'>,
): Generation {
  const generationId = effectKey(assignment.eventId, assignment.slot, PULL_REQUEST);
  const known = getRow(tables, 'code_generations', generationId);
  return {
    generationId,
    conversationId: event.subject,
    textHash: issue.textHash,
    ...(typeof known?.pr_number === 'number' && { prNumber: known.pr_number }),
    filesChanged: pathsIn(changes, 'files'),
    testsGenerated: pathsIn(changes, 'tests'),
    // Checks may have ended before this node recorded that it opened the pull request.
    status: known === undefined || NOT_OFFERED.includes(known.status) ? status : known.status,
    createdAt: Date.parse(event.time),
  };
}

export function pathsIn(changes: readonly Change[], of: 'files' | 'tests'): string[] {
  return [...new Set(changes.flatMap((change) => change[of].map(({ path }) => path)))];
}

function titleOf({ changes, issue }: DeveloperState): string {
  return commitMessage(changes.at(-1)?.commitMessage ?? '', issue.number).split('\n')[0] ?? '';
}

/** Matches roles/general/agents/deployment/keeper.ts, which hears of no result where a repository has no checks. */
const READY =
  'This draft is marked as ready for review automatically once its checks have passed. If the repository has no checks, mark it as ready yourself.';

/** Starts with what a reviewer wants to know first, and marks the model's words as such. */
export function descriptionOf(
  { issue, plan, changes, tests, lacking, model }: DeveloperState,
  redact?: Redact,
): string {
  const shown = (text = '') => plain(prose(text), redact);
  return joined([
    shown(plan?.summary),
    `Closes #${issue.number}`,
    toldTests(tests ?? [], lacking, redact),
    shown(changes.at(-1)?.notes),
    READY,
    `Written by ${code(model, redact)} for the approved text ${code(issue.textHash.slice(0, 12))} of the issue.`,
  ]);
}
