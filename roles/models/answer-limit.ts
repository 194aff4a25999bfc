import type { Limit } from './budget.ts';
import { type Amount, mostOf, type Prices } from './cost.ts';

/** With fewer tokens an agent that reasons is cut off before it has answered. */
export const LEAST_ANSWER_TOKENS = 4_096;

export interface AnswerRequest {
  /** Upper bound of the prompt's tokens. */
  readonly promptTokens: number;
  /** Tokens that the agent requests for one answer. */
  readonly answerTokens: number;
  /** Number of answers requested for one prompt. */
  readonly answers: number;
}

/**
 * Returns how many answer tokens the remaining budget pays for, at most as many as requested; undefined if they are too
 * few to be useful.
 */
export function answerThatFits(request: AnswerRequest, left: Amount, prices: Prices): number | undefined {
  const { promptTokens, answerTokens, answers } = request;
  const most = mostOf(promptTokens, { prices, maxTokens: answerTokens * answers });
  if (most.nanoUsd <= left.nanoUsd && most.tokens <= left.tokens) return answerTokens;
  const prompt = mostOf(promptTokens, { prices, maxTokens: 0 });
  const perToken = (mostOf(promptTokens, { prices, maxTokens: MILLION }).nanoUsd - prompt.nanoUsd) / MILLION;
  const forMoney = perToken === 0 ? Number.POSITIVE_INFINITY : (left.nanoUsd - prompt.nanoUsd) / perToken;
  // One less, because `mostOf` rounds up.
  const fitting = Math.floor(Math.min(forMoney - 1, left.tokens - promptTokens) / answers);
  return fitting >= Math.min(answerTokens, LEAST_ANSWER_TOKENS) ? fitting : undefined;
}

/** Longest answer of the largest models. Agents request no more on their own. */
export const LONGEST_ANSWER_TOKENS = 128_000;

/**
 * Returns the answer limit for an agent, given the daily budgets: a tenth of the smallest one, because the limit is
 * reserved for every request and others work at the same time. Returns undefined if the agent's own limit is fine.
 */
export function answerWithin(limits: readonly Limit[], { output }: Pick<Prices, 'output'>): number | undefined {
  const days = limits.flatMap(({ usd, tokens }) => [
    ...(usd === undefined || output === 0 ? [] : [(usd * MILLION) / output]),
    ...(tokens === undefined ? [] : [tokens]),
  ]);
  const tenth = Math.floor(Math.min(...days) / 10);
  return tenth < LONGEST_ANSWER_TOKENS ? Math.max(tenth, 2 * LEAST_ANSWER_TOKENS) : undefined;
}

const MILLION = 1_000_000;
