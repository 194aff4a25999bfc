import assert from 'node:assert/strict';
import { test } from 'node:test';
import { notification } from '../support/alerts.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import { waitFor } from '../support/wait-for.ts';
import { testMesh } from './mesh.ts';

const ANSWER = { summary: 'Read.', findings: [], recommendations: [], confidence: 1, labels: [] };
const ALERTS = 32;

test('e2e / questions / with 30 investigations queued, each question takes the next free place', async (t) => {
  const calls: { readonly text: string; readonly end: () => void }[] = [];
  const model = await startModelServer(openAi, async ({ text }) => {
    await new Promise<void>((end) => calls.push({ text, end }));
    return { value: ANSWER };
  });
  const node = { cluster: 'eu', region: 'test', preferredPort: 0 };
  const hub = {
    node: { roles: ['aggregator', 'orchestrator'] },
    http: { orchestrator: { port: 0 }, dashboard: { port: 0 } },
  };
  const { mesh, end } = await testMesh({
    nodes: [
      { ...node, name: 'hub', role: 'aggregator', generals: [], overrides: hub },
      { ...node, name: 'eu', role: 'general', generals: ['triage-general', 'priority-general'] },
    ],
    env: { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url },
    overrides: {
      alerts: { incidents: 'off', investigationsPerHour: 'unlimited' },
      model: { name: 'gpt-5.6-luna' },
    },
  });
  t.after(async () => {
    for (const name of ['hub', 'eu']) await mesh.kill(name);
    for (const call of calls) call.end();
    await end();
    await model.close();
  });
  mesh.startAll();
  await mesh.waitUntilReady();
  for (let i = 0; i < ALERTS; i++) {
    const labels = { alertname: `Down${i}`, severity: 'critical', cluster: 'eu', namespace: `team-${i}` };
    const posted = await fetch(`${mesh.url('hub')}/webhook/alertmanager`, {
      method: 'POST',
      headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
      body: JSON.stringify(notification([{ labels }], { commonLabels: labels, groupKey: labels.alertname })),
    });
    assert.equal(posted.status, 202);
  }
  const client = mesh.client('hub');
  const awaitCalls = (count: number) => waitFor(`${count} calls of the model`, () => calls.length >= count);
  await awaitCalls(2);
  await waitFor('a full queue', async () =>
    (await client.peers()).some(({ running, queued }) => running + queued >= 10),
  );

  for (const [index, question] of ['Is the ingress up?', 'Is the database up?'].entries()) {
    const { eventId } = await client.ask({ question });
    await waitFor('its acceptance', async () => (await client.explain(eventId)).tasks[0]?.state === 'accepted');
    calls[index]?.end();
    await awaitCalls(index + 3);
    assert.ok(calls[index + 2]?.text.includes(question), calls[index + 2]?.text.slice(-1_000) ?? '');
  }
  assert.ok(calls.every(({ text }) => !text.includes('You are priority-general')));
});
