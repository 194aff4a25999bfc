import assert from 'node:assert/strict';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { test } from 'node:test';
import { describeBreach, findBreaches } from '../scripts/check/layers/find-breaches.ts';
import { findUngatedReads } from '../scripts/check/layers/gate.ts';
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

test('layers / gate / no file reads a repository past the gate (T17)', () => {
  assert.deepEqual(
    listSources().flatMap((path) => findUngatedReads(path, read(path))),
    [],
  );
});

test('layers / gate / a new way to read a repository is reported (T17)', () => {
  const count = (file: string, code: string) => findUngatedReads(file, code).length;
  for (const code of ['forge.file(at)', 'git?.readFiles(at)', 'forge.checkOutput?.(at)', 'createFileReader(parts)'])
    assert.equal(count('agents/summarise/prompt.ts', code), 1, code);
  const listed = 'agents/services/request.ts';
  assert.equal(count(listed, 'toolContext.forge.file(at)'), 0);
  for (const code of ['step.parts.forge?.file(at)', 'bypassGate(forge)']) assert.equal(count(listed, code), 1, code);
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
