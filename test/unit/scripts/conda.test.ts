import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

test('scripts / conda / without micromamba and conda it fails, and names the package and what to install', () => {
  using empty = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-conda-'));
  const script = `import { condaPrograms } from '${import.meta.resolve('../../../scripts/rigs/conda.ts')}';
    await condaPrograms('etcd', { etcd: '3.4.16' }).catch(({ message }) => console.log(message));`;
  const env = { PATH: empty.path, XDG_CACHE_HOME: empty.path };
  const { stdout } = spawnSync(process.execPath, ['--input-type=module', '--eval', script], { env, encoding: 'utf8' });
  assert.match(stdout, /etcd==3\.4\.16.*install micromamba or conda/);
});
