import * as z from 'zod';
import { describeZodError } from './zod-error.ts';

/** A valid value, or why it was rejected. */
export type ParseResult<T> =
  { readonly success: true; readonly data: T } | { readonly success: false; readonly problem: string };

/**
 * Returns a parser for untrusted input. It stops at the first problem, so an invalid value costs no more than a valid
 * one: listing all problems of half a megabyte took 9 s and 1 GB. Compiling can take tens of milliseconds, which only
 * pays off after hundreds of values: until then, small ones are parsed by the schema itself.
 */
export function createParser<T extends z.ZodType>(schema: T): (value: unknown) => ParseResult<z.output<T>> {
  let compiledSchema: z.ZodType<z.output<T> | typeof REJECTED> | undefined;
  let parseCount = 0;
  return (value) => {
    if (compiledSchema === undefined && (++parseCount >= COMPILE_THRESHOLD || !isSmall(value)))
      compiledSchema = z.compile(z.union([schema, RejectedSchema]));
    const parsed = compiledSchema === undefined ? schema.safeParse(value, JITLESS) : compiledSchema.safeParse(value);
    if (parsed.success && parsed.data !== REJECTED) return parsed as ParseResult<z.output<T>>;
    return {
      success: false,
      get problem() {
        const { error } = schema.safeParse(truncateValue(value));
        return error === undefined ? 'the value does not match its schema' : describeZodError(error);
      },
    };
  };
}

const COMPILE_THRESHOLD = 300;
/** Options for a one-off `safeParse`: otherwise every object schema compiles itself for it. */
export const JITLESS = { jitless: true } as const;
/** Up to this many nodes, listing all problems of a value is cheap. */
const MAX_SMALL_NODES = 400;

function isSmall(value: unknown): boolean {
  const stack = [value];
  for (let seen = 0; stack.length > 0; seen++) {
    if (seen + stack.length > MAX_SMALL_NODES) return false;
    const next = stack.pop();
    if (typeof next !== 'object' || next === null) continue;
    const keys = Object.keys(next);
    if (keys.length > MAX_SMALL_NODES) return false;
    for (const key of keys) stack.push((next as Readonly<Record<string, unknown>>)[key]);
  }
  return true;
}

const REJECTED = Symbol('rejected');
/**
 * When compiled code fails, zod parses the value again in full to list its problems. With this as the last option of a
 * union it never fails, and leaves the first option at its first problem. An intersection defeats this: zod always parses
 * it again.
 */
const RejectedSchema = z.unknown().transform((): typeof REJECTED => REJECTED);

/** More items than any tuple has. */
const MAX_ITEMS = 5;
/** More keys than any object with a fixed shape has. */
const MAX_KEYS = 60;
/** Deeper than any schema. */
const MAX_DEPTH = 20;

/** Returns a copy with long lists and maps truncated, so that its problems can be listed quickly. */
function truncateValue(value: unknown, levels = MAX_DEPTH): unknown {
  if (typeof value !== 'object' || value === null) return value;
  if (levels === 0) return null;
  const truncateItem = (item: unknown) => truncateValue(item, levels - 1);
  if (Array.isArray(value)) return value.slice(0, MAX_ITEMS).map(truncateItem);
  const fields = value as Readonly<Record<string, unknown>>;
  const keys = Object.keys(fields).slice(0, MAX_KEYS);
  return Object.fromEntries(keys.map((key) => [key, truncateItem(fields[key])]));
}
