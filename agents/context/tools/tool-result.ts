import { truncateGraphemes, truncateWithCount } from '#lib/truncate.ts';
import { formatRemovalNote, type RemovalCounts } from '#roles/text/markdown/removals.ts';
import { cleanJson, cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { redactJson } from '#roles/text/secrets/redact.ts';
import { fenceUntrusted } from '../prompts/fence.ts';
import type { ShownLines } from '../task/file-view.ts';
import type { ToolRefusal } from '../task/tool-refusal.ts';

/** Maximum characters that one call returns: about 6 000 tokens. */
const MAX_RESULT_CHARS = 24_000;
export const MAX_LINES = 600;

/** Limits a single item of a long list, to leave space for the others. */
const MAX_ITEM_CHARS = MAX_RESULT_CHARS / 3;
/** Strings within JSON are never truncated below this: they are names and URLs. */
const MIN_TEXT_CHARS = 200;

export const INCOMPLETE_LIST_NOTE = 'The forge returned an incomplete list.';
const OMISSION_MARK = '[… the middle is omitted …]';

/**
 * Prepares text for the model: removes invisible characters and secrets, fences the rest as data, and notes what was
 * omitted. Each line stays one line. Of a long text, the start and the end remain: errors and summaries are there.
 */
export function formatTextResult(
  label: string,
  text: string,
  redact: Redact,
  notes: readonly string[] = [],
  maxChars: number = MAX_RESULT_CHARS,
): string {
  const { value, removed } = cleanPlain(text);
  // Masked before it is truncated: a partial secret is not recognised.
  const masked = redact(value);
  if (masked.length <= maxChars) return wrapResult(label, masked, notes, removed);
  const half = Math.max(1, Math.floor((maxChars - OMISSION_MARK.length) / 2) - 1);
  const [start, end] = [truncateGraphemes(masked, half), masked.slice(-half).toWellFormed()];
  // Partial lines are dropped, unless they are most of the text.
  const [startBreak, endBreak] = [start.lastIndexOf('\n'), end.indexOf('\n')];
  const shown = [
    startBreak > half / 2 ? start.slice(0, startBreak) : start,
    OMISSION_MARK,
    endBreak < half / 2 ? end.slice(endBreak + 1) : end,
  ];
  return wrapResult(label, shown.join('\n'), [...notes, 'The text is too long: its middle is omitted.'], removed);
}

/**
 * Prepares complete lines of a file with their numbers, and notes their range and where to continue. `shown` does not
 * include a truncated line.
 */
export function formatLinesResult(
  text: string,
  { from, to = Number.POSITIVE_INFINITY }: { readonly from: number; readonly to?: number },
  redact: Redact,
): { readonly text: string; readonly shown: ShownLines } | ToolRefusal {
  const raw = text.split(/(?<=\n)/);
  const total = text === '' ? 0 : raw.length;
  if (total === 0) return { text: 'The file is empty.', shown: { from, to: 0, of: 0 } };
  if (from > total) return { refusal: `The file ends with line ${total}.` };
  // The whole file is masked, because the range may start within a private key.
  const lines = redact(cleanPlain(text).value).split('\n');
  const wanted = lines.slice(from - 1, Math.min(total, to, from - 1 + MAX_LINES));
  const numbered = wanted.map((line, index) => `${from + index}: ${line}`);
  const count = Math.max(1, countFitting(numbered));
  const last = from + count - 1;
  const fullText = numbered.slice(0, count).join('\n');
  const shown = truncateGraphemes(fullText, MAX_RESULT_CHARS);
  const notes = [
    ...(count < total ? [`Lines ${from} to ${last} of ${total}.`] : []),
    ...(shown === fullText
      ? []
      : [`Line ${last} is truncated: its last ${fullText.length - shown.length} characters are missing.`]),
    ...(last < Math.min(total, to) ? [`Continue with fromLine ${last + 1}.`] : []),
  ];
  const { removed } = cleanPlain(raw.slice(from - 1, last).join(''));
  const lastWhole = shown === fullText ? last : last - 1;
  return { text: wrapResult('FILE', shown, notes, removed), shown: { from, to: lastWhole, of: total } };
}

/** Returns how many of the first lines fit into one result. */
export function countFitting(lines: readonly string[], maxChars = MAX_RESULT_CHARS): number {
  let remaining = maxChars + 1;
  const overflowIndex = lines.findIndex((line) => {
    remaining -= line.length + 1;
    return remaining < 0;
  });
  return overflowIndex < 0 ? lines.length : overflowIndex;
}

/**
 * Like `formatTextResult`, for JSON, which stays valid: its longest strings are truncated. Texts that GitHub renders as
 * Markdown also lose what Markdown hides.
 */
export function formatJsonResult(label: string, facts: unknown, redact: Redact, repository?: string): string {
  const { value, removed } = cleanJson(facts, repository);
  const masked = redactJson(value, redact);
  const shown = truncateStrings(masked, MAX_RESULT_CHARS);
  return wrapResult(label, toJson(shown), shown === masked ? [] : [TRUNCATION_NOTE], removed);
}

export interface ListOptions {
  /** Default: as many as fit. */
  readonly maxItems?: number;
  /** Names the items that are kept: `newest` in "The newest 3 of 7." */
  readonly kept: string;
  /** Shows the most important item last. */
  readonly isReversed?: boolean;
  readonly notes?: readonly string[];
  /** Where the Markdown in the items is shown. */
  readonly repository?: string;
}

/** Like `formatJsonResult`, for a list whose most important items come first. Those at its end are omitted. */
export function formatListResult(
  label: string,
  items: readonly unknown[],
  redact: Redact,
  options: ListOptions,
): string {
  const { maxItems, kept, isReversed = false, notes = [], repository } = options;
  const masked = items.slice(0, maxItems).map((item) => redactJson(cleanJson(item, repository).value, redact));
  const cut =
    toJson(masked).length <= MAX_RESULT_CHARS ? masked : masked.map((item) => truncateStrings(item, MAX_ITEM_CHARS));
  // Each item is measured as it is indented within the list, without the line of one bracket.
  const shown = cut.slice(0, countFitting(cut.map((item, at) => toJson([item]).slice(at === 0 ? 0 : 3))));
  const all = [
    ...(shown.length < items.length ? [`The ${kept} ${shown.length} of ${items.length}.`] : []),
    ...(shown.some((item, at) => item !== masked[at]) ? [TRUNCATION_NOTE] : []),
    ...notes,
  ];
  const { removed } = cleanJson(items.slice(0, shown.length), repository);
  return wrapResult(label, toJson(isReversed ? shown.toReversed() : shown), all, removed);
}

const TRUNCATION_NOTE = 'Long texts are truncated, and end with the number of omitted characters.';

/** Returns the value itself if it fits. */
function truncateStrings(value: unknown, maxChars: number): unknown {
  let cut = value;
  for (
    let chars = maxChars;
    toJson(cut).length > maxChars && chars >= MIN_TEXT_CHARS;
    chars = Math.floor(chars * 0.8)
  ) {
    cut = JSON.parse(JSON.stringify(value), (_name, each) =>
      typeof each === 'string' ? truncateWithCount(each, chars) : each,
    );
  }
  return cut;
}

function toJson(value: unknown): string {
  return JSON.stringify(value, null, 1);
}

function wrapResult(label: string, text: string, notes: readonly string[], removed: RemovalCounts): string {
  const hidden = formatRemovalNote(removed);
  const all = hidden === '' ? notes : [...notes, hidden];
  return [...all, fenceUntrusted(label, text)].join('\n');
}
