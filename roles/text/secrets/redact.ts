import { parseJson } from '../../../lib/json.ts';
import { replaceLongWords } from './long-words.ts';
import { VARIANT } from './named-forms.ts';
import { NAMED_KINDS, replaceNamed } from './named-tokens.ts';
import { findNamedValues } from './named-values.ts';
import { OWN_SECRET_MASK, OwnSecrets } from './own-secrets.ts';
import { PRIVATE_KEY_KIND, replacePrivateKeys } from './private-keys.ts';
import { RANDOM_TOKEN_KIND, replaceRandom } from './random-tokens.ts';
import { ASSIGNED_KIND, EXAMPLE_KINDS, PHRASE_PATTERNS, type SecretPattern } from './secret-patterns.ts';

/**
 * Removes secrets from a text, and keeps their names and all line ends. Never throws. Must run before any other change
 * of the text: half a secret is no longer recognised.
 */
export type Redact = (text: string) => string;

/**
 * Returns the kinds of secrets that a text seems to contain, by their format. Words that only look random are not
 * reported.
 * @param isPlaceholder whether a token only stands for a secret
 */
export function detectSecretKinds(text: string, isPlaceholder?: (secret: string) => boolean): string[] {
  const kinds = new Set<string>();
  replaceSecrets(text, (kind, secret) => {
    if (secret === undefined || !isPlaceholder?.(secret)) kinds.add(kind);
    return formatMask(kind);
  });
  kinds.delete(RANDOM_TOKEN_KIND);
  return [...kinds];
}

/** Returns the kinds of secrets that must not get into a repository: by their format, and those of this node. */
export function detectBlockedSecrets(text: string, redact: Redact): string[] {
  const own = redact(text).includes(OWN_SECRET_MASK) ? ['a secret of this node'] : [];
  return [...own, ...detectSecretKinds(text).filter((kind) => !EXAMPLE_KINDS.has(kind))];
}

const PHRASE_KINDS = PHRASE_PATTERNS.map(({ kind }) => kind);
const MASKS = [OWN_SECRET_MASK, ...new Set([...PHRASE_KINDS, ...NAMED_KINDS, RANDOM_TOKEN_KIND].map(formatMask))];

/** Returns the placeholders for secrets that a masked text contains. */
export function findMasks(text: string): string[] {
  return MASKS.filter((mask) => text.includes(mask));
}

const ANY_MASK = new RegExp(MASKS.map(RegExp.escape).join('|'));

/** Returns the parts of a masked text around its placeholders. */
export function splitAtMasks(text: string): string[] {
  return text.split(ANY_MASK);
}

/** Replaces each secret that is recognised by its format with a mask that names its kind. */
export function maskSecrets(text: string): string {
  return replaceSecrets(text, formatMask);
}

function formatMask(kind: string): string {
  return `[${kind}]`;
}

/** Returns what replaces a secret. Tokens and phrases pass their text. */
type Mask = (kind: string, secret?: string) => string;

/** Length of the shortest secret. */
const MIN_SECRET_CHARS = 8;
/** Each private key and each match of a phrase contains one of these. Most texts of records are short and have none. */
const HINT = /[:=]|--|bearer|basic|password/i;

/** Private keys come first, because other patterns would match a part of them; standalone tokens come last. */
function replaceSecrets(text: string, mask: Mask): string {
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

/**
 * Masks everything that leaves the node: exact values first, then whatever looks like a secret.
 * @param own the node's own secrets
 */
export function createRedactor(own: OwnSecrets | readonly string[]): Redact {
  const { hide } = own instanceof OwnSecrets ? own : new OwnSecrets(own);
  return (text) => maskSecrets(hide(text));
}

/** Masks every text within a JSON value. */
export function redactTexts(value: unknown, redact: Redact): unknown {
  if (typeof value === 'string') return redact(value);
  if (Array.isArray(value)) return value.map((each) => redactTexts(each, redact));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, redactTexts(each, redact)]));
}

/** Masks untrusted JSON: field names are texts too, and a field called password holds one, whatever it looks like. */
export function redactJson(value: unknown, redact: Redact): unknown {
  if (typeof value === 'string') return redact(value);
  if (Array.isArray(value)) return value.map((each) => redactJson(each, redact));
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => {
      const isSecret = typeof each === 'string' && each !== '' && isSecretName(name);
      return [redact(name), isSecret ? '[a field named as a secret]' : redactJson(each, redact)];
    }),
  );
}

const SECRET_NAME = new RegExp(
  `(?:password|passwd|passphrase|secret|api[_-]?key|private[_-]?key|token|authorization)(?:${VARIANT})?$`,
  'i',
);

export function isSecretName(name: string): boolean {
  return SECRET_NAME.test(name);
}

/** Masks a text that usually is JSON, and keeps it valid. */
export function redactJsonText(text: string, redact: Redact): string {
  const value = parseJson(text);
  return value === undefined ? redact(text) : JSON.stringify(redactJson(value, redact));
}

/** Whether a text, JSON or not, contains a secret. */
export function containsSecret(text: string, redact: Redact): boolean {
  const value = parseJson(text);
  return value === undefined ? redact(text) !== text : redactJsonText(text, redact) !== JSON.stringify(value);
}
