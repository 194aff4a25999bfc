import { computeDigest } from '#protocols/ids.ts';
import type { Syntax, SyntaxProblem } from '#roles/ports/code/syntax.ts';

/** Code that a grammar cannot parse. It may be valid, because languages gain syntax before our grammars do. */
export interface Doubt extends SyntaxProblem {
  readonly path: string;
  /** Stays the same while the lines only move within their file. */
  readonly id: string;
}

export interface SyntaxCheck {
  /** Errors that are certain. Empty if the file had such an error before. */
  readonly errors: readonly SyntaxProblem[];
  /** Without those that the file had before, in lines that are unchanged. */
  readonly doubts: readonly Doubt[];
  /** Whether the parser accepts the text, apart from old doubts. */
  readonly isAccepted: boolean;
}

/**
 * Finds what a change does to the syntax of a file. A language without a parser has no errors, and is not accepted.
 * @param readBefore returns the text without the change; called only if the parser reports something
 */
export async function checkSyntax(
  { path, text }: { readonly path: string; readonly text: string },
  readBefore: () => Promise<string | undefined>,
  syntax: Syntax | undefined,
): Promise<SyntaxCheck> {
  const found = await syntax?.problems(path, text);
  if (!found?.length) return { errors: [], doubts: [], isAccepted: found !== undefined };
  const before = await readBefore();
  const old = (before === undefined ? undefined : await syntax?.problems(path, before)) ?? [];
  const errors = found.filter(({ isDoubt }) => !isDoubt);
  if (errors.length > 0) return { errors: old.length > 0 ? [] : errors, doubts: [], isAccepted: false };
  // Each old doubt excuses only one, because a line such as `}` occurs many times.
  const known = Map.groupBy(toDoubts(path, before ?? '', old), ({ id }) => id);
  const doubts = toDoubts(path, text, found).filter(({ id }) => known.get(id)?.pop() === undefined);
  return { errors, doubts, isAccepted: doubts.length === 0 };
}

export function describeSyntaxProblem({ line, column, what }: SyntaxProblem): string {
  return `line ${line}, column ${column}: ${what}`;
}

function toDoubts(path: string, text: string, problems: readonly SyntaxProblem[]): Doubt[] {
  const lines = text.split('\n');
  const digests = new Map<string, string>();
  return problems.map((problem) => {
    const { line, endLine, what } = problem;
    // A minified file can have thousands of problems in one long line.
    const code = digests.getOrInsertComputed(`${line} ${endLine}`, () => computeDigest(lines.slice(line - 1, endLine)));
    return { ...problem, path, id: computeDigest([path, what, code], 16) };
  });
}
