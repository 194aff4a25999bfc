import assert from 'node:assert/strict';
import { chmod, mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { test } from 'node:test';
import { findRuntimes } from '../../../../../../../daemon/adapters/sandbox/shared/runtimes.ts';

test('workspace / Python is found in version managers and PATH, without exposing a virtual environment or a home', async (t) => {
  const dir = await realpath(await mkdtemp(join(tmpdir(), 'mindmesh-runtimes-')));
  t.after(() => rm(dir, { recursive: true }));
  await chmod(dir, 0o755);
  const create = async (root: string, version: string, library = 'venv') => {
    for (const each of ['bin', `lib/python3/${library}`]) await mkdir(join(dir, root, each), { recursive: true });
    await writeFile(join(dir, root, 'bin/python3'), `#!/bin/sh\necho Python ${version}\n`, { mode: 0o755 });
    return join(dir, root, 'bin');
  };
  await create('python/.pyenv/versions/3.9.1', '3.9.1');
  await create('python/.local/share/uv/python/cpython-3.13.2', '3.13.2');
  await mkdir(join(dir, 'app/.venv/bin'), { recursive: true });
  await symlink(join(await create('opt/python3.10', '3.10.4'), 'python3'), join(dir, 'app/.venv/bin/python3'));
  const ownPath = [
    await create('tools/Python/3.12.1/x64', '3.12.1'),
    join(dir, 'app/.venv/bin'),
    await create('python-env', '3.8.1', 'site-packages'),
    await create('python/.local', '3.8.2'),
    await create('python', '3.8.3'),
  ];
  const found = await findRuntimes('python', undefined, {
    path: ownPath.join(':'),
    home: join(dir, 'python'),
    hidden: [],
  });
  assert.deepEqual(
    found
      .filter(({ program }) => program.startsWith(dir))
      .map(({ toolchain }) => relative(dir, toolchain?.mount?.path ?? '')),
    [
      'python/.local/share/uv/python/cpython-3.13.2',
      'tools/Python/3.12.1/x64',
      'opt/python3.10',
      'python/.pyenv/versions/3.9.1',
    ],
  );
});
