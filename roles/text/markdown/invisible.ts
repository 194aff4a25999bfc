import type { HiddenKind, RemovalTally } from './removals.ts';

/** Invisible code points, first and last of each range (Unicode 16: Cf, Cc and default-ignorable). */
const INVISIBLE_RANGES: readonly (readonly [first: number, last: number, kind: HiddenKind])[] = [
  [0x0000, 0x0008, 'invisible'],
  [0x000b, 0x001f, 'invisible'],
  [0x007f, 0x009f, 'invisible'],
  [0x00ad, 0x00ad, 'invisible'],
  [0x034f, 0x034f, 'invisible'],
  [0x061c, 0x061c, 'bidi'],
  [0x115f, 0x1160, 'invisible'],
  [0x17b4, 0x17b5, 'invisible'],
  [0x180b, 0x180f, 'invisible'],
  [0x200b, 0x200d, 'invisible'],
  [0x200e, 0x200f, 'bidi'],
  [0x2028, 0x2029, 'invisible'],
  [0x202a, 0x202e, 'bidi'],
  [0x2060, 0x2065, 'invisible'],
  [0x2066, 0x2069, 'bidi'],
  [0x206a, 0x206f, 'invisible'],
  [0x3164, 0x3164, 'invisible'],
  [0xfe00, 0xfe0d, 'invisible'],
  [0xfeff, 0xfeff, 'invisible'],
  [0xffa0, 0xffa0, 'invisible'],
  [0xfff0, 0xfffb, 'invisible'],
  [0x1bca0, 0x1bca3, 'invisible'],
  [0x1d173, 0x1d17a, 'invisible'],
  [0xe0000, 0xe007f, 'tag'],
  [0xe0080, 0xe00ff, 'invisible'],
  [0xe0100, 0xe01ef, 'tag'],
  [0xe01f0, 0xe0fff, 'invisible'],
];

/** Most texts have none of these, in any script. Carriage returns are among them. */
const SUSPECT = new RegExp(
  `[\\u{fe0e}\\u{fe0f}${INVISIBLE_RANGES.map(([first, last]) => `\\u{${first.toString(16)}}-\\u{${last.toString(16)}}`).join('')}]`,
  'u',
);
const VARIATION_SELECTOR = /^[\u{FE00}-\u{FE0F}]$/u;
/** The only visible tag characters: flags of England, Scotland and Wales. */
const FLAG = /^\u{1F3F4}\u{E0067}\u{E0062}[\u{E0061}-\u{E007A}]{3}\u{E007F}$/u;
const FLAG_POINTS = 7;

/** Letters that a joiner joins or separates, and emoji that it combines. */
const JOINABLE =
  /^[\p{Script=Arabic}\p{Script=Syriac}\p{Script=Devanagari}\p{Script=Bengali}\p{Script=Gurmukhi}\p{Script=Gujarati}\p{Script=Oriya}\p{Script=Tamil}\p{Script=Telugu}\p{Script=Kannada}\p{Script=Malayalam}\p{Script=Sinhala}\p{Script=Mongolian}\p{Extended_Pictographic}\p{Emoji_Modifier}]$/u;

/** Removes invisible characters and normalises line ends to `\n`. Everything else stays unchanged. */
export function stripInvisible(text: string, tally: RemovalTally): string {
  if (!SUSPECT.test(text)) return text;
  const points = [...text.replaceAll(/\r\n?/g, '\n')];
  const kept: string[] = [];
  for (let at = 0; at < points.length; at++) {
    const flag = points[at] === '\u{1F3F4}' ? points.slice(at, at + FLAG_POINTS).join('') : '';
    const kind = FLAG.test(flag) ? undefined : classifyCodePoint(points, at);
    if (FLAG.test(flag)) {
      kept.push(flag);
      at += FLAG_POINTS - 1;
    } else if (kind === undefined) kept.push(points[at] ?? '');
    else tally.add(kind);
  }
  return kept.join('');
}

function classifyCodePoint(points: readonly string[], at: number): HiddenKind | undefined {
  const point = points[at] ?? '';
  const code = point.codePointAt(0) ?? 0;
  if (code >= 0x20 && code < 0x7f) return undefined;
  // Selects text or emoji style for the character before it; once is enough.
  if (code === 0xfe0e || code === 0xfe0f)
    return VARIATION_SELECTOR.test(points[at - 1] ?? '') ? 'invisible' : undefined;
  if ((code === 0x200c || code === 0x200d) && isValidJoiner(points, at)) return undefined;
  return INVISIBLE_RANGES.find(([first, last]) => code >= first && code <= last)?.[2];
}

function isValidJoiner(points: readonly string[], at: number): boolean {
  const before = points[at - 1] === '\u{FE0F}' ? points[at - 2] : points[at - 1];
  const after = points[at + 1] ?? '';
  return JOINABLE.test(before ?? '') && (JOINABLE.test(after) || after === '\u2640' || after === '\u2642');
}
