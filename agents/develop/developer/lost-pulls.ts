import { parseEffectKey } from '#protocols/effects/marker.ts';
import { createNoteAnalysis } from '#roles/general/workflow/analysis.ts';
import type { StepResult } from '#roles/general/workflow/workflow.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { recordGeneration } from '../tables/generations.ts';
import { isIssueBranch } from './names.ts';
import { describeAnswer } from './progress.ts';
import { type AssignedTask, parseTextVersion, type ReviewParts } from './publish.ts';
import type { DeveloperState } from './state.ts';

/**
 * Records the pull requests for an issue that the forge has and the records lack, as after a restore. Their keys come
 * from events that may be lost too, so they are found by their author and branch.
 * @returns the end of the task if one of them is its result
 */
export async function recoverLostPulls(
  { issue: { number, textHash }, branchPrefix }: Pick<DeveloperState, 'issue' | 'branchPrefix'>,
  { event, assignment, signal }: AssignedTask,
  parts: ReviewParts,
): Promise<Extract<StepResult<never>, { end: unknown }> | undefined> {
  const { forge, tables } = parts;
  const { repository } = event;
  const requestedAt = Date.parse(event.time);
  const own = (await forge.ownIssues?.({ repository, openSince: requestedAt }, signal)) ?? [];
  let result: number | undefined;
  for (const { isPullRequest, body, createdAt = 0, ...listed } of own) {
    const generationId = isPullRequest && body.includes(`#${number}`) ? parseEffectKey(body) : undefined;
    if (generationId === undefined || getRow(tables, 'code_generations', generationId) !== undefined) continue;
    const pull = await forge.pullRequest({ repository, number: listed.number }, signal);
    if (pull.head.repository !== pull.repository || !isIssueBranch(pull.head.ref, number, branchPrefix)) continue;
    const isOpen = pull.state === 'open';
    const isLater = createdAt >= requestedAt;
    // A coding agent names no version.
    const version = parseTextVersion(body);
    const isSameText = version === undefined ? isLater : textHash.startsWith(version);
    // An approval after a pull request was closed asks for another one.
    if (isSameText && (isOpen || isLater)) result = pull.number;
    const status = isOpen ? 'pr_created' : pull.merged ? 'merged' : 'closed';
    const generation = { generationId, conversationId: event.subject, textHash, prNumber: pull.number, createdAt };
    await recordGeneration({ ...generation, status, filesChanged: [], testsGenerated: [] }, assignment, parts);
  }
  return result === undefined ? undefined : { end: createNoteAnalysis(describeAnswer(result)) };
}
