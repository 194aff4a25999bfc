import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { type TestContext, test } from 'node:test';

const SCRIPT = resolve(import.meta.dirname, '../../../scripts/unless-green.ts');

/** A repository whose script counts its own runs, and fails if it finds a file `broken`. */
function repository(t: TestContext, script?: string) {
  const dir = mkdtempSync(join(tmpdir(), 'unless-green-'));
  t.after(() => rmSync(dir, { recursive: true }));
  const runs = join(dir, 'cache/runs');
  mkdirSync(join(dir, 'cache'));
  mkdirSync(join(dir, 'docs'));
  mkdirSync(join(dir, 'test/real'), { recursive: true });
  const count = `echo run >> ${runs} && test ! -e broken`;
  writeFileSync(join(dir, 'package.json'), JSON.stringify({ scripts: { 'test:real': script ?? count } }));
  writeFileSync(join(dir, '.gitignore'), 'cache\n');
  execFileSync('git', ['init', '-q', dir]);
  const write = (file: string, text = 'text') => writeFileSync(join(dir, file), text);
  const run = () => {
    const env = { ...process.env, XDG_CACHE_HOME: join(dir, 'cache') };
    const { status } = spawnSync(process.execPath, [SCRIPT, 'test:real'], { cwd: dir, env });
    return [status, readFileSync(runs, 'utf8').split('\n').length - 1];
  };
  return { write, run };
}

test('scripts / unless green / a suite runs again only after a file that it reads has changed', (t) => {
  const { write, run } = repository(t);
  assert.deepEqual(run(), [0, 1]);
  write('docs/page.md');
  assert.deepEqual(run(), [0, 1]);
  write('source.ts');
  assert.deepEqual(run(), [0, 2]);
});

test('scripts / unless green / a suite that failed runs again', (t) => {
  const { write, run } = repository(t);
  write('broken');
  assert.deepEqual(run(), [1, 1]);
  assert.deepEqual(run(), [1, 2]);
});

for (const [fault, code] of Object.entries({
  'a failed test': "test('b', () => { throw new Error('on purpose'); });",
  'a failed hook': "after(() => { throw new Error('on purpose'); });",
  'an exit code': "process.on('exit', () => { process.exitCode = 3; });",
})) {
  test(`scripts / unless green / after ${fault}, only that file runs again until a source changes`, (t) => {
    const { write, run } = repository(t, `${process.execPath} ${resolve(SCRIPT, '../run-tests.ts')}`);
    const counts = `import { appendFileSync } from 'node:fs'; import { after, test } from 'node:test';
      test('a', () => appendFileSync('cache/runs', 'run\\n'));`;
    write('test/real/a.test.ts', counts);
    write('test/real/b.test.ts', `${counts}\n${code}`);
    assert.deepEqual(run(), [1, 2]);
    assert.deepEqual(run(), [1, 3]);
    write('test/real/b.test.ts', counts);
    assert.deepEqual(run(), [0, 4]);
    write('source.ts');
    assert.deepEqual(run(), [0, 6]);
  });
}
