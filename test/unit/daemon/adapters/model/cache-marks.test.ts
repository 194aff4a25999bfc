import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ProtocolName } from '../../../../../daemon/adapters/model/protocol.ts';
import { PROTOCOLS } from '../../../../../daemon/adapters/model/protocols.ts';
import { HOUR_MS } from '../../../../../protocols/time.ts';
import type { ModelCall } from '../../../../../roles/ports/models/model-provider.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { anthropic } from '../../../../support/model-servers/anthropic.ts';
import { type Json, listOf, startModelServer } from '../../../../support/model-servers/model-server.ts';
import { ANSWERS, CALL, providerAt, sendJson, startServer, TOOL } from '../../../../support/provider-rig.ts';

const FIRST: ModelCall = {
  ...CALL,
  form: undefined,
  model: 'anthropic/claude-opus-5.5',
  tools: [TOOL],
  messages: [
    { role: 'system', text: 'conduct' },
    { role: 'user', text: 'diff', isShared: true },
    { role: 'user', text: 'task' },
  ],
};
const SECOND: ModelCall = {
  ...FIRST,
  messages: [
    ...FIRST.messages,
    { role: 'assistant', text: '', calls: [{ id: 'a', name: 'look', arguments: '{}' }] },
    { role: 'tool', callId: 'a', text: 'file' },
  ],
};

const REVIEW: ModelCall = {
  ...FIRST,
  messages: [
    { role: 'system', text: 'conduct', isStable: true },
    { role: 'user', text: 'rules', isStable: true },
    ...FIRST.messages.slice(1),
  ],
};

const bodyOf = (protocol: ProtocolName, call: ModelCall) =>
  PROTOCOLS[protocol].body(call, { without: new Set(), isOwnServer: false });

/** Returns the texts at which a cache entry ends. */
function listMarked(body: Json): string[] {
  const marks = JSON.stringify(body).matchAll(/"(\w+)","(?:cache_control|prompt_cache_breakpoint)"/g);
  return [...marks].map(([, text = '']) => text);
}

const CLAUDE_MARKS: Readonly<Record<string, readonly [ModelCall, string[]]>> = {
  'a first turn': [FIRST, ['conduct', 'diff', 'task']],
  'a later turn': [SECOND, ['conduct', 'diff', 'file']],
  'the last turn': [{ ...SECOND, toolChoice: 'none' }, ['conduct', 'diff', 'file']],
  'a retry of the last turn': [{ ...SECOND, toolChoice: 'none', isRetry: true }, ['conduct', 'diff']],
  'a turn without tools': [{ ...FIRST, tools: [] }, ['conduct', 'diff']],
  'a prompt that is unlikely to be sent again': [{ ...FIRST, isSingleUse: true }, ['conduct']],
  'a review with guidelines': [REVIEW, ['conduct', 'rules', 'diff', 'task']],
  'a review that is unlikely to be sent again': [{ ...REVIEW, isSingleUse: true }, ['conduct', 'rules']],
  'more prefixes than marks': [
    { ...REVIEW, messages: REVIEW.messages.toSpliced(2, 0, { role: 'user', text: 'nested', isStable: true }) },
    ['rules', 'nested', 'diff', 'task'],
  ],
};
for (const [id, [call, marked]] of Object.entries(CLAUDE_MARKS)) {
  test(`model / cache marks / Claude has the same marks directly and behind a gateway: ${id}`, () => {
    assert.deepEqual([listMarked(bodyOf('chat', call)), listMarked(bodyOf('messages', call))], [marked, marked]);
  });
}

test('model / cache marks / a turn that must answer reads Claude’s cached conversation', async (t) => {
  const server = await startModelServer(anthropic, () => ({ value: 'Fine.' }));
  t.after(() => server.close());
  const last = { ...SECOND, toolChoice: 'none', form: CALL.form, maxTokens: 10_000 } as const;
  const { tokens } = await providerAt(server.url, { protocol: 'messages' }).complete(last);
  assert.equal(tokens?.cachedTokens, 80);
  assert.deepEqual(bodyOf('chat', last), bodyOf('chat', { ...last, toolChoice: undefined }), 'also behind a gateway');
});

