import assert from 'node:assert/strict';
import { test } from 'node:test';
import { formatApiPath } from '../../../../daemon/adapters/kube/api-path.ts';
import type { KubeRequest } from '../../../../daemon/adapters/kube/client.ts';
import { toClusterError } from '../../../../daemon/adapters/kube/cluster-errors.ts';
import { KubeClusterReader } from '../../../../daemon/adapters/kube/cluster-reader.ts';
import { loadGenerals } from '../../../../daemon/adapters/templates/generals.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import type { ToolName } from '../../../../protocols/manifest.ts';
import { OPERATOR_QUESTION_TYPE } from '../../../../protocols/node-tools.ts';
import { rangeRows } from '../../../../roles/replica/tables/rows.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { meshEvent } from '../../../fakes/events.ts';
import { type BootOptions, type GeneralNode, until } from '../../../fakes/general-node.ts';
import { ANSWER, ScriptedModel } from '../../../fakes/scripted-model.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';
import {
  buildBrokenShop,
  CRASH_LINE,
  NEW_COMMIT,
  OLD_COMMIT,
  serveObjects,
} from '../../../support/alerting/broken-shop.ts';
import { answerAlert, awaitResult, bootInvestigator, offerAlert, TRIAGE } from './alert-node.ts';

const { templates, manifests } = await loadGenerals({});
const SAID = { value: { ...ANSWER, labels: [] } };
const ORDERS = { cluster: 'eu', namespace: 'shop', service: 'orders' };
const NOW = 1_700_000_000_000;

/** The real reader on a cluster whose namespace `shop` is broken. `asked` gets the path of each request. */
function openShop({ isForbidden = false, asked = [] as string[] } = {}): BootOptions['nodeTools'] {
  const objects = buildBrokenShop(NOW);
  const read = async ({ resource, namespace, name }: KubeRequest): Promise<unknown> => {
    if (typeof resource === 'string') return { groups: [], resources: [] };
    const path = [formatApiPath(resource), namespace && `namespaces/${namespace}`, resource.plural, name];
    asked.push(path.filter(Boolean).join('/'));
    if (isForbidden) throw toClusterError('GET', 403, 'forbidden');
    return serveObjects(objects, asked.at(-1) ?? '') ?? Promise.reject(toClusterError('GET', 404, 'not found'));
  };
  async function* stream(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(`${new Date(NOW - 60_000).toISOString()} ${CRASH_LINE}\n`);
  }
  return { cluster: new KubeClusterReader({ namespaces: [] }, { connect: async () => ({ read, stream }) }) };
}

function boot(options: BootOptions = {}): Promise<GeneralNode> {
  return bootInvestigator({ templates, manifests, nodeTools: openShop(), ...options });
}

function readLeads({ requests }: ScriptedModel): string | undefined {
  return /<<<LEADS (\w+)\n([\s\S]*)\nLEADS \1>>>/.exec(requests[0]?.messages[1]?.text ?? '')?.[2];
}

async function listCalls({ disk }: GeneralNode): Promise<string[]> {
  const rows = (await rangeRows(disk, 'agent_actions')).filter(([, row]) => row.action_type === 'tool');
  return rows.map(([, { payload }]) => `${Object(payload).tool} ${Object(payload).arguments}`);
}

test('leads / the first request has them, and an answer to it is complete (W15)', async () => {
  const model = new ScriptedModel(SAID);
  const node = await boot({ model });
  const { engine, incomplete } = await answerAlert(node, alertEvent([ORDERS]));
  assert.match(readLeads(model) ?? '', new RegExp(`^1\\. .*shop/orders[\\s\\S]*${CRASH_LINE}`));
  assert.deepEqual([engine, incomplete, model.requests.length], ['model', undefined, 1]);
});

