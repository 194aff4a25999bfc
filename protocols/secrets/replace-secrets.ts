import { replaceLongWords } from './long-words.ts';
import { NAMED_KINDS, replaceNamed } from './named-tokens.ts';
import { findNamedValues } from './named-values.ts';
import { OWN_SECRET_MASK } from './own-secret-mask.ts';
import { PRIVATE_KEY_KIND, replacePrivateKeys } from './private-keys.ts';
import { RANDOM_TOKEN_KIND, replaceRandom } from './random-tokens.ts';
import { ASSIGNED_KIND, PHRASE_PATTERNS, type SecretPattern } from './secret-patterns.ts';

const PHRASE_KINDS = PHRASE_PATTERNS.map(({ kind }) => kind);
/** Replaces a value of a file that holds keys. */
export const KEY_MASK = '[a value of a key file]';
export const MASKS = [
  OWN_SECRET_MASK,
  KEY_MASK,
  ...new Set([...PHRASE_KINDS, ...NAMED_KINDS, RANDOM_TOKEN_KIND].map(formatMask)),
];

export function formatMask(kind: string): string {
  return `[${kind}]`;
}

/** Returns what replaces a secret. Tokens and phrases pass their text. */
type Mask = (kind: string, secret?: string) => string;

/** Length of the shortest secret. */
const MIN_SECRET_CHARS = 8;
/** Each private key and each match of a phrase contains one of these. Most texts of records are short and have none. */
const HINT = /[:=]|--|bearer|basic|password/i;

/** Private keys come first, because other patterns would match a part of them; standalone tokens come last. */
export function replaceSecrets(text: string, mask: Mask): string {
  if (text.length < MIN_SECRET_CHARS) return text;
  const isHinted = HINT.test(text);
  const withoutKeys = isHinted ? replacePrivateKeys(text, () => mask(PRIVATE_KEY_KIND)) : text;
  const withoutNamed = replaceLongWords(withoutKeys, (word) => replaceNamed(word, mask));
  const withoutPhrases = isHinted
    ? PHRASE_PATTERNS.reduce((current, phrase) => replacePattern(current, phrase, mask), withoutNamed)
    : withoutNamed;
  const withoutValues = replaceNamedValues(withoutPhrases, () => mask(ASSIGNED_KIND));
  return replaceLongWords(withoutValues, (word, at) =>
    replaceRandom(word, withoutValues.slice(Math.max(0, at - 30), at), () => mask(RANDOM_TOKEN_KIND)),
  );
}

/** How far a pattern's check may look beyond its match. */
const CONTEXT_CHARS = 120;

function replacePattern(text: string, { kind, hint = '', pattern, validate }: SecretPattern, mask: Mask): string {
  if (!(typeof hint === 'string' ? text.includes(hint) : hint.test(text))) return text;
  return text.replace(pattern, (match, name: string, at: number) => {
    const value = match.slice(name.length);
    const before =
      text
        .slice(Math.max(0, at - CONTEXT_CHARS), at)
        .split('\n')
        .at(-1) ?? '';
    const isKept = isMasked(text, at + name.length, at + match.length) || validate?.({ name, value, before }) === false;
    return isKept ? match : name + maskValue(value, () => mask(kind, value));
  });
}

function replaceNamedValues(text: string, mask: () => string): string {
  let replaced = '';
  let copiedUpTo = 0;
  for (const { from, to } of findNamedValues(text)) {
    if (to <= copiedUpTo || isMasked(text, from, to)) continue;
    const start = Math.max(from, copiedUpTo);
    // `detectBlockedSecrets` looks for this mask.
    const parts = text.slice(start, to).split(OWN_SECRET_MASK);
    replaced += text.slice(copiedUpTo, start) + parts.map((part) => maskValue(part, mask)).join(OWN_SECRET_MASK);
    copiedUpTo = to;
  }
  return replaced + text.slice(copiedUpTo);
}

/** Whether a value is a mask, or its first word. */
function isMasked(text: string, from: number, to: number): boolean {
  return text[from] === '[' && MASKS.some((known) => to - from <= known.length && text.startsWith(known, from));
}

/** Backticks stay, or the code of a comment that is masked on output would become prose. */
function maskValue(value: string, mask: () => string): string {
  return value.replace(/([^`]{1,4100}?)([,;\\]?`|[,;]?$)/g, (_, _secret, sign: string) => mask() + sign);
}
