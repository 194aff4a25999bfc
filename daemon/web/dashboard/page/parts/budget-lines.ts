import { asObject } from '#lib/json.ts';
import type { UsageView } from '#protocols/api/usage.ts';

export interface Setting {
  readonly key: string;
  readonly value?: unknown;
  /** The orchestrator from which the node inherits it. */
  readonly from?: string;
}

/** Returns one sentence for each budget among the settings of a node, its own and inherited ones. */
export function formatBudgets(settings: readonly Setting[]): string[] {
  return [...Map.groupBy(settings, ({ from }) => from)].flatMap(([from, ofNode]) =>
    formatBudgetsOfNode(ofNode).map((line) => (from === undefined ? line : `${line}, set on ${from}`)),
  );
}

function formatBudgetsOfNode(settings: readonly Setting[]): string[] {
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

/** Returns the used share of a budget of the organisation, by its tightest limit; undefined if it has none. */
export function computeUsedShare(
  settings: readonly Setting[],
  period: 'day' | 'month',
  spent: UsageView['total'] | undefined,
): number | undefined {
  const limits = settings.filter(({ key }) => key === `model.budgets.${period}`).map(({ value }) => asObject(value));
  const { costNanoUsd = 0, promptTokens = 0, completionTokens = 0 } = spent ?? {};
  const share = (used: number, limit: unknown) => (typeof limit === 'number' ? [limit === 0 ? 1 : used / limit] : []);
  const shares = limits.flatMap(({ usd, tokens }) => [
    ...share(costNanoUsd / 1e9, usd),
    ...share(promptTokens + completionTokens, tokens),
  ]);
  return shares.length === 0 ? undefined : Math.max(...shares);
}

function readBudget(settings: readonly Setting[], name: string): Readonly<Record<string, unknown>> {
  return asObject(settings.find(({ key }) => key === `model.budgets.${name}`)?.value);
}
