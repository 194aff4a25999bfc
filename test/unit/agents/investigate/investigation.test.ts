import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadGenerals } from '../../../../daemon/adapters/templates/generals.ts';
import { createReplayEvent } from '../../../../operator/events/replay.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { buildEventId } from '../../../../protocols/ids.ts';
import { HOUR_MS, MINUTE_MS } from '../../../../protocols/time.ts';
import type { NodeTools, PrometheusReader } from '../../../../roles/ports/node-tools.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { meshEvent, pullRequestEvent } from '../../../fakes/events.ts';
import { until } from '../../../fakes/general-node.ts';
import { ANSWER, ScriptedModel } from '../../../fakes/scripted-model.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';
import { answerAlert, awaitResult, bootInvestigator, offerAlert, TRIAGE } from './alert-node.ts';

const LOOK = { text: '', calls: [{ id: 'call-1', name: 'recent_changes', arguments: '{"service":"api"}' }] };
const SAID = { value: { ...ANSWER, labels: [] } };
const { templates, manifests } = await loadGenerals({});

const QUERY = { text: '', calls: [{ id: 'call-1', name: 'prometheus_query', arguments: '{"query":"up"}' }] };
const UP: PrometheusReader = { get: async () => ({ data: { resultType: 'vector', result: [] }, warnings: [] }) };
const OUTAGE = { service: 'Prometheus', key: 'tools.prometheus', problem: 'it answers 503' };
const DOWN: PrometheusReader = { get: () => Promise.reject(new MeshError('tool-failed', OUTAGE)) };

const GAPS = [
  { id: 'tools of its cluster were called', labels: { cluster: 'eu' }, turns: [QUERY, SAID], cause: undefined },
  { id: 'the alert names no cluster', labels: {}, turns: [QUERY, SAID], cause: undefined },
  { id: 'the model called no tool', labels: { cluster: 'eu' }, turns: [SAID], cause: 'text-only' },
  { id: 'it read only the mesh’s events', labels: {}, turns: [LOOK, SAID], cause: 'text-only' },
  { id: 'its call failed', labels: {}, turns: [LOOK, QUERY, SAID], cause: 'text-only', prometheus: DOWN },
  { id: 'the alert fires elsewhere', labels: { cluster: 'us' }, turns: [LOOK, SAID], cause: 'elsewhere' },
  { id: 'the node has no tools', labels: { cluster: 'eu' }, turns: [LOOK, SAID], cause: 'no-tools', tools: [] },
];
for (const { id, labels, turns, cause, tools = ['prometheus'], prometheus = UP } of GAPS) {
  test(`investigator / is ${cause === undefined ? 'complete' : 'partial'} if ${id}`, async () => {
    const card = cardOf('node', { cluster: 'eu', tools, offers: [TRIAGE] });
    const model = new ScriptedModel(...turns);
    const node = await bootInvestigator({ card, model, templates, manifests, nodeTools: { prometheus } });
    const { engine, incomplete } = await answerAlert(node, alertEvent([labels as Record<string, string>]));
    assert.deepEqual([engine, incomplete?.state, incomplete?.cause], ['model', cause && 'partial', cause]);
  });
}

test('investigator / the model is told to investigate, and where the alert fires', async () => {
  const model = new ScriptedModel(SAID);
  const nodeTools = { cluster: {} as NodeTools['cluster'] };
  const node = await bootInvestigator({ model, templates, manifests, nodeTools });
  await answerAlert(node, alertEvent([{ cluster: 'us' }]));
  const [system, user] = model.requests[0]?.messages ?? [];
  assert.match(system?.text ?? '', /You investigate an alert[\s\S]*show cluster eu and no other/);
  assert.doesNotMatch(system?.text ?? '', /You do not solve things|read the diff/);
  assert.match(user?.text ?? '', /"firesIn": "us"[\s\S]*EVENT \w+>>>/);
});

test('investigator / a node without tools for Kubernetes does not claim to see its cluster', async () => {
  const model = new ScriptedModel(SAID);
  const card = cardOf('node', { cluster: 'eu', tools: [], offers: [TRIAGE] });
  await answerAlert(await bootInvestigator({ card, model, templates, manifests }), alertEvent([{}]));
  const system = model.requests[0]?.messages[0]?.text ?? '';
  assert.match(system, /You have no tools for Kubernetes/);
  assert.doesNotMatch(system, /show cluster|You can read any kind/);
});

