import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { exampleWebhooks, postWebhook, type Webhook } from '../support/github.ts';
import { waitFor } from '../support/wait-for.ts';
import { AGENTS, NODE, settledStory, testInstall } from './mesh.ts';

const PULL = exampleWebhooks().find(({ event }) => event === 'pull_request') as Webhook;
const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 1 };
const EVERYTHING = { userMessage: /./ };
/** With several generals, each would have to detect the problem itself. */
const ONE_GENERAL = {
  routing: { defaults: false },
  routes: [{ match: { kind: ['pr_created'] }, generals: ['code-review'] }],
};

describe('a mesh whose model misbehaves', () => {
  const model = new LLMock({ port: 0 });
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    await model.start();
    const env = { OPENAI_BASE_URL: `${model.url}/v1`, OPENAI_API_KEY: 'test' };
    const made = await testInstall({ env, overrides: { model: { name: 'local', timeout: '3s' }, ...ONE_GENERAL } });
    mesh = made.mesh;
    stop = made.end;
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(async () => {
    await stop?.();
    await model.stop();
  });

  let pulls = 0;

  /** Posts a new pull request, because a commit is reviewed only once. */
  async function post(): Promise<string> {
    const payload = structuredClone(Object(PULL.payload));
    payload.pull_request.number = payload.number = ++pulls;
    const { delivery, status } = await postWebhook(mesh.url(NODE), mesh.secret, { ...PULL, payload });
    assert.equal(status, 202);
    return delivery;
  }

  async function resultOf(delivery: string) {
    const story = await settledStory(mesh, delivery, 90_000);
    assert.equal(story.settled?.outcome, 'done');
    return story.tasks[0]?.result;
  }

  function does(trouble: (model: LLMock) => void): void {
    model.clearFixtures();
    model.clearChaos();
    trouble(model);
  }

  const answers = () => does((well) => well.on(EVERYTHING, { content: JSON.stringify(ANSWER) }));

  it('e2e / model trouble / a good answer is used', async () => {
    answers();
    assert.equal((await resultOf(await post()))?.engine, 'model');
  });

  it('e2e / model trouble / status and doctor report an assumed context window, which is no concern', async () => {
    does((local) => local.on({ model: 'local' }, { content: JSON.stringify(ANSWER) }));
    await resultOf(await post());
    const { assumedContexts, concerns } = await mesh.client(AGENTS).status();
    assert.deepEqual(assumedContexts, [{ model: 'openai/local', tokens: 32_768 }]);
    assert.doesNotMatch(JSON.stringify(concerns), /context window/);
    const check = (await mesh.client(AGENTS).doctor()).find(({ name }) => name === 'models of openai');
    assert.deepEqual([check?.state, check?.fix?.includes('model.catalog')], ['warning', true]);
  });

  it('e2e / model trouble / tasks wait for an overloaded model, and use it once it is back', async () => {
    does((model) => model.on(EVERYTHING, { error: { message: 'Overloaded' }, status: 529 }));
    const asked = model.getRequests().length;
    const delivery = await post();
    // The client package repeats each request once.
    await waitFor('the whole call to fail', () => model.getRequests().length === asked + 2, 30_000);
    answers();
    assert.equal((await resultOf(delivery))?.engine, 'model');
  });

  it('e2e / model trouble / a useless answer is paid for at most twice, and the result says so', async () => {
    does((model) => model.on(EVERYTHING, { content: 'I would rather not.' }));
    const asked = model.getRequests().length;
    const result = await resultOf(await post());
    assert.equal(result?.engine, 'offline-rules');
    assert.match(result.answer.summary, /^The model’s answer could not be used/);
    assert.equal(model.getRequests().length - asked, 2);
  });
});
