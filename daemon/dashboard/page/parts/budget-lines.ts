import { readFields } from './fields.ts';

interface Setting {
  readonly key: string;
  readonly value?: unknown;
}

/** Returns one sentence for each budget among the settings of a node. */
export function formatBudgets(settings: readonly Setting[]): string[] {
  const readBudget = (name: string) => readFields(settings.find(({ key }) => key === `model.budgets.${name}`)?.value);
  const formatNamed = (name: string) =>
    Object.entries(readBudget(name)).flatMap(([scope, limit]) => formatLimit(scope, limit));
  return [
    ...formatLimit('The organisation', readBudget('month'), 'month'),
    ...formatLimit('The organisation', readBudget('day')),
    ...formatLimit('Each general', readBudget('perGeneral')),
    ...formatNamed('generals'),
    ...formatLimit('Each repository', readBudget('perRepository')),
    ...formatNamed('repositories'),
  ];
}

function formatLimit(scope: string, limit: unknown, period = 'day'): string[] {
  const { usd, tokens } = readFields(limit);
  const amounts = [
    ...(typeof usd === 'number' ? [`$${usd.toLocaleString('en', { maximumFractionDigits: 9 })}`] : []),
    ...(typeof tokens === 'number' ? [`${tokens.toLocaleString('en')} tokens`] : []),
  ];
  return amounts.length === 0 ? [] : [`${scope}: ${amounts.join(' and ')} a ${period}`];
}
