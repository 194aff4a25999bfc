import type { Node } from 'web-tree-sitter';
import { errorMessage } from '#protocols/errors.ts';
import type { SourcePlace, Syntax, SyntaxProblem } from '#roles/ports/code/syntax.ts';
import type { Grammars } from './grammars.ts';

/** Further problems usually follow from the first ones. */
const MAX_PROBLEMS = 20;
const EXCERPT_CHARS = 60;
/** Types of the innermost node, in all grammars. An expression within a string has nodes of its own. */
const TEXT_NODE = /string|comment|heredoc|regex|^(?:jsx_)?text$/;

/** Reports the locations that tree-sitter could not parse. The parser recovers from errors, so there may be several. */
export class GrammarSyntax implements Syntax {
  readonly #grammars: Grammars;

  constructor({ grammars }: { readonly grammars: Grammars }) {
    this.#grammars = grammars;
  }

  async problems(path: string, text: string): Promise<readonly SyntaxProblem[] | undefined> {
    // TypeScript's configuration files are JSON with comments.
    if (path.endsWith('.json') && !/(^|\/)[jt]sconfig[^/]*$/.test(path)) return findJsonProblems(text);
    return this.#grammars.parse(path, text, ({ rootNode }) => collectProblems(rootNode).slice(0, MAX_PROBLEMS));
  }

  filterCode<T extends SourcePlace>(path: string, text: string, places: readonly T[]): Promise<T[] | undefined> {
    return this.#grammars.parse(path, text, ({ rootNode }) =>
      rootNode.hasError ? undefined : places.filter((place) => isInCode(rootNode, place)),
    );
  }
}

function isInCode(root: Node, { line, column }: SourcePlace): boolean {
  const row = line - 1;
  return !TEXT_NODE.test(root.descendantForPosition({ row, column: column - 1 }, { row, column })?.type ?? '');
}

function collectProblems(node: Node): SyntaxProblem[] {
  if (!node.hasError) return [];
  if (node.isMissing) return [toProblem(node, `${node.type} is missing`)];
  const inner = node.children.filter((child) => child !== null).flatMap(collectProblems);
  if (!node.isError) return inner;
  return [toProblem(node, `invalid syntax: ${node.text.slice(0, EXCERPT_CHARS).replaceAll(/\s+/g, ' ')}`), ...inner];
}

function toProblem({ startPosition }: Node, what: string): SyntaxProblem {
  return { line: startPosition.row + 1, column: startPosition.column + 1, what };
}

function findJsonProblems(text: string): SyntaxProblem[] {
  try {
    JSON.parse(text);
    return [];
  } catch (error) {
    return [{ line: 1, column: 1, what: errorMessage(error) }];
  }
}
