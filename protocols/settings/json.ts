import type * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { errorMessage } from '../errors.ts';
import { collectProblems, parseSettings } from './document.ts';
import { NUL_PROBLEM, normalizeNewlines } from './text.ts';

/** These messages of `JSON.parse` have no position, and quote the text, which may contain a secret. */
const QUOTES_TEXT = /is not valid JSON$/;

/** Parses an object from a hand-written JSON file. @throws SyntaxError with the line and the column */
export function parseJsonObject(written: string): Record<string, unknown> {
  if (written.includes('\0')) throw new SyntaxError(`it ${NUL_PROBLEM}`);
  const text = normalizeNewlines(written);
  const problem = findSyntaxError(text);
  if (problem !== undefined) throw new SyntaxError(describeSyntaxError(text, problem));
  const json: unknown = JSON.parse(text);
  if (!isObject(json)) throw new SyntaxError('it is not a JSON object');
  return json;
}

function findSyntaxError(text: string): string | undefined {
  try {
    JSON.parse(text);
    return undefined;
  } catch (error) {
    return errorMessage(error);
  }
}

function describeSyntaxError(text: string, message: string): string {
  const [what, offset = text.length] = QUOTES_TEXT.test(message)
    ? ['Unexpected character', locateUnexpected(text)]
    : message.split(/(?: in JSON)? at position (\d+)/);
  const lines = text.slice(0, Number(offset)).split('\n');
  return `invalid JSON at line ${lines.length}, column ${(lines.at(-1)?.length ?? 0) + 1}: ${what}`;
}

/** Returns the offset of the unexpected character: the length of the longest prefix that does not contain it. */
function locateUnexpected(text: string): number {
  let [without, within] = [0, text.length];
  while (within - without > 1) {
    const middle = (without + within) >> 1;
    if (QUOTES_TEXT.test(findSyntaxError(text.slice(0, middle)) ?? '')) within = middle;
    else without = middle;
  }
  return without;
}

/** Validates a value that was read from a JSON file. @throws TypeError with the line of each problem */
export function checkJson<T>(schema: z.ZodType<T>, value: Record<string, unknown>, text: string): T {
  const checked = schema.safeParse(value);
  if (checked.success) return checked.data;
  // JSON is valid YAML, and the YAML parser reports line numbers.
  const problems = collectProblems({ ...parseSettings(text, '', schema), value, problems: [] }, schema);
  const described = problems.map(({ source, key, text: problem }) =>
    [source.from === 'file' && `line ${source.line}`, key, problem].filter(Boolean).join(': '),
  );
  throw new TypeError(described.join('; '), { cause: checked.error });
}
