import { MAX_KEY_CHARS } from '#protocols/secrets/private-keys.ts';
import type { Redact } from './redact.ts';

/** About ten milliseconds of work. */
const PART_CHARS = 2 ** 17;

/** Start and end markers of secrets that span lines. */
const MULTILINE_SECRETS = [
  ['-----BEGIN ', '-----END '],
  ['Private-Lines: ', 'Private-MAC: '],
] as const;

/** Returns how much of a streamed text can be masked so far: complete lines, but no partial private key. */
export function findMaskableLength(text: string): number {
  const linesEnd = text.lastIndexOf('\n') + 1;
  return Math.min(...MULTILINE_SECRETS.map(([begin, end]) => findOpenBlockStart(text, linesEnd, begin, end)));
}

/**
 * Returns the lines before a block that has not ended yet; all lines if none has begun, or if it is too long for a key.
 */
function findOpenBlockStart(text: string, linesEnd: number, begin: string, end: string): number {
  const start = text.lastIndexOf(begin, linesEnd);
  if (start < 0 || linesEnd - start > MAX_KEY_CHARS) return linesEnd;
  const endIndex = text.indexOf(end, start);
  const isComplete = endIndex >= 0 && endIndex < linesEnd;
  return isComplete ? linesEnd : text.lastIndexOf('\n', start) + 1;
}

interface Scheduler {
  /** Calls `run` after other pending work. Default: in a microtask. */
  readonly soon?: (run: () => void) => void;
}

/** Like `redact()` of the whole text, but yields to the event loop in between. */
export async function maskInParts(text: string, redact: Redact, { soon }: Scheduler): Promise<string> {
  let masked = '';
  for (let from = 0, chars = PART_CHARS; from < text.length;) {
    const part = text.slice(from, from + chars);
    const end = from + chars < text.length ? findMaskableLength(part) : part.length;
    // A longer line must be masked as a whole.
    chars = end === 0 ? chars * 2 : PART_CHARS;
    if (end === 0) continue;
    masked += redact(part.slice(0, end));
    from += end;
    await new Promise<void>((resolve) => (soon ?? queueMicrotask)(resolve));
  }
  return masked;
}
