import * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { getChildSchema, getItemSchema, getTypeHint, unwrapSchema } from './shapes.ts';
import { TOKEN_COUNT_HINT } from './type-hints.ts';
import { parseTokenCount } from './units.ts';

/** Returns the source text of a value: `1.10` is a number to YAML, but may be the name of a branch. */
export type SourceTextLookup = (path: readonly PropertyKey[]) => string | undefined;

type Path = readonly PropertyKey[];

const BOOLEAN_WORDS: Readonly<Record<string, boolean>> = {
  on: true,
  yes: true,
  true: true,
  off: false,
  no: false,
  false: false,
};

/**
 * Coerces hand-written values to what the schema accepts: `yes` for a switch, `"8086"` for a port, `a, b` for a list of
 * names. Valid values are unchanged. Known keys without a value are omitted; unknown keys stay, so that they are
 * reported.
 */
export function coerceToSchema(
  schema: z.ZodType,
  value: unknown,
  getSourceText: SourceTextLookup = () => undefined,
  path: Path = [],
): unknown {
  const core = unwrapSchema(schema);
  if (core instanceof z.ZodUnion) return coerceUnion(core, value, getSourceText, path);
  const item = getItemSchema(schema);
  if (item !== undefined) return coerceList(item, value, getSourceText, path);
  if (!isObject(value)) return coerceScalar(schema, value, getSourceText(path));
  const entries = Object.entries(value).flatMap(([name, each]): [string, unknown][] => {
    const child = getChildSchema(schema, name);
    if (child === undefined) return [[name, each]];
    return each === null ? [] : [[name, coerceToSchema(child, each, getSourceText, [...path, name])]];
  });
  return Object.fromEntries(entries);
}

function coerceUnion(union: z.ZodUnion, value: unknown, getSourceText: SourceTextLookup, path: Path): unknown {
  if (union.safeParse(value).success) return value;
  for (const option of union.options) {
    if (!(option instanceof z.ZodType)) continue;
    const coerced = coerceToSchema(option, value, getSourceText, path);
    if (option.safeParse(coerced).success) return coerced;
  }
  return value;
}

/** Splits a string at commas if no item can contain one. */
function coerceList(item: z.ZodType, value: unknown, getSourceText: SourceTextLookup, path: Path): unknown {
  const isList = Array.isArray(value);
  const coerced = (isList ? value : [value]).flatMap((each: unknown, at) => {
    const one = coerceToSchema(item, each, getSourceText, isList ? [...path, at] : path);
    if (typeof one !== 'string' || !one.includes(',') || item.safeParse(one).success) return [one];
    const parts = one.split(',').map((part) => part.trim());
    return parts.every((part) => item.safeParse(part).success) ? parts : [one];
  });
  return isList || coerced.length !== 1 ? coerced : coerced[0];
}

function coerceScalar(schema: z.ZodType, value: unknown, sourceText: string | undefined): unknown {
  const text = typeof value === 'number' ? (sourceText ?? String(value)) : String(value).trim();
  // YAML reads an integer with dots as thousands separators as a decimal.
  if (typeof value === 'number' && isIntegerSchema(schema) && /^\d{1,3}(\.\d{3})+$/.test(text)) return text;
  if (!['string', 'number', 'boolean'].includes(typeof value) || schema.safeParse(value).success) return value;
  // Also a count that is out of range, so that the problem names the limit.
  const tokens = getTypeHint(schema) === TOKEN_COUNT_HINT ? parseTokenCount(text) : undefined;
  if (tokens !== undefined) return tokens;
  const words = unwrapSchema(schema) instanceof z.ZodEnum ? [text, text.toLowerCase()] : [text];
  const candidates = [
    ...(typeof value === 'boolean' ? [] : words),
    ...numberCandidates(text),
    ...booleanCandidates(schema, text).flatMap((each) => keepSpelling(schema, each, sourceText ?? text)),
  ];
  return candidates.find((candidate) => schema.safeParse(candidate).success) ?? value;
}

/** A string setting keeps the original spelling: the program that reads it may accept `true` but not `on`. */
function keepSpelling(schema: z.ZodType, candidate: unknown, spelling: string): unknown[] {
  const isText = unwrapSchema(schema) instanceof z.ZodString && schema.safeParse(candidate).success;
  return isText ? [spelling, candidate] : [candidate];
}

function isIntegerSchema(schema: z.ZodType): boolean {
  const core = unwrapSchema(schema);
  return core instanceof z.ZodNumber && core.isInt === true;
}

function numberCandidates(text: string): number[] {
  return /^-?\d+(\.\d+)?$/.test(text) ? [Number(text)] : [];
}

function booleanCandidates(schema: z.ZodType, text: string): unknown[] {
  const isOn = BOOLEAN_WORDS[text.toLowerCase()];
  if (isOn === undefined) return [];
  if (!isOn) return [false, 'off'];
  const core = unwrapSchema(schema);
  const others = core instanceof z.ZodEnum ? core.options.filter((option) => option !== 'off') : [];
  // If a switch has only `off` and one other value, that value means on.
  return [
    true,
    'on',
    ...(core instanceof z.ZodEnum && core.options.includes('off') ? ['auto'] : []),
    ...(others.length === 1 ? others : []),
  ];
}
