import { effectKey } from '#protocols/effects/effects.ts';
import { errorMessage } from '#protocols/errors.ts';
import type { MeshEvent } from '#protocols/events/event.ts';
import { computeDigest, type TaskId } from '#protocols/ids.ts';
import type { TaskContext } from '#roles/general/workflow/workflow.ts';
import type { Effect } from '#roles/ports/effects.ts';
import { type Tables, tableKey } from '#roles/ports/store/tables.ts';
import { getRow } from '#roles/replica/tables/rows.ts';
import { renderBlocks } from '../../context/markdown/outgoing.ts';
import { formatHeading, joinBlocks } from '../../context/markdown/result-comment.ts';
import type { AgentParts } from '../../context/task/agent-parts.ts';
import { createStepContext } from '../../context/task/step-context.ts';
import { locateEvent } from '../../context/task/tool-context.ts';
import { requiresApproval } from '../../review/default-workflow/approval.ts';
import { filterServedOutputs } from '../../review/default-workflow/publish.ts';
import { createSignature } from '../../runtime/outputs/output.ts';

// Posted comments are found by this name, so it must not change.
export const PROGRESS_EFFECT = 'unbuilt';

export const WRITING = 'Writing the change';
export const TESTING = 'Running the tests';

/** Returns the fields that make a comment replace the text of the task's one progress comment. */
export function asProgress({ eventId, slot }: TaskId, body: string): Pick<Effect, 'key' | 'isStanding' | 'says'> {
  return { key: effectKey(eventId, slot, PROGRESS_EFFECT), isStanding: true, says: computeDigest([body], 16) };
}

export function hasProgressComment({ eventId, slot }: TaskId, tables: Pick<Tables, 'get'>): boolean {
  return getRow(tables, 'effects', tableKey(eventId, slot, effectKey(eventId, slot, PROGRESS_EFFECT))) !== undefined;
}

export function isAboutIssue({ data }: MeshEvent): boolean {
  return data.issue !== undefined && !data.issue.isPullRequest && data.pullRequest === undefined;
}

export function withAttempt(activity: string, attempt: number): string {
  return attempt > 1 ? `${activity} (attempt ${attempt}).` : `${activity}.`;
}

/**
 * Shows the state of the work on an issue in one comment. Does nothing for other events, and only logs a failure.
 * @param text trusted Markdown
 */
export async function reportProgress(text: string, context: TaskContext, parts: AgentParts): Promise<void> {
  const { event, assignment, signal } = context;
  if (assignment === undefined || !isAboutIssue(event)) return;
  const step = createStepContext(context, parts);
  const { repository, number = 0, since } = locateEvent(event);
  const body = joinBlocks([formatHeading(createSignature(step)), text]);
  const intent = { kind: 'comment', target: { repository, number, since }, body } as const;
  const [comment] = filterServedOutputs([{ name: PROGRESS_EFFECT, intent }], step);
  // Nobody is asked to approve progress, but the failure of an earlier execution must not stay.
  if (comment === undefined || (requiresApproval(comment, step) && !hasProgressComment(assignment, parts.tables)))
    return;
  try {
    await parts.effects?.perform({ ...assignment, ...comment, ...asProgress(assignment, body) }, signal);
  } catch (error) {
    if (signal.aborted) throw error;
    parts.runtime.log.warn(
      { eventId: event.id, problem: errorMessage(error) },
      'cannot update the progress comment; the work is not affected',
    );
  }
}

/** Gives the progress comment its last text. Posts nothing if the task has none. */
export async function endProgress(summary: string, context: TaskContext, parts: AgentParts): Promise<void> {
  if (context.assignment !== undefined && hasProgressComment(context.assignment, parts.tables))
    await reportProgress(renderBlocks(summary, parts.redact), context, parts);
}

export function describeDraft(number: number): string {
  return `Opened the draft pull request #${number}.`;
}

export function describeAnswer(number: number): string {
  return `The result is in pull request #${number}.`;
}
