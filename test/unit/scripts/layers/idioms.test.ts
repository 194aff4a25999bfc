import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findIdioms, IDIOMS } from '../../../../scripts/check/layers/idioms.ts';

const CASES = [
  { refused: 'const [oldest] = this.#cache.keys();', allowed: 'const [oldest] = times;' },
  { refused: 'Math.min(MAX, BASE * 2 ** failures)', allowed: 'const limit = 4 * 2 ** 20;' },
  {
    refused: 'try {\n  return JSON.parse(text);\n} catch {',
    allowed: 'try {\n  return JSON.parse(text);\n} catch (e) {',
  },
  { refused: "subject.split('#')", allowed: "path.split('/')" },
  { refused: '`${text.slice(0, max)}…`', allowed: 'sha.slice(0, 7)' },
  { refused: "`file${count === 1 ? '' : 's'}`", allowed: "count === 1 ? 'is' : 'are'" },
  { refused: "line.startsWith('data:')", allowed: 'write(`data: ${json}`)' },
  { refused: 'const { redact = maskSecrets } = parts;', allowed: 'const parts = { redact: maskSecrets };' },
  { refused: "general === 'developer-general'", allowed: "generals: ['developer-general']" },
  { refused: '...(line !== undefined && { line })', allowed: '...(line !== undefined && { end: line + 1 })' },
  { refused: "problem.includes('is revoked')", allowed: "problem.endsWith('.')" },
  { refused: '// compat: 1b75ea3 sends no such field.', allowed: '// compat: 0.1.0 sends no such field.' },
  { refused: '// An older build sends none.', allowed: '// compat: 0.1.0, an older build, sends none.' },
  { refused: "'a review is owed to them'", allowed: '`owed-${id}`' },
];

for (const { refused, allowed } of CASES) {
  test(`layers / idioms / refuses ${refused.replaceAll('\n', ' ')}`, () => {
    assert.equal(findIdioms('roles/a.ts', refused).length, 1);
    assert.deepEqual(findIdioms('roles/a.ts', allowed), []);
  });
}

test('layers / idioms / every rule has a case', () => {
  const messages = CASES.flatMap(({ refused }) => findIdioms('roles/a.ts', `\n${refused}`));
  assert.deepEqual(
    messages,
    IDIOMS.map(({ fix }) => `roles/a.ts:2 ${fix}`),
  );
});

test('layers / idioms / only a legacy.ts may parse a sentence', () => {
  assert.deepEqual(findIdioms('roles/a/legacy.ts', "problem.includes('is revoked')"), []);
});
