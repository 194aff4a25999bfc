import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, globSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import type { Plugin } from 'rolldown';
import { bundle } from '../../../scripts/build/bundle/bundle.ts';
import { AS_WINDOWS } from '../../support/as-windows.ts';

const root = resolve(import.meta.dirname, '../../..');
const scratch = mkdtempSync(join(tmpdir(), 'mindmesh-bundle-'));
const outdir = join(scratch, 'moved');
after(() => rmSync(scratch, { recursive: true, force: true }));

before(async () => {
  await bundle({ root, entry: join(root, 'test/fixtures/bundle/main.ts'), outdir: join(scratch, 'dist') });
  // Somewhere else than it was built, so that no path of the build machine can serve.
  cpSync(join(scratch, 'dist'), outdir, { recursive: true });
  rmSync(join(scratch, 'dist'), { recursive: true });
});

function start(use: string, { home = scratch, args = [] as string[] } = {}): unknown {
  const env = { PATH: process.env.PATH, HOME: home };
  return JSON.parse(execFileSync(join(outdir, 'mindmesh.js'), [use, ...args], { cwd: scratch, encoding: 'utf8', env }));
}

const isOfLibrary = (id: string): boolean => id.startsWith(join(root, 'node_modules'));

const cases = [
  { use: 'store', came: 'b' },
  { use: 'mesh', came: true },
  { use: 'kubernetes', came: 'cluster-unavailable' },
  { use: 'http', came: { status: [200, 400], paths: ['/x'] } },
  {
    use: 'rest',
    came: { openai: 'function', handlebars: '1', yaml: { a: 1 }, metrics: true },
  },
  { use: 'own-files', came: { name: 'mindmesh', templates: true, self: true, main: false } },
];

for (const { use, came } of cases) {
  test(`scripts / bundle / without node_modules ${use} works`, () => {
    assert.deepEqual(start(use), { main: true, came });
  });
}

test('scripts / bundle / it holds no node_modules, and an addon for each common platform', () => {
  const files = readdirSync(outdir, { recursive: true, encoding: 'utf8' });
  assert.deepEqual(
    files.filter((path) => path.includes('node_modules')),
    [],
  );
  for (const platform of ['linux-x64', 'linux-arm64', 'darwin-x64+arm64', 'win32-x64']) {
    assert.ok(
      files.some((path) => path.startsWith(join('app/prebuilds', platform)) && path.endsWith('.node')),
      platform,
    );
  }
});

test('scripts / bundle / the entry is small: libraries lie in chunks of their own', () => {
  assert.ok(statSync(join(outdir, 'app/main.js')).size < 50_000);
});

test('scripts / bundle / no file of a library is changed or replaced', async () => {
  const published: string[] = [];
  const changed: string[] = [];
  const watcher: Plugin = {
    name: 'watcher',
    transform: {
      order: 'post',
      handler(code, id) {
        if (isOfLibrary(id)) (code === readFileSync(id, 'utf8') ? published : changed).push(id);
      },
    },
    // An alias would replace a file without touching it.
    moduleParsed({ id, importedIds, dynamicallyImportedIds }) {
      if (!isOfLibrary(id)) return;
      const imported = [...importedIds, ...dynamicallyImportedIds];
      changed.push(...imported.filter((other) => !isOfLibrary(other) && !isBuiltin(other)));
    },
  };
  const entry = join(root, 'daemon/main.ts');
  const threads = ['daemon/node/reader-thread.ts'];
  await bundle({ root, entry, threads, outdir: join(scratch, 'daemon'), plugins: [watcher] });
  assert.deepEqual(changed, []);
  for (const file of ['classic-level/binding.js', 'fastify/lib/server.js', 'light-my-request/index.js']) {
    assert.ok(published.includes(join(root, 'node_modules', file)), file);
  }
});

test('scripts / bundle / a package that cannot be resolved fails the build', async () => {
  const entry = join(scratch, 'bad.ts');
  writeFileSync(entry, "import 'no-such-package';\n");
  await assert.rejects(bundle({ root, entry, outdir: join(scratch, 'bad') }), /no-such-package/);
});

test('scripts / bundle / text that the loader would misread fails the build', async () => {
  const entry = join(scratch, 'raw.ts');
  writeFileSync(entry, 'console.log(String.raw`\\d → x`);\n');
  await assert.rejects(bundle({ root, entry, outdir: join(scratch, 'raw') }), /not ASCII: → x/);
});

test('scripts / bundle / a start keeps its compiled code, which the next one uses as it is', () => {
  const home = mkdtempSync(join(scratch, 'home-'));
  const kept = () => globSync(join(home, '.cache/mindmesh/code/*/*')).map((file) => statSync(file).ino);
  const first = start('rest', { home });
  const before = kept();
  assert.equal(before.length, 1);
  assert.deepEqual(start('rest', { home }), first);
  assert.deepEqual(kept(), before);
});

test('scripts / bundle / a custom module is imported, also by code from the cache', () => {
  const file = join(scratch, 'general.mjs');
  writeFileSync(file, 'export const customizePrompt = await Promise.resolve(String);\n');
  for (const _ of ['compiled', 'cached']) {
    assert.deepEqual(start('own-module', { args: [file] }), { main: true, came: ['customizePrompt'] });
  }
});

test('scripts / bundle / on Windows, it only prints a line that names WSL', () => {
  const { status, stderr } = spawnSync(process.execPath, [join(outdir, 'mindmesh.js')], { env: AS_WINDOWS });
  assert.equal(status, 1);
  assert.match(String(stderr), /^.*WSL.*\n$/);
});
