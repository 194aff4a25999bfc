import type { Concern } from '#protocols/api/operator.ts';
import { listLimits } from '#roles/models/budget.ts';
import { modelIdOf } from '#roles/models/model-plan.ts';
import type { Config } from '../config/config.ts';
import type { SettingsInForce } from '../org-settings/inherit.ts';
import { listConfiguredProviders } from './model-plan.ts';

/** Returns a warning for each model without a price if a budget is in dollars: its calls would count as free. */
export function findPriceConcerns(
  { model, node }: Pick<Config, 'model' | 'node'>,
  inherited: SettingsInForce['budgets'] = [],
): Concern[] {
  // Orchestrators call models for coding agents.
  const callsModels = node.roles.includes('general') || node.roles.includes('orchestrator');
  const limits = [model, ...inherited].flatMap(({ budgets }) => [...listLimits(budgets), budgets.outsiders]);
  if (!callsModels || limits.every((limit) => limit?.usd === undefined)) return [];
  const models = listConfiguredProviders(model).flatMap(({ models }) => models);
  return models
    .filter(({ isUnpriced, isBilled }) => isUnpriced && !isBilled)
    .map((choice) => ({
      level: 'warning',
      about: 'model',
      problem: `the price of ${modelIdOf(choice)} is unknown, so USD budgets do not apply to it`,
      fix: `Add { name: ${JSON.stringify(choice.model)}, prices: { input: N, output: N } } to model.catalog, in US dollars per million tokens. Use 0 for a free model.`,
    }));
}
