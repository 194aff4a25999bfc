import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdtempSync, renameSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { after, before, describe, it } from 'node:test';
import { promisify } from 'node:util';
import { findFailureReason } from '../../agents/runs/controller/agent-output.ts';
import { formatAgentOutput } from '../../agents/runs/controller/readable-output.ts';
import { makeRoot } from '../../scripts/build/images/gather-program.ts';
import { installAgents, installOtherAgents } from '../../scripts/rigs/agents/install.ts';
import { fillToolchainImage, REPORT } from '../support/toolchain-image.ts';
import { needTool } from './need.ts';
import type { ImageRunEnd } from './run-image-child.ts';

/** For programs of half a gigabyte on a busy machine. */
const timeout = 1_200_000;

describe('agents in the image of a repository', { timeout }, () => {
  const root = mkdtempSync(join(tmpdir(), 'mindmesh-toolchain-'));
  before(() => {
    needTool('bwrap');
    needTool('make');
    makeRoot(root);
    fillToolchainImage(root);
  });
  after(() => rmSync(root, { recursive: true }));

  async function run(agent: string): Promise<ImageRunEnd> {
    const installed = await (['codex', 'opencode', 'qwen'].includes(agent) ? installOtherAgents() : installAgents());
    const child = [join(import.meta.dirname, 'run-image-child.ts'), agent, join(installed, 'node_modules/.bin'), root];
    // Only loopback, because some agents contact their makers' servers.
    const alone = ['--dev-bind', '/', '/', '--unshare-net', '--cap-add', 'ALL', '--die-with-parent', '--'];
    const { stdout } = await promisify(execFile)('bwrap', [...alone, process.execPath, ...child], {
      maxBuffer: 2 ** 28,
    });
    return JSON.parse(stdout);
  }

  for (const agent of ['claude', 'pi', 'codex', 'opencode', 'qwen']) {
    it(`host / run image / ${agent} tests with the image's toolchain, and its log shows the failure`, async () => {
      const { code, output, commit } = await run(agent);
      assert.equal(code, 0, output);
      assert.ok(commit.endsWith(REPORT.replace(/^(?=.)/gm, '+')), `${commit}\n${output}`);
      assert.match(commit, /Co-authored-by/i, 'the git hook ran');
      const log = (await Array.fromAsync(formatAgentOutput(Readable.from(output.split('\n')), (text) => text))).join(
        '\n',
      );
      const expected =
        /^-> .*make test.*\n<- failed: .*make test.*\n( {3}.*\n)* {3}TestTotal failed\n( {3}.*\n)+One test fails\.$/m;
      assert.match(log, expected, `${log}\n${output}`);
    });
  }

  it('host / run image / an image without git fails with the fix', async (t) => {
    const git = join(root, 'usr/bin/git');
    renameSync(git, `${git}.gone`);
    t.after(() => renameSync(`${git}.gone`, git));
    const { code, output } = await run('own-agent');
    assert.equal(code, 1);
    assert.match(findFailureReason(output) ?? output, /^the repository's image has no git: .*jobs\.images/);
  });
});
