import { CODE_DIGITS } from '../../../../policy/approval-code.ts';
import { issueTextHash } from '../../../../policy/text-hash.ts';
import type { ForgeIssue } from '../../../../ports/forge/forge.ts';
import { joinBlocks } from '../../../markdown/result-comment.ts';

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
  /** Why no further part begins, whatever their states are. */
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
  planned: 'waits',
  edited: 'was edited, so it needs an approval of its own',
  done: 'done',
  discarded: 'was closed without being completed: reopen it, or close it as completed to go on without it',
  gone: 'no longer exists: edit this issue to get a new plan',
};

export function formatProgress(progress: Progress): string {
  const { parts } = progress;
  const due = findDuePart(progress);
  const lines = parts.map(({ number, state }, index) => {
    const note = index === due ? 'handed to the developer' : NOTES[state];
    return `- [${state === 'done' ? 'x' : ' '}] #${number} ${note}`;
  });
  return joinBlocks([summarizeProgress(progress), lines.join('\n'), formatNextStep(progress)]);
}

export function summarizeProgress({ parts }: Progress): string {
  return `Parts done: ${parts.filter(({ state }) => state === 'done').length} of ${parts.length}.`;
}

function formatNextStep({ parts, halt, code = '' }: Progress): string {
  if (parts.every(({ state }) => state === 'done'))
    return halt === 'closed' ? '' : 'Close this issue, or say in a comment what is missing.';
  if (halt === 'closed') return 'No further part begins while this issue is closed.';
  if (halt === 'denied')
    return `The plan is no longer approved, so no further part begins. This approves it again: \`/mindmesh ok ${code.slice(0, CODE_DIGITS)}\`.`;
  return 'Each part begins when those before it are done. If the work on one has ended without a merge, `/mindmesh ok` there builds it again.';
}
