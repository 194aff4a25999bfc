import { plural } from '#lib/plural.ts';
import { MINUTE_MS } from '#protocols/time.ts';

/** `40 s`, `12 min`, `3 h`, `9 days` */
export function formatAge(ms: number): string {
  const minutes = Math.round(ms / MINUTE_MS);
  if (minutes < 2) return `${Math.max(1, Math.round(ms / 1_000))} s`;
  if (minutes < 120) return `${minutes} min`;
  return minutes < 48 * 60 ? `${Math.round(minutes / 60)} h` : plural(Math.round(minutes / (24 * 60)), 'day');
}