const EXPORTER = { service: 'kube-state-metrics', job: 'kube-state-metrics' };
const FOCUSES = [
  { id: 'a workload', alerts: [ORDERS], focus: { namespaces: ['shop'], names: ['orders'] } },
  {
    id: 'a Pod',
    alerts: [{ ...EXPORTER, namespace: 'shop', pod: 'db-0' }],
    focus: { namespaces: ['shop'], names: ['db', 'db-0'] },
  },
  { id: 'a node', alerts: [{ ...EXPORTER, namespace: 'monitoring', node: 'one' }], focus: { names: ['one'] } },
  { id: 'no valid name', alerts: [{ namespace: '../x', service: 'The Shop' }], focus: { names: [] } },
  {
    id: 'two namespaces, and a third in another cluster',
    alerts: [ORDERS, { ...ORDERS, namespace: 'pay' }, { cluster: 'us', namespace: 'far', service: 'away' }],
    focus: { namespaces: ['shop', 'pay'], names: ['orders'] },
  },
];
for (const { id, alerts, focus } of FOCUSES) {
  test(`leads / the audit shows the call for alerts that name ${id}`, async () => {
    const node = await boot();
    await answerAlert(node, alertEvent(alerts));
    assert.deepEqual(await listCalls(node), [`kube_leads ${JSON.stringify(focus)}`]);
  });
}

test('leads / an alert of another cluster gets none', async () => {
  const [model, asked] = [new ScriptedModel(SAID), []];
  await answerAlert(await boot({ model, nodeTools: openShop({ asked }) }), alertEvent([{ ...ORDERS, cluster: 'us' }]));
  assert.deepEqual([readLeads(model), asked], [undefined, []]);
});

const SOURCES: readonly ToolName[] = ['kube_list', 'kube_describe', 'kube_events', 'kube_rollouts'];
const GRANTS: readonly { readonly tools: readonly ToolName[]; readonly shows: string }[] = [
  { tools: [...SOURCES, 'kube_logs'], shows: 'logs' },
  { tools: SOURCES, shows: 'objects' },
  { tools: ['kube_leads'], shows: 'objects' },
  { tools: ['kube_list', 'kube_logs'], shows: 'nothing' },
];
for (const { tools, shows } of GRANTS) {
  test(`leads / show ${shows} to a general with ${tools.join(', ')} (W15)`, async () => {
    const model = new ScriptedModel(SAID);
    const own = new Map([[TRIAGE, { ...(manifests.get(TRIAGE) ?? assert.fail()), tools: [...tools] }]]);
    await answerAlert(await boot({ model, manifests: own }), alertEvent([ORDERS]));
    const leads = readLeads(model);
    assert.equal(leads === undefined ? 'nothing' : leads.includes(CRASH_LINE) ? 'logs' : 'objects', shows);
  });
}

test('leads / the model is asked even if reading them ends with an unexpected error', async () => {
  const cluster = new KubeClusterReader({ namespaces: [] }, { connect: () => Promise.reject(new TypeError('a bug')) });
  const node = await boot({ model: new ScriptedModel(SAID), nodeTools: { cluster } });
  const { engine, incomplete } = await answerAlert(node, alertEvent([ORDERS]));
  assert.deepEqual([engine, incomplete?.cause], ['model', 'text-only']);
});

test('leads / a question gets them by calling the tool', async () => {
  const call = { id: 'one', name: 'kube_leads', arguments: '{"namespaces":["shop"]}' };
  const model = new ScriptedModel({ text: '', calls: [call] }, SAID);
  const data = { question: { text: 'What is wrong in the shop?' } };
  const event = meshEvent({ type: OPERATOR_QUESTION_TYPE, kind: 'question', repository: '', data });
  await answerAlert(await boot({ model }), event);
  assert.match(model.requests[1]?.messages.at(-1)?.text ?? '', /<<<KUBERNETES \w+\n1\. Deployment shop\/orders/);
});

