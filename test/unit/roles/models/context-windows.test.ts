import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCode, MeshError } from '../../../../protocols/errors.ts';
import { DEFAULT_CONTEXT_TOKENS } from '../../../../roles/models/context-windows.ts';
import { MaskingModel } from '../../../../roles/models/masking-model.ts';
import type { ModelChoice } from '../../../../roles/models/model-plan.ts';
import { isContextOverflow, type Model } from '../../../../roles/ports/models/model.ts';
import { contextOverflowError } from '../../../../roles/ports/models/model-provider.ts';
import { choiceOf, FakeProvider, governed, saying } from '../../../fakes/governed.ts';

const signal = new AbortController().signal;
const REASONING = { maxTokens: 10_240, retryMaxTokens: 40_960 };

interface Server {
  readonly context: number;
  readonly namesIt: boolean;
  readonly bytesPerToken: number;
}

/** Like vLLM, it refuses a request whose prompt and answer limit together exceed the context. */
function modelAt({ context, namesIt, bytesPerToken }: Server, fields: Partial<ModelChoice> = {}) {
  const provider = new FakeProvider(({ model, messages, maxTokens }) => {
    if ((messages[0]?.text.length ?? 0) / bytesPerToken + maxTokens <= context) return saying('ok');
    throw contextOverflowError({ model, problem: 'too long', contextTokens: namesIt ? context : undefined });
  });
  return { provider, ...governed({ small: [choiceOf('a', { ...REASONING, ...fields })], providers: { a: provider } }) };
}

function ask(model: Model, tokens: number) {
  return model.turn({ messages: [{ role: 'user', text: 'x'.repeat(tokens * 3) }], modelClass: 'small', signal });
}

for (const context of [4_096, 8_192, 128_000]) {
  test(`models / context / a known context of ${context} takes the longest prompt at once`, async () => {
    const { model, provider } = modelAt({ context, namesIt: true, bytesPerToken: 3 }, { context });
    assert.ok(model.promptTokens('small') > context * 0.6);
    await ask(model, model.promptTokens('small'));
    assert.equal(provider.calls.length, 1);
    assert.ok((provider.calls[0]?.maxTokens ?? 0) >= Math.min(REASONING.maxTokens, context / 4));
  });
}

const SERVERS = [4_096, 8_192, 20_000].flatMap((context) =>
  [true, false].flatMap((namesIt) => [4, 3, 1.5].map((bytesPerToken) => ({ context, namesIt, bytesPerToken }))),
);
for (const server of SERVERS) {
  test(`models / context / prompts shrink until they fit ${JSON.stringify(server)}`, async () => {
    const { model } = modelAt(server);
    for (let refusals = 0; ; refusals++) {
      const tokens = model.promptTokens('small');
      const error = await ask(model, tokens).then(
        () => undefined,
        (error: unknown) => error,
      );
      if (error === undefined) break;
      assert.ok(isContextOverflow(error) && refusals < 8);
      assert.ok(model.promptTokens('small') < tokens * 0.9);
      assert.equal(model.problem, undefined);
    }
    assert.ok(model.promptTokens('small') > ((server.context * server.bytesPerToken) / 3) * 0.3);
  });
}

for (const namesIt of [true, false]) {
  test(`models / context / a short prompt is sent again with a lower answer limit, context named: ${namesIt}`, async () => {
    const { model, provider } = modelAt({ context: 4_096, namesIt, bytesPerToken: 3 });
    await ask(model, 1_000);
    const refused = provider.calls.length - 1;
    await ask(model, 1_000);
    assert.equal(provider.calls.length, refused + 2);
  });
}

test('models / context / what a refusal taught is forgotten after an hour', async () => {
  const { model, runtime } = modelAt({ context: 4_096, namesIt: true, bytesPerToken: 3 });
  const before = model.promptTokens('small');
  assert.ok(before < DEFAULT_CONTEXT_TOKENS);
  await assert.rejects(ask(model, before), isContextOverflow);
  assert.ok(model.promptTokens('small') < 4_096);
  await runtime.advance(3_600_000);
  assert.equal(model.promptTokens('small'), before);
});

test('models / context / the smallest model that may answer decides, also behind the masking', () => {
  const [wide, narrow] = [choiceOf('a', { context: 200_000 }), choiceOf('b', { context: 8_000 })];
  const isNarrow = (small: ModelChoice[], large: ModelChoice[]) => {
    const model = new MaskingModel({ model: governed({ small, large, providers: {} }).model, redact: (text) => text });
    return [model.promptTokens('small') < 8_000, model.promptTokens('large') < 8_000];
  };
  assert.deepEqual(isNarrow([wide], [wide]), [false, false]);
  assert.deepEqual(isNarrow([wide, narrow], [wide]), [true, false]);
  assert.deepEqual(isNarrow([wide], [narrow]), [true, true]);
});

function withOutputLimit(fields: Partial<ModelChoice>) {
  const provider = new FakeProvider(({ model, maxTokens }) => {
    if (maxTokens <= 4_096) return saying('ok');
    throw new MeshError('model-refused', { model, problem: 'it answered 400 max_tokens is too large' });
  });
  const limits = () => provider.calls.map(({ maxTokens }) => maxTokens);
  return { limits, ...governed({ small: [choiceOf('a', fields)], providers: { a: provider } }) };
}

test('models / context / a default answer limit that the server refuses is lowered, once for all tasks', async () => {
  const { model, limits } = withOutputLimit(REASONING);
  await ask(model, 10);
  await ask(model, 10);
  assert.deepEqual(limits(), [10_240, 8_192, 4_096, 4_096]);
});

test('models / context / a configured answer limit that the server refuses is reported', async () => {
  const { model, limits } = withOutputLimit({ maxTokens: 10_000 });
  await assert.rejects(ask(model, 10), /max_tokens is too large/);
  assert.deepEqual(limits(), [10_000]);
});

test('models / context / an answer that filled the context is not requested again', async () => {
  const provider = new FakeProvider(() => ({ reading: { ok: false, problem: 'it was cut off', isCut: true } }));
  const { model } = governed({ small: [choiceOf('a', { ...REASONING, context: 4_096 })], providers: { a: provider } });
  await assert.rejects(
    ask(model, 2_000),
    (error) => hasCode(error, 'model-cut') && error.facts.limit === provider.calls[0]?.maxTokens,
  );
  assert.equal(provider.calls.length, 1);
});
