import { MAX_KEY_CHARS } from './private-keys.ts';
import type { Redact } from './redact.ts';

/** About ten milliseconds of work. */
const PART_CHARS = 2 ** 17;

/** Begin and end of secrets that span lines. */
const BLOCKS = [
  ['-----BEGIN ', '-----END '],
  ['Private-Lines: ', 'Private-MAC: '],
] as const;

/** Returns how much of a growing text can be masked already: whole lines, and no part of a private key. */
export function maskableOf(text: string): number {
  const lines = text.lastIndexOf('\n') + 1;
  return Math.min(...BLOCKS.map(([begin, end]) => beforeOpen(text, lines, begin, end)));
}

/**
 * Returns the lines before a block that has not ended yet; all lines if none has begun, or if it is too long for a key.
 */
function beforeOpen(text: string, lines: number, begin: string, end: string): number {
  const begun = text.lastIndexOf(begin, lines);
  if (begun < 0 || lines - begun > MAX_KEY_CHARS) return lines;
  const ended = text.indexOf(end, begun);
  const isWhole = ended >= 0 && ended < lines;
  return isWhole ? lines : text.lastIndexOf('\n', begun) + 1;
}

interface Turns {
  /** Calls `run` after other work had its turn. Default: in a microtask. */
  readonly soon?: (run: () => void) => void;
}

/** Like `redact()` of the whole text, but lets other work run in between. */
export async function maskInParts(text: string, redact: Redact, { soon }: Turns): Promise<string> {
  let masked = '';
  for (let from = 0, chars = PART_CHARS; from < text.length; ) {
    const part = text.slice(from, from + chars);
    const end = from + chars < text.length ? maskableOf(part) : part.length;
    // A longer line must be masked as a whole.
    chars = end === 0 ? chars * 2 : PART_CHARS;
    if (end === 0) continue;
    masked += redact(part.slice(0, end));
    from += end;
    await new Promise<void>((resolve) => (soon ?? queueMicrotask)(resolve));
  }
  return masked;
}
