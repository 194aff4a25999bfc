import type { Finding } from '../../../protocols/result.ts';

type Text = Pick<Finding, 'title' | 'detail'>;

/** Words that titles of unrelated problems share. */
const COMMON: ReadonlySet<string> = new Set(
  `a an and are as at be by can could for from in into is it its may no not of on or that the this to when with without
  bug check error handle handling incorrect issue lack miss missing possible potential risk value wrong`.split(/\s+/),
);
/** Short details agree by chance. */
const MIN_SHARED_WORDS = 6;

/**
 * Whether two findings at one place are about the same problem. In doubt they are not: a repeated remark costs a
 * glance, and a merged one hides a bug.
 */
export function isSameProblem(a: Text, b: Text): boolean {
  if (normalised(a.title) === normalised(b.title)) return true;
  const titles = overlap(a.title, b.title);
  const all = overlap(`${a.title} ${a.detail}`, `${b.title} ${b.detail}`);
  return (titles.shared >= 2 && titles.dice >= 0.5) || (all.shared >= MIN_SHARED_WORDS && all.dice >= 0.6);
}

export function normalised(text: string): string {
  return text
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]+/gu, ' ')
    .trim();
}

/** Number of common words, and their Dice coefficient. */
function overlap(a: string, b: string): { readonly shared: number; readonly dice: number } {
  const [first, second] = [wordsOf(a), wordsOf(b)];
  const shared = first.intersection(second).size;
  return { shared, dice: (2 * shared) / Math.max(1, first.size + second.size) };
}

function wordsOf(text: string): ReadonlySet<string> {
  // These scripts have no spaces, so pairs of characters stand for words.
  const spaced = normalised(text).replaceAll(/[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}]+/gu, pairsOf);
  const words = spaced.split(' ').filter((word) => word !== '' && !COMMON.has(word));
  return new Set(words.map((word) => word.replace(/(?<=[a-z]{3})(ing|ed|es|s)$/, '')));
}

function pairsOf(run: string): string {
  const characters = [...run];
  return ` ${characters.map((each, i) => each + (characters[i + 1] ?? '')).join(' ')} `;
}
