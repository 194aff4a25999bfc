import * as z from 'zod';
import { TYPE_HINTS } from './type-hints.ts';

const BYTES_PER_UNIT: Readonly<Record<string, number>> = {
  '': 1,
  b: 1,
  kb: 1e3,
  mb: 1e6,
  gb: 1e9,
  tb: 1e12,
  kib: 2 ** 10,
  mib: 2 ** 20,
  gib: 2 ** 30,
  tib: 2 ** 40,
};

/** `25MiB`, `64kB` or a number of bytes → bytes. */
export const sizeInBytes = z
  .union([z.string(), z.int().nonnegative()], { error: 'must be a size like 25MiB, or a number of bytes' })
  .transform((value, ctx) => {
    const bytes = parseSize(value);
    if (bytes !== undefined) return bytes;
    ctx.addIssue({ code: 'custom', message: 'is not a size like 512, 64KiB, 25MiB or 1GiB' });
    return z.NEVER;
  })
  .register(TYPE_HINTS, { takes: 'size' });

/** Returns the bytes in `25MiB` (1024 × 1024), `25MB` (1000 × 1000) or a bare number; undefined for anything else. */
export function parseSize(value: string | number): number | undefined {
  if (typeof value === 'number') return value;
  const match = /^(\d+(?:\.\d+)?)\s*([a-z]*)$/i.exec(value.trim());
  const factor = BYTES_PER_UNIT[match?.[2]?.toLowerCase() ?? 'none'];
  return match === null || factor === undefined ? undefined : Math.round(Number(match[1]) * factor);
}

/** Formats bytes in the largest binary unit that divides them. */
export function formatSize(bytes: number): string {
  for (const unit of ['TiB', 'GiB', 'MiB', 'KiB']) {
    const factor = BYTES_PER_UNIT[unit.toLowerCase()] ?? 1;
    if (bytes >= factor && bytes % factor === 0) return `${bytes / factor}${unit}`;
  }
  return String(bytes);
}
