import assert from 'node:assert/strict';
import { chmod, mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { findRuntimes } from '../../../../../../daemon/adapters/sandbox/shared/runtimes.ts';

test('sandbox / runtimes / lists what version managers installed, and never mounts the surroundings of a program', async (t) => {
  const home = await realpath(await mkdtemp(join(tmpdir(), 'mindmesh-home-')));
  t.after(() => rm(home, { recursive: true }));
  await chmod(home, 0o755);
  const write = async (path: string, text = '') => {
    await mkdir(dirname(join(home, path)), { recursive: true });
    await writeFile(join(home, path), text, { mode: 0o755 });
  };
  const [old, recent] = ['.pyenv/versions/3.9.1', '.local/share/mise/installs/python/3.12.4'];
  const versions = { standard: '3.11.0', [old]: '3.9.1', [recent]: '3.12.4', '.local': '3.13.0' };
  for (const [root, version] of Object.entries(versions))
    await write(`${root}/bin/python3`, `#!/bin/sh\necho Python ${version}\n`);
  for (const root of [old, recent]) await write(`${root}/lib/python3/venv/__init__.py`);
  // An alias, and a link to a lone program among the user's other files.
  await symlink(join(home, old), join(home, '.pyenv/versions/3.9'));
  await symlink(join(home, '.local'), join(home, '.pyenv/versions/own'));
  const find = async (...hidden: string[]) =>
    (await findRuntimes('python', join(home, 'standard/bin/python3'), { path: '', home, hidden }))
      .filter(({ program }) => program.startsWith(home))
      .map(({ version, isDefault, toolchain }) => [version, isDefault, toolchain?.mount?.path]);
  const expected = [
    ['3.11.0', true, undefined],
    ['3.12.4', false, join(home, recent)],
    ['3.9.1', false, join(home, old)],
  ];
  assert.deepEqual(await find(), expected);
  assert.deepEqual(await find(join(home, old, 'data')), expected.slice(0, 2), 'none that contains a hidden directory');
});
