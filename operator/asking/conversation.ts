import { formatCompared } from '#agents/investigate/code/compared.ts';
import { truncateWithCount } from '#lib/truncate.ts';
import { formatAnswerText } from '#protocols/api/answers.ts';
import { computeDigest, type EventId } from '#protocols/ids.ts';
import { buildQuestionId, omitQuotes, type Quote } from '#protocols/work/question.ts';
import { type EventHistoryParts, loadEventHistory } from '#roles/replica/queries/event-histories.ts';
import type { EventHistory } from '#roles/replica/tables/event-history.ts';
import { rangeRows } from '#roles/replica/tables/rows.ts';

/** Half of a question's id names its conversation, so the table of ids lists the questions of each. */
export const HALF_ID_CHARS = 13;

export const CONVERSATION_LIMITS = { questions: 10, messages: 50, messageChars: 6_000, chars: 24_000 } as const;

export interface DatedQuote extends Quote {
  /** Wall-clock milliseconds. */
  readonly at: number;
}

/** Returns one half of a question's id. */
export function digestHalf(...parts: readonly string[]): string {
  return computeDigest(parts, HALF_ID_CHARS);
}

/** Returns the latest questions of a conversation, oldest first. */
export async function loadConversation(conversation: string, parts: EventHistoryParts): Promise<EventHistory[]> {
  const rows = await rangeRows(parts.tables, 'ids', { prefix: buildQuestionId(conversation) });
  const latest = rows.toSorted(([, a], [, b]) => a.at - b.at).slice(-CONVERSATION_LIMITS.questions);
  return Array.fromAsync(latest, ([id]) => loadEventHistory(id as EventId, parts));
}

/** Returns the question of an event, if it has one, and its answers. */
export function quoteEvent({ event, receivedAt = 0, tasks }: EventHistory): DatedQuote[] {
  const question = event?.data.question;
  const answers = tasks.flatMap(({ done }) => {
    if (done === undefined) return [];
    const { general, cluster, answer, change } = done.result;
    const text = [...formatCompared(change), formatAnswerText(answer)].join('\n');
    return { at: done.at, author: `${general} in ${cluster}`, text };
  });
  return [...(question ? [{ at: receivedAt, author: event.actor, text: question.text }] : []), ...answers];
}

/** Keeps the first message, which says what the conversation is about, and the latest ones that fit. */
export function fitQuotes(quotes: readonly DatedQuote[]): Quote[] {
  const { messages, messageChars, chars } = CONVERSATION_LIMITS;
  const [first, ...others] = quotes
    .toSorted((a, b) => a.at - b.at)
    .map(({ at, author, text }) => ({
      time: new Date(at).toISOString(),
      author,
      text: truncateWithCount(text, messageChars),
    }));
  if (first === undefined) return [];
  let used = first.text.length;
  const lastOmitted = others.findLastIndex(({ text }, i) => {
    used += text.length;
    return used > chars || others.length - i >= messages;
  });
  return omitQuotes([first, ...others], lastOmitted + 1);
}
