import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ANSWER } from '../fakes/scripted-model.ts';
import { startApiServer } from '../support/alerting/api-server.ts';
import { buildBrokenShop, CRASH_LINE, serveObjects } from '../support/alerting/broken-shop.ts';
import type { GivenAlert } from '../support/alerts.ts';
import { completeChat } from '../support/model-servers/chat.ts';
import { Refusal, startModelServer } from '../support/model-servers/model-server.ts';
import { waitFor } from '../support/wait-for.ts';
import { openAlertDashboard } from './alert-dashboard.ts';
import { clickTwice } from './double-click.ts';

const RECOVERY_MS = 120_000;
const PODS = ['orders-7d9f8b6c5-x2x4z', 'orders-7d9f8b6c5-b7k9q'] as const;
const DIAGNOSIS = {
  ...ANSWER,
  summary: 'The price list is missing. The Pods have crashed at their start since the last rollout.',
  findings: [
    { severity: 'high', title: 'Both Pods exit with code 1', detail: `Their logs end with \`${CRASH_LINE}\`.` },
  ],
  recommendations: ['Run `kubectl -n shop rollout undo deployment/orders`.'],
  labels: [],
};

test('host / dashboard / an incident is shown from its leads to its ending, and takes follow-ups', async (t) => {
  let isDown = true;
  const model = await startModelServer(
    ({ body }, mind) => (isDown ? Promise.reject(new Refusal(503, {})) : completeChat({ body, mind })),
    ({ text }) => ({
      value: text.includes('Since when?') ? { ...ANSWER, summary: 'For five minutes.', labels: [] } : DIAGNOSIS,
    }),
  );
  t.after(() => model.close());
  const objects = buildBrokenShop(Date.now());
  const cluster = await startApiServer((path) => serveObjects(objects, path));
  t.after(cluster.stop);
  const { client, view, send, mindmesh } = await openAlertDashboard(t, {
    env: { KUBECONFIG: cluster.kubeconfig, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url },
    overrides: { tools: { kubernetes: { enabled: true } } },
  });
  const crash = (...states: readonly GivenAlert['status'][]) =>
    send(
      'KubePodCrashLooping',
      { namespace: 'shop' },
      PODS.map((pod, at) => ({ status: states[at], labels: { pod } })),
    );
  const mismatch = (status: GivenAlert['status']) =>
    send('KubeDeploymentReplicasMismatch', { namespace: 'shop', deployment: 'orders', severity: 'warning' }, [
      { status },
    ]);
  const { page } = view;
  const top = page.locator('.diagnosis');
  const row = (text: string) => page.locator('.alerts li').filter({ hasText: text });

  await t.test('alerts of severity info are found, and two of one name differ by their place', async () => {
    for (const namespace of ['mail', 'search'])
      await send('CPUThrottlingHigh', { namespace, pod: 'api-0', severity: 'info' });
    await page.getByRole('link', { name: '2 firing alerts of low severity' }).waitFor();
    assert.equal(await page.getByText('Nothing needs attention').count(), 0);
    await page.getByRole('link', { name: '2 firing alerts of low severity' }).click();
    await page.getByText('CPUThrottlingHigh in eu/mail/api-0').waitFor();
    await page.getByText('CPUThrottlingHigh in eu/search/api-0').click();
    await top.getByText('Not investigated, because its severity is info.').waitFor();
    await view.checkLooks('incident-info');
  });

  await t.test('while the model is down, the leads are the diagnosis, and the page says that it waits', async () => {
    await crash('firing', 'firing');
    await mismatch('firing');
    await view.show('Overview');
    await view.card('Needs attention').getByRole('link', { name: '1 firing incident (1 critical)' }).click();
    await page.getByRole('link', { name: /^KubePodCrashLooping.* in eu\/shop\/orders.*3 alerts firing/ }).click();
    await top.getByText(/The investigation waits, and continues automatically/).waitFor({ timeout: RECOVERY_MS });
    assert.match(
      await top.innerText(),
      /^Cluster\s+eu\s+Namespace\s+shop\s+Workload\s+orders\s+Pod\s+orders-.*Diagnosis without a model.*shop\/orders.*Next step.*kubectl/s,
    );
    const lines = await page.locator('.evidence .prose').allInnerTexts();
    assert.ok(lines.length > 1 && lines.some((line) => line.includes('last rollout')), lines.join('\n'));
    assert.ok((await top.innerText()).includes(CRASH_LINE));
    assert.equal(await top.getByRole('button', { name: 'Investigate again' }).count(), 0);
    await view.checkLooks('incident-leads');
    const states = (await client.subjects({ type: 'alert' })).map(({ state }) => state);
    assert.ok(!states.includes('failed'), states.join());
    await view.show('Results');
    const result = page.getByRole('link', { name: 'KubePodCrashLooping' });
    assert.match(await result.innerText(), /\scritical\s+2 firing alerts, investigation (pending|running)/);
    await result.click();
  });

  await t.test('the diagnosis replaces the leads, also for those who open a grouped alert', async () => {
    isDown = false;
    await top.getByText('The price list is missing.').waitFor({ timeout: RECOVERY_MS });
    await view.show('Results');
    await page.getByText('KubeDeploymentReplicasMismatch in eu/shop/orders').click();
    await page.getByRole('heading', { level: 1, name: 'KubePodCrashLooping' }).waitFor();
    await top.getByText('kubectl -n shop rollout undo deployment/orders').waitFor();
    await view.card('Both Pods exit with code 1').waitFor();
    // The second alert has an investigation of its own, which waits for further alerts.
    await top.getByRole('status').waitFor({ state: 'detached', timeout: RECOVERY_MS });
    assert.deepEqual(await top.getByRole('button').allInnerTexts(), ['Investigate again']);
  });

  await t.test('a follow-up gets the incident so far, and its result leads to the incident', async () => {
    await page.getByLabel('Follow-up question').fill('Since when?');
    assert.deepEqual(await clickTwice(page.getByRole('button', { name: 'Ask', exact: true }), 800), ['/v1/ask']);
    await view.card('Since when?').getByText('For five minutes.').waitFor();
    const prompt = model.requests
      .map(({ body }) => JSON.stringify(body))
      .findLast((text) => text.includes('Since when?'));
    for (const part of ['The price list is missing.', PODS[1], 'deployment=orders'])
      assert.ok(prompt?.includes(part), part);
    await page.locator('.timeline').getByText('Since when?').waitFor();
    await view.show('Results');
    const followUp = page.getByRole('link', { name: 'Since when?' });
    assert.match(await followUp.innerText(), /^Since when\?\n.*\npart of an incident\s/);
    await followUp.click();
    await page.getByRole('heading', { level: 1, name: 'KubePodCrashLooping' }).waitFor();
    await view.card('Since when?').getByText('For five minutes.').waitFor();
    const first = await client.ask({ question: 'Is the disk full?' });
    const next = await client.ask({ question: 'And the memory?', follows: first.eventId });
    assert.deepEqual((await client.explain(first.eventId)).followUps, [next.eventId]);
    const readPrompt = () =>
      model.requests.map(({ body }) => JSON.stringify(body)).find((text) => text.includes('And the memory?'));
    assert.match(await waitFor('the follow-up', readPrompt, RECOVERY_MS), /Is the disk full\?/);
    const ids = [next.eventId];
    for (let number = 0; number < 12; number++)
      ids.push((await client.ask({ question: `And disk ${number}?`, follows: first.eventId })).eventId);
    assert.deepEqual((await client.explain(first.eventId)).followUps, ids, 'no id is masked as a token');
    await assert.rejects(client.ask({ question: 'Why?', follows: 'question:unknown' }), /question or alert/);
  });

  await t.test('a Pod that recovers stops firing, and the end of the last alert resolves the incident', async () => {
    await crash('resolved', 'firing');
    await row(PODS[0]).getByText('resolved').waitFor();
    await row(PODS[1]).getByText('firing').waitFor();
    assert.ok(!(await top.innerText()).includes(PODS[0]));
    await view.checkLooks('incident');
    const [{ subject } = assert.fail()] = await client.subjects({ type: 'alert', search: 'KubePodCrashLooping' });
    assert.match(
      await mindmesh('explain', subject),
      /cause +Diagnosis[^\n]* ago: The price list is missing\.\s+next +Run.*b7k9q: firing.*x2x4z: resolved/s,
    );
    await crash('resolved', 'resolved');
    await mismatch('resolved');
    await page.getByText(/^Fired for /).waitFor();
    assert.deepEqual(await page.locator('.alerts .state').allInnerTexts(), ['resolved', 'resolved', 'resolved']);
    await view.checkLooks('incident-ended');
    await view.show('Results');
    const result = page.getByRole('link', { name: 'KubePodCrashLooping' });
    assert.deepEqual((await result.innerText()).match(/resolved/g), ['resolved']);
    await view.show('Overview');
    await page
      .locator('.latest')
      .getByRole('link', { name: /resolved 3 alerts/ })
      .click();
  });

  await t.test('another investigation does not make a resolved alert fire again', async () => {
    await view.press('Investigate again');
    const confirm = page.getByRole('dialog').getByRole('button', { name: 'Investigate again' });
    assert.deepEqual(await clickTwice(confirm, 400), ['/v1/incidents/investigate']);
    await page.locator('.timeline').getByText('command investigate').waitFor();
    const firing = await client.subjects({ type: 'alert', status: 'firing' });
    assert.deepEqual(
      firing.map(({ severity }) => severity),
      ['info', 'info'],
    );
  });
  view.checkProblems();
});
