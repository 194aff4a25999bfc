import { isWithin, type RepositoryFacts } from '../repository/testing/facts.ts';
import type { TestSuite } from '../repository/testing/suite.ts';
import { detectTestLanguage } from './file-roles.ts';
import { narrowGo } from './narrow/go.ts';
import { narrowJava } from './narrow/java.ts';
import { narrowJavaScript } from './narrow/javascript.ts';
import type { NarrowCommand, Narrower, TestTarget } from './narrow/narrowing.ts';
import { narrowPython } from './narrow/python.ts';
import { narrowRust } from './narrow/rust.ts';
import { narrowByVariable } from './narrow/variable.ts';

const NARROWERS: readonly Narrower[] = [
  narrowByVariable,
  narrowJavaScript,
  narrowPython,
  narrowGo,
  narrowRust,
  narrowJava,
];
const LANGUAGE_BY_COMMAND: readonly (readonly [RegExp, string])[] = [
  [/\b(?:npm|pnpm|yarn|npx|node|deno|bun|jest|vitest)\b/, 'JavaScript'],
  [/\b(?:python3?|pytest)\b/, 'Python'],
  [/\bgo test\b/, 'Go'],
  [/\bcargo\b/, 'Rust'],
];

/** Returns undefined for a command such as `make test`, which may run any language. */
export function detectCommandLanguage(command: string): string | undefined {
  return LANGUAGE_BY_COMMAND.find(([pattern]) => pattern.test(command))?.[1];
}

/** Returns the innermost suite around a file that can run its language. */
export function selectSuite(suites: readonly TestSuite[], path: string): TestSuite | undefined {
  const languageOf = ({ shown }: TestSuite) => detectCommandLanguage(shown);
  const around = suites.filter(({ folder }) => isWithin(path, folder));
  const inner = around.toSorted((a, b) => b.folder.length - a.folder.length);
  const language = detectTestLanguage(path);
  return inner.find((suite) => languageOf(suite) === language) ?? inner.find((suite) => !languageOf(suite));
}

/**
 * Narrows a suite to a test whose path was validated; undefined if the runner is unknown. A command may still select
 * other tests: the judgement does not rely on it.
 */
export function narrowSuite(suite: TestSuite, test: TestTarget, facts: RepositoryFacts): NarrowCommand | undefined {
  return NARROWERS.map((narrow) => narrow(suite, test, facts)).find((command) => command !== undefined);
}
