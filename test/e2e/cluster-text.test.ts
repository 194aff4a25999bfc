import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readObject } from '../../lib/fields.ts';
import { ANSWER } from '../fakes/scripted-model.ts';
import { startApiServer } from '../support/alerting/api-server.ts';
import { buildBrokenShop, serveObjects } from '../support/alerting/broken-shop.ts';
import { notification } from '../support/alerts.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { completeChat } from '../support/model-servers/chat.ts';
import { type Mind, Refusal, startModelServer } from '../support/model-servers/model-server.ts';
import { SLACK_TOKEN, startSlackLab } from '../support/slack-lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testNode } from './mesh.ts';

const DEADLINE_MS = 90_000;
const SECRETS = { card: '4111111111111111', query: 'Pq7xv2', literal: 'mellow-walrus-tango', assigned: 'Xy4kz' };
const HOST = 'postgres://app@pg-main.data.svc:5432';
const PLACES = ['in-log', 'in-termination', 'in-event', 'in-status'] as const;
const POD = 'orders-7d9f8b6c5-x2x4z';

function plant(place: (typeof PLACES)[number]): string {
  const { card, query, literal, assigned } = SECRETS;
  return `error ${place} at ${HOST} with ${literal} and password=${assigned} for ${card} on /pay?u=${query}`;
}

/** Responds as the API server of a shop in which everything that can be quoted has the secrets. */
function serveLeakingShop(): (path: string) => unknown {
  const time = new Date(Date.now() - 60_000).toISOString();
  const shop = buildBrokenShop(Date.now());
  const [pod] = shop.pods ?? [];
  const env = [{ name: 'DB_PASSWORD', value: SECRETS.literal }];
  const terminated = { reason: 'Error', exitCode: 1, finishedAt: time, message: plant('in-termination') };
  const state = { waiting: { reason: 'CrashLoopBackOff' } };
  const containerStatuses = [{ name: 'app', ready: false, restartCount: 4, state, lastState: { terminated } }];
  const metadata = { name: 'main', namespace: 'shop', creationTimestamp: time };
  const involvedObject = { kind: 'Pod', namespace: 'shop', name: POD };
  const conditions = [{ type: 'Ready', status: 'False', reason: 'Failed', message: plant('in-status') }];
  const objects = {
    ...shop,
    pods: [
      {
        ...pod,
        spec: { nodeName: 'one', containers: [{ name: 'app', image: 'acme/orders:2', env }] },
        status: { ...readObject(pod, 'status'), containerStatuses },
      },
    ],
    events: [
      { metadata, involvedObject, type: 'Warning', reason: 'Failed', lastTimestamp: time, message: plant('in-event') },
    ],
    'databases.acme.example': [{ apiVersion: 'acme.example/v1', kind: 'Database', metadata, status: { conditions } }],
  };
  const discovery: Record<string, unknown> = {
    '/apis': { groups: [{ name: 'acme.example', versions: [{ version: 'v1' }] }] },
    '/api/v1': { resources: [] },
    '/apis/acme.example/v1': {
      resources: [{ name: 'databases', kind: 'Database', namespaced: true, verbs: ['list'] }],
    },
  };
  return (path) =>
    path.endsWith('/log') ? `${time} ${plant('in-log')}\n` : (discovery[path] ?? serveObjects(objects, path));
}

const CALLS = [
  ['kube_logs', { pod: POD }],
  ['kube_events', {}],
  ['kube_describe', { kind: 'pods', name: POD }],
  ['kube_describe', { kind: 'databases', name: 'main' }],
  ['kube_list', { kind: 'databases' }],
  ['kube_rollouts', { name: 'orders' }],
] as const;

