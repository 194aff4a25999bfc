import type { UsageLine, UsageView } from '#protocols/api/usage.ts';
import {
  describeUsageNames,
  formatUsageCost,
  formatUsageName,
  isUnpricedUsage,
} from '#protocols/display/usage-text.ts';
import { formatNanoUsd } from '#protocols/work/cost.ts';
import { formatPeriod } from '#protocols/work/period.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { type Column, renderTable } from '../output/table.ts';

const UNPRICED_NOTE =
  'no price, over: a model is free, or its price is unknown. Set `prices` in model.catalog for later calls.';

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
    { head: by.toUpperCase(), flexible: true, cell: ({ name }) => formatUsageName(name) },
    ...FIGURE_COLUMNS,
  ];
  const all = lines.length > 1 ? [...lines, { name: 'all', ...total }] : lines;
  const notes = [
    `${formatPeriod(since)}, tokens as counted by the providers`,
    "whole UTC days only; the dashboard's overview shows the cost by hour",
    ...describeUsageNames({ by, lines }),
    ...(lines.some(isUnpricedUsage) ? [UNPRICED_NOTE] : []),
  ];
  return `${notes.join('\n')}\n${renderTable(all, columns, display)}`;
}

function formatCost(line: UsageLine, digits: number): string {
  return formatUsageCost(line, (nanoUsd) => formatNanoUsd(nanoUsd, digits));
}

/** `1234567` → `1 234 567`. */
export function groupDigits(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, ' ');
}
