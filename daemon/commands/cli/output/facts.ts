import type { Display } from './rendering.ts';
import { sanitize } from './sanitize.ts';

/** Renders labels and values, one pair per line; a repeated label is shown once. */
export function renderFacts(
  rows: readonly (readonly [label: string, value: string])[],
  { paint }: Display,
  indent = '  ',
): string {
  const width = Math.max(...rows.map(([label]) => label.length));
  const lines = rows.map(([label, value], i) => {
    const shown = rows[i - 1]?.[0] === label ? '' : label;
    return `${indent}${paint.dim(shown)}${' '.repeat(width - shown.length)}  ${sanitize(value)}`;
  });
  return lines.map((line) => `${line}\n`).join('');
}

/** Returns one row, or none if there is no value. */
export function optionalRow(label: string, value: string | undefined): [string, string][] {
  return value === undefined ? [] : [[label, value]];
}
