import { RE2JS, RE2JSSyntaxException } from 're2js';
import * as z from 'zod';
import { isObject } from '#lib/json.ts';

/** `steps` bounds the compiled size of an expression, to which the time per character is proportional. */
const MATCHER_LIMITS = { items: 100, chars: 1_000, steps: 2_000 } as const;

/** A condition on one label of an alert. */
export interface Matcher {
  readonly name: string;
  readonly accepts: (value: string) => boolean;
}

type ParsedMatchers =
  | { readonly matchers: readonly Matcher[]; readonly problem?: undefined }
  | { readonly matchers?: undefined; readonly problem: string };

const QUOTED = String.raw`"(?:[^"\\]|\\.)*"`;
/** Alertmanager takes other quotes, and the rest of `==`, as part of the value, which then never matches. */
const UNQUOTED = String.raw`[^\s",'\x60\u2018-\u201e=~](?:[^",]*[^\s",])?`;
const MATCHER = new RegExp(
  String.raw`\s*(${QUOTED}|[\p{L}\p{N}_:./-]+)\s*(=~|!~|!=|=)\s*(?:(${QUOTED}|${UNQUOTED})\s*)?(?:,|$)`,
  'gsuy',
);

const SYNTAX_MESSAGE =
  'is not a matcher: write team="db", or use !=, =~ or !~. Separate matchers with commas, and put single quotes around one that contains a comma';

/** Parses Alertmanager's syntax: `team="db"`, or several matchers as in `{team=db, severity=~"critical|error"}`. */
export function parseMatchers(text: string): ParsedMatchers {
  const { chars } = MATCHER_LIMITS;
  if (text.length > chars) return { problem: `has more than ${chars} characters: shorten it` };
  const list = text
    .trim()
    .replace(/^\{(.*)\}$/s, '$1')
    .trim();
  const found = [...list.matchAll(MATCHER)];
  if (list === '' || found.map(([part]) => part).join('') !== list) return { problem: SYNTAX_MESSAGE };
  const matchers: Matcher[] = [];
  for (const [, name = '', operator = '', written = ''] of found) {
    if (/^[^"]*\s\w+\s*(?:!?=|!~)/.test(written))
      return { problem: 'looks like two matchers: separate them with a comma, or put the value in double quotes' };
    const wanted = unquote(written);
    const test = operator.endsWith('~') ? compile(wanted) : (value: string) => value === wanted;
    if (typeof test === 'string') return { problem: test };
    matchers.push({ name: unquote(name), accepts: (value) => test(value) !== operator.startsWith('!') });
  }
  return { matchers };
}

/** Any other backslash stays, so `\d` needs no second one. */
function unquote(text: string): string {
  return text.replace(/^"(.*)"$/s, '$1').replace(/\\(["\\n])/g, (_, char: string) => (char === 'n' ? '\n' : char));
}

/** Returns the test of a whole value, or the problem. V8's linear engine rejects `(?i)` and `{1,63}`. */
function compile(source: string): Matcher['accepts'] | string {
  try {
    const pattern = RE2JS.compile(source);
    if (pattern.programSize() <= MATCHER_LIMITS.steps) return (value) => pattern.matches(value);
    return `has a regular expression of more than ${MATCHER_LIMITS.steps} steps: replace large counts with + or *`;
  } catch (error) {
    if (!(error instanceof RE2JSSyntaxException)) throw error;
    return `has an invalid regular expression (${error.getDescription()}): use RE2 syntax, with .* for any text and !~ to exclude`;
  }
}

/** Also reads the map `{team: db}`, and an unquoted `{team="db"}`, which to YAML is a map without values. */
export function toMatcherList(written: unknown): unknown[] {
  const toMatcher = ([name, value]: [string, unknown]): unknown =>
    typeof value === 'string' ? `${name}=${JSON.stringify(value)}` : name;
  return [written].flat().flatMap((item) => (isObject(item) ? Object.entries(item).map(toMatcher) : [item]));
}

const MatcherSchema = z.string(SYNTAX_MESSAGE).superRefine((text, ctx) => {
  const { problem } = parseMatchers(text);
  if (problem !== undefined) ctx.addIssue({ code: 'custom', message: problem });
});

export const MatchersSchema = z
  .preprocess(toMatcherList, z.array(MatcherSchema))
  .refine(({ length }) => length > 0, 'is empty: add a matcher such as team="db", or delete the key')
  .refine(({ length }) => length <= MATCHER_LIMITS.items, `has more than ${MATCHER_LIMITS.items} items: combine some`);
