import { DAY_MS, HOUR_MS } from '../time.ts';

const MS_PER_UNIT: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  m: 60_000,
  h: HOUR_MS,
  d: DAY_MS,
};

/**
 * Returns the milliseconds in `500ms`, `30s`, `1.5h` or `1h30m`; undefined for anything else. A bare number is rejected:
 * its unit would be a guess.
 */
export function parseDuration(text: string): number | undefined {
  const trimmed = text.trim();
  if (!/^(\d+(\.\d+)?(ms|s|m|h|d))+$/.test(trimmed)) return undefined;
  let total = 0;
  for (const [, amount, unit] of trimmed.matchAll(/(\d+(?:\.\d+)?)(ms|s|m|h|d)/g)) {
    total += Number(amount) * (MS_PER_UNIT[unit ?? ''] ?? 0);
  }
  return Math.round(total);
}

/** Formats milliseconds in the largest unit that divides them. */
export function formatDuration(ms: number): string {
  for (const unit of ['d', 'h', 'm', 's'] as const) {
    const factor = MS_PER_UNIT[unit] ?? 1;
    if (ms >= factor && ms % factor === 0) return `${ms / factor}${unit}`;
  }
  return `${ms}ms`;
}

/** Kubernetes quantity suffixes, which are case-sensitive: `m` is a thousandth, `M` a million. */
const QUANTITY_FACTORS: Readonly<Record<string, number>> = {
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};

/** Converts a validated Kubernetes quantity, such as `4Gi`, to bytes. */
export function parseQuantity(quantity: string): number {
  const [, number = '', unit = ''] = /^([\d.]+)(\w*)$/.exec(quantity) ?? [];
  return Math.round(Number(number) * (QUANTITY_FACTORS[unit] ?? 1));
}

const TOKENS_PER_UNIT: Readonly<Record<string, number>> = { '': 1, k: 1e3, m: 1e6 };

/**
 * Returns the tokens in `128000`, `128k`, `1.5M`, `128_000` or `128,000`; undefined for anything else. `k` is 1000, so
 * `128k` never exceeds a window that has this name.
 */
export function parseTokenCount(text: string): number | undefined {
  const trimmed = text.trim();
  if (/^[1-9]\d{0,2}([_,'\s])\d{3}(?:\1\d{3})*$/.test(trimmed)) return Number(trimmed.replaceAll(/\D/g, ''));
  // Three decimals may be a group of thousands.
  const [, amount, unit = ''] = /^(\d+(?:\.\d{1,2}(?=\s?[km]))?)\s?([km]?)$/i.exec(trimmed) ?? [];
  return amount === undefined ? undefined : Math.round(Number(amount) * (TOKENS_PER_UNIT[unit.toLowerCase()] ?? 1));
}
