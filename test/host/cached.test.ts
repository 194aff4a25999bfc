import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { after, test } from 'node:test';

const home = mkdtempSync(join(tmpdir(), 'mindmesh-cache-'));
after(() => rmSync(home, { recursive: true }));
const module = resolve(import.meta.dirname, '../../scripts/shared/cached.ts');

/** Arguments of a process that creates `result-…` in the cache with this code. */
const maker = (fill: string): string[] => [
  '--input-type=module',
  '--eval',
  `import { writeFileSync, appendFileSync } from 'node:fs';
   import { cached } from '${module}';
   const calls = '${join(home, 'calls')}';
   console.log(await cached('result', ['1'], async (folder) => { appendFileSync(calls, '.'); ${fill} }));`,
];
const options = { encoding: 'utf8', env: { ...process.env, XDG_CACHE_HOME: home } } as const;
const WHOLE = `writeFileSync(folder + '/file', 'whole');`;

test('scripts / cached / after a kill halfway, one of several concurrent callers creates the folder again', async () => {
  const killed = spawnSync(
    process.execPath,
    maker(`writeFileSync(folder + '/file', 'half'); process.kill(process.pid, 'SIGKILL');`),
    options,
  );
  assert.equal(killed.signal, 'SIGKILL');
  writeFileSync(join(home, 'calls'), '');
  const askers = [1, 2, 3].map(() =>
    spawn(process.execPath, maker(`await new Promise((done) => setTimeout(done, 300)); ${WHOLE}`), options),
  );
  const codes = await Promise.all(askers.map(async (asker) => (await once(asker, 'close'))[0]));
  assert.deepEqual(codes, [0, 0, 0]);
  const [folder = '', ...others] = readdirSync(join(home, 'mindmesh'));
  assert.deepEqual(others, []);
  assert.equal(readFileSync(join(home, 'mindmesh', folder, 'file'), 'utf8'), 'whole');
  assert.equal(readFileSync(join(home, 'calls'), 'utf8'), '.');
});

test('scripts / cached / only the newest folders of a kind are kept, and other kinds remain unchanged', () => {
  const code = `import { utimesSync } from 'node:fs';
    import { cached, keepNewest } from '${module}';
    const made = async (kind, input) => {
      const folder = await cached(kind, [String(input)], () => {});
      utimesSync(folder, input, input);
      return folder;
    };
    for (const input of [1, 2, 4, 3]) await made('often', input);
    await made('seldom', 1);
    keepNewest('often', 1);
    console.log(await made('often', 4));`;
  const { stdout, stderr } = spawnSync(process.execPath, ['--input-type=module', '--eval', code], options);
  const left = readdirSync(join(home, 'mindmesh')).filter((name) => !name.startsWith('result-'));
  assert.deepEqual(
    left.map((name) => name.split('-')[0]),
    ['often', 'seldom'],
    stderr,
  );
  assert.equal(join(home, 'mindmesh', left[0] ?? ''), stdout.trim());
});
