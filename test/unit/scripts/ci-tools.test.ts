import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { checkTools, listToolVariables } from '../../../scripts/ci/tools.ts';

test('scripts / tools / a shim without its toolchain is reported with its output and the fix', () => {
  using bin = mkdtempDisposableSync(join(tmpdir(), 'mindmesh-tools-'));
  const shim = '#!/bin/sh\n[ -n "$RUSTUP_HOME" ] || { echo no default toolchain >&2; exit 1; }\n';
  writeFileSync(join(bin.path, 'cargo'), shim, { mode: 0o755 });
  assert.throws(() => checkTools(['cargo'], { PATH: bin.path }), /no default toolchain.*remove it from PATH/s);
  checkTools(['cargo'], { PATH: bin.path, RUSTUP_HOME: '/opt/rustup' });
});

test('scripts / tools / root gets the toolchains of the user who called sudo, and no other variable', () => {
  assert.deepEqual(listToolVariables({ PATH: '/bin', TOKEN: 'secret' }, '/home/ada'), [
    'PATH=/bin',
    'RUSTUP_HOME=/home/ada/.rustup',
  ]);
  assert.ok(listToolVariables({ RUSTUP_HOME: '/opt/rustup' }, '/home/ada').includes('RUSTUP_HOME=/opt/rustup'));
});
