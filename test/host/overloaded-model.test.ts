import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { installAgents, installOtherAgents } from '../../scripts/rigs/agents/install.ts';
import { needTool } from './need.ts';
import type { OverloadedEnd } from './overloaded-model-child.ts';

/** For four programs of 200 MB and more that start at once on a busy machine. */
const timeout = 1_200_000;

test('host / agents / all agents complete their runs although the model is overloaded for 20 s', {
  timeout,
}, async () => {
  needTool('bwrap');
  const folders = [await installAgents(), await installOtherAgents()].map((dir) => join(dir, 'node_modules/.bin'));
  const child = [process.execPath, join(import.meta.dirname, 'overloaded-model-child.ts'), ...folders];
  // The agents need capabilities to create their own sandboxes inside.
  const alone = ['--dev-bind', '/', '/', '--unshare-net', '--cap-add', 'ALL', '--die-with-parent', '--', ...child];
  const { stdout } = await promisify(execFile)('bwrap', alone, { maxBuffer: 2 ** 28 });
  const ends: OverloadedEnd[] = JSON.parse(stdout);
  assert.equal(ends.length, 4);
  for (const { agent, code, output, refused } of ends) {
    assert.equal(code, 0, `${agent}: ${output}`);
    assert.ok(refused > 1, `${agent} was refused and asked again`);
    assert.match(output, /All is said\./);
  }
});
