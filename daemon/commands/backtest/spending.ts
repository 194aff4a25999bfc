import { findSkipReason } from '#agents/repository/diff/changed-files.ts';
import { sumBy } from '#lib/sum.ts';
import type { BacktestProblem, Spending, SpendingLimit } from '#protocols/api/backtest.ts';
import type { ReviewUsage } from '#protocols/api/review.ts';
import { computeCost } from '#roles/models/cost.ts';
import type { ModelChoice } from '#roles/models/model-plan.ts';
import type { ChangedFile } from '#roles/ports/forge/forge.ts';
import { type BugEvidence, MAX_JUDGE_TOKENS } from './judge.ts';

/** The default limit, as a multiple of the estimate: nobody knows how many files a model will read. */
export const LIMIT_FACTOR = 3;
/** Calls besides one for each reviewer: a round of tool calls, and the check of findings. */
const FURTHER_CALLS = 2;
/**
 * Tokens of a call besides the diff. An answer includes some reasoning. Real commits of about 110 changed lines took a
 * mean of 32 000 prompt tokens with one reviewer, 69 000 with all, and 5 000 for a judgement.
 */
const REVIEW_TOKENS = { prompt: 6_500, answer: 1_500 } as const;
const JUDGE_TOKENS = { prompt: 1_500, answer: 700 } as const;
/** A prompt has line numbers and the code around a patch too. */
const PATCH_BYTES_PER_TOKEN = 2;

export function estimateReview(files: readonly ChangedFile[], reviewers: number, model?: ModelChoice): Spending {
  const call = price(REVIEW_TOKENS.prompt + countTokens(files), REVIEW_TOKENS.answer, model);
  return sumSpending(Array.from({ length: reviewers + FURTHER_CALLS }, () => call));
}

export function estimateJudgement({ change, fix }: BugEvidence, model?: ModelChoice): Spending {
  const tokens = JUDGE_TOKENS.prompt + countTokens([...change.files, ...fix.files]);
  return price(Math.min(MAX_JUDGE_TOKENS, tokens), JUDGE_TOKENS.answer, model);
}

function countTokens(files: readonly ChangedFile[]): number {
  const read = files.filter((file) => findSkipReason(file) === undefined);
  return Math.ceil(sumBy(read, ({ patch = '' }) => patch.length) / PATCH_BYTES_PER_TOKEN);
}

function price(promptTokens: number, completionTokens: number, model: ModelChoice | undefined): Spending {
  if (model === undefined || model.isUnpriced) return { tokens: promptTokens + completionTokens };
  const { tokens, nanoUsd } = computeCost({ promptTokens, completionTokens, cachedTokens: 0 }, model.prices);
  return { tokens, usd: nanoUsd / 1e9 };
}

export function sumSpending(all: readonly Spending[]): Spending {
  const tokens = sumBy(all, (each) => each.tokens);
  return all.some(({ usd }) => usd === undefined) ? { tokens } : { tokens, usd: sumBy(all, ({ usd = 0 }) => usd) };
}

export function deriveLimit({ tokens, usd }: Spending): SpendingLimit {
  return usd ? { usd: Math.ceil(usd * LIMIT_FACTOR * 100) / 100 } : { tokens: tokens * LIMIT_FACTOR };
}

/** Whether the limit covers what is spent and what is expected. */
export function isAffordable(limit: SpendingLimit, spent: ReviewUsage, expected: Spending): boolean {
  const { usd = Number.POSITIVE_INFINITY, tokens = Number.POSITIVE_INFINITY } = limit;
  return (
    spent.costUsd + (expected.usd ?? 0) <= usd &&
    spent.promptTokens + spent.completionTokens + expected.tokens <= tokens
  );
}

/**
 * Another run starts with nothing spent, which helps only if the limit covers the next commit alone.
 * @param rest the estimates of all commits that were not started, including the next
 */
export function describeOverLimit(limit: SpendingLimit, next: Spending, rest: readonly Spending[]): BacktestProblem {
  const toDollars = (usd: number) => (Math.ceil(usd * 100) / 100).toFixed(2);
  const format = ({ usd = 0, tokens }: Spending) =>
    limit.usd === undefined ? `${tokens} tokens` : `$${toDollars(usd)}`;
  const listRaises = ({ usd = 0, tokens }: Spending) =>
    [
      ...(usd > (limit.usd ?? usd) ? [`--max-cost to at least ${toDollars(usd)}`] : []),
      ...(tokens > (limit.tokens ?? tokens) ? [`--max-tokens to at least ${tokens}`] : []),
    ].join(' and ');
  const all = sumSpending(rest);
  const problem = `the next commit needs about ${format(next)}, which would exceed the spending limit`;
  const forAll = listRaises(all);
  const again = `Run the command again to continue, or raise ${forAll || 'the limit with --max-cost or --max-tokens'}.`;
  return {
    problem: rest.length > 1 ? `${problem}; all ${rest.length} remaining commits need about ${format(all)}` : problem,
    fix: listRaises(next) ? `Raise ${forAll}.` : again,
  };
}

/** @param divisor for a mean */
export function combineUsage(all: readonly ReviewUsage[], divisor = 1): ReviewUsage {
  const sum = (field: 'calls' | 'promptTokens' | 'completionTokens' | 'costUsd') =>
    sumBy(all, (each) => each[field]) / divisor;
  const merge = (field: 'models' | 'unpriced') => [...new Set(all.flatMap((each) => each[field]))].sort();
  return {
    calls: Math.round(sum('calls') * 10) / 10,
    promptTokens: Math.round(sum('promptTokens')),
    completionTokens: Math.round(sum('completionTokens')),
    costUsd: Math.round(sum('costUsd') * 1e9) / 1e9,
    models: merge('models'),
    unpriced: merge('unpriced'),
  };
}
