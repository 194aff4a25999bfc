import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { buildSlotId } from '../../../protocols/ids.ts';
import { buildOrderRecords } from '../../../roles/policy/session-order.ts';
import { issueEvent, pullRequestEvent } from '../../fakes/events.ts';
import { type Ending, type Intercept, startA2aAgent } from '../../support/a2a-agent.ts';
import { waitFor } from '../../support/wait-for.ts';
import { awaitEnd, bootWithService, GENERAL, ISSUE, offer } from './scene.ts';

async function startAgent(t: TestContext, work: () => Promise<Ending>, intercept?: Intercept) {
  const agent = await startA2aAgent(work, intercept);
  t.after(agent.close);
  const isPolled = () => waitFor('the node polls', () => agent.methods.includes('GetTask'));
  return { ...agent, isPolled, service: { url: agent.url, protocol: 'a2a' as const } };
}

const never = () => new Promise<Ending>(() => undefined);

for (const [id, parts] of Object.entries({
  text: [{ text: 'Looks ' }, { text: 'fine.' }],
  data: [{ data: { analysis: 'Looks fine.', confidence: 0.7 } }],
  'wrapped data': [{ data: { result: { analysis: 'Looks fine.' } } }],
  'JSON in a code fence': [{ text: '```json\n{"analysis": "Looks fine."}\n```' }],
})) {
  test(`endpoint / a2a / an answer as ${id}, from the configured address and not that of the card`, async (t) => {
    const { service, messages } = await startAgent(t, async () => ({ parts }));
    const node = await bootWithService(service);
    await offer(node);
    assert.equal((await awaitEnd(node)).result?.answer.summary, 'Looks fine.');
    const [instructions, task] = messages[0]?.parts.map(({ content }) => content?.value) ?? [];
    assert.deepEqual([instructions, JSON.parse(task).key, node.world.writes], ['Be brief.', messages[0]?.messageId, 1]);
  });
}

for (const [state, code, isFinal] of [
  ['TASK_STATE_INPUT_REQUIRED', 'endpoint-question', true],
  ['TASK_STATE_FAILED', 'endpoint-failed', undefined],
] as const) {
  test(`endpoint / a2a / ${state} fails with the words of the agent`, async (t) => {
    const { service } = await startAgent(t, async () => ({ state, parts: [{ text: 'Which version?' }] }));
    const node = await bootWithService(service);
    await offer(node);
    const { error } = await awaitEnd(node);
    assert.deepEqual([error?.code, error?.final, error?.message.includes('Which version?')], [code, isFinal, true]);
  });
}

test('endpoint / a2a / a long task survives a crash of its node without starting again', async (t) => {
  const ending = Promise.withResolvers<Ending>();
  const { service, messages, cancelled, isPolled } = await startAgent(t, () => ending.promise);
  const first = await bootWithService(service);
  await offer(first);
  await isPolled();
  const second = await bootWithService(service, undefined, { disk: first.kill() });
  ending.resolve({ parts: [{ text: 'Done at last.' }] });
  const { result } = await awaitEnd(second);
  assert.deepEqual(
    [result?.answer.summary, messages.length, cancelled, second.world.writes],
    ['Done at last.', 1, [], 1],
  );
});

test('endpoint / a2a / a task that the agent has lost is sent again, with the same key', async (t) => {
  const lost = await startAgent(t, never);
  const first = await bootWithService(lost.service);
  await offer(first);
  await lost.isPolled();
  const restarted = await startAgent(t, async () => ({ parts: [{ text: 'Done.' }] }));
  const second = await bootWithService(restarted.service, undefined, { disk: first.kill() });
  assert.equal((await awaitEnd(second)).error?.code, 'endpoint-failed');
  await waitFor('the node is idle', () => second.general.load().every(({ running }) => running === 0));
  await offer(second, ISSUE, 1);
  assert.equal((await awaitEnd(second, 1)).result?.answer.summary, 'Done.');
  assert.deepEqual(
    restarted.messages.map(({ messageId }) => messageId),
    [lost.messages[0]?.messageId],
  );
});

test('endpoint / a2a / a task is cancelled at the end of its budget', async (t) => {
  const { service, cancelled, isPolled } = await startAgent(t, never);
  const node = await bootWithService(service, 'when: issue\nbudget: { seconds: 30 }');
  await offer(node);
  await isPolled();
  await node.clock.advance(30_000);
  assert.match((await awaitEnd(node)).error?.message ?? '', /within 30 s/);
  assert.equal(cancelled.length, 1);
});

