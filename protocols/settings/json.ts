import type * as z from 'zod';
import { isObject } from '#lib/json.ts';
import { errorMessage } from '../errors.ts';
import { collectProblems, parseSettings } from './document.ts';
import { normalizeNewlines } from './text.ts';

/** Common mistakes in hand-written JSON. Valid strings are blanked out before these are searched for. */
const COMMON_MISTAKES: readonly (readonly [found: RegExp, problem: string])[] = [
  [/```/, 'has a Markdown code fence: remove it'],
  [/\/\/|\/\*|#/, 'has a comment, which JSON does not allow: remove it'],
  [/['“”„‘’]/, 'has single or typographic quotes: use "'],
  [/"/, 'has a string without a closing ", or with a raw line break, tab or \\: escape them as \\n, \\t and \\\\'],
  [/,(?=\s*[\]}])/, 'has a trailing comma: remove it'],
  [/[^\S \t\n]|[\u200B\u2060]/, 'has a no-break space or an invisible character: replace it with a plain space'],
  [/\b(?!(?:true|false|null)\b)[A-Za-z]/, 'has an unquoted word: quote everything except true, false and null'],
  [/[\d\]}e§](?=\s+[§{[])/, 'is missing a comma or a colon'],
];

const STRING_LITERAL = /"(?:[^"\\\n\t]|\\["\\/bfnrt]|\\u[\dA-Fa-f]{4})*"/g;

/** Parses an object from a hand-written JSON file. @throws SyntaxError with the line and the fix */
export function parseJsonObject(text: string): Record<string, unknown> {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw new SyntaxError(describeSyntaxError(normalizeNewlines(text), errorMessage(cause)), { cause });
  }
  if (!isObject(json)) throw new SyntaxError('it is not a JSON object');
  return json;
}

function describeSyntaxError(text: string, message: string): string {
  if (text.trim() === '') return 'it is empty: write a JSON object';
  const bare = text.replaceAll(STRING_LITERAL, '§');
  const found = COMMON_MISTAKES.map(([pattern, problem]) => ({ at: bare.search(pattern), problem })).filter(
    ({ at }) => at >= 0,
  );
  const [first] = found.sort((a, b) => a.at - b.at);
  if (first !== undefined) return `line ${bare.slice(0, first.at).split('\n').length} ${first.problem}`;
  const line = /\(line (\d+)/.exec(message)?.[1] ?? text.trimEnd().split('\n').length;
  return `it is not valid JSON, starting at line ${line}: check its brackets, commas and colons`;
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
