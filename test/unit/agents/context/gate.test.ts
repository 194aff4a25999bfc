import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toFileRules } from '../../../../agents/context/gate/file-rules.ts';
import { gateForge } from '../../../../agents/context/gate/gate-forge.ts';
import { gateFiles } from '../../../../agents/context/gate/gate-workspace.ts';
import { listChangedPaths } from '../../../../agents/context/gate/list-paths.ts';
import { loadAddedExclusions } from '../../../../agents/context/settings/added-exclusions.ts';
import { loadKeyMask } from '../../../../agents/context/task/key-mask.ts';
import { interdiff } from '../../../../agents/repository/diff/interdiff.ts';
import { CommitReader } from '../../../../daemon/adapters/git/reader/commit-reader.ts';
import { LocalDirectory } from '../../../../daemon/adapters/git/reader/local-directory.ts';
import { KEY_MASK } from '../../../../protocols/secrets/replace-secrets.ts';
import type { ChangedFile } from '../../../../roles/ports/forge/forge.ts';
import { MemoryForge } from '../../../fakes/memory-forge.ts';
import { Checkout } from '../../../support/checkout.ts';

const { signal } = new AbortController();
const at = { repository: 'acme/app', ref: 'HEAD', number: 7 };
const FILES = { '.env': 'NAME_KEY=first-value\n', 'ci/test.env': 'NAME_KEY=shown\n', 'private/a.ts': 'NAME\n' };
const PATTERNS = ['**', 'ci/test.env', '!private/**'];
const loadPaths = async () => PATTERNS;
const add = (path: string, line: string): ChangedFile => ({
  path,
  status: 'added',
  additions: 1,
  deletions: 0,
  patch: `@@ -0,0 +1 @@\n+${line}`,
});
const listChanges = async (changed: readonly ChangedFile[], files = {}) =>
  (await gateForge(new MemoryForge({ changed, files }), loadPaths).changedFiles(at, signal)).items;

test('gate / an excluded file does not exist, a key file is masked, and a named one is read (T17)', async () => {
  const forge = gateForge(new MemoryForge({ files: FILES }), loadPaths);
  const texts = Object.keys(FILES).map(async (path) => (await forge.file({ ...at, path }, signal))?.text);
  assert.deepEqual(await Promise.all(texts), [`NAME_KEY=${KEY_MASK}\n`, 'NAME_KEY=shown\n', undefined]);
  assert.deepEqual((await forge.paths(at, signal)).items, ['.env', 'ci/test.env']);
  const [excluded, moved] = await listChanges([
    add('private/a.ts', 'x'),
    { ...add('notes.txt', 'A_KEY=b'), previousPath: '.env' },
  ]);
  assert.deepEqual([excluded?.patch, moved?.patch], [undefined, `@@ -0,0 +1 @@\n+A_KEY=${KEY_MASK}`]);
});

test('gate / only the methods that the table lets pass are on the gated forge (T17)', async () => {
  const raw = Object.assign(new MemoryForge({ files: FILES }), {
    blame: async () => FILES['private/a.ts'],
    checkOutput: async () => ({ text: FILES['private/a.ts'], annotations: [] }),
  });
  const forge = gateForge(raw, loadPaths);
  assert.deepEqual(
    ['blame', 'checkOutput', 'baseLag', 'issue'].filter((name) => name in forge),
    ['issue'],
  );
  assert.deepEqual(await forge.comments(at, signal), await raw.comments());
});

test('gate / a list of changed paths has the excluded ones, and no patch (T17)', async () => {
  const forge = gateForge(new MemoryForge({ changed: [add('private/a.ts', 'x')] }), loadPaths);
  assert.deepEqual((await listChangedPaths(at, forge, signal)).items, [
    { path: 'private/a.ts', previousPath: undefined, status: 'added' },
  ]);
});

