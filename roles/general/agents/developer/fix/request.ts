import { isAtLeast } from '../../../../../protocols/events/event-constants.ts';
import { parseCommands } from '../../../../policy/commands.ts';
import type { ForgePullRequest } from '../../../../ports/forge/forge.ts';
import { unlessRefused } from '../../../context/unless-refused.ts';
import { loadPullRecords } from '../../../review/pull-records.ts';
import { collectRemarks, hasId, isOpenRemark } from '../../../review/remarks.ts';
import type { AssignedTask, ReviewParts } from '../publish.ts';
import { loadConversation } from '../pull/conversation.ts';
import { describeFailedChecks, listFailedChecks, MEND_CHECKS } from '../pull/failed-checks.ts';
import type { Remark, ReviewFeedback } from '../pull/feedback.ts';

export type FixRequest = Pick<ReviewFeedback, 'remarks' | 'talk' | 'omissions' | 'isInThreads' | 'checks'>;

const MAX_FINDINGS = 20;
const MAX_FINDING_CHARS = 2_000;

/**
 * Reads what a `/mindmesh fix` asks for. Without further words that is what its thread says, or else the open findings
 * and failed checks. Returns a sentence for the person if there is nothing to work on.
 */
export async function loadFixRequest(
  pull: ForgePullRequest,
  work: AssignedTask,
  parts: ReviewParts,
): Promise<FixRequest | string> {
  const { event, signal } = work;
  // A conversation takes the author of the pull request for the mesh.
  const author = (await parts.threads?.ownLogin?.(event.repository)) ?? '';
  const conversation = await loadConversation({ ...pull, author }, event, parts, signal);
  const checks = await describeFailedChecks(await listFailedChecks(pull, parts.forge, signal), pull, work, parts);
  const request = { ...conversation, checks };
  const { remarks: [asked] = [], talk = [], omissions = [] } = request;
  if (asked === undefined)
    return 'The comment is gone, or has other commands too. Write `/mindmesh fix` in a comment of its own.';
  if (!isBare(asked.text)) return request;
  if (asked.thread !== undefined) {
    const said = talk.filter(({ thread }) => thread === asked.thread);
    if (said.length === 0)
      return 'Only the words of people who may approve and of this mesh count, and this thread has none. Say what to change: `/mindmesh fix WHAT`.';
    const remarks = [...said, { ...asked, text: 'Fix what this thread points out.' }];
    return { ...request, remarks, talk: talk.filter((each) => !said.includes(each)) };
  }
  const findings = await loadOpenFindings(pull, work, parts);
  const wishes = [findings.length > 0 && 'Fix the findings that follow.', checks !== '' && MEND_CHECKS].filter(Boolean);
  if (wishes.length === 0)
    return 'No finding is open, and no check has failed. Say what to change: `/mindmesh fix WHAT`.';
  const left = findings.length - MAX_FINDINGS;
  return {
    ...request,
    remarks: [{ ...asked, text: wishes.join(' ') }, ...findings.slice(0, MAX_FINDINGS)],
    omissions: [
      ...omissions,
      ...(left > 0 ? [`${left} less severe findings are left out: say so in your answer.`] : []),
    ],
  };
}

function isBare(comment: string): boolean {
  const isOneLine = !comment.trim().includes('\n');
  return isOneLine && parseCommands(comment).some((command) => command.name === 'fix' && !command.hasText);
}

/** The most severe first, without those whose thread was resolved. */
async function loadOpenFindings(
  pull: ForgePullRequest,
  { event, signal }: AssignedTask,
  parts: ReviewParts,
): Promise<readonly Remark[]> {
  const { reviews, verdicts } = await loadPullRecords(event.subject, parts);
  const threads = (await unlessRefused(parts.threads?.ours(pull, signal), signal)) ?? [];
  return collectRemarks(reviews, [], verdicts)
    .filter((remark) => isOpenRemark(remark) && remark.isOfChecks !== true)
    .filter((remark) => !threads.some((thread) => thread.isResolved && hasId(remark, thread.remark)))
    .toSorted((a, b) => Number(isAtLeast(b.severity, a.severity)) - Number(isAtLeast(a.severity, b.severity)))
    .map(({ by, title, detail, path, line, head }) => ({
      by: by.join(', '),
      text: `${title}\n${detail}`.slice(0, MAX_FINDING_CHARS).toWellFormed(),
      // The line of an earlier commit may have moved.
      ...(path !== undefined && { place: line === undefined || head !== pull.head.sha ? path : `${path}:${line}` }),
    }));
}
