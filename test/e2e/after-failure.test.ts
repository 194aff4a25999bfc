import assert from 'node:assert/strict';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { parseDocument } from 'yaml';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { buildEventId } from '../../protocols/ids.ts';
import { ANSWER } from '../fakes/scripted-model.ts';
import { postWebhook } from '../support/github.ts';
import { type ModelServer, Refusal, startModelServer } from '../support/model-servers/model-server.ts';
import { vllm } from '../support/model-servers/vllm.ts';
import { waitFor } from '../support/wait-for.ts';
import { AGENTS, NODE, settledStory, testInstall } from './mesh.ts';

const FAQ = '---\nwhen: discussion\noutput: chat\n---\nAnswer the question.\n';
/** Each answer uses this many tokens, so the budget lets two of them start. */
const USAGE = { prompt_tokens: 99_000, completion_tokens: 1_000 };

describe('a mesh whose model cannot be used for a while', () => {
  let dir: string;
  let model: ModelServer;
  let mesh: DevMesh;
  let end: (() => Promise<void>) | undefined;
  let validKey = 'first';
  let outage: Refusal | undefined;

  before(async () => {
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-failure-'));
    await mkdir(join(dir, 'generals'));
    await writeFile(join(dir, 'generals/faq.md'), FAQ);
    await writeFile(join(dir, 'key'), validKey, { mode: 0o600 });
    model = await startModelServer(
      async (request, mind) => {
        if (request.headers.authorization !== `Bearer ${validKey}`)
          throw new Refusal(401, { error: { message: 'Incorrect API key provided.' } });
        if (outage !== undefined) throw outage;
        return { ...(await vllm(request, mind)), usage: USAGE };
      },
      () => ({ value: { ...ANSWER, labels: [] } }),
    );
    const settings = { baseUrl: model.url, name: 'local', context: 32_000, apiKey: { file: join(dir, 'key') } };
    ({ mesh, end } = await testInstall({
      overrides: {
        node: { generalsDir: join(dir, 'generals') },
        model: { ...settings, budgets: { perRepository: { tokens: 200_000 } } },
      },
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
  });
  after(async () => {
    await end?.();
    await model?.close();
    await rm(dir, { recursive: true, force: true });
  });

  async function discuss(repository: string, number: number): Promise<string> {
    const discussion = { number, title: `Question ${number}.`, body: 'How?', author_association: 'MEMBER' };
    const payload = { action: 'created', repository: { full_name: repository }, sender: { login: 'ada' }, discussion };
    return (await postWebhook(mesh.url(NODE), mesh.secret, { event: 'discussion', payload })).delivery;
  }

  /** Problems of the model and of the work, as the orchestrator's `status` shows them. */
  async function listProblems(): Promise<string> {
    const { concerns } = await mesh.status(NODE);
    return concerns.flatMap(({ about, problem }) => (['model', 'work'].includes(about) ? problem : [])).join('\n');
  }

  const waitForFailure = (delivery: string) =>
    waitFor('the task to be listed as failed', async () => {
      const { tasks } = await mesh.client(NODE).explain(buildEventId('github', delivery));
      return tasks[0]?.state === 'failed';
    });

  async function assertAnsweredOnce(delivery: string, number: number): Promise<void> {
    const { tasks } = await settledStory(mesh, delivery, 60_000);
    const answered = model.requests.filter(
      ({ status, body }) => status === 200 && JSON.stringify(body).includes(`Question ${number}.`),
    );
    assert.deepEqual([tasks.map(({ result }) => result?.engine), answered.length], [['model'], 1]);
    await waitFor('a clean status', async () => (await listProblems()) === '');
  }

  it('e2e / after a failure / tasks wait for a spent budget, and continue when it is raised (W4, T9)', async () => {
    for (const number of [1, 2]) await assertAnsweredOnce(await discuss('acme/thrifty', number), number);
    const delivery = await discuss('acme/thrifty', 3);
    await waitForFailure(delivery);
    await settledStory(mesh, await discuss('acme/other', 4));
    assert.match(await listProblems(), /1 task is postponed .* the budget of the repository acme\/thrifty/);

    // The orchestrator's budget holds for the generals too, until it is raised last.
    for (const name of [AGENTS, NODE]) {
      const { config } = nodeFilePaths(mesh.node(name).dir);
      const document = parseDocument(await readFile(config, 'utf8'));
      document.setIn(['model', 'budgets', 'perRepository', 'tokens'], 2_000_000);
      await writeFile(config, String(document));
      await mesh.kill(name);
      mesh.start(name);
      await mesh.waitUntilReady();
    }
    await assertAnsweredOnce(delivery, 3);
  });

  it('e2e / after a failure / tasks wait for a rejected key, and continue when it is replaced (W4)', async () => {
    validKey = 'second';
    const delivery = await discuss('acme/app', 5);
    await waitForFailure(delivery);
    await waitFor('status to name the key', async () => /key/i.test(await listProblems()));
    await writeFile(join(dir, 'key'), validKey);
    await assertAnsweredOnce(delivery, 5);
  });

  it('e2e / after a failure / dlq retry starts a task whose model asked for a long pause', async () => {
    outage = new Refusal(503, { error: { message: 'Overloaded.' } }, { 'retry-after': '900' });
    const delivery = await discuss('acme/app', 6);
    await waitForFailure(delivery);
    outage = undefined;
    await mesh.client(NODE).retry({ id: buildEventId('github', delivery) });
    await assertAnsweredOnce(delivery, 6);
  });
});
