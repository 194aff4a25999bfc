import assert from 'node:assert/strict';
import { test } from 'node:test';
import { widenPatches } from '../../../../../roles/general/code/widen.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import { Checkout } from '../../../../support/checkout.ts';

/** A function whose statements at `changed` are longer by one line. */
function writeFunction(name: string, length: number, changed: readonly number[] = []): string {
  const body = Array.from(
    { length },
    (_, index) => `  ${name}(${index});\n${changed.includes(index) ? '  added();\n' : ''}`,
  );
  return `function ${name}() {\n${body.join('')}}\n\n`;
}

const measure = (files: readonly ChangedFile[]) => files.reduce((sum, { patch = '' }) => sum + patch.length, 0);

test('general / widen / hunks reach the start of their function and a near end, and git applies them in place', async () => {
  using checkout = new Checkout();
  const write = (isNew: boolean) => {
    const at = (...indexes: number[]) => (isNew ? indexes : []);
    const text = writeFunction('one', 9) + writeFunction('two', 30, at(10, 22)) + writeFunction('long', 90, at(50));
    const last = `${writeFunction('last', 20, at(14)).trimEnd()}`;
    return { 'a.js': text + last, 'crlf.js': writeFunction('one', 20, at(12)).replaceAll('\n', '\r\n') };
  };
  checkout.commit(write(false));
  checkout.commit(write(true));
  const widened = await widenPatches(checkout.listChanges(), checkout.toToolContext());
  assert.deepEqual(widened[0]?.patch?.match(/^@@ .* @@/gm), [
    '@@ -13,32 +13,34 @@',
    '@@ -95,6 +97,7 @@',
    '@@ -139,21 +142,22 @@',
  ]);
  assert.match(widened[1]?.patch ?? '', /^@@ -1,22 \+1,23 @@\n function one\(\) \{\r\n/);
  const diff = widened.map(({ path, patch }) => `--- a/${path}\n+++ b/${path}\n${patch}\n`).join('');
  checkout.git(['apply', '--reverse', '--index', '--whitespace=nowarn'], diff);
  assert.equal(checkout.git(['diff', '--cached', 'HEAD~']), '');
});

test('general / widen / a large change grows by a third at most, source before tests', async () => {
  using checkout = new Checkout();
  const paths = ['a.test.js', ...Array.from({ length: 60 }, (_, index) => `src/${index}.js`)];
  const write = (changed: number[]) =>
    Object.fromEntries(paths.map((path) => [path, writeFunction('calculate', 60, changed)]));
  checkout.commit(write([]));
  checkout.commit(write([25]));
  const files = checkout.listChanges();
  const widened = await widenPatches(files, checkout.toToolContext());
  assert.ok(measure(widened) > measure(files) * 1.2 && measure(widened) < measure(files) * 1.34);
  assert.equal(widened[0], files[0]);
  assert.notEqual(widened[1], files[1]);
});

test('general / widen / a patch stays if its file is unreadable, is another version, or may hold a key', async () => {
  using checkout = new Checkout();
  const write = (changed: number[]) => writeFunction('one', 20, changed);
  const header = '// -----BEGIN PRIVATE KEY-----\n';
  const base = checkout.commit({ 'a.js': write([]), 'key.js': header + write([]) });
  checkout.commit({ 'a.js': write([12]), 'key.js': header + write([12]) });
  const files = checkout.listChanges();
  for (const over of [{ ref: 'b'.repeat(40) }, { ref: base }, { git: undefined }]) {
    assert.deepEqual(await widenPatches(files, checkout.toToolContext(over)), files);
  }
  assert.equal((await widenPatches(files, checkout.toToolContext()))[1], files[1]);
});
