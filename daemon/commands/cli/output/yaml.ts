import { Document, Scalar, visit } from 'yaml';
import { escapeUnsafe } from './sanitize.ts';

/**
 * A separate module, so that the bundle can load it on demand: the bundle keeps no export names of dynamically imported
 * packages.
 */
export function stringifyYaml(view: unknown): string {
  const document = new Document(view, { aliasDuplicateObjects: false });
  visit(document, {
    Scalar: (_key, node) => {
      // Only this style has escapes.
      if (typeof node.value === 'string' && escapeUnsafe(node.value) !== node.value) node.type = Scalar.QUOTE_DOUBLE;
    },
  });
  return escapeUnsafe(document.toString({ lineWidth: 0 }));
}
