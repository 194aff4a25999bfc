import type { UsageLine, UsageView } from '../../../protocols/api/usage.ts';
import type { Display, Rendering } from '../output/rendering.ts';
import { type Column, table } from '../output/table.ts';

const FIGURES: readonly Column<UsageLine>[] = [
  { head: 'CALLS', right: true, cell: ({ calls }) => String(calls) },
  { head: 'SENT', right: true, cell: ({ promptTokens }) => grouped(promptTokens) },
  { head: 'ANSWERED', right: true, cell: ({ completionTokens }) => grouped(completionTokens) },
  { head: 'COST', right: true, cell: ({ costNanoUsd }) => dollars(costNanoUsd, 4) },
  { head: 'EXACTLY', wide: true, right: true, cell: ({ costNanoUsd }) => dollars(costNanoUsd, 9) },
];

export const usageRendering: Rendering<UsageView> = {
  names: ({ lines }) => lines.flatMap(({ name }) => (name === '' ? [] : [name])),
  table: (view, look) => tableOf(view, look),
};

function tableOf({ by, since, lines, total }: UsageView, display: Display): string {
  const columns: readonly Column<UsageLine>[] = [
    { head: by.toUpperCase(), flexible: true, cell: ({ name }) => name || '(none)' },
    ...FIGURES,
  ];
  const all = lines.length > 1 ? [...lines, { name: 'all', ...total }] : lines;
  return `since ${since}, tokens as counted by the providers\n${table(all, columns, display)}`;
}

/** `1234567` → `1 234 567`. */
export function grouped(count: number): string {
  return String(count).replaceAll(/\B(?=(\d{3})+$)/g, ' ');
}

/** Formats without binary fractions, which would round wrongly. */
export function dollars(nanoUsd: number, digits: number): string {
  const unit = 10 ** (9 - digits);
  const rounded = Math.round(nanoUsd / unit);
  const text = String(rounded).padStart(digits + 1, '0');
  return `$${text.slice(0, -digits)}.${text.slice(-digits)}`;
}