test('model / cache marks / in chat completions, only names of Claude get marks', () => {
  const isMarked = (model: string) => JSON.stringify(bodyOf('chat', { ...FIRST, model })).includes('cache_control');
  assert.deepEqual(['eu.anthropic.claude-opus-5-5', 'team-sonnet'].map(isMarked), [true, true]);
  assert.deepEqual(['gpt-6-luna', 'octopus-v2', 'mistral-large-latest'].map(isMarked), [false, false, false]);
});

test('model / cache marks / from GPT-5.6 on, a prompt that no turn follows is not written as a whole', () => {
  const model = 'gpt-6-luna';
  const calls = [
    { ...FIRST, model, tools: [] },
    { ...FIRST, model, isSingleUse: true },
    { ...FIRST, model },
    // The last turn reads what the earlier ones wrote.
    { ...SECOND, model, toolChoice: 'none' },
    { ...FIRST, model: 'gpt-5.5', tools: [] },
  ] as const;
  const explicit = { mode: 'explicit' };
  for (const protocol of ['chat', 'responses'] as const) {
    const options = calls.map((call) => bodyOf(protocol, call).prompt_cache_options);
    assert.deepEqual(options, [explicit, explicit, undefined, undefined, undefined]);
  }
  assert.deepEqual(
    calls.map((call) => listMarked(bodyOf('responses', call))),
    [['diff'], [], ['diff'], ['diff'], ['diff']],
  );
});

test('model / cache marks / from GPT-5.6 on, what all reviews share is written even if the diff is not', () => {
  const call = { ...REVIEW, model: 'gpt-6-luna', isSingleUse: true };
  for (const protocol of ['chat', 'responses'] as const)
    assert.deepEqual(listMarked(bodyOf(protocol, call)), ['conduct', 'rules']);
});

const REJECTED = [
  [FIRST, 'messages.0.content.0.cache_control: Extra inputs are not permitted', 1],
  [FIRST, 'Invalid request', 2],
  [{ ...FIRST, model: 'gpt-6-luna', tools: [] }, 'Unrecognized request argument supplied: prompt_cache_options', 1],
] as const;
for (const [call, message, rejections] of REJECTED) {
  test(`model / cache marks / a server that rejects them gets none for an hour: ${message}`, async (t) => {
    const hasMarks = (body: Json) => JSON.stringify(body).includes('cache_');
    const { url, requests } = await startServer(t, (response, { body }) =>
      hasMarks(body) ? sendJson(response, { error: { message } }, 400) : sendJson(response, ANSWERS.chat),
    );
    const runtime = manualRuntime();
    const provider = providerAt(url, {}, runtime);
    for (const waitMs of [0, HOUR_MS - 1, 1]) {
      await runtime.advance(waitMs);
      await provider.complete(call);
    }
    const learning = [...Array(rejections).fill(true), false];
    assert.deepEqual(
      requests.map(({ body }) => hasMarks(body)),
      [...learning, false, ...learning],
    );
  });
}

test('model / cache marks / a mark that is rejected inside a tool result moves to its message', async (t) => {
  const message = 'cache_control may not be specified within `tool_result.content`.';
  const { url, requests } = await startServer(t, (response, { body }) =>
    Array.isArray(listOf(body.messages).at(-1)?.content)
      ? sendJson(response, { error: { message } }, 400)
      : sendJson(response, ANSWERS.chat),
  );
  await providerAt(url).complete(SECOND);
  assert.equal(requests.length, 2);
  assert.deepEqual(listMarked(requests[1]?.body ?? {}), ['conduct', 'diff', 'file']);
});
