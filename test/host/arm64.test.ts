import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { nodeProgram } from '../../scripts/build/packages/node-program.ts';
import { platformOf } from '../../scripts/build/packages/platforms.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { AGENTS, NODE, settledStory, testInstall } from '../e2e/mesh.ts';
import { postWebhook } from '../support/github.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';

const GENERAL = 'metrics-general';
const ANSWER = { summary: 'The cart needs an index.', findings: [], recommendations: [], confidence: 0.9 };
const WAIT_MS = 60_000;
/** A mesh has one launcher, so each node names its Node in a variable. `exec` lets signals reach the daemon. */
const START = 'exec $EMULATOR "$NODE_PROGRAM" "$@"';

test('host / arm64 / an emulated node joins an x64 node, answers, and keeps its data after kill -9', async (t) => {
  needTool('qemu-aarch64');
  const x64 = { EMULATOR: '', NODE_PROGRAM: process.execPath };
  const arm64 = {
    EMULATOR: 'qemu-aarch64 -L /usr/aarch64-linux-gnu',
    NODE_PROGRAM: join(await nodeProgram(platformOf('linux-arm64')), 'node'),
  };
  const model = await startModelServer(openAi, () => ({ value: ANSWER }));
  t.after(() => model.close());
  const { mesh, end } = await testInstall({
    generals: [GENERAL],
    launcher: { command: 'sh', args: ['-c', START, 'sh', ...(await releasedDaemon()).args] },
    env: { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url },
    overrides: { github: { baseUrl: model.url }, routing: { defaults: false }, routes: [{ generals: [GENERAL] }] },
  });
  t.after(end);
  const answerIssue = async (number: number) => {
    const issue = { number, title: 'The cart is slow', body: 'It takes a minute.', user: { login: 'ann' } };
    const payload = { action: 'opened', issue, repository: { full_name: 'acme/app' } };
    const { delivery } = await postWebhook(mesh.url(NODE), mesh.secret, { event: 'issues', payload });
    return (await settledStory(mesh, delivery, WAIT_MS)).eventId;
  };
  const assertAnswered = async (node: string, id: string) => {
    const readResult = async () => (await mesh.client(node).explain(id)).tasks[0]?.result;
    const { answer } = await waitFor(`${node} to have the answer to ${id}`, readResult, WAIT_MS);
    assert.equal(answer.summary, ANSWER.summary, node);
  };

  mesh.start(NODE, x64);
  mesh.start(AGENTS, arm64);
  await mesh.waitUntilReady();
  const first = await answerIssue(1);
  await assertAnswered(NODE, first);
  const requestsPerTask = model.requests.length;

  // With the x64 node down too, the event and its answer can come only from the disk of the arm64 node.
  await mesh.kill(AGENTS);
  await mesh.kill(NODE);
  mesh.start(AGENTS, arm64);
  await assertAnswered(AGENTS, first);

  mesh.start(NODE, x64);
  await mesh.waitUntilReady();
  await assertAnswered(NODE, await answerIssue(2));
  assert.equal(model.requests.length, 2 * requestsPerTask, 'the finished task must not run again');
  // OpenAI's client reports the processor that it runs on.
  assert.deepEqual(new Set(model.requests.map(({ headers }) => headers['x-stainless-arch'])), new Set(['arm64']));
});
