import { truncateGraphemes } from '#lib/truncate.ts';
import { presentMarkdown } from '#roles/text/markdown/untrusted.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';

export interface RankedComment {
  readonly text: string;
  /** Comments of a higher rank get their share first. */
  readonly rank: number;
}

/** A comment that cannot get this many characters is omitted. */
const MIN_CHARS = 1_000;
/** Anything longer is a pasted log rather than an answer, and gets only the space that nothing else needs. */
const MAX_ANSWER_CHARS = 8_000;
/** For the author's name and the truncation note. */
const OVERHEAD_CHARS = 60;

/**
 * Divides a character budget among comments: by rank, then newest first, and no comment takes what others need for
 * their minimum.
 * @param comments oldest first
 * @param repository where they were written
 * @returns for each comment its text, with a note where it is truncated; undefined if it is omitted
 */
export function fitComments(
  comments: readonly RankedComment[],
  maxChars: number,
  redact: Redact,
  repository?: string,
): (string | undefined)[] {
  const budgets = new Map<RankedComment, number>();
  let remaining = maxChars;
  const admit = (comment: RankedComment) => {
    const budget = Math.min(comment.text.length, MIN_CHARS);
    if (budget + OVERHEAD_CHARS > remaining) return;
    budgets.set(comment, budget);
    remaining -= budget + OVERHEAD_CHARS;
  };
  const grow = (comment: RankedComment, limit: number) => {
    const budget = budgets.get(comment);
    if (budget === undefined) return;
    const more = Math.min(Math.min(comment.text.length, limit) - budget, remaining);
    budgets.set(comment, budget + more);
    remaining -= more;
  };
  const ordered = comments.toReversed().sort((a, b) => b.rank - a.rank);
  for (const peers of Map.groupBy(ordered, ({ rank }) => rank).values()) {
    for (const comment of peers) admit(comment);
    for (const comment of peers) grow(comment, MAX_ANSWER_CHARS);
  }
  for (const comment of ordered) grow(comment, Number.POSITIVE_INFINITY);
  return comments.map((comment) => {
    const budget = budgets.get(comment);
    return budget === undefined ? undefined : truncateMiddle(comment.text, budget, redact, repository);
  });
}

/** Tells a model how many comments it does not see; undefined if it sees all. */
export function formatOmissionNote(fitted: readonly (string | undefined)[]): string | undefined {
  const count = fitted.filter((text) => text === undefined).length;
  return count === 0 ? undefined : `${count} of ${fitted.length} comments are omitted because of the size limit.`;
}

/** Keeps the start and the end, where people write around what they paste. */
function truncateMiddle(text: string, maxChars: number, redact: Redact, repository: string | undefined): string {
  if (text.length <= maxChars) return text;
  // Sanitize first: a partial secret or partial hidden text would not be recognised later.
  const sanitized = redact(presentMarkdown(text, repository));
  if (sanitized.length <= maxChars) return sanitized;
  const start = truncateGraphemes(sanitized, Math.ceil(maxChars / 2));
  const end = sanitized.slice(-Math.floor(maxChars / 2)).toWellFormed();
  return `${start}\n[… ${sanitized.length - start.length - end.length} characters omitted …]\n${end}`;
}
