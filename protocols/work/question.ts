import * as z from 'zod';
import { sumBy } from '#lib/sum.ts';
import { buildEventId, type EventId, SlotIdSchema } from '../ids.ts';

/** Questions to a general, by an operator or by another general (W11). */

export const MAX_QUESTION_CHARS = 4_000;
/** Wildcard for all clusters. */
export const ALL_CLUSTERS = '*';
/** Type of a question that is shared with another org. There its kind is `other`, and its text is a comment body. */
export const SHARED_QUESTION_TYPE = 'mindmesh.shared.question';

/** An earlier message of a conversation. It is untrusted: anybody in a channel may have written it (T15). */
const QuoteSchema = z.object({
  time: z.string().optional(),
  author: z.string(),
  text: z.string(),
  /** Set if the quote only stands for this many messages. */
  omitted: z.int().optional(),
});
export type Quote = z.infer<typeof QuoteSchema>;

/** Omits the oldest `count` messages after the first, which says what the conversation is about. */
export function omitQuotes(quotes: readonly Quote[], count: number): Quote[] {
  const omitted = sumBy(quotes.slice(1, count + 1), (quote) => quote.omitted ?? 1);
  const gap = { author: 'mindmesh', text: `Messages omitted here: ${omitted}.`, omitted };
  return omitted === 0 ? [...quotes] : quotes.toSpliced(1, count, gap);
}

/** The Slack thread in which a question was asked, and to which its answers go (T15). */
const QuestionThreadSchema = z.object({
  /** Id of the entry of `notices.channels` that allowed the question. */
  entry: z.string(),
  channel: z.string(),
  /** Ids of the thread's first message, and of the message with the question. */
  root: z.string(),
  message: z.string(),
  /** Why some of the named clusters were skipped. */
  notAsked: z.array(z.string()).optional(),
  /** What people see in the thread and the general did not get, such as the names of files. */
  unread: z.array(z.string()).optional(),
});
export type QuestionThread = z.infer<typeof QuestionThreadSchema>;

export const QuestionSchema = z.object({
  text: z.string(),
  /** The asking task, which belongs to the event `causationid`. Absent if no task waits for the answer. */
  parent: z.object({ slot: SlotIdSchema, cluster: z.string() }).optional(),
  /** Wall-clock milliseconds at which the parent continues without the answer. */
  deadline: z.int().nonnegative().optional(),
  /** How many of the parent's tokens the answer may use, including nested questions. */
  tokens: z.int().nonnegative().optional(),
  /** The conversation so far, oldest first. */
  earlier: z.array(QuoteSchema).optional(),
  /** Why some clusters were skipped, although all were addressed. A question from Slack has this in `thread`. */
  notAsked: z.array(z.string()).optional(),
  thread: QuestionThreadSchema.optional(),
});

/** Returns why clusters did not get a question; undefined if all that it addressed did. */
export function getNotAsked(question: z.infer<typeof QuestionSchema> | undefined): string[] | undefined {
  return question?.notAsked ?? question?.thread?.notAsked;
}

const SOURCE = 'question';

/** A question's id is also its subject, so that it is never queued behind the task that asked it (W2). */
export function buildQuestionId(unique: string): EventId {
  return buildEventId(SOURCE, unique);
}

export function isQuestionSubject(subject: string): boolean {
  return subject.startsWith(`${SOURCE}:`);
}

/** The ids of a conversation's questions begin alike. Those from Slack begin with this. */
export const SLACK_CONVERSATION = 'slack-';

export function isFromSlack(id: string): boolean {
  return id.startsWith(`${SOURCE}:${SLACK_CONVERSATION}`);
}

interface QuestionCarrier {
  readonly type: string;
  readonly data: {
    readonly question?: { readonly text: string };
    readonly comment?: { readonly body: string };
  };
}

/** Returns the question of an event, or undefined if the event is not a question. */
export function getQuestionText({ type, data }: QuestionCarrier): string | undefined {
  return type === SHARED_QUESTION_TYPE ? data.comment?.body : data.question?.text;
}
