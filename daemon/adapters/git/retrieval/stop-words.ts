/**
 * Words that do not help to find a file. They are frequent in long files; ignoring them raises recall@10 by 0.02 to
 * 0.04.
 */
const STOP_WORDS = new Set(
  (
    'a an and are as at be by do does for from has have if in into is it its no not of on only or should so than that the their them then they this ' +
    'to use used using was were when will with add added adding adds allow allows also feat feature fix fixed fixes fixing make makes more now'
  ).split(' '),
);

/** `fix(queue)!: …`: the scope is kept, because it names a part of the code. https://www.conventionalcommits.org */
const CONVENTIONAL_PREFIX = /^[a-z]+(?:\(([^)]*)\))?!?:/i;
const ISSUE_REFERENCE = /(?:\b(?:fix(?:es|ed)?|close[sd]?|resolve[sd]?)\s+)?\(?#\d+\)?/gi;

/** Removes stop words. A query that consists only of stop words is returned unchanged. */
export function withoutStopWords(question: string): string {
  const bare = question
    .replace(CONVENTIONAL_PREFIX, (_, scope: string | undefined) => scope ?? '')
    .replace(ISSUE_REFERENCE, ' ');
  const words = bare.split(/\s+/).filter((word) => word !== '' && !STOP_WORDS.has(word.toLowerCase()));
  return words.length > 0 ? words.join(' ') : question;
}
