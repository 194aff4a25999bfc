import type * as z from 'zod';
import { messageOf } from '../errors.ts';
import { parseSettings, problemsOf } from './document.ts';
import { withLineFeeds } from './text.ts';
import { isRecord } from './tree.ts';

/** What people write into JSON that it does not allow. Valid texts are blanked out before these are looked for. */
const SLIPS: readonly (readonly [found: RegExp, problem: string])[] = [
  [/```/, 'has a code fence of Markdown: remove it'],
  [/\/\/|\/\*|#/, 'has a comment, which JSON does not allow: remove it'],
  [/['“”„‘’]/, 'has single or typographic quotes: write "'],
  [/"/, 'has a text without its closing ", or with a line break, a tab or a single \\: write \\n, \\t and \\\\'],
  [/,(?=\s*[\]}])/, 'has a comma behind the last entry: remove it'],
  [/[^\S \t\n]|[\u200B\u2060]/, 'has a no-break space or an invisible character: type the spaces again'],
  [/\b(?!(?:true|false|null)\b)[A-Za-z]/, 'has a word without quotes: only true, false and null need none'],
  [/[\d\]}e§](?=\s+[§{[])/, 'lacks a comma or a colon'],
];

const VALID_TEXT = /"(?:[^"\\\n\t]|\\["\\/bfnrt]|\\u[\dA-Fa-f]{4})*"/g;

/**
 * Reads an object from a JSON file that people write.
 * @throws SyntaxError with the line and the fix
 */
export function parseJsonObject(text: string): Record<string, unknown> {
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (cause) {
    throw new SyntaxError(describeSlip(withLineFeeds(text), messageOf(cause)), { cause });
  }
  if (!isRecord(json)) throw new SyntaxError('it is not a JSON object');
  return json;
}

function describeSlip(text: string, message: string): string {
  if (text.trim() === '') return 'it is empty: write a JSON object';
  const bare = text.replaceAll(VALID_TEXT, '§');
  const found = SLIPS.map(([slip, problem]) => ({ at: bare.search(slip), problem })).filter(({ at }) => at >= 0);
  const [first] = found.sort((a, b) => a.at - b.at);
  if (first !== undefined) return `line ${bare.slice(0, first.at).split('\n').length} ${first.problem}`;
  const line = /\(line (\d+)/.exec(message)?.[1] ?? text.trimEnd().split('\n').length;
  return `it is no JSON from line ${line} on: check its brackets, commas and colons`;
}

/**
 * Checks a value that was read from a JSON file.
 * @throws TypeError with the line of each problem
 */
export function checkJson<T>(schema: z.ZodType<T>, value: Record<string, unknown>, text: string): T {
  const checked = schema.safeParse(value);
  if (checked.success) return checked.data;
  // JSON is YAML, whose parser knows the lines.
  const problems = problemsOf({ ...parseSettings(text, '', schema), value, problems: [] }, schema);
  const described = problems.map(({ source, key, text: problem }) =>
    [source.from === 'file' && `line ${source.line}`, key, problem].filter(Boolean).join(': '),
  );
  throw new TypeError(described.join('; '), { cause: checked.error });
}
