import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import * as z from 'zod';
import { act } from '../../../../../agents/runtime/loop/act.ts';
import type { PromptSpace } from '../../../../../agents/runtime/loop/agent.ts';
import { countPromptTokens, REMOVED_RESULT } from '../../../../../agents/runtime/loop/context-window.ts';
import { TOOLS_ENDED, think } from '../../../../../agents/runtime/loop/think.ts';
import { EMPTY_TRANSCRIPT, TranscriptSchema } from '../../../../../agents/runtime/loop/transcript.ts';
import type { TurnRequest } from '../../../../../roles/ports/models/model.ts';
import { contextOverflowError } from '../../../../../roles/ports/models/model-provider.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { ScriptedModel, type Turn } from '../../../../fakes/scripted-model.ts';

const DONE = { value: { done: true } };
const FORM = { name: 'done', schema: z.object({ done: z.boolean() }) };
const NAMES = ['read_file', 'read_diff', 'ask_general'];
const SPECS = NAMES.map((name) => ({ name, description: '', parameters: {} }));
/** Each tool returns as many bytes as its argument says. */
const TOOLBOX = new Map(
  NAMES.map((name) => [name, { hasEffect: false, run: async (raw: string) => ({ text: 'x'.repeat(Number(raw)) }) }]),
);
const ASSUMED = { model: 'local/coder', tokens: 32_768 };

const read = (bytes: number, name = 'read_file'): Turn => ({
  text: '',
  calls: [{ id: 'same', name, arguments: String(bytes) }],
});

/** Runs the loop until it ends, with a checkpoint after each step. */
async function run(turns: Turn[], { maxTokens = 20_000, maxTurns = 30, orders = () => [] as object[] } = {}) {
  const model = Object.assign(new ScriptedModel(...turns), {
    promptTokens: () => maxTokens,
    assumedContext: () => ASSUMED,
  });
  const step = {
    task: {
      general: { name: 'test-general' },
      event: issueEvent(),
      signal: new AbortController().signal,
      orders: () => ({ said: orders() }),
    },
    manifest: { modelClass: 'large', budget: { turns: maxTurns, tokens: 10_000_000, seconds: 60, perBatch: false } },
    parts: { runtime: { wall: () => 0, after: () => () => {} } },
  } as never;
  const spare: number[] = [];
  const agent = {
    form: FORM,
    tools: async () => SPECS,
    prompt: async ({ spareTokens }: PromptSpace) => {
      spare.push(spareTokens([]));
      return { messages: [{ role: 'user', text: 'the task and its diff' } as const] };
    },
  };
  const checkpoint = (state: object) => TranscriptSchema.parse(JSON.parse(JSON.stringify(state)));
  const actions = [];
  let transcript = EMPTY_TRANSCRIPT;
  for (;;) {
    const turn = await think(transcript, agent, step, model);
    actions.push(...turn.actions);
    if (turn.next === 'answer' || turn.next === 'stop') return { turn, requests: model.requests, actions, spare };
    transcript = checkpoint(turn.transcript);
    if (turn.next === 'think') continue;
    const acted = await act(transcript, TOOLBOX, step);
    assert.ok('transcript' in acted);
    transcript = checkpoint(acted.transcript);
  }
}

/** The results in a request: their size, or what replaced them. */
function listResults(request?: TurnRequest) {
  return (request?.messages ?? [])
    .filter(({ role }) => role === 'tool')
    .map(({ text }) => (text === REMOVED_RESULT ? 'removed' : text.startsWith('Refused') ? 'refused' : text.length));
}