test('investigator / in another cluster, the model is told where the earlier tool results come from', async () => {
  const event = alertEvent([{ cluster: 'eu' }]);
  const before = new ScriptedModel(LOOK, 'hang');
  const first = await bootInvestigator({ model: before, templates, manifests });
  await offerAlert(first, event);
  await until('the tool has answered', async () => before.requests.length === 2);
  const model = new ScriptedModel(SAID);
  const card = cardOf('node', { cluster: 'home', tools: [], offers: [TRIAGE] });
  await awaitResult(await bootInvestigator({ card, model, templates, manifests, disk: first.kill() }), event);
  const prompt = model.requests[0]?.messages.map(({ text }) => text).join('\n') ?? '';
  assert.match(prompt, /You are in cluster home\. You took this task over from cluster eu/);
  assert.doesNotMatch(prompt, /You are in cluster eu/);
});

const FLAPS = [
  { id: 'the same alert soon after', second: [{ pod: 'a' }], afterMs: 29 * MINUTE_MS, isAnswered: false },
  { id: 'the same alert much later', second: [{ pod: 'a' }], afterMs: 31 * MINUTE_MS, isAnswered: true },
  { id: 'another alert of the group', second: [{ pod: 'b' }], afterMs: MINUTE_MS, isAnswered: true },
  { id: 'a further alert', second: [{ pod: 'a' }, { pod: 'b' }], afterMs: MINUTE_MS, isAnswered: true },
];
for (const general of [TRIAGE, 'priority-general']) {
  for (const { id, second, afterMs, isAnswered } of FLAPS) {
    test(`investigator / ${general} asks ${isAnswered ? 'its' : 'no'} model about ${id}`, async () => {
      const model = new ScriptedModel(ANSWER);
      const node = await bootInvestigator({ model });
      await answerAlert(node, alertEvent([{ pod: 'a' }]), 0, general);
      const { passed } = await answerAlert(node, alertEvent(second), afterMs, general);
      assert.deepEqual([model.requests.length, passed === undefined], [isAnswered ? 2 : 1, isAnswered]);
    });
  }
}

test('investigator / the priority general asks no model about an alert that is also investigated', async () => {
  const [model, event] = [new ScriptedModel(ANSWER), alertEvent([{}])];
  const node = await bootInvestigator({ model });
  await offerAlert(node, event, 0, 'priority-general', [TRIAGE]);
  const { passed } = await awaitResult(node, event);
  assert.deepEqual([model.requests.length, passed], [0, 'another general investigates this alert']);
});

test('investigator / an alert that flaps for an hour is investigated twice, and again for a replay', async () => {
  const model = new ScriptedModel(ANSWER);
  const node = await bootInvestigator({ model });
  for (let at = 0; at <= HOUR_MS; at += 5 * MINUTE_MS) await answerAlert(node, alertEvent([{}]), at);
  assert.equal(model.requests.length, 2);
  await answerAlert(node, createReplayEvent(alertEvent([{}]), { unique: 'again' }), HOUR_MS);
  assert.equal(model.requests.length, 3);
});

const FIRES_AT = Date.parse('2026-01-02T03:00:00Z');
const SHA = 'c0ffee1'.padEnd(40, '0');

function happened(minutesBefore: number, event: MeshEvent): MeshEvent {
  const time = new Date(FIRES_AT - minutesBefore * MINUTE_MS).toISOString();
  return { ...event, id: buildEventId('github', `change-${minutesBefore}`), repository: 'acme/api', time };
}

function deployed(minutesBefore: number, environment: string, state = 'success', sha = SHA): MeshEvent {
  const data = { deployment: { environment, state, ref: 'main', sha: state === 'queued' ? 'b'.repeat(40) : sha } };
  const type = 'com.github.deployment_status.created';
  return happened(minutesBefore, meshEvent({ kind: 'deployment_status', type, data }));
}

const merged = (minutesBefore: number) => happened(minutesBefore, { ...pullRequestEvent(), kind: 'pr_merged' });

const ELSEWHERE = { ...deployed(40, 'production'), repository: 'acme/billing' };

