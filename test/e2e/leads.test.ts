import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { ANSWER } from '../fakes/scripted-model.ts';
import { startApiServer } from '../support/alerting/api-server.ts';
import { buildBrokenShop, CRASH_LINE, serveObjects } from '../support/alerting/broken-shop.ts';
import { notification } from '../support/alerts.ts';
import { completeChat } from '../support/model-servers/chat.ts';
import { Refusal, startModelServer } from '../support/model-servers/model-server.ts';
import { SLACK_TOKEN, startSlackLab } from '../support/slack-lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testNode } from './mesh.ts';

const DEADLINE_MS = 90_000;

/** Serves the broken shop as a Kubernetes API, and returns the path of its kubeconfig. */
async function serveShop(t: TestContext): Promise<string> {
  const objects = buildBrokenShop(Date.now());
  const server = await startApiServer((path) => serveObjects(objects, path));
  t.after(server.stop);
  return server.kubeconfig;
}

test('e2e / leads / are the diagnosis while the model is down, until it answers after kill -9 (W15)', async (t) => {
  let isDown = true;
  const model = await startModelServer(
    ({ body }, mind) => (isDown ? Promise.reject(new Refusal(503, {})) : completeChat({ body, mind })),
    () => ({ value: { ...ANSWER, summary: 'The price list is missing.', labels: [] } }),
  );
  const slack = await startSlackLab();
  t.after(() => Promise.all([model.close(), slack.stop()]));
  const { mesh, end } = await testNode({
    env: { KUBECONFIG: await serveShop(t), SLACK: SLACK_TOKEN, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url },
    overrides: {
      generals: [{ name: 'triage-general' }],
      tools: { kubernetes: { enabled: true } },
      slack: { baseUrl: slack.baseUrl, token: { env: 'SLACK' } },
      notices: { channels: [{ slack: '#ops' }] },
      alerts: { incidents: 'off' },
    },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const listRoots = () => slack.messages().filter(({ threadTs }) => threadTs === undefined);
  const listReplies = (pattern: RegExp) =>
    slack.messages().filter(({ threadTs, text }) => threadTs && pattern.test(text));
  const awaitRoots = (pattern: RegExp, count: number) =>
    waitFor(`${pattern}`, () => listRoots().filter(({ text }) => pattern.test(text)).length === count, DEADLINE_MS);

  // The second alert arrives while the general is paused.
  for (const [at, alertname] of ['CrashLoop', 'Errors'].entries()) {
    const labels = { alertname, namespace: 'shop', service: 'orders' };
    await fetch(`${mesh.url(NODE)}/webhook/alertmanager`, {
      method: 'POST',
      headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
      body: JSON.stringify(notification([{ labels }], { groupKey: alertname, commonLabels: labels })),
    });
    await awaitRoots(/^Diagnosis without a model: .*shop\/orders/, at + 1);
  }
  const leads = new RegExp(`the model has not answered yet[\\s\\S]*${CRASH_LINE}[\\s\\S]*Next.*kubectl`);
  await waitFor('the leads in both threads', () => listReplies(leads).length === 2, DEADLINE_MS);
  const client = mesh.client(NODE);
  const [{ eventId } = assert.fail()] = await client.events({ limit: 1 });
  const readTask = async () =>
    (await client.explain(eventId)).tasks.find(({ general }) => general === 'triage-general');
  assert.match((await readTask())?.interim?.answer.summary ?? '', /shop\/orders.* No model has judged/);

  const child = mesh.child(NODE) ?? assert.fail();
  child.signal('SIGKILL');
  await child.exited;
  isDown = false;
  mesh.start(NODE);
  await awaitRoots(/^Diagnosis: The price list is missing\./, 2);
  await waitFor('the answers', () => listReplies(/^The price list is missing/).length === 2, DEADLINE_MS);
  assert.deepEqual([listRoots().length, listReplies(/./).length], [2, 4]);
  assert.equal((await readTask())?.interim, undefined);
  const answered = model.requests.filter(({ status }) => status === 200);
  assert.deepEqual(
    answered.map(({ body }) => JSON.stringify(body).includes(CRASH_LINE)),
    [true, true],
  );
  const calls = (await client.audit({ limit: 20 })).filter(({ action }) => action === 'tool');
  assert.deepEqual(
    calls.map(({ payload }) => Object(payload).tool),
    ['kube_leads', 'kube_leads'],
  );
});