suite('the agent loop', () => {
  test('each request starts with the one before it while the context window has space', async () => {
    let turns = 0;
    const orders = () => (++turns > 1 ? [{ by: 'ada', text: 'Look at the cache.' }] : []);
    const { turn, requests, actions } = await run([read(9_000), read(9_000), DONE], { orders });
    for (const [index, { messages }] of requests.slice(0, -1).entries())
      assert.deepEqual(requests[index + 1]?.messages.slice(0, messages.length), messages);
    assert.equal(requests[1]?.messages.at(-1)?.text, 'The operator (ada) says: Look at the cache.');
    assert.ok(turn.next === 'answer');
    assert.deepEqual(turn.transcript.messages.at(-1), { role: 'assistant', text: '{"done":true}' });
    assert.deepEqual(actions, []);
  });

  test('a first prompt leaves half of the free context window for tools', async () => {
    const { spare } = await run([DONE]);
    assert.deepEqual(spare, [(20_000 - countPromptTokens([], SPECS)) / 2]);
  });

  test('in a full context window the oldest results are removed, and the model keeps its tools', async () => {
    const { turn, requests, actions } = await run([...Array.from({ length: 20 }, () => read(15_000)), DONE]);
    assert.equal(turn.next, 'answer');
    assert.deepEqual(listResults(requests[4]), ['removed', 15_000, 15_000, 15_000]);
    for (const request of requests) {
      assert.equal(request.toolChoice, undefined);
      assert.ok(countPromptTokens(request.messages, SPECS) <= 20_000);
      assert.notEqual(listResults(request).at(-1), 'removed', 'the model reads each result once');
    }
    assert.deepEqual(actions[0], {
      type: 'context-full',
      name: 'turn-4',
      payload: { removed: 1, toolsEnded: false, assumed: ASSUMED },
    });
  });

  test('small results are removed many at a time, so that most turns can use the cache', async () => {
    const { actions } = await run([...Array.from({ length: 28 }, () => read(3_000)), DONE]);
    assert.ok(actions.length >= 1 && actions.length <= 2, `${actions.length} removals`);
  });

  test('the newest copy of the diff and the answers of other generals stay', async () => {
    const turns = [read(9_000, 'read_diff'), read(8_000, 'ask_general'), read(9_000, 'read_diff')];
    const { requests } = await run([...turns, read(20_000), read(20_000), DONE]);
    assert.deepEqual(listResults(requests.at(-1)), ['removed', 8_000, 9_000, 'removed', 20_000]);
  });

  test('a result that cannot fit is refused, and removes nothing', async () => {
    const { requests } = await run([read(9_000), read(59_000), DONE]);
    assert.deepEqual(listResults(requests.at(-1)), [9_000, 'refused']);
  });

  test('when nothing can be removed, the tools end, and both the model and the audit say so', async () => {
    const { turn, requests, actions } = await run([read(56_500, 'ask_general'), DONE]);
    assert.deepEqual([requests[1]?.toolChoice, requests[1]?.messages.at(-1)?.text], ['none', TOOLS_ENDED]);
    assert.equal(turn.isContextFull, true);
    assert.deepEqual(actions[0]?.payload, { removed: 0, toolsEnded: true, assumed: ASSUMED });
  });

  test('the last turn of the budget says that the tools have ended', async () => {
    const { requests } = await run([read(10), DONE], { maxTurns: 2 });
    assert.deepEqual(
      requests.map(({ messages }) => messages.at(-1)?.text === TOOLS_ENDED),
      [false, true],
    );
  });

  test('a context window that is too small for tools is recorded', async () => {
    const { requests, actions } = await run([DONE], { maxTokens: 4_000 });
    assert.deepEqual(
      requests.map(({ tools }) => tools),
      [undefined],
    );
    assert.equal(actions[0]?.payload.toolsEnded, true);
  });

  const TOO_LONG = contextOverflowError({ model: 'm', problem: 'too long' });

  test('after the server rejects a prompt as too long, the conversation continues without old results', async () => {
    const { requests } = await run([read(20_000), read(20_000), TOO_LONG, DONE]);
    assert.deepEqual(listResults(requests.at(-1)), ['removed', 20_000]);
  });

  test('if removing results is not enough, a new conversation starts', async () => {
    const { turn, requests } = await run([read(40_000, 'ask_general'), TOO_LONG, DONE]);
    assert.equal(turn.next, 'answer');
    assert.equal(requests.at(-1)?.messages.length, 1);
  });

  test('a conversation that has outgrown the lowered limit starts again, with a still lower one', async () => {
    const long: Turn = { text: 'x'.repeat(60_000), calls: [{ id: 'same', name: 'read_file', arguments: '1' }] };
    const { turn, requests, spare } = await run([read(55_000), TOO_LONG, long, TOO_LONG, DONE]);
    assert.deepEqual([turn.next, requests.at(-1)?.messages.length], ['answer', 1]);
    assert.ok(Number(spare.at(-1)) < Number(spare.at(-2)));
  });

  test('a prompt that cannot shrink ends the loop with the error of the server', async () => {
    const { turn, requests } = await run([TOO_LONG]);
    assert.ok(turn.next === 'stop');
    assert.deepEqual([turn.cause, turn.error, requests.length], ['size', TOO_LONG, 2]);
  });
});
