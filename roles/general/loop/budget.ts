import type { Budget } from '../../../protocols/manifest.ts';
import type { Usage } from '../../../protocols/result.ts';
import type { Message, SessionTokens } from '../../ports/model.ts';
import type { Transcript } from './transcript.ts';

/**
 * - go on: tools may be called
 * - answer: this turn is the last
 * - stop: not even an answer fits the budget
 */
export type Verdict =
  | { readonly may: 'go on' | 'answer' }
  | { readonly may: 'stop'; readonly reason: string; readonly isLate?: true };

/** English text and code average three to four bytes per token; the lower value is the safe one. */
export const BYTES_PER_TOKEN = 3;
/** Least room for one answer. */
export const ANSWER_TOKENS = 2_000;
/** The last fifth of the time is reserved for the answer. */
const LAST_PART = 0.8;

/** Estimates the tokens of a question, including its answer. */
export function tokensFor(messages: readonly Message[]): number {
  return Math.ceil(bytesOf(messages) / BYTES_PER_TOKEN) + ANSWER_TOKENS;
}

export function bytesOf(messages: readonly Message[]): number {
  const texts = messages.flatMap((message) => {
    if (message.role !== 'assistant') return [message.text];
    const { text, calls = [], reasoning } = message;
    return [text, ...calls.map((call) => call.arguments), reasoning ? JSON.stringify(reasoning.items) : ''];
  });
  return texts.reduce((sum, text) => sum + Buffer.byteLength(text), 0);
}

/** Token budget for the model client, since one question may take several calls. */
export function sessionTokens({ tokens }: Budget, { promptTokens, completionTokens }: Usage): SessionTokens {
  return { limit: tokens, used: promptTokens + completionTokens };
}

/** Returns what counts against the budget: what this conversation used, or what the whole task did. */
export function spentOf({ turns, usage, before }: Transcript, { perBatch }: Budget) {
  const free = perBatch ? before : undefined;
  return {
    turns: turns - (free?.turns ?? 0),
    tokens: usage.promptTokens + usage.completionTokens - (free?.tokens ?? 0),
  };
}

/** Decides before each question whether it fits the budget, and whether another may follow. */
export function verdictOn(transcript: Transcript, messages: readonly Message[], budget: Budget, now: number): Verdict {
  const next = tokensFor(messages);
  const { turns, tokens } = spentOf(transcript, budget);
  if (tokens + next > budget.tokens) return stop(`its budget of ${budget.tokens} tokens would be exceeded`);
  const elapsed = (now - transcript.began) / 1_000;
  if (elapsed > budget.seconds) return { may: 'stop', reason: `its ${budget.seconds} s are over`, isLate: true };
  if (turns >= budget.turns) return stop(`it has asked ${budget.turns} times without an answer`);
  // The next question also contains the results of the tools.
  const isLast = turns + 1 >= budget.turns || tokens + 3 * next > budget.tokens || elapsed > LAST_PART * budget.seconds;
  return { may: isLast ? 'answer' : 'go on' };
}

function stop(reason: string): Verdict {
  return { may: 'stop', reason };
}
