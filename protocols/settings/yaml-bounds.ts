import { type Document, isAlias, isCollection, visit } from 'yaml';

export interface YamlBounds {
  /** Resolving an alias searches the whole document. */
  readonly aliases: number;
  /** Without a limit, the size of a machine's stack would decide whether a document is valid. */
  readonly depth: number;
}

export const DEFAULT_YAML_BOUNDS: YamlBounds = { aliases: 500, depth: 100 };

interface Excess {
  readonly offset: number;
  readonly text: string;
}

/** Returns the first place at which a document exceeds its bounds. */
export function findExcess(document: Document, bounds: YamlBounds): Excess | undefined {
  let aliases = 0;
  let excess: Excess | undefined;
  visit(document, {
    Node: (_key, node, ancestors) => {
      const offset = node.range?.[0] ?? 0;
      if (isAlias(node) && ++aliases > bounds.aliases)
        excess = { offset, text: `has more than ${bounds.aliases} aliases: write the values instead` };
      if (isCollection(node) && ancestors.filter(isCollection).length >= bounds.depth)
        excess = { offset, text: `is nested more than ${bounds.depth} levels deep: flatten it` };
      return excess && visit.BREAK;
    },
  });
  return excess;
}
