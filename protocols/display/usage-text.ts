import { sumBy } from '#lib/sum.ts';
import type { UsageFigures, UsageGroup, UsageView } from '../api/usage.ts';
import { formatAmount, toCost } from '../work/cost.ts';

/** Shared by the node, the CLI and the dashboard. Loads no schema. */

export const UNKNOWN_ASKER = '(unknown)';

const NOTES: readonly (readonly [by: UsageGroup, name: string, note: string])[] = [
  ['general', 'pull-request-summary', 'is not a general: it verifies findings before they are posted'],
  ['repository', '', 'is work outside any repository, such as alerts and questions'],
  ['pull-request', '', 'is work on no pull request, or for an event from before this period'],
  ['asker', '', 'is work that no question started, such as reviews, alerts and schedules'],
  ['asker', UNKNOWN_ASKER, 'is work for events that have expired (node.retention) or are from before this period'],
];

export function formatUsageName(name: string): string {
  return name || '(none)';
}

/** Explains the listed names that are not what their column says. */
export function describeUsageNames({ by, lines }: Pick<UsageView, 'by' | 'lines'>): string[] {
  return NOTES.filter(([group, name]) => group === by && lines.some((line) => line.name === name)).map(
    ([, name, note]) => `${formatUsageName(name)} ${note}`,
  );
}

/** A call of a model without a price is recorded with a cost of 0. */
export function isUnpricedUsage({ promptTokens, completionTokens, costNanoUsd, isUnpriced }: UsageFigures): boolean {
  return isUnpriced || toCost(promptTokens + completionTokens, costNanoUsd).isUnpriced;
}

/** `$0.12`, `over $0.12` or `no price`. */
export function formatUsageCost(usage: UsageFigures, formatDollars: (nanoUsd: number) => string): string {
  return formatAmount({ nanoUsd: usage.costNanoUsd, isUnpriced: isUnpricedUsage(usage) }, formatDollars);
}

export function sumUsage(parts: readonly UsageFigures[]): UsageFigures {
  return {
    calls: sumBy(parts, (part) => part.calls),
    promptTokens: sumBy(parts, (part) => part.promptTokens),
    completionTokens: sumBy(parts, (part) => part.completionTokens),
    costNanoUsd: sumBy(parts, (part) => part.costNanoUsd),
    ...(parts.some(isUnpricedUsage) && { isUnpriced: true }),
  };
}