const CHANGES = [
  {
    id: 'the deployment to production, not a later preview or the rollback after the alert',
    events: [
      deployed(20, 'production'),
      deployed(5, 'preview'),
      deployed(3, 'production', 'queued'),
      deployed(-2, 'production'),
    ],
    says: /Last deployment: acme\/api at c0ffee1000 to “production”, 20 min earlier\.$/,
  },
  {
    id: 'the deployment to the environment of the alert, and how it ended',
    labels: { environment: 'Staging' },
    events: [deployed(300, 'staging', 'failure'), deployed(20, 'production')],
    says: /to “staging” \(failure\), 5 h earlier\.$/,
  },
  {
    id: 'no merge, however shortly before the deployment',
    events: [merged(30), deployed(20, 'production')],
    says: /20 min earlier\.$/,
  },
  {
    id: 'the commit that ran in that environment before, however long ago',
    events: [
      deployed(9 * 24 * 60, 'production', 'success', 'd'.repeat(40)),
      deployed(60, 'production', 'failure', 'e'.repeat(40)),
      deployed(50, 'preview', 'success', 'f'.repeat(40)),
      deployed(20, 'production'),
    ],
    says: /at c0ffee1000 .* replacing d{10}\.$/,
  },
  {
    id: 'that no deployment is known, and no merge in its place',
    events: [deployed(8 * 24 * 60, 'production'), ELSEWHERE, merged(30)],
    onlyToModel: /no deployment of acme\/api in the 7 days before the alert\./,
  },
  {
    id: 'the deployment of a service',
    labels: { repository: '', service: 'kube-state-metrics', deployment: 'api' },
    events: [deployed(20, 'production')],
    says: /deployment: acme\/api/,
  },
  {
    id: 'no deployment whose name only contains that of the service',
    labels: { repository: '', service: 'pi' },
    events: [deployed(20, 'production')],
    onlyToModel: /no deployment of “pi”/,
  },
  {
    id: 'no deployment of a scrape job, if another label names the service',
    labels: { repository: '', job: 'billing' },
    events: [ELSEWHERE],
    onlyToModel: /no deployment of “api” in/,
  },
  {
    id: 'the deployment of a scrape job, if no other label names a service',
    labels: { repository: '', service: '', job: 'billing' },
    events: [ELSEWHERE],
    says: /deployment: acme\/billing/,
  },
  {
    id: 'that the alert names nothing',
    labels: { repository: '', service: '' },
    events: [ELSEWHERE],
    onlyToModel: /deployment is unknown/,
  },
  { id: 'no change, in a mesh without deployments', events: [merged(30)], says: /^[It is so.]+…\s*$/ },
  {
    id: 'no missing label, in a mesh without deployments',
    labels: { repository: '', service: '' },
    events: [],
    says: /^[It is so.]+…\s*$/,
  },
];
for (const { id, labels, events, onlyToModel, says = /^[It is so.]+…\s*$/ } of CHANGES) {
  test(`investigator / names ${id}`, async () => {
    const wordy = new ScriptedModel({ value: { ...SAID.value, summary: 'It is so. '.repeat(2_000) } });
    const node = await bootInvestigator({ model: wordy, templates, manifests });
    for (const event of events) await node.replica.append({ type: 'event', at: Date.parse(event.time), event });
    const alert = alertEvent([{ repository: 'https://github.com/Acme/API', ...(labels as object) }]);
    const { summary } = (await answerAlert(node, alert, FIRES_AT + 5 * MINUTE_MS)).answer;
    assert.match(summary, says);
    if (onlyToModel) assert.match(wordy.requests[0]?.messages[1]?.text ?? '', onlyToModel);
    assert.ok(summary.length < 2_000);
    const [, change = ''] = summary.split('\n\n');
    assert.ok(wordy.requests[0]?.messages[1]?.text.includes(change), 'the model gets the same text');
  });
}

for (const tool of ['kubernetes', 'prometheus']) {
  test(`investigator / the model gets one set of rules, which matches its tools: ${tool}`, async () => {
    const card = cardOf('node', { cluster: 'eu', tools: [tool], offers: [TRIAGE] });
    const model = new ScriptedModel(SAID);
    const nodeTools = tool === 'prometheus' ? { prometheus: UP } : {};
    const node = await bootInvestigator({ card, model, templates, manifests, nodeTools });
    await answerAlert(node, alertEvent([{ cluster: 'eu' }]));
    const system = model.requests[0]?.messages[0]?.text ?? '';
    assert.match(system, /at most five[\s\S]*at most three[\s\S]*"confidence"/);
    assert.doesNotMatch(system, /at most ten|at most seven|two to four sentences/);
    assert.equal(system.includes('the metric behind the alert'), tool === 'prometheus');
  });
}
