import { detectLanguage, parseDefinitionAt } from '../repository/code/definitions.ts';
import type { Checkout } from './checkout.ts';
import type { ProposedTest } from './form.ts';
import type { Overlay } from './versions.ts';

/** With these, a test can pass although what it calls does not exist. */
const TOLERANCE = /throw|reject|raise|\b(?:catch|except|rescue|typeof|hasattr|getattr|respond_to)\b|\?\./i;
const STRING = /(["'`])(?:\\.|(?!\1)[^\\\n])*\1/g;
const MAX_SIGNATURE_LINES = 30;
/** Only what is certainly an option: a change that starts to read a field of existing data can be a regression. */
const OPTIONS = /\{([^{}]*)\}(?:: [\w<>]+)? = (?:\{\}|opt(?:ion)?s\b)|\bopt(?:ion)?s\??\.(\w+)/g;
const KEY = /[\w$]+(?=["']?\s*[:,}])/g;
const WORD = /[\w$]+/g;
const CALLED = /[\w$]+(?=(?:\?\.)?\()|(?<=\.)[\w$]+/g;

/**
 * Names what the change adds, and whose absence the test would tolerate. At the base, a new function throws the error
 * that a test may expect, and a new argument is ignored. Such a pass confirms nothing.
 * @param base the product files of the change, as they were before
 */
export async function findToleratedAddition(
  { code, name: title }: ProposedTest,
  base: Overlay,
  { read }: Pick<Checkout, 'read'>,
): Promise<string | undefined> {
  const body = code.replace(title, '');
  const known = new Set([...base.values()].flatMap((text) => text?.match(WORD) ?? []));
  const keys = new Set(body.match(KEY));
  const called = new Set(body.match(CALLED));
  for (const [path, text] of base) {
    const before = listDefinitions(path, text ?? '', called);
    const head = (await read(path)) ?? '';
    const options = head.matchAll(OPTIONS).flatMap(([, names, name]) => (names ?? name)?.match(WORD) ?? []);
    const option = options.find((name) => keys.has(name) && !known.has(name));
    if (option !== undefined) return `the option \`${option}\``;
    for (const { name, parameters } of listDefinitions(path, head, called)) {
      if (!known.has(name) && TOLERANCE.test(body)) return `\`${name}\``;
      const counts = before.flatMap((old) => (old.name === name ? old.parameters : []));
      const calls = body.split(new RegExp(`(?<![\\w$])${RegExp.escape(name)}(?=\\()`)).slice(1);
      const used = Math.max(0, ...calls.map(countArguments));
      if (counts.length > 0 && Math.min(parameters, used) > Math.max(...counts)) return `a parameter of \`${name}\``;
    }
  }
  return undefined;
}

function listDefinitions(path: string, text: string, names: ReadonlySet<string>) {
  const language = detectLanguage(path);
  if (language === undefined) return [];
  return text.split('\n').flatMap((line, at, lines) => {
    const { name = '', kind } = parseDefinitionAt(lines, at, language) ?? {};
    if (!names.has(name) || kind === 'value' || language.local?.test(line)) return [];
    const signature = lines.slice(at, at + MAX_SIGNATURE_LINES).join('\n');
    return { name, parameters: countArguments(signature.slice(line.indexOf(name))) };
  });
}

/** Counts the items of the first list in parentheses. Infinite if it is variadic, or does not start in the first line. */
function countArguments(code: string): number {
  const start = /^[^(\n]*\(/.exec(code)?.[0];
  if (start === undefined) return Number.POSITIVE_INFINITY;
  let [depth, list] = [0, ''];
  for (const char of code.slice(start.length).replaceAll(STRING, 's')) {
    if (')]}'.includes(char) && --depth < 0) break;
    if (depth === 0) list += char;
    if ('([{'.includes(char)) depth += 1;
  }
  return /\.{3}|(?:^|,)\s*\*/.test(list)
    ? Number.POSITIVE_INFINITY
    : list.split(',').filter((each) => each.trim()).length;
}
