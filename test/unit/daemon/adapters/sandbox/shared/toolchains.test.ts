import assert from 'node:assert/strict';
import { mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { findShellPrograms } from '../../../../../../daemon/adapters/sandbox/shared/shell-programs.ts';

const PROGRAMS = [
  'go/bin/go',
  'go/pkg/tool/vet',
  // A lone program among the user's other files.
  '.local/bin/gradle',
  '.local/lib/gradle-launcher.jar',
  '.nvm/v26/lib/node_modules/npm/bin/npm-cli.js',
];

test('sandbox / toolchains / finds whole toolchains in the home folder; of a lone program exposes nothing around it', async (t) => {
  const home = await realpath(await mkdtemp(join(tmpdir(), 'mindmesh-home-')));
  t.after(() => rm(home, { recursive: true }));
  for (const program of PROGRAMS) {
    await mkdir(dirname(join(home, program)), { recursive: true });
    await writeFile(join(home, program), '', { mode: 0o755 });
  }
  const node = join(home, '.nvm/v26/bin');
  await mkdir(node);
  await symlink('../lib/node_modules/npm/bin/npm-cli.js', join(node, 'npm'));
  const path = [join(home, '.local/bin'), node, join(home, 'go/bin')].join(':');
  const found = async (...hidden: string[]) => {
    const programs = await findShellPrograms({ path, home, hidden });
    return programs
      .flatMap(({ provision }) => provision?.mounts.map((mount) => [provision.bin, mount.path]) ?? [])
      .filter(([, mounted]) => mounted?.startsWith(home));
  };
  const [go, npm] = [
    [join(home, 'go/bin'), join(home, 'go')],
    [node, dirname(node)],
  ];
  assert.deepEqual(await found(), [go, npm]);
  assert.deepEqual(await found(join(home, 'go/data')), [npm], 'nothing that contains the data directory of a node');
});
