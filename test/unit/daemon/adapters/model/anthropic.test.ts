import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import * as z from 'zod';
import { SPLITTING_FORM } from '../../../../../agents/develop/product-owner/form.ts';
import { CHECK_FORM } from '../../../../../agents/review/check/check-findings.ts';
import { getAnswerForm } from '../../../../../agents/review/default-workflow/answer-form.ts';
import { fetchModelIds } from '../../../../../daemon/adapters/model/fetch-models.ts';
import { buildProviderHeaders } from '../../../../../daemon/adapters/model/provider-headers.ts';
import { toAnthropicSchema } from '../../../../../daemon/adapters/model/strict-schema.ts';
import { Secret } from '../../../../../daemon/node/config/secret.ts';
import {
  ACCESS_TOKEN,
  anthropic,
  listOptional,
  PERSONAL_KEY,
  WORKSPACE,
} from '../../../../support/model-servers/anthropic.ts';
import { startModelServer } from '../../../../support/model-servers/model-server.ts';
import { CALL, failureOf, providerAt, VALUE } from '../../../../support/provider-rig.ts';
import { scriptedHttp } from '../../../../support/scripted-http.ts';

/** Claude always thinks first. */
const LONG_CALL = { ...CALL, maxTokens: 8_192 };
const toSecret = (key: string) => new Secret(key, 'the test');

async function connect(t: TestContext, key: string, workspace?: string, value: object = VALUE) {
  const { url, requests, close } = await startModelServer(anthropic, () => ({ value }));
  t.after(close);
  const options = { provider: 'anthropic', protocol: 'messages', apiKey: toSecret(key), workspace } as const;
  return { provider: providerAt(url, options), requests };
}

test('model / Anthropic / an access token, and a personal key with its workspace, are accepted', async (t) => {
  for (const { provider } of [await connect(t, ACCESS_TOKEN), await connect(t, PERSONAL_KEY, WORKSPACE)])
    assert.equal((await provider.complete(LONG_CALL)).reading.ok, true);
});

test('model / Anthropic / a call and the list of models name the fix for a missing workspace', async (t) => {
  const fix = /model\.workspace or ANTHROPIC_WORKSPACE_ID/;
  const { provider } = await connect(t, PERSONAL_KEY);
  assert.match((await failureOf(provider.complete(LONG_CALL))).fix, fix);
  const error = { message: 'anthropic-workspace-id is required' };
  const { url } = await scriptedHttp(t, () => ({ status: 400, json: JSON.stringify({ error }) }));
  await assert.rejects(fetchModelIds({ name: 'claude', provider: 'anthropic', baseUrl: url }, 'any'), { fix });
});

const HEADERS = [
  ['sk-ant-api03-test', undefined, 'x-api-key'],
  ['key', 'https://shop.services.ai.azure.com/anthropic', 'x-api-key'],
  ['eyJa.b.c', 'https://shop.services.ai.azure.com/anthropic', 'authorization'],
  ['eyJa.b.c', 'https://gateway.example/anthropic/v1', 'x-api-key'],
] as const;
for (const [key, baseUrl, header] of HEADERS) {
  test(`model / Anthropic / ${key} for ${baseUrl ?? 'the default URL'} is in ${header}`, () => {
    const headers = buildProviderHeaders({ provider: 'anthropic', baseUrl, apiKey: toSecret(key) }, true);
    assert.deepEqual(Object.keys(headers), ['anthropic-version', header]);
  });
}

test('model / Anthropic / the largest built-in forms have no property that Claude can skip', () => {
  const review = getAnswerForm(Object({ labels: [] }), { settles: true, hasTeam: true, namesChange: true });
  for (const { schema } of [review, SPLITTING_FORM, CHECK_FORM])
    assert.deepEqual(listOptional(toAnthropicSchema(schema)), []);
});

/** Asks for optional properties that precede a required union. Returns the schema that the server accepted. */
async function askWithOptional(t: TestContext, length: number) {
  const shape = Object.fromEntries(Array.from({ length }, (_, index) => [`p${index}`, z.string().optional()]));
  const form = { name: 'wide', schema: z.object({ ...shape, last: z.string().nullable() }) };
  const { provider, requests } = await connect(t, 'key', undefined, { p0: null, last: null });
  assert.equal((await provider.complete({ ...LONG_CALL, form })).reading.ok, true);
  return Object(requests.at(-1)?.body.output_config).format?.schema;
}

test('model / Anthropic / properties beyond the limit of unions stay optional, and come last', async (t) => {
  const schema = await askWithOptional(t, 17);
  assert.deepEqual(listOptional(schema), ['p15', 'p16']);
  assert.deepEqual(Object.keys(schema.properties).slice(-3), ['last', 'p15', 'p16']);
});

test('model / Anthropic / a schema beyond both limits moves into the prompt', async (t) => {
  assert.equal(await askWithOptional(t, 40), undefined);
});
