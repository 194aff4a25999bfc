import type { UsageLine, UsageView } from '#protocols/api/usage.ts';
import { describeUsageNames } from '#protocols/display/usage-text.ts';
import { formatNanoUsd } from '#protocols/work/cost.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { type Column, renderTable } from '../output/table.ts';

const UNPRICED_NOTE =
  'no price: the price of the model is unknown, or it is free. Set `prices` in model.catalog for later calls.';

const FIGURE_COLUMNS: readonly Column<UsageLine>[] = [
  { head: 'CALLS', right: true, cell: ({ calls }) => String(calls) },
  { head: 'INPUT', right: true, cell: ({ promptTokens }) => groupDigits(promptTokens) },
  { head: 'OUTPUT', right: true, cell: ({ completionTokens }) => groupDigits(completionTokens) },
  { head: 'COST', right: true, cell: (line) => formatCost(line, 4) },
  { head: 'EXACT COST', wide: true, right: true, cell: (line) => formatCost(line, 9) },
];

export const usageRendering: Rendering<UsageView> = {
  names: ({ lines }) => lines.flatMap(({ name }) => (name === '' ? [] : [name])),
  table: (view, display) => renderUsageTable(view, display),
};

function renderUsageTable({ by, since, lines, total }: UsageView, display: Display): string {
  const columns: readonly Column<UsageLine>[] = [
    { head: by.toUpperCase(), flexible: true, cell: ({ name }) => name || '(none)' },
    ...FIGURE_COLUMNS,
  ];
  const all = lines.length > 1 ? [...lines, { name: 'all', ...total }] : lines;
  const notes = [
    `since ${since}, tokens as counted by the providers`,
    "whole UTC days only; the dashboard's overview shows the cost by hour",
    ...describeUsageNames({ by, lines }),
    ...(lines.some(isUnpriced) ? [UNPRICED_NOTE] : []),
  ];
  return `${notes.join('\n')}\n${renderTable(all, columns, display)}`;
}

/** A call of a model without a price is recorded with a cost of 0. */
function isUnpriced({ promptTokens, completionTokens, costNanoUsd }: UsageLine): boolean {
  return costNanoUsd === 0 && promptTokens + completionTokens > 0;
}

function formatCost(line: UsageLine, digits: number): string {
  return isUnpriced(line) ? 'no price' : formatNanoUsd(line.costNanoUsd, digits);
}

/** `1234567` → `1 234 567`. */
export function groupDigits(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, ' ');
}
