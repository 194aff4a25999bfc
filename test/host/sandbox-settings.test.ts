import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { inspectEquipment } from '../../daemon/node/capabilities.ts';
import { composeSandbox } from '../../daemon/node/sandbox.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { configOf } from '../unit/daemon/node/config/loading.ts';
import { needTool } from './need.ts';

const ON = 'effects: { pullRequests: on }\ngithub: { token: { env: T } }\n';
const sandboxOf = async (yaml: string) => {
  const { config } = await configOf({ yaml: `${ON}${yaml}`, env: { T: 't' } });
  const { sandboxes } = await composeSandbox(config, manualRuntime().log);
  return sandboxes?.open({ key: '', services: [], findImage: async () => '' });
};

test('host / sandbox / settings / the configuration sets the limits for time, memory and disk', async () => {
  needTool('bwrap');
  const sandbox = await sandboxOf('sandbox: { time: 3s, memory: 96MiB, disk: 8MiB }\n');
  assert.ok(sandbox);
  const tree = await mkdtemp(join(tmpdir(), 'mindmesh-settings-'));
  const run = (script: string) => {
    return sandbox.run(tree, { argv: ['sh', '-c', script] }, new AbortController().signal);
  };
  try {
    assert.equal((await run('sleep 60')).timedOut, true);
    assert.match((await run('head -c 16777216 /dev/zero > /work/big')).output, /No space left/);
    assert.equal((await run('ulimit -d')).output.trim(), String(96 * 1_024), 'in KiB');
  } finally {
    await rm(tree, { recursive: true });
  }
});

test('host / sandbox / settings / the sandbox can be switched off', async () => {
  assert.equal(await sandboxOf('sandbox: { enabled: off }\n'), undefined);
});

test('host / sandbox / settings / without pull requests, only `always` starts the sandbox, and only for proofs', async () => {
  needTool('bwrap');
  const announce = async (yaml: string) => {
    const { config } = await configOf({ yaml: `github: { token: { env: T } }\n${yaml}`, env: { T: 't' } });
    const { equipment, sandbox } = await inspectEquipment(config, manualRuntime().log);
    return [sandbox.sandboxes !== undefined, equipment.sandbox, equipment.proofSandbox];
  };
  for (const yaml of ['', 'sandbox: { enabled: on }'])
    assert.deepEqual(await announce(yaml), [false, false, undefined]);
  assert.deepEqual(await announce('sandbox: { enabled: always }'), [true, false, true]);
  assert.deepEqual(await announce('sandbox: { enabled: always }\neffects: { pullRequests: on }'), [
    true,
    true,
    undefined,
  ]);
});
