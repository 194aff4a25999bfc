import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { CancelTaskRequest, GetTaskRequest, SendMessageRequest, type Task, TaskState } from '@a2a-js/sdk';
import { type Client, ClientFactory, DefaultAgentCardResolver, JsonRpcTransportFactory } from '@a2a-js/sdk/client';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { AgentCardSchema } from '../../protocols/api/mindos.ts';
import { ADVICE, CONFUSING, ENDLESS, SUMMARY, startAskedMesh } from '../support/asked-mesh.ts';
import type { ModelServer } from '../support/model-servers/model-server.ts';
import { nextUuid } from '../support/seeded-data.ts';
import { waitFor } from '../support/wait-for.ts';
import { testMesh } from './mesh.ts';

const CARD_PATH = '/.well-known/agent-card.json';
const ANSWER = `${SUMMARY}\n- ${ADVICE}`;
const NODES = (['orchestrator', 'general'] as const).map((role) => {
  const generals = role === 'general' ? ['triage-general', 'security-general'] : [];
  return { name: role, role, cluster: 'eu', region: 'test', generals, preferredPort: 0 };
});

describe('the official A2A client, and a mesh with separate roles', () => {
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;
  let client: Client;
  let model: ModelServer;
  const tokens = { operator: '', viewer: '' };

  before(async () => {
    ({ mesh, stop, model } = await startAskedMesh((options) => testMesh({ ...options, nodes: NODES })));
    for (const role of ['operator', 'viewer'] as const)
      tokens[role] = (await mesh.client('orchestrator').createToken({ name: `a2a-${role}`, role })).token;
    client = await connect(tokens.operator);
  });
  after(() => stop?.());

  it('e2e / a2a / the card of an orchestrator names the generals of the org', async () => {
    const { skills } = await loadCard('orchestrator');
    assert.deepEqual(
      skills.map(({ id }) => id),
      ['security-general', 'triage-general'],
    );
    const proxied = await loadCard('orchestrator', { 'x-forwarded-proto': 'https', 'x-forwarded-prefix': '/mesh/' });
    assert.equal(
      proxied.supportedInterfaces?.[0]?.url,
      `${mesh.url('orchestrator').replace('http', 'https')}/mesh/a2a`,
    );
  });

  it('e2e / a2a / a node that only runs generals advertises no A2A, and says where to ask', async () => {
    const { url, supportedInterfaces } = await loadCard('general');
    assert.deepEqual([url, supportedInterfaces], [`${mesh.url('general')}/process`, undefined]);
    const direct = [{ url: `${mesh.url('general')}/a2a`, protocolBinding: 'JSONRPC', protocolVersion: '1.0' }];
    const general = await createFactory(mesh.token).createFromAgentCard(Object({ supportedInterfaces: direct }));
    const message = { messageId: 'm0', role: 'ROLE_USER', parts: [{ text: 'Why is checkout slow?' }] };
    await assert.rejects(general.sendMessage(SendMessageRequest.fromJSON({ message })), /with the role orchestrator/);
  });

  it('e2e / a2a / a message is one audited question, also if it is repeated', async () => {
    const message = { messageId: 'm1', metadata: { general: 'security-general' } };
    const task = await send('Why is checkout slow?', message);
    assert.deepEqual([task.status?.state, listTexts(task)], [TaskState.TASK_STATE_COMPLETED, [ANSWER]]);
    assert.equal(task.artifacts[0]?.parts[1]?.content?.value.confidence, 0.9);
    assert.deepEqual(await send('Why is checkout slow?', message), task);
    const { actor, tasks } = await mesh.client('orchestrator').explain(task.id);
    assert.deepEqual([actor, tasks.map(({ general }) => general)], ['a2a-operator', ['security-general']]);
    assert.deepEqual(await listAudited(task.id), ['ask by a2a-operator']);
    assert.notEqual((await send('And search?', message)).id, task.id);
  });

  it('e2e / a2a / a message knows the earlier questions and answers of its context, and no others', async () => {
    const { id, contextId } = await send('Which pods restarted?');
    const next = await send('Since when?', { contextId });
    assert.notEqual(next.id, id);
    assert.deepEqual([next.contextId, listTexts(next)], [contextId, [ANSWER]]);
    const readPrompt = () => JSON.stringify(model.requests.at(-1)?.body);
    assert.match(readPrompt(), new RegExp(`Which pods restarted.*${SUMMARY}.*Since when`));

    await send('Is the disk full?', { contextId: 'chosen-by-the-client' });
    assert.doesNotMatch(readPrompt(), /Which pods restarted/);
    await send('Which disk?', { contextId: 'chosen-by-the-client' });
    assert.match(readPrompt(), /Is the disk full/);
  });

  it('e2e / a2a / the thoughts and tool calls of the asking agent are not part of its question', async () => {
    const thought = { text: CONFUSING, metadata: { adk_thought: true } };
    const call = { data: { name: 'lookup', args: {} }, metadata: { adk_type: 'function_call' } };
    assert.deepEqual(listTexts(await send('', { parts: [thought, call, { text: 'Why?' }] })), [ANSWER]);
  });

  it('e2e / a2a / a question without a usable answer fails, with the reason', async () => {
    const { status, artifacts } = await send(CONFUSING);
    assert.deepEqual([status?.state, artifacts], [TaskState.TASK_STATE_FAILED, []]);
    assert.match(String(status?.message?.parts[0]?.content?.value), /^triage-general: ./);
  });

  it('e2e / a2a / a viewer reads, only an operator asks and cancels, and nothing works without a token', async () => {
    const { id } = await send(ENDLESS, {}, { returnImmediately: true });
    const cancel = { id };
    for (const [token, method, params, status] of [
      ['', 'GetTask', { id }, 401],
      [tokens.viewer, 'GetTask', { id }, 200],
      [tokens.viewer, 'SendMessage', toParams('Why?'), 403],
      [tokens.viewer, 'CancelTask', cancel, 403],
    ] as const)
      assert.equal(
        (await post(JSON.stringify({ jsonrpc: '2.0', id: 1, method, params }), token)).status,
        status,
        method,
      );
    // A development mesh lets this machine read, but not through a proxy.
    assert.equal((await fetch(mesh.url('orchestrator') + CARD_PATH, { headers: { via: '1.1 proxy' } })).status, 401);
    await waitFor('the work to start', async () => (await get(id)).status?.state === TaskState.TASK_STATE_WORKING);
    const { status } = await client.cancelTask(CancelTaskRequest.fromJSON(cancel));
    assert.equal(status?.state, TaskState.TASK_STATE_CANCELED);
    assert.deepEqual(await listAudited(id), ['ask by a2a-operator', 'order-session by a2a-operator']);
    await assert.rejects(client.cancelTask(CancelTaskRequest.fromJSON(cancel)), { name: /TaskNotCancelable/ });
  });

  it('e2e / a2a / a task can be cancelled as soon as it is submitted', async () => {
    const { id } = await send(ENDLESS, {}, { returnImmediately: true });
    const { status } = await client.cancelTask(CancelTaskRequest.fromJSON({ id }));
    assert.equal(status?.state, TaskState.TASK_STATE_CANCELED);
  });

  it('e2e / a2a / what is unsupported or invalid gets the error of the protocol', async () => {
    const { id } = await send('Why?');
    const push = { taskPushNotificationConfig: { url: mesh.url('general') } };
    for (const [method, params, code] of [
      ['GetTask', { id: 'question:unknown' }, -32_001],
      ['GetTask', { id: id.slice(0, -1) }, -32_001],
      ['SendMessage', toParams('Why?', { taskId: 'unknown' }), -32_001],
      ['SendMessage', toParams('Why?', {}, push), -32_003],
      ['GetTaskPushNotificationConfig', { taskId: id, id: '1' }, -32_003],
      ['SendMessage', toParams('Why?', { taskId: id }), -32_004],
      ['SendStreamingMessage', toParams('Why?'), -32_004],
      ['ListTasks', {}, -32_004],
      ['SendMessage', toParams('', { parts: [{ raw: 'aGk=', mediaType: 'image/png' }] }), -32_005],
      ['SendMessage', {}, -32_602],
      ['SendMessage', toParams('?'.repeat(4_001)), -32_602],
      ['SendMessage', toParams('Why?', { metadata: { general: 'nobody' } }), -32_602],
      ['SendMessage', toParams('Why?', { metadata: { clusters: ['*'] } }), -32_602],
    ] as const) {
      const body = JSON.stringify({ jsonrpc: '2.0', id: 1, method, params });
      assert.equal(await readErrorCode(post(body)), code, body.slice(0, 300));
    }
    assert.equal(await readErrorCode(post('{')), -32_700);
    assert.equal(await readErrorCode(post('{}', tokens.operator, '2.0')), -32_009);
  });

  it('e2e / a2a / a client of A2A 0.3 gets the same answer', async () => {
    const { supportedInterfaces: _, ...card } = await loadCard('orchestrator');
    const old = await createFactory(tokens.operator).createFromAgentCard(Object(card));
    assert.equal(old.protocolVersion, '0.3');
    const task = await old.sendMessage(SendMessageRequest.fromJSON(toParams('Why?')));
    assert.deepEqual('artifacts' in task && listTexts(task), [ANSWER]);
  });

  it('e2e / a2a / a task survives kill -9 of the orchestrator', async () => {
    const { id } = await send('Why is login slow?', {}, { returnImmediately: true });
    await mesh.kill('orchestrator');
    mesh.start('orchestrator');
    await mesh.waitUntilReady();
    await waitFor('the answer', async () => (await get(id)).status?.state === TaskState.TASK_STATE_COMPLETED, 60_000);
    assert.deepEqual(listTexts(await get(id)), [ANSWER]);
  });

  function connect(token: string): Promise<Client> {
    return createFactory(token).createFromUrl(mesh.url('orchestrator'));
  }

  async function send(...parts: Parameters<typeof toParams>): Promise<Task> {
    const task = await client.sendMessage(SendMessageRequest.fromJSON(toParams(...parts)));
    return 'artifacts' in task ? task : assert.fail('the response is a message');
  }

  function get(id: string): Promise<Task> {
    return client.getTask(GetTaskRequest.fromJSON({ id }));
  }

  function post(body: string, token = tokens.operator, version = '1.0'): Promise<Response> {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json', 'a2a-version': version };
    return fetch(`${mesh.url('orchestrator')}/a2a`, { method: 'POST', headers, body });
  }

  async function loadCard(node: string, more = {}) {
    const headers = { authorization: `Bearer ${mesh.token}`, ...more };
    return AgentCardSchema.parse(await (await fetch(mesh.url(node) + CARD_PATH, { headers })).json());
  }

  async function listAudited(subject: string): Promise<string[]> {
    const lines = await mesh.client('orchestrator').audit({ subject, general: 'people' });
    return lines.map(({ action, actor }) => `${action} by ${actor}`).sort();
  }
});

function createFactory(token: string): ClientFactory {
  const fetchImpl: typeof fetch = (url, init) => {
    const headers = new Headers(init?.headers);
    headers.set('authorization', `Bearer ${token}`);
    return fetch(url, { ...init, headers });
  };
  const options = { fetchImpl, legacyCompat: { enabled: true } };
  return new ClientFactory({
    transports: [new JsonRpcTransportFactory(options)],
    cardResolver: new DefaultAgentCardResolver(options),
  });
}

function toParams(text: string, message: object = {}, configuration: object = {}) {
  return { message: { messageId: nextUuid(), role: 'ROLE_USER', parts: [{ text }], ...message }, configuration };
}

function listTexts({ artifacts }: Task): unknown[] {
  return artifacts.map(({ parts }) => parts[0]?.content?.value);
}

async function readErrorCode(response: Promise<Response>): Promise<unknown> {
  return Object(await (await response).json()).error?.code;
}
