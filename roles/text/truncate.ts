import { TEXT_LIMITS } from '#protocols/events/event-constants.ts';
import { LIMITS } from '#protocols/names.ts';

export type TextKind = keyof typeof TEXT_LIMITS;

/** Ends every truncated text. */
export const TRUNCATION_MARK = '…';

/**
 * JSON-encoded bytes that the texts of one event may take in its record. The rest is for field names, numbers, the list
 * of truncated fields and the envelope of the record that carries the event; the schema bounds all of these to 6 KiB.
 */
export const TEXT_BUDGET_BYTES = LIMITS.recordBytes - 16 * 1024;

/** Bytes for punctuation and field names around one item of a list. */
const ITEM_BYTES = 160;

/** Bytes for the quotes and the comma around one text. */
const QUOTES_BYTES = 3;

/** Characters that JSON encodes as one byte each. */
const SINGLE_BYTE_JSON = /^[ !#-[\]-~]*$/;

/**
 * Truncates the texts and lists of one event to their limits, and keeps the event below the size of one record whatever
 * it contains. Fields read first get their full limit, so read small and informative fields before long ones.
 */
export class EventTruncator {
  readonly #truncated = new Set<string>();
  #remainingBytes = TEXT_BUDGET_BYTES;

  /** Names of the truncated fields, each once. */
  get truncated(): string[] {
    return [...this.#truncated];
  }

  /** Returns the text, truncated to the limit of its kind. `truncated` then lists it as `field`. */
  text(value: string, kind: TextKind, field: string): string {
    const limit = TEXT_LIMITS[kind];
    const fits = value.length <= limit;
    const kept = fits ? value.toWellFormed() : truncateText(value, limit);
    if (!fits) this.#truncated.add(field);
    return this.#charge(kept, field);
  }

  /** Returns at most the first `limit` items. The list ends early if another item would exceed the size budget. */
  list<In, Out>(items: readonly In[], limit: number, field: string, read: (item: In) => Out): Out[] {
    const kept: Out[] = [];
    for (const item of items) {
      if (kept.length === limit || this.#remainingBytes < ITEM_BYTES) {
        this.#truncated.add(field);
        break;
      }
      this.#remainingBytes -= ITEM_BYTES;
      kept.push(read(item));
    }
    return kept;
  }

  #charge(text: string, field: string): string {
    const bytes = encodedBytes(text);
    if (bytes <= this.#remainingBytes) {
      this.#remainingBytes -= bytes;
      return text;
    }
    this.#truncated.add(field);
    const kept = this.#shrink(text);
    this.#remainingBytes -= encodedBytes(kept);
    return kept;
  }

  /** Returns the longest of the halves, quarters, … of the text that still fits; an empty text if none does. */
  #shrink(text: string): string {
    for (let length = text.length >> 1; length > 0; length >>= 1) {
      const kept = truncateText(text, length);
      if (encodedBytes(kept) <= this.#remainingBytes) return kept;
    }
    return '';
  }
}

/** Maximum length of a single-word secret. */
const MAX_SECRET_CHARS = 2_000;

/**
 * Returns at most `limit` UTF-16 code units, with a mark at the end, and never half of a code point. Drops a word
 * entirely, because redaction does not recognise half a secret.
 */
export function truncateText(text: string, limit: number): string {
  const end = findWordStart(text, limit - TRUNCATION_MARK.length);
  const next = text.charCodeAt(end);
  const splitsPair = next >= 0xdc00 && next <= 0xdfff && end > 0;
  return text.slice(0, splitsPair ? end - 1 : end).toWellFormed() + TRUNCATION_MARK;
}

/**
 * Returns where the word that crosses `end` begins. Returns `end` if there is no such word, or if it is longer than any
 * secret.
 */
function findWordStart(text: string, end: number): number {
  const min = Math.max(0, end - MAX_SECRET_CHARS);
  for (let at = end; at > min; at--) if (/\s/.test(text.charAt(at))) return at;
  return end;
}

function encodedBytes(text: string): number {
  return QUOTES_BYTES + (SINGLE_BYTE_JSON.test(text) ? text.length : Buffer.byteLength(JSON.stringify(text)));
}
