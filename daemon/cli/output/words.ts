import { DAY_MS, HOUR_MS } from '../../../protocols/time.ts';

/** Formats numbers and times for people. */

const UNITS = [
  ['d', DAY_MS],
  ['h', HOUR_MS],
  ['m', 60_000],
  ['s', 1_000],
] as const;

/** `850ms`, `4s`, `2m5s`, `3h12m`, `2d4h`: two units at most. */
export function shortDuration(ms: number): string {
  if (ms < 1_000) return `${Math.max(0, Math.round(ms))}ms`;
  const first = UNITS.findIndex(([, size]) => ms >= size);
  const [unit, size] = UNITS[first] ?? UNITS[3];
  const whole = Math.floor(ms / size);
  const next = UNITS[first + 1];
  const rest = next === undefined ? 0 : Math.floor((ms - whole * size) / next[1]);
  return next === undefined || rest === 0 || whole >= 10 ? `${whole}${unit}` : `${whole}${unit}${rest}${next[0]}`;
}

/** Formats how long something took, with tenths below ten seconds. */
export function took(ms: number): string {
  return ms >= 1_000 && ms < 10_000 ? `${(ms / 1_000).toFixed(1)}s` : shortDuration(ms);
}

/** Formats an age. A time in the future, from a drifting clock, counts as now. */
export function ago(at: number, now: number): string {
  return shortDuration(Math.max(0, now - at));
}

export function clock(at: number): string {
  return new Date(at).toISOString().replace('T', ' ').replace('Z', ' UTC');
}

export function plural(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`;
}

/** Shortens a peer id to its end, because all of them begin alike. */
export function shortPeer(peer: string): string {
  return `…${peer.slice(-8)}`;
}
