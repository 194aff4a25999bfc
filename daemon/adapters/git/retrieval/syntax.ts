import type { Node } from 'web-tree-sitter';
import { errorMessage } from '#protocols/errors.ts';
import type { Literal, SourcePlace, Syntax, SyntaxProblem } from '#roles/ports/code/syntax.ts';
import type { Grammars } from './grammars.ts';

const EXCERPT_CHARS = 60;
/** Types of the innermost node, in all grammars. An expression within a string has nodes of its own. */
const TEXT_NODE = /string|comment|heredoc|regex|^(?:jsx_)?text$/;
/** Types of the nodes that hold data, in all grammars. */
const DATA_NODE =
  /(?:content|fragment|comment|text|^escape_sequence|regex_pattern|nowdoc_string|verbatim_string_literal|preproc_arg|uninterpreted)$/;
const NUMBER_NODE = /^(?:integer|float|number)$|(?:int|integer|number)_literal$/;
const COMMENT_TEXT = /^(?:\/[/*]|#)?(.*?)(?:\*\/)?$/dgs;
/** Escapes, classes and names of groups are the code of a regular expression. */
const REGEX_WORD = /\\.|\[(?:\\.|[^\\\]])*\]|[<{]\w+|(\w{6,})/dg;
/** Their values need no quotes, so a word may be a secret. */
const SCRIPT = /\.(?:sh|bash|ps1|css)$/i;

/** Reports the locations that tree-sitter could not parse. The parser recovers from errors, so there may be several. */
export class GrammarSyntax implements Syntax {
  readonly #grammars: Grammars;

  constructor({ grammars }: { readonly grammars: Grammars }) {
    this.#grammars = grammars;
  }

  async problems(path: string, text: string): Promise<readonly SyntaxProblem[] | undefined> {
    // TypeScript's configuration files are JSON with comments.
    if (path.endsWith('.json') && !/(^|\/)[jt]sconfig[^/]*$/.test(path)) return findJsonProblems(text);
    return this.#grammars.parse(path, text, ({ rootNode }) => collectProblems(rootNode));
  }

  filterCode<T extends SourcePlace>(path: string, text: string, places: readonly T[]): Promise<T[] | undefined> {
    return this.#grammars.parse(path, text, ({ rootNode }) =>
      rootNode.hasError ? undefined : places.filter((place) => isInCode(rootNode, place)),
    );
  }

  async findLiterals(path: string, text: string): Promise<readonly Literal[] | undefined> {
    if (SCRIPT.test(path)) return undefined;
    return this.#grammars.parse(path, text, ({ rootNode, language }) => {
      const types = language.types.filter((type) => DATA_NODE.test(type) || NUMBER_NODE.test(type));
      return rootNode.hasError ? undefined : rootNode.descendantsOfType(types).flatMap(toLiterals);
    });
  }
}

function toLiterals({ type, text, startIndex, isNamed }: Node): Literal[] {
  const data = type === 'regex_pattern' ? REGEX_WORD : type.endsWith('comment') ? COMMENT_TEXT : /(.+)/dgs;
  return [...text.matchAll(data)].flatMap(({ indices }) => {
    const [from, to] = indices?.[1] ?? [0, 0];
    return isNamed ? { from: startIndex + from, to: startIndex + to, isNumber: NUMBER_NODE.test(type) } : [];
  });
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

function toProblem({ startPosition: start, endPosition: end }: Node, what: string): SyntaxProblem {
  // A node that ends with its line ends at column 0 of the next.
  const lastRow = end.column === 0 && end.row > start.row ? end.row - 1 : end.row;
  return { line: start.row + 1, column: start.column + 1, endLine: lastRow + 1, what, isDoubt: true };
}

function findJsonProblems(text: string): SyntaxProblem[] {
  try {
    JSON.parse(text);
    return [];
  } catch (error) {
    return [{ line: 1, column: 1, endLine: 1, what: errorMessage(error) }];
  }
}
