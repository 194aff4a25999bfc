import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { parse } from 'yaml';
import {
  createFolder,
  type FileChange,
  upgradeFolder,
} from '../../../../../../../daemon/commands/cli/commands/org/folder.ts';
import { SHIPPED_LAYOUT } from '../../../../../../../daemon/commands/cli/commands/org/layout.ts';
import { hasCode } from '../../../../../../../protocols/errors.ts';

let dir = '';
before(async () => {
  dir = await mkdtemp(join(tmpdir(), 'mindmesh-folder-'));
});
after(() => rm(dir, { recursive: true }));

const FILE = 'agent.example.yaml';

async function folderNamed(name: string): Promise<string> {
  const folder = join(dir, name);
  await createFolder(folder, 'acme');
  return folder;
}

/** Each edit replaces one text by another. Undefined deletes the file. */
type Edit = readonly [from: string | RegExp, to: string] | undefined;

async function edit(path: string, change: Edit): Promise<void> {
  if (change === undefined) await rm(path);
  else await writeFile(path, (await readFile(path, 'utf8')).replace(...change));
}

/** What the template said before, what the organisation changed since, and what then becomes of the file. */
const CASES: Readonly<Record<string, readonly [before: Edit, own: Edit | 'none', FileChange, RegExp | undefined]>> = {
  'a file without changes': [
    ['dataDir: data', 'dataDir: old'],
    ['dataDir: data', 'dataDir: old'],
    'updated',
    /dataDir: data/,
  ],
  'changes in other lines': [
    ['# github:', '# hub:'],
    ['dataDir: data', 'dataDir: /var'],
    'merged',
    /dataDir: \/var.*# github:/s,
  ],
  'changes in the same line': [
    ['dataDir: data', 'dataDir: old'],
    ['dataDir: data', 'dataDir: /var'],
    'conflict',
    /<<<<<<< yours.*\/var.*=======.*data.*>>>>>>> template now/s,
  ],
  'a deleted file': [['dataDir: data', 'dataDir: old'], undefined, 'left', undefined],
  'a new file that is there already': [undefined, 'none', 'updated', /dataDir: data/],
};

for (const [i, [what, [older, own, change, expected]]] of Object.entries(CASES).entries()) {
  test(`cli / org upgrade / ${what}: ${change}`, async () => {
    const folder = await folderNamed(String(i));
    await edit(join(folder, '.mindmesh/template', FILE), older);
    if (own !== 'none') await edit(join(folder, FILE), own);
    const { files } = await upgradeFolder(folder);
    assert.deepEqual(files, [{ file: FILE, change }]);
    const text = await readFile(join(folder, FILE), 'utf8').catch(() => undefined);
    if (expected === undefined) assert.equal(text, undefined);
    else assert.match(text ?? '', expected);
    // A second call has nothing left to do, also after a conflict.
    assert.deepEqual((await upgradeFolder(folder)).files, []);
  });
}

test('cli / org upgrade / a file that the template no longer has goes, unless it was changed', async () => {
  const folder = await folderNamed('removed');
  for (const name of ['gone.yaml', 'kept.yaml']) {
    for (const place of ['.mindmesh/template', '.']) await writeFile(join(folder, place, name), 'old: 1\n');
  }
  await writeFile(join(folder, 'kept.yaml'), 'old: 2\n');
  const { files } = await upgradeFolder(folder);
  assert.deepEqual(files, [
    { file: 'gone.yaml', change: 'removed' },
    { file: 'kept.yaml', change: 'left' },
  ]);
  await assert.rejects(readFile(join(folder, 'gone.yaml')));
  assert.equal(await readFile(join(folder, 'kept.yaml'), 'utf8'), 'old: 2\n');
});

test('cli / org folder / is made once, completed after an interruption, and known by its name', async () => {
  const folder = await folderNamed('again');
  assert.match(await readFile(join(folder, '.gitignore'), 'utf8'), /^\/keys\/$/m);
  await rm(join(folder, '.mindmesh/template.json'));
  await rm(join(folder, 'orgs.yaml'));
  await writeFile(join(folder, FILE), 'mine: 1\n');
  await createFolder(folder, 'acme');
  assert.match(await readFile(join(folder, 'orgs.yaml'), 'utf8'), /that acme works with/);
  assert.equal(await readFile(join(folder, FILE), 'utf8'), 'mine: 1\n');
  // It is complete now: a deleted file stays deleted.
  await rm(join(folder, 'orgs.yaml'));
  await createFolder(folder, 'acme');
  await assert.rejects(readFile(join(folder, 'orgs.yaml')));
  await assert.rejects(upgradeFolder(dir), (error) => hasCode(error, 'not-found'));
});

test('cli / org upgrade / a folder that records no layout keeps that of deploy/, and takes another by a merge', async () => {
  const folder = await folderNamed('layout');
  await upgradeFolder(folder, SHIPPED_LAYOUT);
  await writeFile(join(folder, '.mindmesh/template.json'), '{"org":"acme","version":1}');
  assert.deepEqual((await upgradeFolder(folder)).files, []);
  const production = join(folder, 'kubernetes/production/kustomization.yaml');
  await edit(production, [/$/, 'replicas: [{ name: triage-general, count: 2 }]\n']);
  await upgradeFolder(folder, { ...SHIPPED_LAYOUT, volumes: true });
  const { components, replicas } = parse(await readFile(production, 'utf8'));
  assert.deepEqual([components, replicas.length], [['../shipped/production', '../volumes'], 1]);
  assert.deepEqual((await upgradeFolder(folder)).files, []);
});

test('cli / org upgrade / only a new folder gives staging its own cluster name', async () => {
  const folder = await folderNamed('staging');
  const file = join(folder, 'kubernetes/staging/kustomization.yaml');
  const isNamed = async () => parse(await readFile(file, 'utf8')).components.includes('./cluster');
  await upgradeFolder(folder, SHIPPED_LAYOUT);
  assert.equal(await isNamed(), true);
  // As an older version wrote it.
  await edit(file, [/, \.\/cluster/, '']);
  for (const root of ['', '.mindmesh/template'])
    await rm(join(folder, root, 'kubernetes/staging/cluster'), { recursive: true });
  await upgradeFolder(folder, { ...SHIPPED_LAYOUT, volumes: true });
  assert.equal(await isNamed(), false);
});

test('cli / org upgrade / line ends of Windows are no change, and stay', async () => {
  for (const [change, own] of [
    ['updated', '# github:'],
    ['merged', '# ours:'],
  ] as const) {
    const folder = await folderNamed(`crlf-${change}`);
    const current = await readFile(join(folder, FILE), 'utf8');
    const toWindows = (text: string) => text.replaceAll('\n', '\r\n');
    const older = current.replace('dataDir: data', 'dataDir: old');
    await writeFile(join(folder, FILE), `\uFEFF${toWindows(older.replace('# github:', own))}`);
    // Git converts the copy of the template too.
    await writeFile(join(folder, '.mindmesh/template', FILE), change === 'merged' ? older : toWindows(older));
    await edit(join(folder, '.mindmesh/template/.gitignore'), [/\n/g, '\r\n']);
    assert.deepEqual((await upgradeFolder(folder)).files, [{ file: FILE, change }]);
    assert.equal(await readFile(join(folder, FILE), 'utf8'), toWindows(current.replace('# github:', own)));
  }
});
