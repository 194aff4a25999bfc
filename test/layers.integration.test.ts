import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { test } from 'node:test';
import { describeBreach, findBreaches } from '../scripts/check/layers/find-breaches.ts';
import { findIdioms } from '../scripts/check/layers/idioms.ts';
import { readSource, type SourceFile } from '../scripts/check/layers/read-source.ts';
import { LAYER_RULES } from '../scripts/check/layers/rules.ts';

const root = resolve(import.meta.dirname, '..');
const SOURCE_FOLDERS = ['lib', 'protocols', 'roles', 'agents', 'operator', 'daemon', 'bench', 'scripts'];
const SOURCE = /\.(ts|mts|cts|tsx|js|mjs|cjs)$/;

function listSources(): string[] {
  return SOURCE_FOLDERS.filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((path) => `${folder}/${path}`),
    )
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => SOURCE.test(path) && !path.includes('/node_modules/'));
}

const read = (path: string) => readFileSync(join(root, path), 'utf8');

function readSources(): SourceFile[] {
  return listSources().map((path) => readSource(path, read(path)));
}

test('layers / imports / every file keeps to the table of who may import whom', () => {
  const breaches = findBreaches(readSources(), LAYER_RULES).map(describeBreach);
  assert.deepEqual(breaches, []);
});

test('layers / imports / the files of every folder were read', () => {
  const sources = readSources();
  assert.ok(sources.length > 0);
  for (const path of ['scripts/check/layers/rules.ts', 'protocols/ids.ts']) {
    assert.ok(
      sources.some(({ file }) => file === path),
      path,
    );
  }
});

test('layers / idioms / no file has a construct or a word that has a replacement', () => {
  const files = listSources().filter((path) => path !== 'scripts/check/layers/idioms.ts');
  assert.deepEqual(
    files.flatMap((path) => findIdioms(path, read(path))),
    [],
  );
});

test('layers / gate / a new file can import no way past the gate (T17)', () => {
  const check = (code: string) =>
    findBreaches([readSource('agents/review/new.ts', code)], LAYER_RULES).map(({ kind, what }) => `${kind} ${what}`);
  const gate = "'../context/gate/gate-forge.ts'";
  for (const code of [
    `import { bypassGate as open } from ${gate};`,
    `import * as gate from ${gate};`,
    `export { bypassGate } from ${gate};`,
    `export * from ${gate};`,
    `await import(${gate});`,
  ])
    assert.deepEqual(check(code), ['restricted bypassGate'], code);
  assert.deepEqual(check("import type { Forge, Listing } from '#roles/ports/forge/forge.ts';"), ['restricted Forge']);
  const workspace = "import { gateFiles, readRawFile } from '../context/gate/gate-workspace.ts';";
  assert.deepEqual(check(workspace), ['restricted readRawFile']);
  assert.deepEqual(check(`import { gateForge } from ${gate};`), []);
});

test('layers / gate / every restricted name is an export, and every file that may import one exists', () => {
  for (const { file, names, importers } of LAYER_RULES.restricted) {
    for (const name of names) assert.match(read(file), new RegExp(`^export \\w+ ${name}\\b`, 'm'));
    for (const path of importers) assert.ok(existsSync(join(root, path)), path);
  }
});

test('layers / folders / none has more than 45 files: split it by topic', () => {
  const crowded = [...Map.groupBy(listSources(), dirname)].filter(([, files]) => files.length > 45);
  assert.deepEqual(
    crowded.map(([folder]) => folder),
    [],
  );
});

test('layers / packages / every home is that of an installed package', () => {
  const { devDependencies } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const installed = Object.keys(devDependencies).flatMap((name) => [name, `${name.split('/')[0]}/*`]);
  assert.deepEqual(
    Object.keys(LAYER_RULES.homes).filter((name) => !installed.includes(name)),
    [],
  );
});
