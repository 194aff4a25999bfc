import { TEXT_LIMITS } from '../../protocols/event-words.ts';
import { LIMITS } from '../../protocols/names.ts';

export type TextKind = keyof typeof TEXT_LIMITS;

/** Ends every text that was cut. */
export const CUT_MARK = '…';

/**
 * JSON-encoded bytes that the texts of one event may take in its record. The rest is for field names, numbers, the list
 * of cut fields and the envelope of the record that carries the event; the schema bounds all of these to 6 KiB.
 */
export const TEXT_BUDGET_BYTES = LIMITS.recordBytes - 16 * 1024;

/** Bytes for punctuation and field names around one item of a list. */
const ITEM_BYTES = 160;

/** Bytes for the quotes and the comma around one text. */
const QUOTES_BYTES = 3;

/** Characters that JSON encodes as one byte each. */
const PLAIN = /^[ !#-[\]-~]*$/;

/**
 * Cuts the texts and lists of one event to their limits, and keeps the event below the size of one record whatever it
 * contains. Fields read first get their full limit, so read small and informative fields before long ones.
 */
export class Clip {
  readonly #cut = new Set<string>();
  #left = TEXT_BUDGET_BYTES;

  /** Names of the fields that were cut, each once. */
  get truncated(): string[] {
    return [...this.#cut];
  }

  /** Returns the text, cut to the limit of its kind. `truncated` names it `field` if it was cut. */
  text(value: string, kind: TextKind, field: string): string {
    const limit = TEXT_LIMITS[kind];
    const fits = value.length <= limit;
    const kept = fits ? wellFormed(value) : cutText(value, limit);
    if (!fits) this.#cut.add(field);
    return this.#pay(kept, field);
  }

  /** Returns at most the first `limit` items. The list ends early if there is no room for another item. */
  list<In, Out>(items: readonly In[], limit: number, field: string, read: (item: In) => Out): Out[] {
    const kept: Out[] = [];
    for (const item of items) {
      if (kept.length === limit || this.#left < ITEM_BYTES) {
        this.#cut.add(field);
        break;
      }
      this.#left -= ITEM_BYTES;
      kept.push(read(item));
    }
    return kept;
  }

  #pay(text: string, field: string): string {
    const bytes = encodedBytes(text);
    if (bytes <= this.#left) {
      this.#left -= bytes;
      return text;
    }
    this.#cut.add(field);
    const kept = this.#shrink(text);
    this.#left -= encodedBytes(kept);
    return kept;
  }

  /** Returns the longest of the halves, quarters, … of the text that still fits; an empty text if none does. */
  #shrink(text: string): string {
    for (let length = text.length >> 1; length > 0; length >>= 1) {
      const kept = cutText(text, length);
      if (encodedBytes(kept) <= this.#left) return kept;
    }
    return '';
  }
}

/** No secret that is one word has more characters. */
const LONG_WORD = 2_000;

/**
 * Returns at most `limit` UTF-16 code units, with a mark at the end, and never half of a code point. Drops a word as a
 * whole, because the filter for secrets does not recognise half of one.
 */
export function cutText(text: string, limit: number): string {
  const end = beforeWord(text, limit - CUT_MARK.length);
  const next = text.charCodeAt(end);
  const splitsPair = next >= 0xdc00 && next <= 0xdfff && end > 0;
  return wellFormed(text.slice(0, splitsPair ? end - 1 : end)) + CUT_MARK;
}

/**
 * Returns where the word that crosses `end` begins. Returns `end` if there is no such word, or if it is longer than any
 * secret.
 */
function beforeWord(text: string, end: number): number {
  const least = Math.max(0, end - LONG_WORD);
  for (let at = end; at > least; at--) if (/\s/.test(text.charAt(at))) return at;
  return end;
}

/** Replaces unpaired surrogates, which most programs that read the text later could not handle. */
function wellFormed(text: string): string {
  return text.isWellFormed() ? text : text.toWellFormed();
}

function encodedBytes(text: string): number {
  return QUOTES_BYTES + (PLAIN.test(text) ? text.length : Buffer.byteLength(JSON.stringify(text)));
}
