import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { test } from 'node:test';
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
