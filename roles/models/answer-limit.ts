import type { Limit } from './budget.ts';
import { type Amount, computeMaxCost, type Prices } from './cost.ts';

/** With fewer tokens, a reasoning agent's answer is truncated before it starts. */
export const MIN_AGENT_ANSWER_TOKENS = 4_096;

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
export function computeAffordableTokens(request: AnswerRequest, remaining: Amount, prices: Prices): number | undefined {
  const { promptTokens, answerTokens, answers } = request;
  const maxCost = computeMaxCost(promptTokens, { prices, maxTokens: answerTokens * answers });
  if (maxCost.nanoUsd <= remaining.nanoUsd && maxCost.tokens <= remaining.tokens) return answerTokens;
  const prompt = computeMaxCost(promptTokens, { prices, maxTokens: 0 });
  const perToken = (computeMaxCost(promptTokens, { prices, maxTokens: MILLION }).nanoUsd - prompt.nanoUsd) / MILLION;
  const affordable = perToken === 0 ? Number.POSITIVE_INFINITY : (remaining.nanoUsd - prompt.nanoUsd) / perToken;
  // One less, because `computeMaxCost` rounds up.
  const fitting = Math.floor(Math.min(affordable - 1, remaining.tokens - promptTokens) / answers);
  return fitting >= Math.min(answerTokens, MIN_AGENT_ANSWER_TOKENS) ? fitting : undefined;
}

/** Longest answer of the largest models. Agents request no more on their own. */
export const MAX_AGENT_ANSWER_TOKENS = 128_000;

/**
 * Returns the answer limit for an agent, given the daily budgets: a tenth of the smallest one, because the limit is
 * reserved for every request and others work at the same time. Returns undefined if the agent's own limit is fine.
 */
export function deriveAnswerLimit(limits: readonly Limit[], { output }: Pick<Prices, 'output'>): number | undefined {
  const days = limits.flatMap(({ usd, tokens }) => [
    ...(usd === undefined || output === 0 ? [] : [(usd * MILLION) / output]),
    ...(tokens === undefined ? [] : [tokens]),
  ]);
  const tenth = Math.floor(Math.min(...days) / 10);
  return tenth < MAX_AGENT_ANSWER_TOKENS ? Math.max(tenth, 2 * MIN_AGENT_ANSWER_TOKENS) : undefined;
}

const MILLION = 1_000_000;
