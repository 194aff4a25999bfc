import type { Finding } from '#protocols/work/result.ts';

type FindingText = Pick<Finding, 'title' | 'detail'>;

/** Words that titles of unrelated problems share. */
const STOP_WORDS: ReadonlySet<string> = new Set(
  `a an and are as at be by can could for from in into is it its may no not of on or that the this to when with without
  bug check error handle handling incorrect issue lack miss missing possible potential risk value wrong`.split(/\s+/),
);
/** Short details agree by chance. */
const MIN_SHARED_WORDS = 6;

/**
 * Whether two findings at one location describe the same problem. When in doubt they do not: a duplicate costs a
 * glance, but a wrong merge hides a bug.
 */
export function isSameProblem(a: FindingText, b: FindingText): boolean {
  if (normalizeText(a.title) === normalizeText(b.title)) return true;
  const titles = measureOverlap(a.title, b.title);
  const all = measureOverlap(`${a.title} ${a.detail}`, `${b.title} ${b.detail}`);
  return (titles.shared >= 2 && titles.dice >= 0.5) || (all.shared >= MIN_SHARED_WORDS && all.dice >= 0.6);
}

export function normalizeText(text: string): string {
  return text
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}]+/gu, ' ')
    .trim();
}

/** Number of common words, and their Dice coefficient. */
function measureOverlap(a: string, b: string): { readonly shared: number; readonly dice: number } {
  const [first, second] = [tokenize(a), tokenize(b)];
  const shared = first.intersection(second).size;
  return { shared, dice: (2 * shared) / Math.max(1, first.size + second.size) };
}

function tokenize(text: string): ReadonlySet<string> {
  // These scripts have no spaces, so character bigrams stand in for words.
  const spaced = normalizeText(text).replaceAll(/[\p{sc=Han}\p{sc=Hiragana}\p{sc=Katakana}\p{sc=Thai}]+/gu, toBigrams);
  const words = spaced.split(' ').filter((word) => word !== '' && !STOP_WORDS.has(word));
  return new Set(words.map((word) => word.replace(/(?<=[a-z]{3})(ing|ed|es|s)$/, '')));
}

function toBigrams(run: string): string {
  const characters = [...run];
  return ` ${characters.map((each, i) => each + (characters[i + 1] ?? '')).join(' ')} `;
}
