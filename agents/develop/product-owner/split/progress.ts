import { issueTextHash } from '#roles/policy/text-hash.ts';
import type { ForgeIssue } from '#roles/ports/forge/forge.ts';
import { joinBlocks } from '../../../context/markdown/result-comment.ts';
import { CODE_DIGITS } from '../../routing/approval-code.ts';

/**
 * planned: open, with the text of the plan · edited: open, with another text · done: closed as completed, which a merge
 * does · discarded: closed in another way · gone: deleted or moved
 */
export type PartState = 'planned' | 'edited' | 'done' | 'discarded' | 'gone';

export function classifyPart(issue: ForgeIssue | undefined, plannedHash: string): PartState {
  if (issue === undefined) return 'gone';
  if (issue.state === 'closed') return issue.isDiscarded === true ? 'discarded' : 'done';
  return issueTextHash(issue) === plannedHash ? 'planned' : 'edited';
}

export interface Progress {
  readonly parts: readonly { readonly number: number; readonly state: PartState }[];
  /** Why no further part starts, regardless of their states. */
  readonly halt?: 'closed' | 'denied';
  /** Code that approves the plan. */
  readonly code?: string;
}

/** Returns the index of the part that may begin: the first that is not done, if it has the approved text. */
export function findDuePart({ parts, halt }: Progress): number | undefined {
  const index = parts.findIndex(({ state }) => state !== 'done');
  return halt === undefined && parts[index]?.state === 'planned' ? index : undefined;
}

const NOTES: Readonly<Record<PartState, string>> = {
  planned: 'pending',
  edited: 'was edited and requires its own approval',
  done: 'done',
  discarded: 'was closed without being completed: reopen it, or close it as completed to skip it',
  gone: 'no longer exists: edit this issue to get a new plan',
};

export function formatProgress(progress: Progress): string {
  const { parts } = progress;
  const due = findDuePart(progress);
  const lines = parts.map(({ number, state }, index) => {
    const note = index === due ? 'assigned to the developer agent' : NOTES[state];
    return `- [${state === 'done' ? 'x' : ' '}] #${number} ${note}`;
  });
  return joinBlocks([summarizeProgress(progress), lines.join('\n'), formatNextStep(progress)]);
}

export function summarizeProgress({ parts }: Progress): string {
  return `Parts done: ${parts.filter(({ state }) => state === 'done').length} of ${parts.length}.`;
}

function formatNextStep({ parts, halt, code = '' }: Progress): string {
  if (parts.every(({ state }) => state === 'done'))
    return halt === 'closed' ? '' : 'Close this issue, or describe what is missing in a comment.';
  if (halt === 'closed') return 'No further part starts while this issue is closed.';
  if (halt === 'denied')
    return `The plan is no longer approved, so no further part starts. To approve it again, comment \`/mindmesh ok ${code.slice(0, CODE_DIGITS)}\`.`;
  return 'Each part starts when the previous ones are done. To retry a part that ended without a merge, comment `/mindmesh ok` on its issue.';
}
