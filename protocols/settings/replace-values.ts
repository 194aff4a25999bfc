import { isPair, parseDocument, visit } from 'yaml';

/**
 * Replaces string values in a valid YAML text, and keeps all else as it was written.
 * @param replace gets each value or list item with its nearest key
 */
export function replaceValues(yaml: string, replace: (value: string, key: string) => string): string {
  let result = '';
  let at = 0;
  visit(parseDocument(yaml), {
    Scalar(role, { value, range }, path) {
      if (role === 'key' || typeof value !== 'string' || !range) return;
      const [from, to] = range;
      const key = String(path.findLast(isPair)?.key);
      result += yaml.slice(at, from) + yaml.slice(from, to).replace(value, () => replace(value, key));
      at = to;
    },
  });
  return result + yaml.slice(at);
}
