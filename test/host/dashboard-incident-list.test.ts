import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { IncidentLine } from '../../protocols/api/incidents.ts';
import { ANSWER } from '../fakes/scripted-model.ts';
import { completeChat } from '../support/model-servers/chat.ts';
import { startModelServer } from '../support/model-servers/model-server.ts';
import { openAlertDashboard } from './alert-dashboard.ts';

const STORM = 400;
const RELAY = { summary: 'The relay is slow.', recommendations: ['Wait for the relay to recover.'] };
const DISK = { summary: 'The disk of the spool is full.', recommendations: ['Free the disk now.'] };

test('host / dashboard / every link and id of an incident shows its newest diagnosis and its whole cost', async (t) => {
  const model = await startModelServer(
    ({ body }, mind) => completeChat({ body, mind }),
    ({ text }) => ({ value: { ...ANSWER, ...(text.includes('MailLost') ? DISK : RELAY), labels: [] } }),
  );
  t.after(() => model.close());
  const env = { OPENAI_API_KEY: 'key', OPENAI_BASE_URL: model.url };
  const { client, view, send, mindmesh } = await openAlertDashboard(t, { env });
  const { page } = view;
  const top = page.locator('.diagnosis');
  const place = { namespace: 'mail', service: 'smtp' };

  await send('MailSlow', { ...place, severity: 'warning' }, [{ summary: 'Mail takes 5 minutes' }]);
  await page.getByRole('link', { name: 'MailSlow' }).click();
  await top.getByText('Wait for the relay to recover.').waitFor();
  const address = page.url();
  await send('MailLost', place, [{ summary: '7 % of mails are lost' }]);
  await top.getByText('Free the disk now.').waitFor();

  const { total } = await client.usage({ by: 'day' });
  const tokens = total.promptTokens + total.completionTokens;
  const events = await client.events({ kind: 'needs_attention' });
  assert.equal(events.length, 2);
  for (const { eventId, subject } of events) {
    // The first is the link of a chat message.
    for (const path of [`events/${encodeURIComponent(eventId)}`, `results/${encodeURIComponent(subject)}`]) {
      await page.goto(new URL(`/ui/${path}`, address).href);
      await page.waitForURL(address);
      assert.match(
        await top.innerText(),
        /Symptom\s+7 % of mails are lost\s+Partial diagnosis · (just now|.* ago)\s+The disk of the spool is full\.\s+Next step\s+Free the disk now\./,
      );
      await page
        .locator('.byline')
        .getByText(`for ${tokens.toLocaleString('en')} tokens`)
        .waitFor();
    }
    for (const id of [eventId, subject]) {
      const text = await mindmesh('explain', id);
      assert.match(text, /symptom +7 % of mails are lost\s+cause .* ago: The disk of the spool is full\.\s+next +Free/);
      assert.match(text, new RegExp(`^  cost .* ${tokens} tokens$`, 'm'));
    }
  }
  await view.checkLooks('incident-two-diagnoses');

  await page.locator('.timeline').getByRole('link', { name: 'Mail takes 5 minutes' }).click();
  await page.getByRole('button', { name: 'Replay' }).waitFor();
  await page.reload();
  await page.getByRole('link', { name: 'its diagnosis and alerts' }).click();
  await page.waitForURL(address);
  await view.show('Results', 'Events');
  await page.getByRole('link', { name: 'MailSlow' }).click();
  await page.waitForURL(address);
  await page.goBack();
  await page.getByText(/events loaded/).waitFor();
  view.checkProblems();
});

