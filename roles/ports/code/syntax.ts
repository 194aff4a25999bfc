/** Parses source code without running it. */
export interface Syntax {
  /**
   * Returns the syntax errors; undefined if the language cannot be detected from the file's name. Never throws because
   * of the text.
   */
  problems(path: string, text: string): Promise<readonly SyntaxProblem[] | undefined>;
}

export interface SyntaxProblem {
  /** From 1. */
  readonly line: number;
  /** From 1, in UTF-16 units. */
  readonly column: number;
  /** For people: what is missing or unexpected. */
  readonly what: string;
}
