import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { installAgents, installFormerPi, installOtherAgents } from '../../scripts/rigs/agents/install.ts';
import type { DefaultModelEnd } from './default-model-child.ts';
import { needTool } from './need.ts';

/** For programs of 200 MB and more on a busy machine. */
const timeout = 1_200_000;

const AGENTS = [
  { id: 'pi', agent: 'pi', install: installAgents },
  { id: 'pi under its former package name', agent: 'pi', install: installFormerPi },
  { id: 'opencode', agent: 'opencode', install: installOtherAgents },
  { id: 'qwen', agent: 'qwen', install: installOtherAgents },
];

for (const { id, agent, install } of AGENTS) {
  test(`host / agents / ${id} signs in at the gateway and uses tools with the default model`, { timeout }, async () => {
    needTool('bwrap');
    const folder = join(await install(), 'node_modules/.bin');
    const child = [process.execPath, join(import.meta.dirname, 'default-model-child.ts'), agent, folder];
    // The job needs capabilities to create its sandbox inside.
    const alone = ['--dev-bind', '/', '/', '--unshare-net', '--cap-add', 'ALL', '--die-with-parent', '--', ...child];
    const { stdout } = await promisify(execFile)('bwrap', alone, { maxBuffer: 2 ** 28 });
    const { code, output, left, changed }: DefaultModelEnd = JSON.parse(stdout);
    assert.equal(code, 0, output);
    assert.equal(changed, '.taskmaster/docs/task.md', output);
    assert.equal(JSON.parse(left).body, 'All is said.');
  });
}
