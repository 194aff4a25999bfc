import { wholeCharacters } from '../../text/markdown/cut-text.ts';
import { cleanMarkdown } from '../../text/markdown/untrusted.ts';
import { maskSecrets, type Redact } from '../../text/secrets/redact.ts';

export interface RankedComment {
  readonly text: string;
  /** Comments of a higher rank get their room first. */
  readonly rank: number;
}

/** A comment that cannot have this much is left out. */
const MIN_CHARS = 1_000;
/** More than this is a pasted log rather than an answer, and gets only the room that nothing else needs. */
const ANSWER_CHARS = 8_000;
/** For the author, and the note in a cut text. */
const OVERHEAD_CHARS = 60;

/**
 * Shares room among comments: by rank, then the newest first, and no comment takes what others need for their start.
 * @param comments the oldest first
 * @returns for each comment its text, with a note where it is cut; undefined if it is left out
 */
export function fitComments(
  comments: readonly RankedComment[],
  maxChars: number,
  redact: Redact = maskSecrets,
): (string | undefined)[] {
  const rooms = new Map<RankedComment, number>();
  let left = maxChars;
  const admit = (comment: RankedComment) => {
    const room = Math.min(comment.text.length, MIN_CHARS);
    if (room + OVERHEAD_CHARS > left) return;
    rooms.set(comment, room);
    left -= room + OVERHEAD_CHARS;
  };
  const grow = (comment: RankedComment, limit: number) => {
    const room = rooms.get(comment);
    if (room === undefined) return;
    const more = Math.min(Math.min(comment.text.length, limit) - room, left);
    rooms.set(comment, room + more);
    left -= more;
  };
  const ordered = comments.toReversed().sort((a, b) => b.rank - a.rank);
  for (const peers of Map.groupBy(ordered, ({ rank }) => rank).values()) {
    for (const comment of peers) admit(comment);
    for (const comment of peers) grow(comment, ANSWER_CHARS);
  }
  for (const comment of ordered) grow(comment, Number.POSITIVE_INFINITY);
  return comments.map((comment) => {
    const room = rooms.get(comment);
    return room === undefined ? undefined : cutTo(comment.text, room, redact);
  });
}

/** Tells a model how many comments it does not see; undefined if it sees all. */
export function leftOutNote(fitted: readonly (string | undefined)[]): string | undefined {
  const count = fitted.filter((text) => text === undefined).length;
  return count === 0 ? undefined : `${count} of ${fitted.length} comments are left out for lack of room.`;
}

/** Keeps the start and the end, where people write around what they paste. */
function cutTo(text: string, maxChars: number, redact: Redact): string {
  if (text.length <= maxChars) return text;
  // Neither half of a secret nor half of a hidden text would be recognised later.
  const shown = redact(cleanMarkdown(text).value);
  if (shown.length <= maxChars) return shown;
  const start = wholeCharacters(shown, Math.ceil(maxChars / 2));
  const end = shown.slice(-Math.floor(maxChars / 2)).toWellFormed();
  return `${start}\n[… ${shown.length - start.length - end.length} characters are left out …]\n${end}`;
}
