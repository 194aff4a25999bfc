/** Parses source code without running it. */
export interface Syntax {
  /**
   * Returns the syntax errors; undefined if the language cannot be detected from the file's name. Never throws because
   * of the text.
   */
  problems(path: string, text: string): Promise<readonly SyntaxProblem[] | undefined>;
  /** Returns the places that are not in a string or a comment; undefined if the text cannot be parsed. */
  filterCode<T extends SourcePlace>(path: string, text: string, places: readonly T[]): Promise<T[] | undefined>;
  /** Returns the strings, comments and numbers of a program; undefined for a script or a text that cannot be parsed. */
  findLiterals(path: string, text: string): Promise<readonly Literal[] | undefined>;
}

/** A range of a text, without quotes or comment markers. */
export type Literal = { readonly from: number; readonly to: number; readonly isNumber: boolean };

export interface SourcePlace {
  /** From 1. */
  readonly line: number;
  /** From 1, in UTF-16 units. */
  readonly column: number;
}

export interface SyntaxProblem extends SourcePlace {
  /** For people: what is missing or unexpected. */
  readonly what: string;
  /** The last line of the code that could not be parsed. */
  readonly endLine: number;
  /** Set for the error of a grammar, which may be older than the language. Only a compiler can decide on it. */
  readonly isDoubt?: true;
}
