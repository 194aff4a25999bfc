import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
import { checkRuleTitles } from '../../../scripts/check/rule-titles.ts';
import { ROOT, read } from './pages.ts';

const COMMENT = /\/\*[\s\S]*?\*\/|(?<=^|\s)\/\/.*(?:\n\s*\/\/.*)*/gm;
/** `(W7)`, `(L5, L10)`, `(L1–L9)`, `(W2: why)`, `(E1, E2; see …)` and `rule W6`. */
const CITATION = /(?<=\()[A-Z]\d{1,2}(?:(?:, |–)[A-Z]\d{1,2})*(?=[):;])|(?<=\brule )[A-Z]\d{1,2}\b/g;

function findCitedRules(source: string): string[] {
  const comments = (source.match(COMMENT) ?? []).map((comment) => comment.replaceAll(/\n\s*(?:\*|\/\/) ?/g, ' '));
  return comments.flatMap((comment) => comment.match(CITATION) ?? []).flatMap((ids) => ids.split(/, |–/));
}

test('docs / rules / citations are found in every form, and only in comments', () => {
  const source = '/**\n * One (W3,\n * W4), rule W6.\n */\nrun(X1); // Two (L1–L9), (O1: why), not V8.\n';
  assert.deepEqual(findCitedRules(source), ['W3', 'W4', 'W6', 'L1', 'L9', 'O1']);
});

test('docs / rules / every rule that a comment cites exists', () => {
  const rules = new Set(read('docs/rules.md').match(/(?<=\*\*)[A-Z]\d+(?=\*\*)/g));
  const cited = globSync('{protocols,roles,agents,operator,daemon}/**/*.{ts,tsx}', { cwd: ROOT }).flatMap((file) =>
    findCitedRules(read(file)).map((id) => ({ file, id })),
  );
  assert.ok(cited.length > 100);
  assert.deepEqual(
    cited.filter(({ id }) => !rules.has(id)),
    [],
  );
});

test('docs / rules / every rule is in the title of a test, and every rule in a title exists', () => {
  const files = globSync('test/**/*.{test,suite}.ts', { cwd: ROOT });
  const faults = checkRuleTitles(read('docs/rules.md'), new Map(files.map((file) => [file, read(file)])));
  assert.ok(faults.length === 0, faults.join('\n'));
});

test('docs / rules / a comment or a skipped test does not count as the test of a rule', () => {
  const page = ['A1', 'A2', 'A3'].map((rule) => `| **${rule}** Name | Text |`).join('\n');
  const source = "it(`one (A1, A2)`);\n// test('two (A3)');\ntest.skip('three (A3)');\ntest('four (A10)');";
  const faults = checkRuleTitles(page, new Map([['a.test.ts', source]]));
  assert.match(faults.join('\n'), /^Rule A3 .*\n.* a\.test\.ts cites rule A10,.*$/);
});
