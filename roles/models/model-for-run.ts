import { deriveAnswerLimit } from './answer-limit.ts';
import { type Budgets, type Payer, resolveBudgetAccounts } from './budget.ts';
import { findModel } from './find-model.ts';
import type { ModelChoice } from './model-plan.ts';

export interface ModelForRun {
  readonly choice: ModelChoice;
  /** Maximum tokens that the agent should request for one answer. Absent if its own default fits the budgets. */
  readonly answerTokens?: number;
}

/**
 * Resolves a run's model name, with the longest answer that its budgets allow; undefined if no such model is
 * configured.
 */
export function resolveRunModel(
  name: string,
  spender: Payer,
  { models, budgets }: { readonly models: readonly ModelChoice[]; readonly budgets: Budgets },
): ModelForRun | undefined {
  const [choice] = findModel(name, models);
  if (choice === undefined) return undefined;
  const limits = resolveBudgetAccounts(spender, budgets).map(({ limit }) => limit);
  const answerTokens = deriveAnswerLimit(limits, choice.prices);
  return { choice, answerTokens };
}
