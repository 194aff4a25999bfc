import assert from 'node:assert/strict';
import {
  chmodSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  truncateSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { cacheFile, readCache, writeCache } from '../../../scripts/build/bundle/code-cache.ts';

const COMPILED = new Map([
  ['main.js', Buffer.from('one')],
  ['empty.js', Buffer.alloc(0)],
  ['node.js', Buffer.from('three')],
]);

function home(t: TestContext): string {
  const dir = mkdtempSync(join(tmpdir(), 'mindmesh-code-'));
  t.after(() => rmSync(dir, { recursive: true }));
  return dir;
}

function written(t: TestContext): string {
  const file = join(home(t), 'code/build/run');
  writeCache(file, () => COMPILED);
  return file;
}

test('scripts / code cache / what was written is read', (t) => {
  assert.deepEqual(readCache(written(t)), COMPILED);
});

for (const [id, spoil] of Object.entries<(file: string) => void>({
  'is missing': (file) => rmSync(file),
  'is empty': (file) => truncateSync(file),
  'lacks its end': (file) => truncateSync(file, 54),
  'holds something else': (file) => writeFileSync(file, 'something else'),
  'everybody may write': (file) => chmodSync(file, 0o666),
})) {
  test(`scripts / code cache / a file that ${id} is not used`, (t) => {
    const file = written(t);
    spoil(file);
    assert.equal(readCache(file).size, 0);
  });
}

test('scripts / code cache / nothing is compiled for a folder that cannot be made', (t) => {
  const file = join(written(t), 'below-a-file/run');
  let isCompiled = false;
  writeCache(file, () => {
    isCompiled = true;
    return COMPILED;
  });
  assert.equal(isCompiled, false);
});

test('scripts / code cache / the four newest builds are kept', (t) => {
  const dir = home(t);
  for (const age of [1, 2, 3, 4, 5]) {
    mkdirSync(join(dir, `age-${age}`));
    utimesSync(join(dir, `age-${age}`), 1_000 - age, 1_000 - age);
  }
  writeCache(join(dir, 'new/run'), () => COMPILED);
  assert.deepEqual(readdirSync(dir).sort(), ['age-1', 'age-2', 'age-3', 'new']);
});

test('scripts / code cache / only a folder of this user is used, and none if Node is told so', (t) => {
  const [own, open] = [home(t), home(t)];
  chmodSync(open, 0o777);
  const folderFor = (env: NodeJS.ProcessEnv) => {
    const file = cacheFile('build', 'run', env);
    return file && dirname(dirname(file));
  };
  assert.equal(folderFor({ HOME: own }), join(own, '.cache/mindmesh/code'));
  assert.equal(folderFor({ XDG_CACHE_HOME: own, HOME: '/' }), join(own, 'mindmesh/code'));
  assert.equal(folderFor({ HOME: open }), undefined);
  assert.equal(folderFor({ HOME: join(own, 'missing') }), undefined);
  assert.equal(folderFor({ HOME: own, NODE_DISABLE_COMPILE_CACHE: '1' }), undefined);
});
