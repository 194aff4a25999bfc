import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listNamingPatterns } from '../../../../../agents/context/task/named-paths.ts';
import { fetchChangedFiles, findSkipReason } from '../../../../../agents/repository/diff/changed-files.ts';
import { loadGenerals } from '../../../../../daemon/adapters/templates/generals.ts';
import { readRepositorySettings } from '../../../../../protocols/repositories/read-repository-settings.ts';
import type { ChangedFile } from '../../../../../roles/ports/forge/forge.ts';
import type { PatternLists } from '../../../../../roles/text/diff/naming.ts';
import { createReadingContext } from '../../../../fakes/reading-context.ts';

const { manifests } = await loadGenerals();
const OWN = 'public/vendor/ours/a.js';
const toFile = (path: string): ChangedFile => ({
  path,
  status: 'modified',
  additions: 1,
  deletions: 0,
  patch: '@@ -0,0 +1 @@\n+a',
});

async function listRead(paths: readonly string[], lists: PatternLists, files: Record<string, string> = {}) {
  const context = createReadingContext({ files, changed: paths.map(toFile) }, { namingPatterns: async () => lists });
  const { items } = await fetchChangedFiles(context, context.forge);
  return { read: items.filter((file) => !findSkipReason(file)).map(({ path }) => path), asked: context.raw.asked };
}

const SKIPPED = [
  OWN,
  'public/vendor/ours/b.min.js',
  'public/vendor/theirs/a.js',
  'package-lock.json',
  'pnpm-lock.yaml',
  'src/yarn.lock',
  'go.sum',
  'node_modules/a/package-lock.json',
  'dist/a.js',
  'api/schema.pb.go',
  '.sqlx/query-0a.json',
];
const PATTERNS: readonly (readonly [string[], string[]])[] = [
  [['**', '*', '*.*', '[a-z]*', 'src/**', 'public/', 'api', '*.{js,json,yaml,go}', 'a.js', '!docs'], []],
  [['public/vendor/ours/**'], [OWN]],
  [['vendor', '!theirs'], [OWN]],
  [['public/vendor/ours/*.min.js'], ['public/vendor/ours/b.min.js']],
  [['**', 'package-lock.json'], ['package-lock.json']],
  [['{*.json,package*.json}'], ['package-lock.json']],
  [
    ['*.lock', 'go.{mod,sum}'],
    ['src/yarn.lock', 'go.sum'],
  ],
  [['dist/', '*.pb.go', '.sqlx'], SKIPPED.slice(-3)],
];
for (const [patterns, expected] of PATTERNS) {
  test(`named paths / ${patterns.join(' ')} names ${expected.join(' ') || 'nothing'}`, async () => {
    assert.deepEqual((await listRead(SKIPPED, [patterns])).read, expected);
  });
}

const ATTRIBUTES: readonly (readonly [string, string[]])[] = [
  ['public/vendor/ours/** -linguist-vendored', [OWN]],
  ['\uFEFF"public/vendor/ours/*"\ttext linguist-vendored=false \r\n', [OWN]],
  ['* linguist-vendored\n/public/vendor/ours/ -linguist-vendored', [OWN]],
  ['public/** -linguist-vendored\n**/theirs/** linguist-vendored', [OWN]],
  ['*.lock -linguist-generated\ndist/** -linguist-vendored', ['src/yarn.lock', 'dist/a.js']],
  ['go.sum -linguist-generated\ngo.sum !linguist-generated', []],
  ['# * -linguist-generated\n* linguist-generated=true -diff', []],
];
for (const [text, expected] of ATTRIBUTES) {
  test(`named paths / .gitattributes ${JSON.stringify(text)}`, async () => {
    const { read } = await listRead([...SKIPPED, 'a.ts'], [], { '.gitattributes': text });
    assert.deepEqual(read, [...expected, 'a.ts']);
  });
}

test('named paths / the nearest .gitattributes decides, and only a skipped file costs requests', async () => {
  const files = {
    '.gitattributes': '* linguist-vendored',
    'public/.gitattributes': 'vendor/ours/* -linguist-vendored',
  };
  const asked = ['changedFiles', 'paths', 'file .gitattributes', 'file public/.gitattributes', 'pullRequest'];
  assert.deepEqual(await listRead(SKIPPED, [], files), { read: [OWN], asked });
  assert.deepEqual((await listRead(['a.ts'], [], files)).asked, ['changedFiles']);
});

test('named paths / built-in generals read what the settings name for them, and no more', async () => {
  const { settings } = readRepositorySettings(
    'reviews: { paths: ["**", go.sum], instructions: [{ paths: yarn.lock, text: Check hosts. }], specialists: [{ general: security, paths: dist }] }',
    '.mindmesh.yaml',
  );
  for (const manifest of manifests.values()) {
    const { read } = await listRead(SKIPPED, listNamingPatterns(settings, manifest));
    assert.deepEqual(read, ['src/yarn.lock', 'go.sum', ...(manifest.name === 'security-general' ? ['dist/a.js'] : [])]);
  }
});

test('named paths / a file that is moved out of an excluded path stays named, and an excluded one is not read', async () => {
  const changed = [{ ...toFile(OWN), previousPath: 'secret/a.js' }, toFile('secret/vendor/a.js')];
  const over = { namingPatterns: async () => [['vendor']], reviewedPaths: async () => ['!secret'] };
  const context = createReadingContext({ changed }, over);
  const { items } = await fetchChangedFiles(context, context.forge);
  assert.deepEqual(
    items.map(({ path, isNamed }) => [path, isNamed]),
    [[OWN, true]],
  );
});
