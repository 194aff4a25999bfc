import * as z from 'zod';
import type { AuditedAction } from '#roles/general/workflow/workflow.ts';
import type { Tables } from '#roles/ports/store/tables.ts';
import { loadSubjectActions } from '#roles/replica/queries/subject-actions.ts';
import type { OpenedConversation } from './open.ts';
import type { Conversation } from './state.ts';

/** These limits stop reply loops with bots that look like users, and cap what an external contributor can spend. */
export const MAX_ANSWERS = { thread: 5, pull: 30, outsider: 3 } as const;
export type AnswerLimit = keyof typeof MAX_ANSWERS;

const TAKEN = 'question-taken';
const TakenSchema = z.object({ comment: z.int(), thread: z.int().optional(), standing: z.string() });

/** Recorded before the model call, so that a question counts even if its reply is never posted or is deleted. */
export function toQuestionTakenAction({ comment, thread, standing }: Conversation): AuditedAction {
  return { type: TAKEN, name: 'question', payload: { comment: comment.id, thread: thread?.root, standing } };
}

/** Counts both the records, which expire, and what the forge shows, which people can delete. */
export async function findReachedLimit(
  subject: string,
  { conversation: { comment, thread, standing }, answers }: OpenedConversation,
  tables: Tables,
): Promise<AnswerLimit | undefined> {
  const recorded = await loadSubjectActions(subject, { type: TAKEN, schema: TakenSchema }, tables);
  const taken = recorded.filter((each) => each.comment !== comment.id);
  if (Math.max(answers.inPull, taken.length) >= MAX_ANSWERS.pull) return 'pull';
  const inThread = taken.filter((each) => thread !== undefined && each.thread === thread.root).length;
  if (Math.max(answers.inThread, inThread) >= MAX_ANSWERS.thread) return 'thread';
  const ofOutsider = taken.filter((each) => each.standing === 'outsider').length;
  return standing === 'outsider' && ofOutsider >= MAX_ANSWERS.outsider ? 'outsider' : undefined;
}

export const LIMIT_NOTICES: Readonly<Record<AnswerLimit, string>> = {
  thread: `I answer at most ${MAX_ANSWERS.thread} comments in one thread, and will not answer here again.`,
  pull: `I answer at most ${MAX_ANSWERS.pull} comments on one pull request, and will not answer here again.`,
  outsider: `I answer at most ${MAX_ANSWERS.outsider} comments from an author without write access. A maintainer can still ask.`,
};
