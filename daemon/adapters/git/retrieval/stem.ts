/** Endings that do not change the meaning of a word, the longest first, with their replacements. */
const SUFFIXES = [
  ['ations', 'at'],
  ['ation', 'at'],
  ['izing', 'iz'],
  ['ising', 'is'],
  ['ings', ''],
  ['ing', ''],
  ['ments', ''],
  ['ment', ''],
  ['ies', 'y'],
  ['sses', 'ss'],
  ['ers', ''],
  ['ors', ''],
  ['er', ''],
  ['or', ''],
  ['ed', ''],
  ['es', ''],
  ['e', ''],
  ['s', ''],
] as const;
/** Shorter stems would no longer tell words apart. */
const MIN_STEM_CHARS = 3;

/**
 * Removes one ending, so that `limits`, `limiter`, `limited` and `limiting` match. The result need not be correct
 * English, only the same for code and questions.
 * @param word in lower case
 */
export function stem(word: string): string {
  if (/\d|ss$|us$|is$/.test(word)) return word;
  const rule = SUFFIXES.find(([suffix]) => word.endsWith(suffix) && word.length - suffix.length >= MIN_STEM_CHARS);
  if (rule === undefined) return word;
  const [suffix, replacement] = rule;
  return undouble(`${word.slice(0, word.length - suffix.length)}${replacement}`);
}

/** Turns the `stopp` of `stopped` into `stop`. */
function undouble(word: string): string {
  return /([bdgmnprt])\1$/.test(word) && word.length > MIN_STEM_CHARS ? word.slice(0, -1) : word;
}