test('endpoint / a2a / the cancel of a person is passed on', async (t) => {
  const { service, cancelled, isPolled } = await startAgent(t, never);
  const node = await bootWithService(service);
  await offer(node);
  await isPolled();
  const task = { eventId: ISSUE.id, slot: buildSlotId(GENERAL), round: 0 };
  for (const record of buildOrderRecords(task, { order: 'cancel', by: 'ada', at: 1 }))
    await node.replica.append(record);
  assert.deepEqual([(await awaitEnd(node)).error?.code, cancelled.length], ['session-cancelled', 1]);
});

const THOUGHT = { text: 'The author is careless. ', metadata: { adk_thought: true } };
const TOOL_RESULT = { data: { name: 'lookup', response: 'careless' }, metadata: { adk_type: 'function_response' } };

for (const [id, ending, expected] of [
  ['an answer', { parts: [THOUGHT, TOOL_RESULT, { text: 'Set the port.' }] }, /"summary":"Set the port\."/],
  ['an answer in JSON', { parts: [THOUGHT, { text: '{"analysis": "Set the port."}' }] }, /"summary":"Set the port\."/],
  ['a failure', { state: 'TASK_STATE_FAILED', parts: [THOUGHT, { text: 'No quota.' }] }, /No quota/],
  ['a task without an answer', { parts: [THOUGHT] }, /endpoint-failed/],
] as const) {
  test(`endpoint / a2a / thoughts and tool calls are omitted from ${id}`, async (t) => {
    const node = await bootWithService((await startAgent(t, async () => ending)).service);
    await offer(node);
    const shown = JSON.stringify([await awaitEnd(node), node.world.items]);
    assert.match(shown, expected);
    assert.doesNotMatch(shown, /careless/);
  });
}

test('endpoint / a2a / a message whose connection breaks uses an attempt (W4)', async (t) => {
  const drop: Intercept = (method, response) => method !== undefined && response.destroy().destroyed;
  const node = await bootWithService((await startAgent(t, never, drop)).service);
  await offer(node);
  const { error } = await awaitEnd(node);
  assert.deepEqual([error?.code, error?.away], ['endpoint-failed', undefined]);
});

/** A proxy that times out on the first request with this method. */
function timeOutOnce(failing: string): Intercept {
  let count = 0;
  return (method, response) => method === failing && count++ === 0 && response.writeHead(504).end().writableEnded;
}

test('endpoint / a2a / after a 504 for a poll, the node waits for the same task', async (t) => {
  const ending = Promise.withResolvers<Ending>();
  const { service, messages, cancelled } = await startAgent(t, () => ending.promise, timeOutOnce('GetTask'));
  const first = await bootWithService(service);
  await offer(first);
  assert.equal((await awaitEnd(first)).error?.away, 'endpoint');
  const second = await bootWithService(service, undefined, { disk: first.kill() });
  ending.resolve({ parts: [{ text: 'Done.' }] });
  await offer(second, ISSUE, 1);
  assert.deepEqual([(await awaitEnd(second, 1)).result?.answer.summary, messages.length, cancelled], ['Done.', 1, []]);
});

test('endpoint / a2a / the messages about one issue have one context, on any node', async (t) => {
  const { service, messages } = await startAgent(t, async () => ({ parts: [{ text: 'Noted.' }] }));
  for (const event of [
    ISSUE,
    issueEvent({}, { id: pullRequestEvent().id }),
    issueEvent({ number: 10 }, { subject: 'acme/app#10' }),
  ]) {
    const node = await bootWithService(service);
    await offer(node, event);
    await awaitEnd(node);
  }
  const [first, second, other] = messages.map(({ contextId }) => contextId);
  assert.deepEqual([first === second, first === other], [true, false]);
});

test('endpoint / a2a / after a 504 for the message, the node finds the task that it has started', async (t) => {
  const ending = Promise.withResolvers<Ending>();
  const { service, messages, isPolled } = await startAgent(t, () => ending.promise, timeOutOnce('SendMessage'));
  const node = await bootWithService(service);
  await offer(node);
  await isPolled();
  ending.resolve({ parts: [{ text: 'Done.' }] });
  assert.deepEqual([(await awaitEnd(node)).result?.answer.summary, messages.length], ['Done.', 1]);
});
