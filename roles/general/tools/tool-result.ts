import { wholeCharacters } from '../../text/markdown/cut-text.ts';
import { type Removed, tellRemoved } from '../../text/markdown/removed.ts';
import { cleanJson, cleanPlain } from '../../text/markdown/untrusted.ts';
import type { Redact } from '../../text/secrets/redact.ts';
import { redactJson } from '../../text/secrets/redact.ts';
import type { Refusal } from '../context/code-search.ts';
import { fenced } from '../prompts/fence.ts';

/** Maximum characters that one call returns: about 6 000 tokens. */
const MAX_RESULT_CHARS = 24_000;

/** One item of a list that does not fit leaves room for others. */
const MAX_ITEM_CHARS = MAX_RESULT_CHARS / 3;
/** Texts within JSON are never cut shorter: they are names and addresses. */
const MIN_TEXT_CHARS = 200;

/**
 * Prepares text for the model: removes invisible characters and secrets, fences the rest as data, and notes what was
 * left out. Each line stays one line.
 */
export function toldText(
  what: string,
  text: string,
  redact: Redact,
  notes: readonly string[] = [],
  most: number = MAX_RESULT_CHARS,
): string {
  const { value, removed } = cleanPlain(text);
  const masked = redact(value);
  if (masked.length <= most) return told(what, masked, notes, removed);
  const lineEnd = masked.lastIndexOf('\n', most);
  const shown = lineEnd > most / 2 ? masked.slice(0, lineEnd) : wholeCharacters(masked, most);
  const cut = `Only the first ${shown.length} of ${masked.length} characters are shown.`;
  return told(what, shown, [...notes, cut], removed);
}

export interface LineRange {
  /** Number of the first line, from 1. */
  readonly from: number;
  readonly maxLines: number;
}

/** Prepares whole lines of a file with their numbers, and notes which they are and where to go on. */
export function toldLines(text: string, { from, maxLines }: LineRange, redact: Redact): string | Refusal {
  const raw = text.split(/(?<=\n)/);
  const total = text === '' ? 0 : raw.length;
  if (total === 0) return 'The file is empty.';
  if (from > total) return { refusal: `The file ends with line ${total}.` };
  // The whole file is masked, because the range may start within a private key.
  const lines = redact(cleanPlain(text).value).split('\n');
  const wanted = lines.slice(from - 1, Math.min(total, from - 1 + maxLines));
  const numbered = wanted.map((line, index) => `${from + index}: ${line}`);
  const count = Math.max(1, countFitting(numbered));
  const last = from + count - 1;
  const whole = numbered.slice(0, count).join('\n');
  const shown = wholeCharacters(whole, MAX_RESULT_CHARS);
  const notes = [
    ...(count < total ? [`Lines ${from} to ${last} of ${total}.`] : []),
    ...(shown === whole
      ? []
      : [`Line ${last} is cut: its last ${whole.length - shown.length} characters are missing.`]),
    ...(last < total ? [`Go on with fromLine ${last + 1}.`] : []),
  ];
  return told('FILE', shown, notes, cleanPlain(raw.slice(from - 1, last).join('')).removed);
}

/** Returns how many of the first lines fit into one result. */
export function countFitting(lines: readonly string[]): number {
  let room = MAX_RESULT_CHARS + 1;
  const over = lines.findIndex((line) => {
    room -= line.length + 1;
    return room < 0;
  });
  return over < 0 ? lines.length : over;
}

/**
 * Like `toldText`, for JSON, which stays valid: its longest texts are cut. Texts that GitHub renders as Markdown also
 * lose what Markdown hides.
 */
export function toldJson(what: string, facts: unknown, redact: Redact): string {
  const { value, removed } = cleanJson(facts);
  const masked = redactJson(value, redact);
  const shown = withCutTexts(masked, MAX_RESULT_CHARS);
  return told(what, toJson(shown), shown === masked ? [] : [TEXTS_CUT], removed);
}

export interface ListOptions {
  /** Default: as many as fit. */
  readonly maxItems?: number;
  /** Names the items that are kept: `newest` in "The newest 3 of 7." */
  readonly kept: string;
  /** Shows the most important item last. */
  readonly isReversed?: boolean;
  readonly notes?: readonly string[];
}

/** Like `toldJson`, for a list whose most important items come first. Those at its end are left out. */
export function toldList(what: string, items: readonly unknown[], redact: Redact, options: ListOptions): string {
  const { maxItems, kept, isReversed = false, notes = [] } = options;
  const masked = items.slice(0, maxItems).map((item) => redactJson(cleanJson(item).value, redact));
  const cut =
    toJson(masked).length <= MAX_RESULT_CHARS ? masked : masked.map((item) => withCutTexts(item, MAX_ITEM_CHARS));
  // Each item is measured as it is indented within the list, without the line of one bracket.
  const shown = cut.slice(0, countFitting(cut.map((item, at) => toJson([item]).slice(at === 0 ? 0 : 3))));
  const all = [
    ...(shown.length < items.length ? [`The ${kept} ${shown.length} of ${items.length}.`] : []),
    ...(shown.some((item, at) => item !== masked[at]) ? [TEXTS_CUT] : []),
    ...notes,
  ];
  const { removed } = cleanJson(items.slice(0, shown.length));
  return told(what, toJson(isReversed ? shown.toReversed() : shown), all, removed);
}

const TEXTS_CUT = 'Long texts are cut, and end with the number of characters that are missing.';

/** Returns the value itself if it fits. */
function withCutTexts(value: unknown, maxChars: number): unknown {
  let cut = value;
  for (
    let chars = maxChars;
    toJson(cut).length > maxChars && chars >= MIN_TEXT_CHARS;
    chars = Math.floor(chars * 0.8)
  ) {
    cut = JSON.parse(JSON.stringify(value), (_name, each) => (typeof each === 'string' ? cutText(each, chars) : each));
  }
  return cut;
}

function cutText(text: string, maxChars: number): string {
  const start = wholeCharacters(text, maxChars);
  return start === text ? text : `${start}… [${text.length - start.length} more characters]`;
}

function toJson(value: unknown): string {
  return JSON.stringify(value, null, 1);
}

function told(what: string, text: string, notes: readonly string[], removed: Removed): string {
  const hidden = tellRemoved(removed);
  const all = hidden === '' ? notes : [...notes, `Removed, because people do not see it: ${hidden}.`];
  return [...all, fenced(what, text)].join('\n');
}
