import { isObject, type JsonObject } from '#lib/json.ts';
import { sumBy } from '#lib/sum.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import { maskText } from '../context/tools/node-tool.ts';
import { listChildren, renderField } from './render.ts';

/** Renders the fields of an object whose values are already withheld. */

/** Keeps a file in a ConfigMap from displacing the other keys. */
const MAX_VALUE_LINES = 80;
const SHORTER_LIST_ITEMS = [20, 5];
/** Each item of these lists may be the broken one. */
const WHOLE_LIST = /(?:containers|statuses|conditions)$/i;

/** If the fields need more than `maxChars`, long lists are shortened, so that they do not displace what follows. */
export function renderFields(fields: JsonObject, maxChars: number, redact: Redact): string[] {
  const render = (maxItems: number) =>
    Object.entries(fields)
      .flatMap(([name, value]) => renderField(name, shortenLists(name, value, maxItems)))
      .flatMap((line) => splitValue(line, redact, MAX_VALUE_LINES));
  return SHORTER_LIST_ITEMS.reduce(
    (lines, maxItems) => (sumBy(lines, (line) => line.length + 1) <= maxChars ? lines : render(maxItems)),
    render(Infinity),
  );
}

function shortenLists(name: string, value: unknown, maxItems: number): unknown {
  if (isObject(value))
    return Object.fromEntries(Object.entries(value).map(([key, each]) => [key, shortenLists(key, each, maxItems)]));
  if (!Array.isArray(value)) return value;
  const items = value.map((item) => shortenLists(name, item, maxItems));
  if (items.length <= maxItems + 1 || WHOLE_LIST.test(name)) return items;
  return [...items.slice(0, maxItems), `[${items.length - maxItems} more: pass field=${name}]`];
}

/** Renders every field that has this name or path, unshortened. */
export function renderNamedField(value: unknown, wanted: string, redact: Redact, parent = ''): string[] {
  return listChildren(value).flatMap(([name, child]) => {
    const path = parent === '' || Array.isArray(value) ? parent + name : `${parent}.${name}`;
    if (name !== wanted && path !== wanted) return renderNamedField(child, wanted, redact, path);
    return renderField(path, child).flatMap((line) => splitValue(line, redact, Infinity));
  });
}

/** Splits a value of several lines, after masking it: a private key is recognised only as a whole. */
function splitValue(line: string, redact: Redact, maxLines: number): string[] {
  if (!line.includes('\n')) return [line];
  const [first = '', ...rest] = maskText(line, redact).trimEnd().split('\n');
  const hint = `pass field=${first.split(': ', 1)[0]?.trim()} and line=${maxLines + 2}`;
  const omitted = rest.length > maxLines ? [`[${rest.length - maxLines} more lines: ${hint}]`] : [];
  return [first, ...[...rest.slice(0, maxLines), ...omitted].map((each) => `  | ${each}`)];
}
