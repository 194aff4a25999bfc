import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { ServicesSchema } from '../../protocols/repositories/test-environment.ts';
import { MEMORY_BYTES, sandboxContract, sh, useRepositories } from '../contract/sandbox/sandbox-contract.ts';
import { needTool } from './need.ts';

needTool('bwrap');
const sandbox = new BubblewrapSandbox({ limits: { memoryBytes: MEMORY_BYTES }, hidden: [] });

sandboxContract('bubblewrap', () => sandbox);

describe('host / sandbox / a busy machine', () => {
  const { dir, open } = useRepositories(() => sandbox);

  test('the start of a sandbox does not count against the time of its command', async () => {
    const slow = new BubblewrapSandbox({ hidden: [], programs: `${dir}:/usr/sbin:/usr/bin:/sbin:/bin` });
    const workspace = await open({ repository: 'acme/plain' }, { sandbox: slow });
    await slow.check();
    writeFileSync(join(dir, 'choom'), '#!/bin/sh\nsleep 4\nexec /usr/bin/choom "$@"\n', { mode: 0o755 });
    const { exitCode, timedOut, output } = await sh(workspace, 'echo ran', { timeoutMs: 3_000 });
    assert.deepEqual([exitCode, timedOut, output], [0, false, 'ran\n']);
  });
});

describe('host / sandbox / what only Jobs have', () => {
  const { open } = useRepositories(() => sandbox);

  test('an image and a service are reported as unavailable, and the command runs without them', async () => {
    const services = ServicesSchema.parse({ image: 'postgres:18', port: 5432 });
    const workspace = await open({ repository: 'acme/plain', image: 'ruby:3.4', services });
    const { exitCode, installProblem, notes } = await sh(workspace, 'true');
    assert.equal(exitCode, 0);
    assert.match(installProblem ?? '', /^The service postgres:18 is unavailable.*sandbox\.jobs/);
    assert.match(String(notes), /^The image ruby:3\.4 was not used/);
  });
});
