import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseModelRequest } from '../../../bench/reviews/model-request.ts';
import { BYTES_PER_TOKEN, PromptCache } from '../../../bench/reviews/prompt-cache.ts';
import { isAnswered, startRecorder } from '../../../bench/reviews/recorder.ts';
import { startScriptedModel } from '../../../bench/reviews/scripted-model.ts';
import { sumSpending } from '../../../bench/reviews/spending.ts';

const MODEL = 'gpt-6.2-sol';
const EXPLICIT = { prompt_cache_options: { mode: 'explicit' } };

const fill = (letter: string, tokens: number) => letter.repeat(Math.floor(tokens * BYTES_PER_TOKEN));
const say = (letter: string, tokens: number) => ({ role: 'user', content: fill(letter, tokens) });
const mark = (letter: string, tokens: number) => ({
  role: 'user',
  content: [{ type: 'input_text', text: fill(letter, tokens), prompt_cache_breakpoint: { mode: 'explicit' } }],
});

/** Returns the tokens that a request reads and writes. */
function send(cache: PromptCache, input: readonly object[], more: object = {}): readonly number[] {
  const request = parseModelRequest('/v1/responses', JSON.stringify({ model: MODEL, input, ...more }));
  assert.ok(request);
  const { cachedTokens, cacheWriteTokens, commit } = cache.lookUp(request);
  commit();
  return [cachedTokens, cacheWriteTokens];
}

test('bench / prompt cache / a shared beginning without a breakpoint is written again, a whole prompt is read', () => {
  const cache = new PromptCache();
  assert.deepEqual(send(cache, [say('d', 2_000), say('a', 100)]), [0, 2_100]);
  assert.deepEqual(send(cache, [say('d', 2_000), say('b', 100)]), [0, 2_100]);
  assert.deepEqual(send(cache, [say('d', 2_000), say('a', 100)]), [2_100, 0]);
  cache.clear();
  assert.deepEqual(send(cache, [say('d', 2_000), say('a', 100)]), [0, 2_100]);
});

test('bench / prompt cache / a breakpoint is read exactly, and in explicit mode nothing after it is written', () => {
  const cache = new PromptCache();
  assert.deepEqual(send(cache, [mark('d', 2_005), say('a', 100)], EXPLICIT), [0, 2_005]);
  assert.deepEqual(send(cache, [mark('d', 2_005), say('b', 100)], EXPLICIT), [2_005, 0]);
  assert.deepEqual(send(cache, [mark('d', 2_005), say('c', 100)]), [2_005, 100]);
  assert.deepEqual(send(cache, [say('d', 2_005), say('c', 100)], EXPLICIT), [0, 0]);
});

test('bench / prompt cache / a conversation reads its earlier turns, but not a message that has grown', () => {
  const cache = new PromptCache();
  const call = { type: 'function_call', name: 'read_file', arguments: '{"a":"b"}' };
  send(cache, [say('d', 2_000)]);
  const result = { type: 'function_call_output', output: fill('r', 500) };
  assert.deepEqual(send(cache, [say('d', 2_000), call, result]), [2_000, 505]);
  assert.deepEqual(send(cache, [say('d', 2_100)]), [0, 2_100]);
});

test('bench / prompt cache / a prefix needs 1 024 tokens, and only the last four breakpoints are written', () => {
  const cache = new PromptCache();
  assert.deepEqual(send(cache, [mark('d', 1_023)]), [0, 0]);
  assert.deepEqual(send(cache, [mark('d', 1_024)]), [0, 1_024]);
  const five = [...'vwxyz'].map((letter) => mark(letter, 1_500));
  send(cache, five, EXPLICIT);
  assert.deepEqual(send(cache, five.slice(0, 1), EXPLICIT), [0, 1_500]);
  assert.deepEqual(send(cache, five.slice(0, 2), EXPLICIT), [3_000, 0]);
});

test('bench / prompt cache / model, tools, form, effort and key separate entries; limit and tool choice do not', () => {
  const cache = new PromptCache();
  const read = (more: object) => send(cache, [mark('d', 2_000)], more)[0];
  read({});
  const others = [
    { model: 'gpt-6-luna' },
    { tools: [{ name: 'read_file' }] },
    { text: { format: { name: 'answer' } } },
    { reasoning: { effort: 'high' } },
    { prompt_cache_key: 'acme' },
  ];
  assert.deepEqual(others.map(read), [0, 0, 0, 0, 0]);
  assert.equal(read({ max_output_tokens: 5, tool_choice: 'none' }), 2_000);
});

test('bench / prompt cache / requests before the first output all pay for writing, a later one for reading', async (t) => {
  const model = await startScriptedModel({ answer: () => 'Read.' });
  t.after(() => model.stop());
  const recorder = await startRecorder(model.url);
  t.after(() => recorder.stop());
  const post = (path: string, body: object) =>
    fetch(`${recorder.url}${path}`, { method: 'POST', body: JSON.stringify({ model: MODEL, ...body }) });
  const prompt = [say('d', 10_000)];
  const replies = await Promise.all([
    post('/responses', { input: prompt, stream: true }),
    post('/chat/completions', { messages: prompt, stream: true }),
  ]);
  await Promise.all(replies.map((reply) => reply.text()));
  await (await post('/chat/completions', { messages: prompt })).text();
  const calls = recorder.take();
  assert.deepEqual(
    calls.filter(isAnswered).map(({ answer }) => answer),
    ['Read.', 'Read.', 'Read.'],
  );
  // Twice at $2.50 and once at $0.10 for a million tokens.
  assert.deepEqual(sumSpending(calls), { calls: 3, inputTokens: 30_000, cachedTokens: 10_000, inputCostUsd: 0.051 });
});
