import { parseJson } from '#lib/json.ts';
import { VARIANT } from '#protocols/secrets/named-forms.ts';
import { OWN_SECRET_MASK } from '#protocols/secrets/own-secret-mask.ts';
import { RANDOM_TOKEN_KIND } from '#protocols/secrets/random-tokens.ts';
import { formatMask, MASKS, replaceSecrets } from '#protocols/secrets/replace-secrets.ts';
import { EXAMPLE_KINDS } from '#protocols/secrets/secret-patterns.ts';
import { OwnSecrets } from './own-secrets.ts';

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
