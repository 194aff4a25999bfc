import { asObject } from '#lib/json.ts';
import type { UsageView } from '#protocols/api/usage.ts';

interface Setting {
  readonly key: string;
  readonly value?: unknown;
}

/** Returns one sentence for each budget among the settings of a node. */
export function formatBudgets(settings: readonly Setting[]): string[] {
  const formatNamed = (name: string) =>
    Object.entries(readBudget(settings, name)).flatMap(([scope, limit]) => formatLimit(scope, limit));
  return [
    ...formatLimit('The organisation', readBudget(settings, 'month'), 'month'),
    ...formatLimit('The organisation', readBudget(settings, 'day')),
    ...formatLimit('Each general', readBudget(settings, 'perGeneral')),
    ...formatNamed('generals'),
    ...formatLimit('Each repository', readBudget(settings, 'perRepository')),
    ...formatNamed('repositories'),
  ];
}

function formatLimit(scope: string, limit: unknown, period = 'day'): string[] {
  const { usd, tokens } = asObject(limit);
  const amounts = [
    ...(typeof usd === 'number' ? [`$${usd.toLocaleString('en', { maximumFractionDigits: 9 })}`] : []),
    ...(typeof tokens === 'number' ? [`${tokens.toLocaleString('en')} tokens`] : []),
  ];
  return amounts.length === 0 ? [] : [`${scope}: ${amounts.join(' and ')} a ${period}`];
}

/** Returns the used share of a budget of the organisation, by its tighter limit; undefined if it has none. */
export function computeUsedShare(
  settings: readonly Setting[],
  period: 'day' | 'month',
  spent: UsageView['total'] | undefined,
): number | undefined {
  const { usd, tokens } = readBudget(settings, period);
  const { costNanoUsd = 0, promptTokens = 0, completionTokens = 0 } = spent ?? {};
  const share = (used: number, limit: unknown) => (typeof limit === 'number' ? [limit === 0 ? 1 : used / limit] : []);
  const shares = [...share(costNanoUsd / 1e9, usd), ...share(promptTokens + completionTokens, tokens)];
  return shares.length === 0 ? undefined : Math.max(...shares);
}

function readBudget(settings: readonly Setting[], name: string): Readonly<Record<string, unknown>> {
  return asObject(settings.find(({ key }) => key === `model.budgets.${name}`)?.value);
}
