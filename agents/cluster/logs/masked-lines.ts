import { Buffer } from 'node:buffer';
import { MAX_KEY_CHARS, replaceKeyData } from '#protocols/secrets/private-keys.ts';
import { RANDOM_TOKEN_KIND } from '#protocols/secrets/random-tokens.ts';
import { cleanPlain } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { stripTerminalCodes } from '#roles/text/terminal-codes.ts';

export interface LogLine {
  /** Microseconds since 1970: a program can write many lines in a millisecond. */
  readonly time: number;
  readonly text: string;
}

interface RawLine extends LogLine {
  /** A long line is kept as its start, and its end, where a secret of the next lines may begin. */
  readonly part?: 'start' | 'end';
}

/** No secret is longer, so each is complete in a text that extends this far to both sides. */
const MARGIN_CHARS = MAX_KEY_CHARS + 1_000;
const BATCH_CHARS = 256_000;
/** Of a longer line, only so much is searched. */
export const SEARCHED_LINE_CHARS = 32_000;
const MAX_START_CHARS = SEARCHED_LINE_CHARS + MARGIN_CHARS;
/** Counted for each line, so that a batch of empty lines is small too. */
const LINE_OVERHEAD_CHARS = 30;

const TIMESTAMP = /^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d{1,9})?(?:Z|[+-]\d\d:\d\d)(?= |$)/;
const SECOND_CHARS = 'yyyy-mm-ddThh:mm:ss'.length;
const NOT_PLAIN = /[^\t -~]/;

/**
 * Turns the pieces of a log into batches of masked lines, in constant memory. Lines are masked as one text without
 * times and colours, which would split a secret.
 */
export class MaskedLines {
  /** How many lines were longer than what is searched. */
  truncated = 0;
  /** How many lines at the end have no time. */
  untimed = 0;
  readonly #redact: Redact;
  /** The incomplete line, without its middle if it is long. */
  #start = '';
  #end = '';
  #time = 0;
  #second = { text: '', time: 0 };
  /** The margin that was already returned, then the pending lines. */
  #lines: RawLine[] = [];
  #returned = 0;
  #pendingChars = 0;

  constructor(redact: Redact) {
    this.#redact = redact;
  }

  /** Returns no lines until a batch is full. */
  push(piece: string): LogLine[] {
    let from = 0;
    for (let to = piece.indexOf('\n'); to >= 0; to = piece.indexOf('\n', from)) {
      this.#extendLine(piece.slice(from, to));
      this.#endLine();
      from = to + 1;
    }
    this.#extendLine(piece.slice(from));
    return this.#pendingChars < BATCH_CHARS ? [] : this.#mask(this.#findMargin(this.#lines.length));
  }

  /** Returns the remaining lines. */
  end(): LogLine[] {
    if (this.#start !== '') this.#endLine();
    return this.#mask(this.#lines.length);
  }

  /** Returns the remaining lines of a log that broke off, except those whose secrets may be incomplete. */
  abandon(): LogLine[] {
    if (this.#end !== '') this.#endLine();
    return this.#mask(this.#findMargin(this.#lines.length));
  }

  #extendLine(text: string): void {
    const space = MAX_START_CHARS - this.#start.length;
    this.#start += text.slice(0, space);
    if (text.length > space) this.#end = ((this.#end || this.#start) + text.slice(space)).slice(-MARGIN_CHARS);
  }

  #endLine(): void {
    const timestamp = TIMESTAMP.exec(this.#start)?.[0];
    if (timestamp !== undefined) this.#time = this.#parseTime(timestamp);
    this.untimed = timestamp === undefined ? this.untimed + 1 : 0;
    const text = timestamp === undefined ? this.#start : this.#start.slice(timestamp.length + 1);
    if (this.#end === '') this.#addLine(text);
    else {
      this.truncated += 1;
      this.#addLine(text, 'start');
      this.#addLine(this.#end, 'end');
    }
    this.#start = '';
    this.#end = '';
  }

  /** Most lines share their second with the line before, and parsing a date is slow. */
  #parseTime(timestamp: string): number {
    const text = timestamp.slice(0, SECOND_CHARS);
    if (text !== this.#second.text) this.#second = { text, time: parseSecond(timestamp) };
    return this.#second.time + parseMicros(timestamp);
  }

  #addLine(raw: string, part?: RawLine['part']): void {
    const text = (NOT_PLAIN.test(raw) ? cleanPlain(stripTerminalCodes(raw)).value : raw).trimEnd();
    this.#lines.push({ time: this.#time, text, part });
    this.#pendingChars += text.length + LINE_OVERHEAD_CHARS;
  }

  /** Returns the index of the line at which the margin before a line starts. */
  #findMargin(before: number): number {
    let at = before;
    for (let chars = 0; at > 0 && chars < MARGIN_CHARS; at -= 1) chars += (this.#lines[at - 1]?.text.length ?? 0) + 1;
    return at;
  }

  #mask(upTo: number): LogLine[] {
    this.#pendingChars = 0;
    if (upTo <= this.#returned) return [];
    const redacted = this.#redact(this.#lines.map(({ text }) => text).join('\n'));
    const masked = replaceKeyData(redacted.split('\n'), `[${RANDOM_TOKEN_KIND}]`);
    const batch: LogLine[] = [];
    for (let at = this.#returned; at < upTo; at += 1) {
      const { time = 0, part } = this.#lines[at] ?? {};
      const text = masked[at] ?? '';
      // The last characters of a start may be half a secret.
      if (part !== 'end') batch.push({ time, text: part === 'start' ? text.slice(0, -MARGIN_CHARS) : text });
    }
    const kept = this.#findMargin(upTo);
    this.#lines = this.#lines.slice(kept);
    this.#returned = upTo - kept;
    return batch;
  }
}

/** Returns the microseconds of an RFC 3339 time, or NaN. */
export function parseTimestamp(text: string): number {
  return parseSecond(text) + parseMicros(text);
}

function parseSecond(timestamp: string): number {
  return Date.parse(timestamp.replace(/\.\d+/, '')) * 1000;
}

function parseMicros(timestamp: string): number {
  let micros = 0;
  if (timestamp[SECOND_CHARS] !== '.') return micros;
  for (let at = SECOND_CHARS + 1, unit = 100_000; unit >= 1; at += 1, unit /= 10) {
    const digit = timestamp.charCodeAt(at) - 0x30;
    if (digit < 0 || digit > 9) break;
    micros += digit * unit;
  }
  return micros;
}

/** Copies a text that is kept: V8 would keep the whole batch of which it is a slice. */
export function detach(text: string): string {
  return Buffer.from(text).toString();
}
