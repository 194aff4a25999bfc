// Whoever is on call asks about an alert in its Slack thread, after the set-up of docs/asking.md.
import assert from 'node:assert/strict';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, describe, test } from 'node:test';
import { stringify } from 'yaml';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { startAlertmanager } from '../../host/alertmanager-server.ts';
import { blocksOf, fillIn, readSection } from '../../journeys/manual.ts';
import { readPrompts, readToolResults } from '../../support/alerting/detective.ts';
import { waitFor } from '../../support/wait-for.ts';
import { ingestUrl, manual } from '../installs/operator.ts';
import { assertAnswers } from './checks.ts';
import { startForge } from './forge.ts';
import { WAIT_MS } from './incident.ts';
import { openPair, REQUIRED } from './pair.ts';
import { ALERT_SECRET } from './stand-ins.ts';

/** Only the log of a Pod in the second cluster has it. */
const SYMPTOM = 'answered 503';

const pair = await openPair(import.meta.filename);
const { home, eu, write, standIns } = pair;
const { slack, models, keys, settings } = standIns;
const forge = await startForge();
after(forge.stop);

describe('cluster / clusters / a Slack thread', { timeout: 900_000 }, () => {
  let thread = '';
  const listReplies = () => slack.messages().filter(({ threadTs }) => threadTs === thread);

  /** Returns the answer, and the requests that the model of the second cluster got for it. */
  async function ask(question: string) {
    const [replies, requests] = [listReplies().length, models.eu.requests.length];
    await slack.say(`<@${slack.botUserId}> ${question}`, { thread });
    const findAnswer = () =>
      listReplies()
        .slice(replies)
        .find(({ title }) => title.startsWith('Answer from'));
    const answer = await waitFor('the answer', findAnswer, WAIT_MS);
    return { ...answer, requests: models.eu.requests.slice(requests).map(({ body }) => body) };
  }

  test('init sets up questions for a Helm install, and a second cluster joins', async () => {
    await forge.create('shop', { 'README.md': '# Shop\n' });
    await home.type('mkdir -p -m 700 acme/keys');
    const { ingest, model } = settings.ops;
    const shared = { ...REQUIRED, node: { cluster: 'acme' }, slack: { baseUrl: slack.baseUrl }, ingest, model };
    const namespaces = { ops: 'mindmesh', agents: 'mindmesh-agents', jobs: 'mindmesh-jobs' };
    const expose = { address: NODE_ADDRESS, type: 'NodePort' };
    write('acme/values.yaml', stringify({ namespaces, expose, settings: { shared } }));
    write('acme/keys/alertmanager', ALERT_SECRET);
    write('forge-token', forge.keys['gitea-token']);
    write('bot-token', slack.token);
    write('app-token', slack.appToken);
    const [setUp] = blocksOf(readSection('docs/asking.md', '## Ask in Slack'), 'sh');
    await home.type(`mindmesh init ${forge.url}/acme/shop --helm acme/values.yaml --token-file forge-token
      ${fillIn(setUp, { U0123ABCDEF: slack.people.ada }).trim()} --helm acme/values.yaml
      ${manual('--wait --namespace mindmesh')}`);
    write('eu.yaml', JSON.stringify({ keys: keys.eu, settings: { agents: settings.eu } }));
    const options = '--wait --values eu.yaml --set settings.agents.tools.kubernetes.enabled=true';
    await eu.type((await pair.invite('helm upgrade')).replace('--wait', options));
    await assertAnswers(pair);
    assert.match(await home.type(home.inPod('mindmesh status')), /Slack +connected/);
  });

  test('an alert of Alertmanager gets its thread and its diagnosis', async (t) => {
    const dir = mkdtempSync(join(tmpdir(), 'mindmesh-alertmanager-'));
    const url = `${await ingestUrl('mindmesh')}/webhook/alertmanager`;
    const alertmanager = await startAlertmanager(dir, {
      route: { receiver: 'mesh', group_by: ['alertname'], group_wait: '0s' },
      receivers: [
        { name: 'mesh', webhook_configs: [{ url, http_config: { authorization: { credentials: ALERT_SECRET } } }] },
      ],
    });
    t.after(() => alertmanager.stop().then(() => rmSync(dir, { recursive: true })));
    await alertmanager.alert({
      alertname: 'OrdersFail',
      severity: 'critical',
      cluster: 'eu',
      namespace: 'shop',
      service: 'orders',
    });
    ({ ts: thread } = await waitFor(
      'the alert',
      () => slack.messages().find(({ title }) => title.includes('OrdersFail')),
      WAIT_MS,
    ));
    await waitFor('the diagnosis', () => listReplies().some(({ text }) => text.includes(SYMPTOM)), WAIT_MS);
  });

  test('a follow-up is answered from that cluster, with its tools and the diagnosis', async () => {
    const { title, text, requests } = await ask('Is service orders in namespace shop still failing?');
    assert.equal(title, 'Answer from triage-general in eu');
    assert.ok(text.includes(SYMPTOM), text);
    assert.match(readPrompts(requests[0] ?? {}), new RegExp(`OrdersFail.*${SYMPTOM}`, 's'));
    assert.ok(
      requests.flatMap(readToolResults).some((result) => result.name === 'kube_logs' && result.text.includes(SYMPTOM)),
    );
  });

  test('a second follow-up names no service, and continues from the first', async () => {
    const { title, text, requests } = await ask('And now?');
    assert.deepEqual([title, text.includes(SYMPTOM)], ['Answer from triage-general in eu', true]);
    assert.match(
      readPrompts(requests[0] ?? {}),
      /still failing\?.*"author": "triage-general in eu",\s+"text": "Likely cause.*And now\?/s,
    );
  });
});
