import { type Document, isPair, isScalar, Scalar, visit } from 'yaml';

/** Keys whose values are sentences for a model. */
const PROSE_KEYS: ReadonlySet<unknown> = new Set(['text', 'instructions', 'ask']);
/** ` #12` or ` #ops`, up to a comment that begins with a space. */
const REFERENCE = /^[ \t]+#[\p{L}\p{N}].*?(?=[ \t]+#(?:[ \t]|$)|$)/u;

/** YAML ends an unquoted sentence at ` #12`, as if that began a comment. Gives such sentences their end back. */
export function restoreProse(document: Document.Parsed, text: string): void {
  visit(document, {
    Scalar: (position, node, ancestors) => {
      if (position === 'key' || node.type !== Scalar.PLAIN || !node.source || !node.range) return;
      const key = ancestors.findLast(isPair)?.key;
      if (!isScalar(key) || !PROSE_KEYS.has(key.value)) return;
      const [restOfLine = ''] = text.slice(node.range[1]).split('\n', 1);
      const [rest] = REFERENCE.exec(restOfLine) ?? [];
      if (rest !== undefined) node.value = `${node.source}${rest.trimEnd()}`;
    },
  });
}
