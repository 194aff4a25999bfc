import type { QuotaFigures, QuotaState } from '../orgs/border.ts';

const AMOUNT_FORMATS: readonly (readonly [keyof QuotaFigures, (left: number, limit: number) => string])[] = [
  ['offers', (left, limit) => `${left} of ${limit} offers`],
  ['bytes', (left, limit) => `${toKibibytes(left)} of ${toKibibytes(limit)} KiB`],
  ['tokens', (left, limit) => `${left} of ${limit} tokens`],
  ['usd', (left, limit) => `$${left.toFixed(2)} of $${limit.toFixed(2)}`],
];

function toKibibytes(bytes: number): number {
  return Math.floor(bytes / 1_024);
}

/** `3 of 10 offers, $0.50 of $2.00`. */
export function formatRemainder({ limits, used }: QuotaState): string {
  const amounts = AMOUNT_FORMATS.flatMap(([name, format]) => {
    const limit = limits[name];
    return limit === undefined ? [] : [format(Math.max(0, limit - (used[name] ?? 0)), limit)];
  });
  return amounts.join(', ') || 'no limit';
}
