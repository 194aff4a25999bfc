import { MAX_REPAIRS } from '../routing/repair.ts';
import { MAX_ROUNDS } from './pull/rounds.ts';

/** The developer's comments when it does nothing, or stops. `give-up.ts` has those after it has tried. */
export const STOPS = {
  below: 'Stopped. The reason is below.',
  cancelled: 'The work on this issue was cancelled.',
  edited: 'Skipped: the issue was edited after it was approved. Approve it again with `/mindmesh ok`.',
  noBranch: (branch: string) =>
    `Skipped: the branch \`${branch}\` does not exist. Correct \`baseBranch\` in \`.mindmesh.yaml\`, then approve the issue again with \`/mindmesh ok\`.`,
  unapproved: (issue: string) =>
    `No changes were made: ${issue}, which this pull request implements, was edited or closed, or is no longer approved. Make the change manually, or approve the issue again with \`/mindmesh ok\`.`,
  rounds: `I have reached the limit of ${MAX_ROUNDS} comments and reviews per pull request and will not respond here again. Make further changes manually, or open another issue.`,
  unapprovedRepair: (faults: string) =>
    `Not repaired automatically, because no person has approved the proposal. Unresolved: ${faults}. Submit a review with instructions, or make the change manually.`,
  repairs: (faults: string) =>
    `Stopped after ${MAX_REPAIRS} automatic repairs without human input. Still unresolved: ${faults}. Comment with instructions, or make the change manually.`,
} as const;

/** Why `/mindmesh fix` does nothing. */
export const FIX_REFUSALS = {
  closed: 'This pull request is closed.',
  rounds: `The limit of ${MAX_ROUNDS} requests per pull request is reached. Make further changes manually.`,
  mixed: 'The comment was deleted or contains other commands. Post `/mindmesh fix` as a separate comment.',
  untrusted:
    'This thread has no comment by an approver or by mindmesh, and other comments are ignored. Describe the change: `/mindmesh fix WHAT`.',
  nothing: 'There are no open findings or failed checks. Describe the change: `/mindmesh fix WHAT`.',
} as const;
