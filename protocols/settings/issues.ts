import type * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { describeBound } from '../zod-error.ts';
import { MASKED_NAME, maskUnsafeName } from './mask-name.ts';
import { findNearest } from './nearest.ts';
import { isOff } from './off.ts';
import type { Problem, SettingSource } from './problem.ts';
import { getSchemaAtPath, getShape, getTypeHint, listSchemaKeys } from './shapes.ts';
import { getAtPath } from './tree.ts';
import { SECRET_TYPE_HINT, TOKEN_COUNT_HINT } from './type-hints.ts';
import { describeMissingSpace } from './yaml-errors.ts';

/**
 * Describes an issue that zod found. Suggests the nearest known key for an unknown one. Never repeats values, which may
 * be secrets.
 */
export function describeIssue(issue: z.core.$ZodIssue, { schema, sourceOf, values }: IssueContext): Problem[] {
  if (issue.code === 'unrecognized_keys') {
    const isSecret = isSecretPath(schema, issue.path);
    return issue.keys.map((name) => {
      const displayName = isSecret ? MASKED_NAME : maskUnsafeName(name);
      const text = `is not a known key${isSecret ? `; use ${SECRET_TYPE_HINT}` : suggest(schema, issue.path, name)}`;
      return { source: sourceOf([...issue.path, name]), key: formatPath([...issue.path, displayName]), text };
    });
  }
  const key = formatPath(issue.path);
  const text = `${formatIssueMessage(issue)}${buildHint(issue, values, schema)}`;
  return [{ source: sourceOf(issue.path), ...(key !== '' && { key }), text }];
}

/** Where an issue was found. */
interface IssueContext {
  /** Schema of the whole document. */
  readonly schema: z.ZodType;
  readonly sourceOf: (path: readonly PropertyKey[]) => SettingSource;
  /** The validated values; messages reveal only their type. */
  readonly values: unknown;
}

function buildHint(issue: z.core.$ZodIssue, values: unknown, schema: z.ZodType): string {
  if (issue.code !== 'invalid_type') return '';
  const { path } = issue;
  const value = getAtPath(values, path);
  if (value === undefined) return isSecretPath(schema, path) ? suggestDeletion(path.slice(0, -1), values) : '';
  const textHint = typeof value === 'string' ? buildTextHint(issue, value, schema) : '';
  if (textHint !== '' || issue.expected !== 'object' || isSecretPath(schema, path)) return textHint;
  return formatValidKeys(listKeysAtPath(schema, path));
}

/** A mapping with `off` as a value, and without its secret, was meant to be disabled. */
function suggestDeletion(path: readonly PropertyKey[], values: unknown): string {
  const mapping = getAtPath(values, path);
  const isDisabled = isObject(mapping) && Object.values(mapping).some(isOff);
  return isDisabled ? `; to disable ${formatPath(path)}, delete it with all its keys` : '';
}

function buildTextHint(issue: z.core.$ZodIssueInvalidType, value: string, schema: z.ZodType): string {
  if (getTypeHintAtPath(schema, issue.path) === TOKEN_COUNT_HINT) return '; write token counts like 8192, 128k or 1M';
  if (['number', 'int'].includes(issue.expected) && /^\d[\d., ]*$/.test(value))
    return '; write numbers like 1000 and 0.15';
  const [, key] = /^([A-Za-z]\w*):\S/.exec(value) ?? [];
  return issue.expected === 'object' && key !== undefined ? `; it ${describeMissingSpace(key)}` : '';
}

export function formatPath(path: readonly PropertyKey[]): string {
  return path
    .map((part, i) => (typeof part === 'number' ? `[${part}]` : i === 0 ? String(part) : `.${String(part)}`))
    .join('');
}

/** Prefers the schema's own message, then our wording, then that of zod. */
function formatIssueMessage(issue: z.core.$ZodIssue): string {
  if (!/^(Invalid (input|option): expected|Too (small|big): expected) /.test(issue.message)) return issue.message;
  if (issue.code === 'invalid_value') return describeChoices(issue.values.map(String));
  if (issue.code === 'too_small' && issue.origin === 'string') return 'must not be empty';
  if (issue.code === 'too_small' || issue.code === 'too_big') return describeBound(issue);
  const [, wanted = '', got = ''] = /expected (\w+), received (\w+)/.exec(issue.message) ?? [];
  if (wanted === 'int' && got === 'number') return 'must be a whole number, without decimals';
  return got === 'undefined' ? 'is missing' : `must be ${TYPE_NAMES[wanted] ?? wanted}, not ${TYPE_NAMES[got] ?? got}`;
}

function describeChoices(choices: readonly string[]): string {
  return choices.length > 2 ? `must be one of ${choices.join(', ')}` : `must be "${choices.join('" or "')}"`;
}

const TYPE_NAMES: Readonly<Record<string, string>> = {
  string: 'text',
  number: 'a number',
  int: 'a whole number',
  boolean: 'on or off',
  object: 'a mapping',
  array: 'a list',
};

export function isSecretPath(schema: z.ZodType, path: readonly PropertyKey[]): boolean {
  return getTypeHintAtPath(schema, path) === SECRET_TYPE_HINT;
}

function getTypeHintAtPath(schema: z.ZodType, path: readonly PropertyKey[]): string | undefined {
  const subschema = getSchemaAtPath(schema, path);
  return subschema && getTypeHint(subschema);
}

function suggest(schema: z.ZodType, path: readonly PropertyKey[], name: string): string {
  const parts = name.split('.');
  // The mask of a name also applies here.
  if (parts.length > 1 && maskUnsafeName(name) === name && getSchemaAtPath(schema, [...path, ...parts]))
    return `; nest its parts, like ${parts.join(': { ')}: VALUE${' }'.repeat(parts.length - 1)}`;
  const known = listKeysAtPath(schema, path);
  const guess = findNearest(name, known);
  if (guess !== undefined) return `; did you mean ${formatPath([...path, guess])}?`;
  const elsewhere = listSchemaKeys('', schema).find(({ key }) => !key.includes('[]') && key.endsWith(`.${name}`));
  if (elsewhere !== undefined) return `; did you mean ${elsewhere.key}?`;
  return formatValidKeys(known);
}

function listKeysAtPath(schema: z.ZodType, path: readonly PropertyKey[]): string[] {
  const subschema = getSchemaAtPath(schema, path);
  return Object.keys((subschema && getShape(subschema)) ?? {});
}

function formatValidKeys(known: readonly string[]): string {
  return known.length === 0 ? '' : `; valid keys are ${known.join(', ')}`;
}
