import type { RepositoryFacts } from '../../repository/testing/facts.ts';
import { type TestSuite, withCountOptions } from '../../repository/testing/suite.ts';

/** A suite's command, narrowed to one test or its file. */
export interface NarrowCommand extends TestSuite {
  /** It skips the suite's script, whose settings or builds the test may need. */
  readonly skipsScript?: boolean;
  /** The existing tests that a fix must not break. Default: the whole suite. */
  readonly related?: TestSuite;
}

export interface TestTarget {
  /** From the root of the repository. It was validated, so a shell reads it as one word. */
  readonly path: string;
  /** Empty for the whole file. Any text: check it before it goes into a command. */
  readonly name: string;
  /** Of a new test. */
  readonly code?: string;
  /** Path of the source file that the test is about. */
  readonly subject?: string;
}

/** Narrows a suite to a test; undefined if the suite's runner is not one of this language's. */
export type Narrower = (suite: TestSuite, test: TestTarget, facts: RepositoryFacts) => NarrowCommand | undefined;

export const COMPOUND = /[;&|<>`$()#\n]/;
export const IDENTIFIER = /^[A-Za-z_]\w*$/;

export function withArguments(suite: TestSuite, command: string, args: string): NarrowCommand {
  return { ...suite, argv: ['sh', '-c', `${withCountOptions(command)} ${args}`], shown: `${command} ${args}` };
}

export function toRelative(path: string, folder: string): string {
  return folder === '' ? path : path.slice(folder.length + 1);
}