/** Calls each tool, and then repeats in its answer what it has read. */
const repeatEverything: Mind = ({ text, isToldResults }) => {
  if (!isToldResults)
    return {
      calls: CALLS.map(([name, args]) => ({ name, arguments: JSON.stringify({ namespace: 'shop', ...args }) })),
    };
  const quotes = PLACES.map((place) => new RegExp(`${place}.{0,160}`).exec(text)?.[0] ?? '');
  const findings = quotes.map((detail) => ({ severity: 'high', title: 'It says', detail }));
  return { value: { ...ANSWER, summary: `It is ${quotes[0]}`, findings, labels: [] } };
};

test('e2e / cluster text / no secret reaches the model, the chat, a viewer, an issue or the ending (T18)', async (t) => {
  const model = await startModelServer(
    ({ body }, mind) =>
      JSON.stringify(body).includes('Unjudged') ? Promise.reject(new Refusal(400, {})) : completeChat({ body, mind }),
    repeatEverything,
  );
  const [slack, kube] = [await startSlackLab(), await startApiServer(serveLeakingShop())];
  const forge = await startGitHubLab({ repositories: [{ name: 'acme/shop', files: { a: 'a\n' }, isPrivate: true }] });
  t.after(() => Promise.all([model.close(), slack.stop(), kube.stop(), forge.stop()]));
  await forge.as('alice').request('PATCH /repos/{owner}/{repo}', { private: true });
  const { mesh, end } = await testNode({
    env: {
      KUBECONFIG: kube.kubeconfig,
      SLACK: SLACK_TOKEN,
      GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token,
      OPENAI_API_KEY: 'key',
      OPENAI_BASE_URL: model.url,
    },
    overrides: {
      generals: [{ name: 'triage-general' }],
      tools: { kubernetes: { enabled: true, apiGroups: ['acme.example'] } },
      github: { baseUrl: forge.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
      effects: { issues: 'on' },
      slack: { baseUrl: slack.baseUrl, token: { env: 'SLACK' } },
      notices: { channels: [{ slack: '#ops' }] },
      alerts: { incidents: 'off', issues: { repositories: ['acme/*'] } },
    },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  const client = mesh.client(NODE);
  const seen: Record<string, unknown> = {};

  // The model answers for the first alert, and the leads are the diagnosis of the second.
  for (const alertname of ['Judged', 'Unjudged']) {
    const labels = { alertname, namespace: 'shop', service: 'orders', repository: 'acme/shop' };
    const send = (status: 'firing' | 'resolved') =>
      fetch(`${mesh.url(NODE)}/webhook/alertmanager`, {
        method: 'POST',
        headers: { authorization: `Bearer ${mesh.secret}`, 'content-type': 'application/json' },
        body: JSON.stringify(notification([{ labels, status }], { status, groupKey: alertname, commonLabels: labels })),
      });
    await send('firing');
    const findReply = () => slack.messages().find(({ title }) => title.endsWith(`on ${alertname}`));
    seen[`the reply about ${alertname}`] = await waitFor('the diagnosis', findReply, DEADLINE_MS);
    const [{ eventId } = assert.fail()] = await client.events({ limit: 1 });
    await send('resolved');
    const { ending } = await waitFor(
      'the ending',
      () => client.explain(eventId).then((view) => (view.ending ? view : undefined)),
      DEADLINE_MS,
    );
    assert.ok(ending?.diagnosis?.includes(HOST), ending?.diagnosis);
    seen[`the view of ${alertname}, with its ending`] = await client.explain(eventId);
  }
  seen['the model'] = model.requests.map(({ body }) => body);
  seen['the issue'] = await forge.as('alice').all('GET /repos/{owner}/{repo}/issues', {});
  seen['the chat'] = slack.messages();

  for (const [reader, value] of Object.entries(seen)) {
    const text = JSON.stringify(value);
    const leaked = Object.values(SECRETS).filter((secret) => text.includes(secret));
    const missing = PLACES.filter((place) => !text.includes(`${place} at ${HOST}`));
    assert.deepEqual({ reader, leaked, missing }, { reader, leaked: [], missing: [] });
  }
});
