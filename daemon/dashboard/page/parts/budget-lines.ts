import { readFields } from './fields.ts';

interface Setting {
  readonly key: string;
  readonly value?: unknown;
}

/** Returns one sentence for each budget among the settings of a node. */
export function budgetLines(settings: readonly Setting[]): string[] {
  const valueAt = (name: string) => readFields(settings.find(({ key }) => key === `model.budgets.${name}`)?.value);
  const named = (name: string) => Object.entries(valueAt(name)).flatMap(([who, limit]) => linesOf(who, limit));
  return [
    ...linesOf('The organisation', valueAt('month'), 'month'),
    ...linesOf('The organisation', valueAt('day')),
    ...linesOf('Each general', valueAt('perGeneral')),
    ...named('generals'),
    ...linesOf('Each repository', valueAt('perRepository')),
    ...named('repositories'),
  ];
}

function linesOf(who: string, limit: unknown, period = 'day'): string[] {
  const { usd, tokens } = readFields(limit);
  const amounts = [
    ...(typeof usd === 'number' ? [`$${usd.toLocaleString('en', { maximumFractionDigits: 9 })}`] : []),
    ...(typeof tokens === 'number' ? [`${tokens.toLocaleString('en')} tokens`] : []),
  ];
  return amounts.length === 0 ? [] : [`${who}: ${amounts.join(' and ')} a ${period}`];
}
