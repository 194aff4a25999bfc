import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';

const ROOT = resolve(import.meta.dirname, '../../..');

test('docs / testing / the tests that it shows pass', (t) => {
  const page = readFileSync(join(ROOT, 'docs/testing.md'), 'utf8');
  const examples = [...page.matchAll(/^```ts\n([\s\S]*?)^```$/gm)].map(([, code = '']) => code);
  assert.ok(examples.length > 0);
  const dir = mkdtempSync(join(tmpdir(), 'mm-docs-'));
  t.after(() => rmSync(dir, { recursive: true }));
  // They are written for a folder below test/.
  const place = pathToFileURL(join(ROOT, 'test/sim/')).href;
  const files = examples.map((code, i) => {
    const file = join(dir, `example-${i}.test.mts`);
    writeFileSync(
      file,
      code.replaceAll(/from '(\.\.?\/[^']+)'/g, (_, path) => `from '${new URL(path, place)}'`),
    );
    return file;
  });
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const { status, stdout } = spawnSync(process.execPath, ['--test', ...files], { env, encoding: 'utf8' });
  assert.equal(status, 0, stdout);
  assert.match(stdout, new RegExp(`pass ${page.match(/^test\(/gm)?.length}\n`));
});