test('leads / they are read once, also across a restart', async () => {
  const [event, before, model] = [alertEvent([ORDERS]), new ScriptedModel('hang'), new ScriptedModel(SAID)];
  const first = await boot({ model: before });
  await offerAlert(first, event);
  await until('the model is asked', () => before.requests.length === 1);
  const asked: string[] = [];
  await awaitResult(await boot({ model, nodeTools: openShop({ asked }), disk: first.kill() }), event);
  assert.deepEqual([readLeads(model)?.includes(CRASH_LINE), asked], [true, []]);
});

test('leads / the first fits a context window that is too small for tools', async () => {
  const model = Object.assign(new ScriptedModel(SAID), { promptTokens: () => 3_000 });
  await answerAlert(await boot({ model }), alertEvent([ORDERS]));
  assert.deepEqual([readLeads(model)?.includes('shop/orders'), model.requests[0]?.tools], [true, undefined]);
});

test('leads / their rollout lets the model blame a change without reading the rollouts', async () => {
  const [repository, path, from, to] = ['acme/orders', 'src/prices.ts', OLD_COMMIT, NEW_COMMIT];
  const changes = [{ base: from, head: to, title: 'Load prices', author: 'alice', paths: [path] }];
  const sources: BootOptions['sources'] = {
    read: async ({ query }) => ({
      text: 'code',
      read: { kind: Object(query).kind, repository, from, to, paths: [path], changes },
    }),
  };
  const calls = ['code_changes', 'code_diff'].map((name) => ({
    id: name,
    name,
    arguments: JSON.stringify({ from, to }),
  }));
  const change = { cause: 'code', reason: 'It opens the price list.', commit: to, path };
  const model = new ScriptedModel({ text: '', calls }, { value: { ...SAID.value, change } });
  const card = {
    ...cardOf('node', { cluster: 'eu', offers: [TRIAGE] }),
    servesCode: [repository],
    asksGitHub: true as const,
  };
  const result = await answerAlert(await boot({ model, card, sources }), alertEvent([{ ...ORDERS, repository }]));
  assert.equal(result.change?.verdict, 'suspect');
});

test('leads / without a model they are the diagnosis, and say so (W15)', async () => {
  const { answer, engine, incomplete } = await answerAlert(await boot(), alertEvent([ORDERS]));
  assert.match(answer.summary, /^[^.]*shop\/orders.* No model was asked/);
  assert.match(answer.findings[0]?.title ?? '', new RegExp(CRASH_LINE));
  assert.match(answer.recommendations[0] ?? '', /^Run `kubectl /);
  assert.deepEqual([engine, incomplete], ['offline-rules', undefined]);
});

test('leads / they are a partial diagnosis if the model gives no usable answer, and no memory of the next', async () => {
  const model = new ScriptedModel(new MeshError('model-nonsense', { model: 'm', problem: 'no JSON' }), SAID);
  const node = await boot({ model });
  const { answer, incomplete } = await answerAlert(node, alertEvent([ORDERS]));
  assert.match(answer.summary, /shop\/orders.* No model has judged the evidence/);
  assert.deepEqual(incomplete, { state: 'partial', cause: 'answer' });
  await answerAlert(node, alertEvent([ORDERS]));
  assert.doesNotMatch(model.requests[1]?.messages[1]?.text ?? assert.fail(), /<<<MEMORY/);
});

test('leads / a namespace without trouble has no strong lead', async () => {
  const { answer } = await answerAlert(await boot(), alertEvent([{ namespace: 'quiet' }]));
  assert.match(answer.summary, /^No strong lead was found in the namespace quiet\./);
});

test('leads / a cluster that cannot be read is not called healthy, and is no evidence for a model', async () => {
  const nodeTools = openShop({ isForbidden: true });
  const { answer } = await answerAlert(await boot({ nodeTools }), alertEvent([ORDERS]));
  assert.match(answer.summary, /^No cause was found, because the Pods of .* could not be read\..* Not read: .*pods/);
  const judged = await answerAlert(await boot({ nodeTools, model: new ScriptedModel(SAID) }), alertEvent([ORDERS]));
  assert.equal(judged.incomplete?.cause, 'text-only');
});
