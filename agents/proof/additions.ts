import { detectLanguage, parseDefinition } from '../repository/code/definitions.ts';
import type { Checkout } from './checkout.ts';
import type { ProposedTest } from './form.ts';
import type { Overlay } from './versions.ts';

/** With these, a test can pass although what it calls does not exist. */
const TOLERANCE = /throw|reject|raise|\b(?:catch|except|rescue|typeof|hasattr|getattr|respond_to)\b|\?\./i;
const WORD = /[\w$]+/g;
const CALLED = /[\w$]+(?=(?:\?\.)?\()|(?<=\.)[\w$]+/g;

/**
 * Returns a function or type that the change adds, and whose absence the test would tolerate. A test that expects an
 * error from a new function passes at the base, where calling it is an error, and that confirms nothing.
 * @param base the product files of the change, as they were before
 */
export async function findToleratedAddition(
  { code, name: title }: ProposedTest,
  base: Overlay,
  { read }: Pick<Checkout, 'read'>,
): Promise<string | undefined> {
  const body = code.replace(title, '');
  if (!TOLERANCE.test(body)) return undefined;
  const known = new Set([...base.values()].flatMap((text) => text?.match(WORD) ?? []));
  const unknown = new Set(body.match(CALLED)).difference(known);
  for (const path of base.keys()) {
    const language = detectLanguage(path);
    if (language === undefined) continue;
    for (const line of ((await read(path)) ?? '').split('\n')) {
      const defined = parseDefinition(line, language);
      if (defined && defined.kind !== 'value' && unknown.has(defined.name) && !language.local?.test(line))
        return defined.name;
    }
  }
  return undefined;
}
