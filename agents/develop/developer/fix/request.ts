import { parseCommands } from '#roles/policy/commands.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { loadPullRecords } from '../../../review/pull-records.ts';
import { describeFailedChecks, FIX_CHECKS_PROMPT, listFailedChecks } from '../../checks/failed-checks.ts';
import type { AssignedTask, ReviewParts } from '../publish.ts';
import { loadConversation } from '../pull/conversation.ts';
import type { Remark, ReviewFeedback } from '../pull/feedback.ts';
import { FIX_REFUSALS } from '../texts.ts';
import { loadOpenRemarks } from './remarks.ts';

export type FixRequest = Pick<ReviewFeedback, 'remarks' | 'talk' | 'omissions' | 'isInThreads' | 'checks'>;

export const MAX_FINDINGS = 20;
const MAX_FINDING_CHARS = 2_000;

/**
 * Loads the request of a `/mindmesh fix`. Without an argument, that is its thread, or else the open findings and failed
 * checks. Returns a message for the user if there is nothing to fix.
 */
export async function loadFixRequest(
  pull: ForgePullRequest,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<FixRequest | string> {
  const { event, signal } = work;
  // `loadConversation` treats the author of the pull request as the mesh.
  const author = (await parts.threads?.ownLogin?.(event.repository)) ?? '';
  const conversation = await loadConversation({ ...pull, author }, event, parts, signal);
  const checks = await describeFailedChecks(await listFailedChecks(pull, parts.forge, signal), pull, work, parts);
  const request = { ...conversation, checks };
  const { remarks: [asked] = [], talk = [], omissions = [] } = request;
  if (asked === undefined) return FIX_REFUSALS.mixed;
  if (!isBare(asked.text)) return request;
  if (asked.thread !== undefined) {
    const said = talk.filter(({ thread }) => thread === asked.thread);
    if (said.length === 0) return FIX_REFUSALS.untrusted;
    const remarks = [...said, { ...asked, text: 'Fix what this thread points out.' }];
    return { ...request, remarks, talk: talk.filter((each) => !said.includes(each)) };
  }
  const findings = await loadOpenFindings(pull, work, parts);
  const goals = [findings.length > 0 && 'Fix the findings that follow.', checks !== '' && FIX_CHECKS_PROMPT].filter(
    Boolean,
  );
  if (goals.length === 0) return FIX_REFUSALS.nothing;
  const left = findings.length - MAX_FINDINGS;
  return {
    ...request,
    remarks: [{ ...asked, text: goals.join(' ') }, ...findings.slice(0, MAX_FINDINGS)],
    omissions: [...omissions, ...(left > 0 ? [`${left} more findings are omitted: mention this in your answer.`] : [])],
  };
}

/** Whether the comment is only `/mindmesh fix`. */
export function isBare(comment: string): boolean {
  const isOneLine = !comment.trim().includes('\n');
  return isOneLine && parseCommands(comment).some((command) => command.name === 'fix' && !command.hasText);
}

/** Returns the findings without a resolved thread, most severe first. */
async function loadOpenFindings(
  pull: ForgePullRequest,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<readonly Remark[]> {
  const recorded = await loadPullRecords(work.event.subject, parts);
  return (await loadOpenRemarks(pull, recorded, work, parts)).map(({ by, title, detail, path, line, head }) => ({
    by: by.join(', '),
    text: `${title}\n${detail}`.slice(0, MAX_FINDING_CHARS).toWellFormed(),
    // The line of an earlier commit may have moved.
    ...(path !== undefined && { place: line === undefined || head !== pull.head.sha ? path : `${path}:${line}` }),
  }));
}
