import type * as z from 'zod';
import { asList, asObject, parseJson } from '#lib/json.ts';
import { omitNulls } from '#protocols/omit-nulls.ts';
import { describeZodError } from '#protocols/zod-error.ts';

export type ParsedOutput<T> =
  { readonly value: T; readonly problem?: undefined } | { readonly value?: undefined; readonly problem: string };

/** Reads the JSON in an answer, even if the model put it into a code fence or wrote text before it. */
export function parseStructuredOutput<T>(text: string, schema: z.ZodType<T>): ParsedOutput<T> {
  const json =
    parseJson(text) ??
    parseJson(extractJsonObject(text)) ??
    parseJson(extractJsonObject(text.slice(text.lastIndexOf('```json\n'))));
  if (json === undefined) return { problem: 'the answer is not JSON' };
  const asIs = schema.safeParse(json);
  if (asIs.success) return { value: asIs.data };
  const present = omitNulls(json, schema);
  const parsed = schema.safeParse(present);
  if (parsed.success) return { value: parsed.data };
  for (const issue of parsed.error.issues) coerceInvalidField(present, issue);
  const corrected = schema.safeParse(present);
  return corrected.success ? { value: corrected.data } : { problem: describeZodError(parsed.error) };
}

function extractJsonObject(text: string): string {
  return text.slice(text.indexOf('{'), text.lastIndexOf('}') + 1);
}

/** What models write for "none". */
const PLACEHOLDERS: ReadonlySet<unknown> = new Set([0, -1, '', '0']);

/** Coerces an invalid property whose meaning is unambiguous, such as `line: 0`, `line: "12"` or `severity: "High"`. */
function coerceInvalidField(root: unknown, issue: z.core.$ZodIssue): void {
  const name = issue.path.at(-1);
  if (typeof name !== 'string') return;
  const owner = asObject(issue.path.slice(0, -1).reduce(readChild, root));
  const value = owner[name];
  if (PLACEHOLDERS.has(value)) Reflect.deleteProperty(owner, name);
  else if (typeof value !== 'string') return;
  else if (issue.code === 'invalid_value') Reflect.set(owner, name, value.toLowerCase());
  else if (issue.code === 'invalid_type' && /^\d+(\.\d+)?$/.test(value)) Reflect.set(owner, name, Number(value));
}

function readChild(node: unknown, key: PropertyKey): unknown {
  return typeof key === 'number' ? asList(node)[key] : asObject(node)[String(key)];
}
