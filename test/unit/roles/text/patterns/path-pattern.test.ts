import assert from 'node:assert/strict';
import { test } from 'node:test';
import ignore from 'ignore';
import { matchesPath } from '../../../../../roles/text/patterns/path-pattern.ts';
import { isPathSelected } from '../../../../../roles/text/patterns/selection.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';

const CASES: readonly (readonly [pattern: string, path: string, matches: boolean])[] = [
  ['*.lock', 'yarn.lock', true],
  ['*.lock', 'web/yarn.lock', true],
  ['*.lock', 'yarn.lock.md', false],
  ['dist', 'dist/app.js', true],
  ['dist/', 'web/dist/app.js', true],
  ['/dist', 'web/dist/app.js', false],
  ['/dist', 'dist/app.js', true],
  ['dist', 'distance.ts', false],
  ['src/**', 'src/a/b.ts', true],
  ['src/**', 'lib/src/b.ts', false],
  ['./src/*.ts', 'src/b.ts', true],
  ['src/*.ts', 'src/a/b.ts', false],
  ['src/**/*.ts', 'src/b.ts', true],
  ['src/**/*.ts', 'src/a/c/b.ts', true],
  ['src/**/test/*.ts', 'src/atest/b.ts', false],
  ['**/*.ts', 'b.ts', true],
  ['**', 'a/b', true],
  ['*.{js,ts}', 'src/a.ts', true],
  ['*.{js,ts}', 'src/a.css', false],
  ['secrets/', 'app/secrets', true],
  ['app/[id]/*.[jt]s', 'app/[id]/page.ts', true],
  ['app/\\[id\\]', 'app/i/page.ts', false],
  ['v[[:digit:]]', 'v1/a', true],
  ['v[[:digit:]]', 'vd/a', false],
  ['{web,api}/{a,b}.ts', 'api/b.ts', true],
];
for (const [pattern, path, matches] of CASES) {
  test(`policy / path pattern / ${pattern} ${matches ? 'is' : 'is not'} about ${path}`, () => {
    assert.equal(matchesPath(pattern, path), matches);
  });
}

test('policy / path pattern / random patterns match what they match in .gitignore', () => {
  const random = seeded(35);
  const pick = (from: readonly string[]) => from[Math.floor(random() * from.length)] ?? '';
  const some = (make: () => string) => Array.from({ length: 1 + Math.floor(random() * 3) }, make);
  const pieces = ['a', 'b', 'A', '.a', '*', '?', '[ab]', '[a-c]', '[!a]', '[^b]', '[a-]', '\\#'];
  const part = () =>
    random() < 0.2
      ? '**'
      : some(() => pick(pieces))
          .join('')
          .replaceAll(/\*+/g, '*');
  const name = () => some(() => pick(['a', 'b', 'c', 'A', '.a', '-', '#'])).join('');
  let matches = 0;
  for (let round = 0; round < 1_000; round++) {
    const pattern = `${pick(['', '', '/'])}${some(part).join('/')}${pick(['', '', '/'])}`;
    const oracle = ignore({ ignorecase: false }).add(pattern);
    for (const path of Array.from({ length: 20 }, () => some(name).join('/'))) {
      // A pattern for a folder also matches a file of its name.
      if (/\/(?:\*\*)?$/.test(pattern) && !oracle.ignores(path)) continue;
      assert.equal(matchesPath(pattern, path), oracle.ignores(path), `${pattern} and ${path}`);
      if (oracle.ignores(path)) matches++;
    }
  }
  assert.ok(matches > 1_000, `only ${matches} paths matched`);
});

test('policy / path pattern / many stars take no longer than the path is long', () => {
  const pattern = `a*${'/**/a*'.repeat(30)}/b`;
  assert.equal(matchesPath(pattern, `${'a/'.repeat(500)}c`), false);
});

test('policy / chosen / what is left out stays out, whatever else fits', () => {
  const patterns = ['src/**', '!*.snap'];
  assert.equal(isPathSelected(patterns, 'src/a.ts'), true);
  assert.equal(isPathSelected(patterns, 'src/a.snap'), false);
  assert.equal(isPathSelected(patterns, 'docs/a.md'), false);
  assert.equal(isPathSelected(['!*.snap'], 'docs/a.md'), true);
  assert.equal(isPathSelected([], 'docs/a.md'), true);
});
