import { DAY_MS, HOUR_MS } from '#protocols/time.ts';

/** Formats numbers and times for people. */

const UNITS = [
  ['d', DAY_MS],
  ['h', HOUR_MS],
  ['m', 60_000],
  ['s', 1_000],
] as const;

/** `850ms`, `4s`, `2m5s`, `3h12m`, `2d4h`: two units at most. */
export function formatShortDuration(ms: number): string {
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))}ms`;
  const first = UNITS.findIndex(([, size]) => ms >= size);
  const [unit, size] = UNITS[first] ?? UNITS[3];
  const major = Math.floor(ms / size);
  const next = UNITS[first + 1];
  const minor = next === undefined ? 0 : Math.floor((ms - major * size) / next[1]);
  return next === undefined || minor === 0 || major >= 10 ? `${major}${unit}` : `${major}${unit}${minor}${next[0]}`;
}

/** Formats how long something took, with tenths below ten seconds. */
export function formatElapsed(ms: number): string {
  return ms >= 1_000 && ms < 10_000 ? `${(ms / 1_000).toFixed(1)}s` : formatShortDuration(ms);
}

/** Formats an age. A time in the future, from a drifting clock, counts as now. */
export function formatAge(at: number, now: number): string {
  return formatShortDuration(Math.max(0, now - at));
}

export function formatTimestamp(at: number): string {
  return new Date(at).toISOString().replace('T', ' ').replace('Z', ' UTC');
}

/** Shortens a peer id to its suffix, because all of them share a prefix. */
export function shortPeer(peer: string): string {
  return `…${peer.slice(-8)}`;
}
