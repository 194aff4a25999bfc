import { sumBy } from '#lib/sum.ts';
import type { Budget } from '#protocols/manifest.ts';
import type { Message } from '#roles/ports/models/model.ts';
import { countUsedTokens, type Transcript } from './transcript.ts';

/**
 * - go on: tools may be called
 * - answer: this turn is the last
 * - stop: not even an answer fits the budget
 */
export type BudgetVerdict =
  | { readonly action: 'go on' | 'answer' }
  | { readonly action: 'stop'; readonly reason: string; readonly isLate?: true };

/** English text and code average three to four bytes per token; the lower value is the safe one. */
export const BYTES_PER_TOKEN = 3;
/** Minimum reserved for one answer. */
export const ANSWER_TOKENS = 2_000;
/** The last fifth of the time is reserved for the answer. */
export const ANSWER_DEADLINE_SHARE = 0.8;

/** Estimates the tokens of a request, including its answer. */
export function estimateTokens(messages: readonly Message[]): number {
  return Math.ceil(countBytes(messages) / BYTES_PER_TOKEN) + ANSWER_TOKENS;
}

export function countBytes(messages: readonly Message[]): number {
  const texts = messages.flatMap((message) => {
    if (message.role !== 'assistant') return [message.text];
    const { text, calls = [], reasoning } = message;
    return [text, ...calls.map((call) => call.arguments), reasoning ? JSON.stringify(reasoning.items) : ''];
  });
  return sumBy(texts, (text) => Buffer.byteLength(text));
}

/** Returns what counts against the budget: what this conversation used, or what the whole task did. */
export function computeSpent(transcript: Transcript, { perBatch }: Budget) {
  const { turns, before } = transcript;
  const excluded = perBatch ? before : undefined;
  return {
    turns: turns - (excluded?.turns ?? 0),
    tokens: countUsedTokens(transcript) - (excluded?.tokens ?? 0),
  };
}

export function describeExpiry({ seconds }: Budget): string {
  return `the ${seconds} s time budget is exhausted (budget.seconds)`;
}

/** Decides before each request whether it fits the budget, and whether another may follow. */
export function checkBudget(
  transcript: Transcript,
  messages: readonly Message[],
  budget: Budget,
  now: number,
): BudgetVerdict {
  const next = estimateTokens(messages);
  const { turns, tokens } = computeSpent(transcript, budget);
  if (tokens + next > budget.tokens)
    return stop(`the budget of ${budget.tokens} tokens would be exceeded (budget.tokens)`);
  const elapsed = (now - transcript.began) / 1_000;
  if (elapsed > budget.seconds)
    return {
      action: 'stop',
      reason: describeExpiry(budget),
      isLate: true,
    };
  if (turns >= budget.turns) return stop(`the model gave no answer within ${budget.turns} turns (budget.turns)`);
  // The next request also contains the results of the tools.
  const isLast =
    turns + 1 >= budget.turns || tokens + 3 * next > budget.tokens || elapsed > ANSWER_DEADLINE_SHARE * budget.seconds;
  return { action: isLast ? 'answer' : 'go on' };
}

function stop(reason: string): BudgetVerdict {
  return { action: 'stop', reason };
}
