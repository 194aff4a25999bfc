import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { RunLine } from '../../protocols/api/run.ts';
import { RunTaskSchema } from '../../protocols/work/run.ts';
import { testMesh } from '../e2e/mesh.ts';
import { type GitServer, makeBareRepository, startGitServer } from '../support/git-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';
import { processesWith } from './processes-with.ts';

const LONG_MS = 90_000;
const MARK = `55${process.pid}.5`;

/** An agent of a few lines: it calls the model and follows its answer. */
const AGENT = `#!/bin/sh
cat > /dev/null
cat > /tmp/ask.mjs <<'END'
const { OPENAI_BASE_URL, OPENAI_API_KEY, MODEL } = process.env;
const headers = { authorization: 'Bearer ' + OPENAI_API_KEY };
const body = JSON.stringify({ model: MODEL, messages: [{ role: 'user', content: 'What now?' }], max_tokens: 50 });
const reply = await fetch(OPENAI_BASE_URL + '/chat/completions', { method: 'POST', headers, body });
console.log((await reply.json()).choices[0].message.content);
END
said=$(node /tmp/ask.mjs) || exit 1
[ "$said" = wait ] && exec sleep ${MARK}
mkdir -p .taskmaster/docs/task-1
echo "$said" > .taskmaster/docs/task-1/task.md
`;

async function textOf(parts: AsyncIterable<string>): Promise<string> {
  let text = '';
  for await (const part of parts) text += part;
  return text;
}

describe('runs of a mesh without a cluster', () => {
  const model = new LLMock({ port: 0 });
  let dir: string;
  let git: GitServer;
  let made: Awaited<ReturnType<typeof testMesh>>;

  before(async () => {
    needTool('bwrap');
    dir = await mkdtemp('/var/tmp/mindmesh-runs-');
    await chmod(dir, 0o711);
    await writeFile(join(dir, 'test-agent'), AGENT);
    await chmod(join(dir, 'test-agent'), 0o755);
    git = await startGitServer(dir);
    await model.start();
    made = await testMesh({
      env: { PATH: `${dir}:${process.env.PATH}`, KEY_OF_TEST: 'sk-of-the-provider' },
      overrides: {
        model: { baseUrl: `${model.url}/v1`, apiKey: { env: 'KEY_OF_TEST' }, name: 'opus' },
        jobs: { agent: 'test-agent' },
      },
    });
    made.mesh.startAll();
    await made.mesh.waitUntilReady();
  });
  after(async () => {
    await made?.end();
    await model.stop();
    await git?.close();
    await rm(dir, { recursive: true, force: true });
  });

  it('host / runs / a task ends in a pushed branch, even if the node that drives it is killed in the middle', async () => {
    const bare = makeBareRepository(dir, 'acme/platform', {
      '.taskmaster/tasks/tasks.json': '{"master":{"tasks":[]}}',
    });
    const spec = { repositoryUrl: `${git.url}/acme/platform`, sourceBranch: 'main', githubUser: 'octocat' };
    const client = () => made.mesh.client('orchestrator');
    const line = async (is: (run: RunLine) => boolean) => (await client().runs({ all: true })).find(is);
    const shown = await client().renderRun({ kind: 'docs', spec });
    assert.deepEqual([shown.host, shown.manifests, shown.env.REPO_URL], ['node', [], spec.repositoryUrl]);
    assert.match(shown.files['container.sh'] ?? '', /^#!/);
    assert.deepEqual(await client().runs({ all: true }), []);
    model.on({}, { content: 'wait' });
    const { branch } = await client().wantRun({ task: RunTaskSchema.parse({ kind: 'docs', spec }) });
    await waitFor('its agent works', async () => (await processesWith(MARK)) > 0, LONG_MS);

    const running = await line(({ phase }) => phase === 'Running');
    // Requested over the mesh, because this node has no agents.
    const asked = made.mesh.client('aggregator').editor(running?.run ?? '');
    await assert.rejects(asked, /has no editor: the agent runs as a local process/);
    const tell = (order: 'pause' | 'resume') => client().orderSession({ id: running?.eventId ?? '', order });
    await tell('pause');
    await waitFor('its agent has been ended', async () => (await processesWith(MARK)) === 0, LONG_MS);
    assert.equal((await line(() => true))?.phase, 'Suspended');
    await tell('resume');
    await waitFor('its agent works again', async () => (await processesWith(MARK)) > 0, LONG_MS);

    const leader = made.mesh.child('orchestrator');
    leader?.signal('SIGKILL');
    await leader?.exited;
    await waitFor('its agent has ended too', async () => (await processesWith(MARK)) === 0, LONG_MS);
    model.clearFixtures().on({}, { content: 'Add it up.', usage: { prompt_tokens: 11, completion_tokens: 3 } });
    made.mesh.start('orchestrator');

    await waitFor('the node is back', async () => (await made.mesh.status('orchestrator')).ready, LONG_MS);
    // Between two attempts, the output starts with a line that says so.
    const hasBegun = ({ attempt, phase }: RunLine) => attempt === 3 && phase !== 'Locked' && phase !== 'Pending';
    await waitFor('its third attempt', () => line(hasBegun), LONG_MS);
    const logs = (follow: boolean) =>
      textOf(client().runLogs({ run: running?.run ?? '', follow }, AbortSignal.timeout(LONG_MS)));
    const said = await logs(true);
    assert.match(said, /^run: test-agent started$[\s\S]*^run: pushed [0-9a-f]{40} to docs-generation/m);
    assert.equal(await logs(false), said);

    const isOver = ({ phase }: RunLine) => phase === 'Succeeded' || phase === 'Failed';
    const ended = await waitFor('the run to end', () => line(isOver), LONG_MS);
    assert.deepEqual([ended.phase, ended.attempt, ended.message], ['Succeeded', 3, undefined]);
    const file = `${branch}:.taskmaster/docs/task-1/task.md`;
    assert.equal(execFileSync('git', ['-C', bare, 'show', file], { encoding: 'utf8' }), 'Add it up.\n');
    assert.match(String(await client().runOutput({ run: ended.run, artifact: 'patch' })), /^\+Add it up\.$/m);
    assert.equal(String(await client().runOutput({ run: ended.run, artifact: 'transcript' })), said);
  });
});
