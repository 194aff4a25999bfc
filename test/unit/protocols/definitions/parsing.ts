import assert from 'node:assert/strict';
import type { Definitions, GeneralDefinition } from '../../../../protocols/definitions/definitions.ts';
import { parseDefinitions } from '../../../../protocols/definitions/parse-definitions.ts';
import { formatProblem } from '../../../../protocols/settings/problem.ts';

type Files = Readonly<Record<string, string>>;

export const INSTRUCTIONS = 'Amounts are in cents.';

/** The front matter starts in line 2. */
export function markdown(frontMatter: string, body = INSTRUCTIONS): string {
  return `---\n${frontMatter}\n---\n${body}\n`;
}

export function parse(files: Files) {
  return parseDefinitions(Object.entries(files).map(([name, text]) => ({ name, text })));
}

export function problemsOf(files: Files): string[] {
  return parse(files).problems.map(formatProblem);
}

export function definitionsOf(files: Files): Definitions {
  assert.deepEqual(problemsOf(files), []);
  return parse(files).definitions;
}

export function generalOf(frontMatter: string): GeneralDefinition {
  const [general] = definitionsOf({ 'billing.md': markdown(frontMatter) }).generals;
  assert.ok(general);
  return general;
}

/** Asserts that the files have exactly these problems, in this order. */
export function assertProblems(files: Files, ...expected: RegExp[]): void {
  const problems = problemsOf(files);
  assert.equal(
    problems.length,
    expected.length,
    `${Object.values(files).join('').slice(0, 200)}\n${problems.join('\n')}`,
  );
  for (const [at, pattern] of expected.entries()) assert.match(problems[at] ?? '', pattern);
}
