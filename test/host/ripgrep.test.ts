import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { compileSearchGlob } from '../../roles/text/patterns/search-glob.ts';
import { installRipgrep } from '../../scripts/build/packages/programs.ts';
import { seeded } from '../fakes/manual-runtime.ts';
import { pick, type Random } from '../fuzz/damage.ts';
import { call, unfence } from '../support/call-code-tool.ts';
import { Checkout } from '../support/checkout.ts';
import { openWorkingFiles } from '../support/working-files.ts';

const DIRECTORIES = ['src', 'lib', 'a', 'ab', '.dot', 'b.c'];
const FILES = ['a.c', 'b.h', 'ab.txt', 'B.c', 'a b.md', 'a.test.c', '.rc.txt', '-x.md', 'Makefile', 'src.txt'];
const DIRECTORY_GLOBS = [...DIRECTORIES, '*', '**', '**', 'a*', '?', '{src,lib}', '{a,src/*}', '[a-l]*'];
// In ripgrep, a negated class can match `/`, which the range `.-0` excludes.
const STEM_GLOBS = ['*', '*', '**', 'a', 'a*', '*b', '?', '??', '[ab]', '[!a.-0]*', '[A-Z]*', '{a,b}', '{a,{b,src}}'];
const ENDING_GLOBS = ['', '', '.c', '.txt', '.*', '.?', '.{c,h}', '.[ch]', '{.md,.test.*}', '\\.md'];

const repeat = <T>(count: number, create: () => T) => Array.from({ length: count }, create);

function generatePaths(random: Random): string[] {
  const path = () => [...repeat(pick([0, 1, 1, 2, 3], random), () => pick(DIRECTORIES, random)), pick(FILES, random)];
  return [...new Set(repeat(70, () => path().join('/')))].sort();
}

function generateGlob(random: Random): string {
  const name = pick(STEM_GLOBS, random) + pick(ENDING_GLOBS, random);
  const directories = repeat(pick([0, 1, 1, 2], random), () => pick(DIRECTORY_GLOBS, random));
  const [start, end] = [pick(['', '', '', '', '/', '!', '!/'], random), random() < 0.08 ? '/' : ''];
  return `${start}${[...directories, name].join('/')}${end}`;
}

for (const seed of [1, 3]) {
  test(`host / ripgrep / grep searches the same files as --glob, at a commit and in a working copy: seed ${seed}`, async (t) => {
    const rg = await installRipgrep();
    const random = seeded(seed);
    const paths = generatePaths(random);
    const toFiles = (some: readonly string[]) => Object.fromEntries(some.map((path) => [path, 'hay\nneedle\n']));
    using checkout = new Checkout();
    // The working copy adds three files and removes one.
    checkout.commit(toFiles([...paths.slice(3), 'src/gone.c']));
    const edits = { ...toFiles(paths.slice(0, 3)), 'src/gone.c': null };
    const working = await openWorkingFiles(t, checkout, edits);
    checkout.commit(edits);
    const contexts = [checkout.toToolContext(), working];
    let narrowing = 0;
    for (const [index, glob] of repeat(200, () => generateGlob(random)).entries()) {
      const flags = ['--no-config', '--no-ignore', '--hidden', '--line-number', '--glob', glob, '--glob', '!.git'];
      const { stdout, stderr } = spawnSync(rg, [...flags, 'needle', '.'], { cwd: checkout.dir, encoding: 'utf8' });
      assert.doesNotMatch(stderr, /error parsing/);
      const expected = [...stdout.matchAll(/^\.\/(.*):2:needle$/gm)].map(([, path]) => path).sort();
      assert.deepEqual(paths.filter(compileSearchGlob(glob)), expected, glob);
      if (expected.length > 0 && expected.length < paths.length) narrowing += 1;
      // A call starts several processes. Without a wildcard, a path may name a directory.
      if (index % 16 !== 0 || !/[*?[{!]/.test(glob)) continue;
      for (const context of contexts) {
        const result = await call('grep', { pattern: 'needle', path: glob }, context);
        const lines = expected.map((path) => `${path}:2: needle`);
        if (lines.length === 0) assert.match(result, /^Refused: No file matches/, glob);
        else assert.deepEqual(unfence(result).split('\n').sort(), lines.sort(), glob);
      }
    }
    assert.ok(narrowing > 50, `only ${narrowing} globs selected some of the files`);
  });
}
