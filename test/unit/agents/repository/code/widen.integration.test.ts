import assert from 'node:assert/strict';
import { test } from 'node:test';
import { widenPatches } from '../../../../../agents/repository/code/widen.ts';
import { measureFile, type PagedFile } from '../../../../../agents/repository/diff/pages.ts';
import { fitWiderFiles } from '../../../../../agents/repository/diff/wider-files.ts';
import { sumBy } from '../../../../../lib/sum.ts';
import { listSide, parseHunks, revertPatch, splitLines } from '../../../../../roles/text/diff/hunks.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { chanceOf } from '../../../../sim/whole/chance.ts';
import { Checkout } from '../../../../support/checkout.ts';

/** A function whose statements at `changed` are longer by one line. */
function writeFunction(name: string, length: number, changed: readonly number[] = []): string {
  const body = Array.from(
    { length },
    (_, index) => `  ${name}(${index});\n${changed.includes(index) ? '  added();\n' : ''}`,
  );
  return `function ${name}() {\n${body.join('')}}\n\n`;
}

const repeat = (line: string, count: number) => `${line}\n`.repeat(count);

/** Changes `OLD` to `!NEW`, which is not mechanical, in each file, and returns the widest versions by path. */
async function widen(files: Readonly<Record<string, string>>): Promise<Record<string, PagedFile | undefined>> {
  using checkout = new Checkout();
  checkout.commit(files);
  checkout.commit(
    Object.fromEntries(Object.entries(files).map(([path, text]) => [path, text.replaceAll('OLD', '!NEW')])),
  );
  const widened = await widenPatches(checkout.listChanges(), checkout.toToolContext());
  return Object.fromEntries([...widened].map(([path, versions]) => [path, versions.at(-1)]));
}

const listHeaders = (file: PagedFile | undefined) => file?.patch?.match(/^@@ .*? @@/gm);

test('general / widen / a changed function is shown whole, wherever the change is, and without its neighbours', async () => {
  const body = repeat('  step();', 50);
  const other = writeFunction('other', 8);
  const widened = await widen({
    'body.js': `${other}function pay() {\n${body}  OLD();\n${body}}\n\n${other}`,
    'signature.js': `${other}function pay(OLD) {\n${body}}\n\n${other}`,
    'callback.js': `${other}app.get('/', (request) => {\n${body}  OLD();\n});\n`,
    'last.py': `class Cart:\n  def pay(self):\n    OLD()\n${repeat('    step()', 50)}    return 1`,
    'crlf.js': `function pay() {\n${body}  OLD();\n}\n`.replaceAll('\n', '\r\n'),
  });
  assert.deepEqual(Object.fromEntries(Object.entries(widened).map(([path, file]) => [path, listHeaders(file)])), {
    'body.js': ['@@ -12,103 +12,103 @@'],
    'signature.js': ['@@ -9,55 +9,55 @@'],
    'callback.js': ['@@ -12,53 +12,53 @@'],
    'last.py': ['@@ -1,54 +1,54 @@'],
    'crlf.js': ['@@ -1,53 +1,53 @@'],
  });
  assert.ok(Object.values(widened).every((file) => file?.hasWholeFunctions));
});

test('general / widen / outside a function, only the innermost block is shown', async () => {
  const routes = repeat('  get "a"', 50);
  const widened = await widen({ 'routes.rb': `draw do\n${routes}  scope do\n    get OLD\n  end\n${routes}end\n` });
  assert.deepEqual(listHeaders(widened['routes.rb']), ['@@ -1,1 +1,1 @@', '@@ -50,7 +50,7 @@']);
});

