import { toEventDisplayState } from '#protocols/display/alert-text.ts';
import { CAMPAIGN_TYPE } from '#protocols/display/campaign-rules.ts';
import { DAY_MS, HOUR_MS } from '#protocols/time.ts';
import { formatNanoUsd } from '#protocols/work/cost.ts';

const UNITS = [
  ['d', DAY_MS],
  ['h', HOUR_MS],
  ['min', 60_000],
  ['s', 1_000],
] as const;

/** `4 s`, `2 min`, `3 h`, `2 d`. */
export function formatElapsed(ms: number): string {
  const [unit, size] = UNITS.find(([, unitMs]) => ms >= unitMs) ?? ['ms', 1];
  return `${Math.max(0, Math.floor(ms / size))} ${unit}`;
}

export function count(number: number, one: string, many = `${one}s`): string {
  return `${number.toLocaleString('en')} ${number === 1 ? one : many}`;
}

/** Rounds only for display; amounts are kept in billionths of a dollar. */
export function formatDollars(nanoUsd: number): string {
  return formatNanoUsd(nanoUsd, nanoUsd > 0 && nanoUsd < 1e9 ? 4 : 2);
}

/** Label of a kind of event: `pr_created` → `PR created`. */
export function formatKind(kind: string): string {
  return kind === 'commit_graph' ? 'push' : kind.replace(/^pr_/, 'PR ').replaceAll('_', ' ');
}

/** The event of a campaign's repository ends before its proposal is built, which may still fail. */
export function formatEventState(line: Parameters<typeof toEventDisplayState>[0] & { readonly type: string }): string {
  const state = toEventDisplayState(line);
  return state === 'done' && line.type.startsWith(CAMPAIGN_TYPE) ? 'checked' : state;
}

// biome-ignore lint/suspicious/noControlCharactersInRegex: these are the characters to find
const CONTROL_CHARACTERS = /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/g;

const DIRECTION_MARKS = '\u061c\u200e\u200f';
const RIGHT_TO_LEFT_LETTER = /(?=\p{L})[\u0590-\u08ff\ufb1d-\ufdff\ufe70-\ufefc]/u;

/** Replaces control and bidi characters, with which untrusted text could spoof what is displayed. */
export function sanitizeText(text: string, kept = ''): string {
  return text.replace(CONTROL_CHARACTERS, (found) => (kept.includes(found) ? found : '\u{fffd}')).toWellFormed();
}

/** Not for code. A line of right-to-left text needs its direction marks, which reorder no more than its letters do. */
export function sanitizeProse(text: string): string {
  return text.replace(/[^\n]+/g, (line) => sanitizeText(line, RIGHT_TO_LEFT_LETTER.test(line) ? DIRECTION_MARKS : ''));
}
