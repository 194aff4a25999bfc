import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { formatAssumedContext } from '../../../../../protocols/display/context-text.ts';
import { isContextOverflow } from '../../../../../roles/ports/models/model.ts';
import { choiceOf, governed } from '../../../../fakes/governed.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { ANSWERS, CALL, failureOf, providerAt, sendJson, startServer } from '../../../../support/provider-rig.ts';

const LIMIT = 20_000;

/** Like OpenAI and Groq, the server counts the answer limit as requested tokens. */
async function limitedModel(t: TestContext, status: number, unit: string) {
  const { url, requests } = await startServer(t, (response, { body }) => {
    const input = unit.includes('OTPM') ? 0 : Math.ceil(JSON.stringify(body.messages).length / 4);
    const tokens = input + Number(body.max_tokens);
    const message = `Request too large for m on ${unit}: Limit ${LIMIT}, Requested ${tokens}.`;
    if (tokens <= LIMIT) return sendJson(response, ANSWERS.chat);
    sendJson(response, { error: { message, type: 'tokens', code: 'rate_limit_exceeded' } }, status);
  });
  const choice = choiceOf('a', { context: 1_000_000, maxTokens: 30_000, retryMaxTokens: 60_000 });
  const { model } = governed({ small: [choice], providers: { a: providerAt(url) } });
  const ask = (tokens: number) =>
    model.turn({
      messages: [{ role: 'user', text: 'x'.repeat(3 * tokens) }],
      modelClass: 'small',
      signal: CALL.signal,
    });
  return { model, ask, requests };
}

for (const [id, status, unit] of [
  ['OpenAI', 429, 'tokens per min (TPM)'],
  ['Groq', 413, 'tokens per minute (TPM)'],
] as const) {
  test(`model / account limits / the tokens per minute become the context window: ${id}`, async (t) => {
    const { model, ask, requests } = await limitedModel(t, status, unit);
    const error = await failureOf(ask(50_000));
    assert.deepEqual([isContextOverflow(error), requests.length, model.problem], [true, 1, undefined]);
    assert.match(error.fix, /Raise the limit of tokens per minute/);
    assert.match(model.assumedContexts.map(formatAssumedContext).join(), /allows 20000 tokens per minute for a\//);
    assert.ok(model.promptTokens('small') > LIMIT / 2);
    await ask(model.promptTokens('small'));
    assert.equal(requests.length, 2);
  });
}

for (const unit of ['tokens per minute (TPM)', 'output tokens per minute (OTPM)']) {
  test(`model / account limits / a short prompt is sent again with a lower answer limit: ${unit}`, async (t) => {
    const { ask, requests } = await limitedModel(t, 429, unit);
    await ask(100);
    assert.equal(requests.length, 2);
  });
}

test('model / account limits / a used-up minute is an outage, for as long as the provider behind LiteLLM says', async (t) => {
  const message = 'Rate limit reached for m on tokens per min (TPM): Limit 20000, Used 19000, Requested 5000.';
  const { url, requests } = await startServer(t, (response) =>
    sendJson(response.setHeader('llm_provider-retry-after', '45'), { error: { message } }, 429),
  );
  const { code, retryAt } = await failureOf(providerAt(url).complete(CALL));
  assert.deepEqual([code, retryAt, requests.length], ['model-unavailable', manualRuntime().wall() + 45_000, 1]);
});

for (const [id, error] of Object.entries({
  quota: { type: 'throttling_error', code: '429', provider_specific_fields: { code: 'insufficient_quota' } },
  budget: { type: 'budget_exceeded', code: '429' },
})) {
  test(`model / account limits / a spent ${id} behind LiteLLM is no outage`, async (t) => {
    const { url, requests } = await startServer(t, (response) => sendJson(response, { error }, 429));
    const { code } = await failureOf(providerAt(url).complete(CALL));
    assert.deepEqual([code, requests.length], ['model-refused', 1]);
  });
}