test('general / widen / a function with an unindented multi-line string is not marked as whole', async () => {
  const rest = repeat('    step()', 60);
  const widened = await widen({
    'below.py': `def pay():\n    OLD()\n    run("""\nSELECT 1\n""")\n${rest}`,
    'below.rb': `def pay\n    OLD()\n    run <<SQL\nSELECT 1\nSQL\n${rest}end\n`,
    'above.py': `def first():\n    OLD()\ndef pay():\n    a = """\nSELECT 1\n"""\n${rest}    OLD()\n`,
    'inside.js': `function first() {\n  OLD();\n}\nfunction pay() {\n  run(\`\nOLD\n\`);\n${rest}}\n`,
  });
  assert.deepEqual(
    Object.values(widened).map((file) => file?.hasWholeFunctions),
    [false, false, false, false],
  );
});

test('general / widen / of a very long function, the signature and the lines around the change are shown', async () => {
  const write = (length: number, middle: string) =>
    `function pay(\n  user,\n) {\n${repeat('  step();', length)}${middle}${repeat('  step();', 100)}}\n`;
  const widened = await widen({
    'long.js': write(100, '  OLD();\n'),
    'nested.js': write(100, `  function inner() {\n${repeat('    step();', 40)}    OLD();\n  }\n`),
    'macro.c': `TEST(cart, pays) {\n${repeat('  step();', 40)}  OLD();\n}\n`,
    'endless.js': write(2_000, '  OLD();\n'),
  });
  const describe = (path: string) => [listHeaders(widened[path]), widened[path]?.hasWholeFunctions];
  assert.deepEqual(describe('long.js'), [['@@ -1,3 +1,3 @@', '@@ -79,51 +79,51 @@'], false]);
  assert.deepEqual(describe('nested.js'), [['@@ -1,3 +1,3 @@', '@@ -104,45 +104,45 @@'], true]);
  assert.deepEqual(describe('macro.c'), [['@@ -17,27 +17,27 @@'], false]);
  assert.deepEqual(describe('endless.js'), [['@@ -1979,51 +1979,51 @@'], false]);
});

test('general / widen / every version is the same change, with the line numbers of both sides', async () => {
  using checkout = new Checkout();
  const chance = chanceOf(1);
  const plans = Array.from({ length: 10 }, () =>
    Array.from({ length: 6 }, () => ({
      length: chance.whole(1, 200),
      at: [chance.whole(0, 60), chance.whole(0, 200)],
    })),
  );
  // Every other file loses lines instead of gaining them.
  const write = (side: number) =>
    Object.fromEntries(
      plans.map((plan, file) => [
        `${file}.js`,
        plan.map(({ length, at }, index) => writeFunction(`f${index}`, length, file % 2 === side ? at : [])).join(''),
      ]),
    );
  const [before, after] = [write(0), write(1)];
  checkout.commit(before);
  checkout.commit(after);
  const versions = [...(await widenPatches(checkout.listChanges(), checkout.toToolContext())).values()].flat();
  assert.equal(versions.length, 20);
  for (const { path, patch = '' } of versions) {
    const old = splitLines(before[path] ?? '');
    assert.deepEqual(revertPatch(patch, splitLines(after[path] ?? '')), old);
    for (const hunk of parseHunks(patch) ?? []) {
      const side = listSide(hunk, '-');
      assert.deepEqual(side, old.slice(hunk.oldStart - 1, hunk.oldStart - 1 + side.length));
    }
  }
});

test('general / widen / with little space every file gets some context before any gets all, source before tests', async () => {
  using checkout = new Checkout();
  const write = (changed: number[]) =>
    Object.fromEntries(['a.test.js', 'b.js', 'c.js'].map((path) => [path, writeFunction('calculate', 100, changed)]));
  checkout.commit(write([]));
  checkout.commit(write([50]));
  const files = checkout.listChanges();
  const versions = await widenPatches(files, checkout.toToolContext());
  const measure = (each: readonly PagedFile[]) => sumBy(each, (file) => measureFile(file, maskSecrets));
  const seen = new Set<string>();
  for (let spareBytes = 0; spareBytes < 10_000; spareBytes += 100) {
    const fitted = fitWiderFiles(files, versions, { spareBytes, redact: maskSecrets });
    assert.ok(measure(fitted) - measure(files) <= spareBytes);
    seen.add(fitted.map((file) => (versions.get(file.path)?.indexOf(file) ?? -1) + 1).join(''));
  }
  assert.deepEqual([...seen], ['000', '010', '011', '111', '121', '122']);
});

