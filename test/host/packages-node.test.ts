import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { mkdirSync, mkdtempDisposableSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { downloadNode } from '../../scripts/build/packages/node-program.ts';
import { platformOf } from '../../scripts/build/packages/platforms.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';
import { needTool } from './need.ts';

test('host / packages / Node is taken from a mirror of nodejs.org, and only with its pinned checksum', async () => {
  needTool('curl');
  using mirror = mkdtempDisposableSync(join(tmpdir(), 'mm-node-mirror-'));
  const name = 'node-v26.1.2-darwin-arm64';
  const publish = (program: string) => {
    const cwd = join(mirror.path, 'v26.1.2');
    mkdirSync(join(cwd, name, 'bin'), { recursive: true });
    writeFileSync(join(cwd, name, 'bin/node'), program);
    writeFileSync(join(cwd, name, 'LICENSE'), 'MIT');
    runProgram('tar', ['-czf', `${name}.tar.gz`, name], { cwd });
  };
  const node = { version: '26.1.2', sha256: createHash('sha256').update('genuine').digest('hex'), npmPackage: '' };
  const download = () => downloadNode({ ...platformOf('darwin-arm64'), node }, `${pathToFileURL(mirror.path)}/`);

  publish('changed');
  await assert.rejects(download(), /does not have the checksum in scripts\/build\/packages\/pinned-node\.js/);
  publish('genuine');
  const folder = await download();
  assert.equal(readFileSync(join(folder, 'node'), 'utf8'), 'genuine');
  rmSync(folder, { recursive: true });
});