test('gate / the files of a workspace obey the rules, also once they are rewritten (T17)', async () => {
  const files = Object.entries(FILES).map(([path, text]) => ({
    path,
    hash: '',
    executable: false,
    read: async () => text,
  }));
  const readAll = (written?: ReadonlyMap<string, string | null>) =>
    Promise.all(Object.keys(FILES).map(gateFiles(files, toFileRules(PATTERNS), written)));
  assert.deepEqual(await readAll(), [`NAME_KEY=${KEY_MASK}\n`, 'NAME_KEY=shown\n', undefined]);
  const written = new Map(Object.entries({ '.env': 'PASSWORD=hunter2\n', 'ci/test.env': null, 'private/a.ts': 'x' }));
  assert.deepEqual(await readAll(written), [`PASSWORD=${KEY_MASK}\n`, undefined, undefined]);
});

test('gate / a search cannot guess a value (T17)', async () => {
  using checkout = new Checkout();
  checkout.commit(FILES);
  const git = checkout.toToolContext({ reviewedPaths: loadPaths }).git ?? assert.fail();
  const search = async (pattern: string) =>
    (await git.grep({ ...at, pattern, syntax: 'fixed' }, signal)).items.map(({ text }) => text);
  assert.deepEqual(await search('NAME'), [`NAME_KEY=${KEY_MASK}`, 'NAME_KEY=shown']);
  assert.deepEqual(await search('NAME_KEY=f'), []);
});

test('gate / the whole file decides whether a patch is part of a Secret (T17)', async () => {
  const patch = '@@ -3 +3 @@\n-  a: one\n+  a: two';
  const changed = ['secret', 'map'].map((name) => ({
    ...add(`k8s/a${name}.yaml`, ''),
    status: 'modified' as const,
    patch,
  }));
  const files = {
    'k8s/asecret.yaml': 'kind: Secret\ndata:\n  a: two\n',
    'k8s/amap.yaml': 'kind: ConfigMap\ndata:\n  a: two\n',
  };
  assert.deepEqual(
    (await listChanges(changed, files)).map((file) => file.patch),
    [patch.replace(/one|two/g, KEY_MASK), patch],
  );
});

test('gate / a new value of a key is a change to review, although its masked patch is the same', async () => {
  const [before, now] = [await listChanges([add('.env', 'A=one')]), await listChanges([add('.env', 'A=two')])];
  assert.equal((await interdiff({ before, now, pushed: [] }, async () => [])).length, 1);
  assert.deepEqual(await interdiff({ before, now: before, pushed: [] }, async () => []), []);
});

test('gate / the exclusions of a head count only if its change edits the settings (T17)', async () => {
  const files = { '.mindmesh.yaml': 'reviews: { paths: ["!known", "!new"] }\n' };
  const load = (path: string) =>
    loadAddedExclusions({ number: 7, head: 'abc' }, ['!known'], {
      ...at,
      forge: new MemoryForge({ files, changed: [add(path, '')] }),
      signal,
    });
  assert.deepEqual([await load('.mindmesh.yaml'), await load('new')], [['!new'], []]);
});

test('gate / the values of key files are masked in a log (T17)', async () => {
  const mask = await loadKeyMask(at, PATTERNS, { forge: new MemoryForge({ files: FILES }) }, signal);
  assert.equal(mask('got first-value, NAME_KEY=shown'), `got ${KEY_MASK}, NAME_KEY=shown`);
});

test('gate / a value that readable source contains stays in a log, and one of an excluded file does not (T17)', async () => {
  const files = {
    '.env': 'DB_PASSWORD=password\nADMIN_PASSWORD=sunshine\n',
    'login.js': 'check_password_hash();\n',
    'private/a.ts': 'sunshine\n',
  };
  using checkout = new Checkout();
  checkout.commit(files);
  const parts = {
    forge: new MemoryForge({ files }),
    git: new CommitReader(new LocalDirectory({ gitDir: checkout.gitDir })),
  };
  const mask = await loadKeyMask(at, PATTERNS, parts, signal);
  assert.equal(mask('check_password_hash(sunshine)'), `check_password_hash(${KEY_MASK})`);
});