test('host / dashboard / incidents are listed by severity, and stay readable in a storm', async (t) => {
  const { client, view, send, mindmesh } = await openAlertDashboard(t);
  const { page } = view;
  const open = page.locator('.open-incidents .row');
  const checkViews = async (name: string, link: RegExp) => {
    await view.show('Overview');
    await page.getByRole('link', { name: link }).waitFor();
    await view.checkLooks(`${name}-overview`);
    await view.show('Incidents');
    await page.getByRole('link', { name: link }).waitFor();
    await view.checkLooks(`${name}-list`);
    await page.getByRole('link', { name: link }).click();
    await page.getByRole('heading', { name: 'Timeline' }).waitFor();
    await view.checkLooks(`${name}-page`);
  };
  const checkCollapsed = async () => {
    const height = await page.evaluate('document.documentElement.scrollHeight');
    assert.ok(Number(height) < 2_500, `${height} px`);
    await page.getByRole('heading', { name: `${STORM} alerts` }).waitFor();
  };

  await t.test('an empty list says where incidents come from', async () => {
    await view.show('Incidents');
    await page.getByText('No incidents.').waitFor();
    assert.match(await mindmesh('incidents'), /No incident is firing\. Add --all/);
    assert.match(await mindmesh('incidents', '--all'), /Alertmanager/);
  });

  await t.test('without a model and a lead, the top has the symptom and a next step', async () => {
    await send('HighErrorRate', { namespace: 'shop', service: 'checkout' }, [{ summary: '7 % of checkouts fail' }]);
    await checkViews('one', /^HighErrorRate.*7 % of checkouts fail/);
    assert.match(await page.locator('.diagnosis').innerText(), /Symptom\s+7 % of checkouts fail.*Next steps?\s+\S/s);
  });

  await t.test('ten warnings of one workload are one row, below the critical incidents', async () => {
    await view.show('Overview');
    for (const cluster of ['us', 'ap', 'sa', 'af', 'oc'])
      await send('DatabaseDown', { cluster, namespace: 'data', service: 'postgres' });
    for (let number = 0; number < 10; number++)
      await send(`SlowQuery${number}`, { namespace: 'reports', deployment: 'reports', severity: 'warning' });
    await open.getByText('10 alerts firing').waitFor();
    await view.card('Needs attention').getByRole('link', { name: '7 firing incidents (6 critical)' }).waitFor();
    assert.deepEqual(await open.locator('.severity').allInnerTexts(), [...Array(6).fill('critical'), 'medium']);
    assert.equal(await page.locator('.latest .row').count(), 0);

    const lines: IncidentLine[] = JSON.parse(await mindmesh('incidents', '-o', 'json'));
    assert.deepEqual(
      lines.map(({ total }) => total),
      [1, 1, 1, 1, 1, 1, 10],
    );
    assert.match(await mindmesh('incidents'), /medium +10\/10 +SlowQuery.* in eu\/reports\/reports/);
    assert.match(await mindmesh('incidents', '--limit', '2'), /Showing the first 2 results/);
  });

  await t.test('the alerts of one large group are collapsed', async () => {
    const pods = Array.from({ length: STORM }, (_, number) => ({
      labels: { pod: `worker-${number}` },
      summary: `The Pod worker-${number} is not ready`,
    }));
    await send('KubePodNotReady', { namespace: 'batch', statefulset: 'worker' }, pods);
    await checkViews('group', /^KubePodNotReady.*400 alerts firing/);
    await checkCollapsed();
    const [{ id = '' } = {}] = (await client.incidents({ limit: 50 })).filter(({ total }) => total === STORM);
    const text = await mindmesh('explain', id.slice(-8));
    assert.match(text, /and 395 more/);
    assert.ok(text.split('\n').length < 100, text);
  });

  await t.test('so are the alerts and the notifications of many groups', async () => {
    for (let number = 0; number < STORM; number++)
      await send('QueueStuck', { namespace: 'queues', deployment: 'broker', queue: `q${number}` }, [
        { summary: `The queue q${number} has no consumer` },
      ]);
    await checkViews('groups', /^QueueStuck.*400 alerts firing/);
    await checkCollapsed();
    await view.press('Show 395 more');
    assert.equal(await page.locator('.alerts li').count(), STORM);
    await page
      .getByRole('button', { name: /more notifications/ })
      .last()
      .click();
    await page.locator('.timeline').getByText('The queue q399 has no consumer').first().waitFor();
  });
  view.checkProblems();
});