test('general / widen / a patch stays if its file is unreadable, is another version, or may hold a key', async () => {
  using checkout = new Checkout();
  const write = (changed: number[]) => writeFunction('one', 20, changed);
  const header = '// -----BEGIN PRIVATE KEY-----\n';
  const base = checkout.commit({ 'a.js': write([]), 'key.js': header + write([]) });
  checkout.commit({ 'a.js': write([12]), 'key.js': header + write([12]) });
  const files = checkout.listChanges();
  for (const over of [{ ref: base }, { git: undefined }]) {
    assert.deepEqual([...(await widenPatches(files, checkout.toToolContext(over))).values()].flat(), []);
  }
  await assert.rejects(widenPatches(files, checkout.toToolContext({ ref: 'b'.repeat(40) })), { code: 'git-failed' });
  assert.deepEqual((await widenPatches(files, checkout.toToolContext())).get('key.js'), []);
});

/** Lines before and after, and whether that is mechanical. Each line is in a long function of its own. */
const EDITS: Readonly<Record<string, readonly [readonly string[], readonly string[], boolean]>> = {
  'constant.js': [['wait(30);'], ['wait(60);'], true],
  'path.js': [["load('./a.js');"], ["load('../b/a.js');"], true],
  'format.js': [["send(a,'b');"], ['send(\n    a,\n    "b",\n  );'], true],
  'comment.js': [['// Old.'], ['// New,\n  // and longer.'], true],
  'rename.js': [['let sum = 0;', 'use(sum);'], ['let total = 0;', 'use(total);'], true],
  'repeated.js': [['get(1);', 'get(2);', 'get(3);'], ['get(ctx, 1);', 'get(ctx, 2);', 'get(ctx, 3);'], true],
  'other-name.js': [['take(min);'], ['take(max);'], false],
  'operator.js': [['a < 1;', 'b < 2;', 'c < 3;'], ['a <= 1;', 'b <= 2;', 'c <= 3;'], false],
  'disabled.js': [['check();'], ['// check();'], false],
  'mixed.js': [['wait(30, early);'], ['wait(60, late);'], false],
  'tuple.py': [['use((a,))'], ['use((a))'], false],
  'indentation.py': [['  save()'], ['save()'], false],
};

test('general / widen / a long function is not shown around a mechanical edit, but a short one is', async () => {
  using checkout = new Checkout();
  const write = (side: 0 | 1) => {
    const body = repeat('  step();', 30);
    const toFunction = (path: string, line: string) =>
      path.endsWith('.py') ? `def pay():\n${body}  ${line}\n${body}` : `function pay() {\n${body}  ${line}\n${body}}\n`;
    const files = Object.entries(EDITS).map(([path, edit]) => [
      path,
      edit[side].map((line) => toFunction(path, line)).join(''),
    ]);
    return {
      ...Object.fromEntries(files),
      'short.js': `function pay() {\n${repeat('  step();', 10)}  wait(${side});\n}\n`,
    };
  };
  checkout.commit(write(0));
  checkout.commit(write(1));
  const widened = await widenPatches(checkout.listChanges(), checkout.toToolContext());
  const findWidest = (path: string) => widened.get(path)?.at(-1);
  for (const [path, [, , isMechanical]] of Object.entries(EDITS))
    assert.equal(findWidest(path)?.hasWholeFunctions, !isMechanical, path);
  assert.deepEqual(listHeaders(findWidest('constant.js')), ['@@ -1,1 +1,1 @@', '@@ -29,7 +29,7 @@']);
  assert.ok(findWidest('short.js')?.hasWholeFunctions);
});
