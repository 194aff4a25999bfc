import * as z from 'zod';
import { buildEventId, type EventId, SlotIdSchema } from '../ids.ts';

/** Questions to a general, by an operator or by another general (W11). */

export const MAX_QUESTION_CHARS = 4_000;
/** Stands for every cluster that offers the general. */
export const ALL_CLUSTERS = '*';
/** Type of a question as another org gets it. Its kind there is `other`, and its text the body of a comment. */
export const SHARED_QUESTION_TYPE = 'mindmesh.shared.question';

export const QuestionSchema = z.object({
  text: z.string(),
  /** The task that asks, of the event `causationid`. Absent: no task waits for the answer. */
  parent: z.object({ slot: SlotIdSchema, cluster: z.string() }).optional(),
  /** Wall-clock milliseconds at which the parent goes on without the answer. */
  deadline: z.int().nonnegative().optional(),
  /** The parent's tokens that the answer may use, with those of its own questions. */
  tokens: z.int().nonnegative().optional(),
});

const SOURCE = 'question';

/** The id of a question is also its subject, so that it never waits in line behind the task that asked it (W2). */
export function buildQuestionId(unique: string): EventId {
  return buildEventId(SOURCE, unique);
}

/** Older builds cannot read the events of such a subject, so they neither own it nor get its tasks. */
export function isQuestionSubject(subject: string): boolean {
  return subject.startsWith(`${SOURCE}:`);
}

interface QuestionCarrier {
  readonly type: string;
  readonly data: {
    readonly question?: { readonly text: string };
    readonly comment?: { readonly body: string };
  };
}

/** Returns what an event asks; undefined if it is no question. */
export function getQuestionText({ type, data }: QuestionCarrier): string | undefined {
  return type === SHARED_QUESTION_TYPE ? data.comment?.body : data.question?.text;
}
