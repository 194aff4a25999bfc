import type { MeshEvent } from '#protocols/events/event.ts';
import { omitQuotes } from '#protocols/work/question.ts';
import { selectFacts } from './prompt.ts';

/** The prompt never truncates a list of this length. It truncates the texts instead. */
const MIN_QUOTES = 10;
/** Masking can make a text longer. */
const USABLE_SHARE = 0.95;

/** Omits old messages of a question's conversation until it fits, because the prompt would omit the latest. */
export function fitEarlier(event: MeshEvent, maxChars: number): { event: MeshEvent; caveats: readonly string[] } {
  const { question } = event.data;
  if (question?.earlier === undefined) return { event, caveats: [] };
  for (let count = 0; ; count++) {
    const earlier = omitQuotes(question.earlier, count);
    const fitted = { ...event, data: { ...event.data, question: { ...question, earlier } } };
    const fits = JSON.stringify(selectFacts(fitted), null, 1).length <= maxChars * USABLE_SHARE;
    if (!fits && earlier.length > MIN_QUOTES) continue;
    const caveats = ['Parts of the conversation did not fit into the model’s context window, and were not read.'];
    return { event: fitted, caveats: fits && count === 0 ? [] : caveats };
  }
}
