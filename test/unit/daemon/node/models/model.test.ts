import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Config } from '../../../../../daemon/node/config/config.ts';
import { Secret } from '../../../../../daemon/node/config/secret.ts';
import { modelSection } from '../../../../../daemon/node/config/sections/model.ts';
import { withDefaultModels } from '../../../../../daemon/node/config/sections/model-defaults.ts';
import { countSharers } from '../../../../../daemon/node/models/accounts.ts';
import { findPriceConcerns } from '../../../../../daemon/node/models/model-concerns.ts';
import {
  buildModelPlan,
  listConfiguredProviders,
  resolveBudgets,
} from '../../../../../daemon/node/models/model-plan.ts';
import { FakeProvider, governed, saying, spenderOf } from '../../../../fakes/governed.ts';
import { memberOf } from '../../../../fakes/members.ts';

const KEY = new Secret('k', 'test');

/** The section as a file would have it, with keys that were read. */
function configured(settings: object, apiKey?: Secret): Config['model'] {
  const given = { ...settings, ...(apiKey && { apiKey: { env: 'K' } }) };
  const { apiKey: _, providers, ...rest } = withDefaultModels(modelSection.schema.parse(given));
  const read = providers.map(({ apiKey: own, ...provider }) => ({ ...provider, ...(own && { apiKey: KEY }) }));
  return { ...rest, providers: read, ...(apiKey && { apiKey }) };
}

function planned(config: Config['model']) {
  const { classes, escalateBelow } = buildModelPlan(config, listConfiguredProviders(config));
  const names = (chain: typeof classes.small) => chain.map(({ provider, model }) => `${provider}/${model}`);
  return { small: names(classes.small), large: names(classes.large), escalateBelow };
}

test('node / model / there is none without a key, an address or another provider, or if models are off', () => {
  assert.deepEqual(listConfiguredProviders(configured({})), []);
  assert.deepEqual(listConfiguredProviders(configured({ enabled: 'off', baseUrl: 'http://127.0.0.1:1/v1' }, KEY)), []);
});

test('node / model / a key or an address is enough', () => {
  for (const config of [configured({}, KEY), configured({ baseUrl: 'http://127.0.0.1:1/v1' })]) {
    assert.deepEqual(planned(config), {
      small: ['openai/gpt-6-luna'],
      large: [config.apiKey ? 'openai/gpt-6.2-sol' : 'openai/gpt-6-luna'],
      escalateBelow: 0.5,
    });
  }
});

test('node / model / the single model of a plain configuration is called as configured', () => {
  const prices = { input: 1, output: 2 };
  const plain = { provider: 'anthropic', name: 'm', temperature: 0.1, maxTokens: 9, timeout: '3s', prices };
  const [offered] = listConfiguredProviders(configured(plain, KEY));
  const long = { maxTokens: 9, timeoutMs: 30_000 };
  assert.deepEqual(offered?.models, [
    {
      provider: 'anthropic',
      model: 'm',
      prices,
      context: undefined,
      maxTokens: 9,
      temperature: 0.1,
      timeoutMs: 3_000,
      long,
    },
  ]);
});

test('node / model / code may be longer than other answers, unless a length is configured', () => {
  const [offered] = listConfiguredProviders(configured({ name: 'm', catalog: [{ name: 'm', reasons: false }] }, KEY));
  const [{ maxTokens, timeoutMs, long } = {}] = offered?.models ?? [];
  assert.deepEqual([maxTokens, timeoutMs], [2_048, 900_000]);
  assert.deepEqual(long, { maxTokens: 16_384, retryMaxTokens: 65_536, timeoutMs: 9_000_000 });
});

const LOCAL = { name: 'local', baseUrl: 'http://127.0.0.1:1/v1', models: [{ name: 'llama' }, { name: 'a/b' }] };
const CLAUDE = { name: 'claude', provider: 'anthropic', apiKey: { env: 'K' }, models: { name: 'opus' } };
const PLANS = [
  {
    id: 'without classes the section’s own model comes first, then the first of each provider',
    settings: { providers: [LOCAL, CLAUDE] },
    plan: {
      small: ['openai/gpt-6-luna', 'local/llama', 'claude/opus'],
      large: ['openai/gpt-6.2-sol', 'local/llama', 'claude/opus'],
    },
  },
  {
    id: 'models of a class are called in order, and a name may contain slashes',
    settings: {
      providers: [LOCAL, CLAUDE],
      classes: { small: ['local/a/b', 'openai/gpt-4o-mini'], large: 'claude/opus' },
    },
    plan: { small: ['local/a/b', 'openai/gpt-4o-mini'], large: ['claude/opus'] },
  },
  {
    id: 'a large class alone does not change the small one',
    settings: { providers: [CLAUDE], classes: { large: 'claude/opus', escalateBelow: 0.9 } },
    plan: { small: ['openai/gpt-6-luna', 'claude/opus'], large: ['claude/opus'], escalateBelow: 0.9 },
  },
];
for (const { id, settings, plan } of PLANS) {
  test(`node / model / ${id}`, () => {
    assert.deepEqual(planned(configured(settings, KEY)), { escalateBelow: 0.5, ...plan });
  });
}

test('node / model / providers alone are enough, and the section’s own model is left out without a key', () => {
  const config = configured({ providers: [LOCAL], classes: { small: ['openai/gpt-4o-mini', 'local/llama'] } });
  assert.deepEqual(planned(config).small, ['local/llama']);
});

test('node / model / a key of Anthropic alone selects Anthropic’s models', () => {
  const { small, large } = planned(configured({ provider: 'anthropic' }, KEY));
  assert.deepEqual([small, large], [['anthropic/claude-haiku-5-5'], ['anthropic/claude-opus-5-5']]);
});

const chosen = (settings: object) => listConfiguredProviders(configured(settings, KEY))[0]?.models[0];

test('node / model / the catalog fills in what the configuration leaves out', () => {
  const { prices, temperature, maxTokens, retryMaxTokens } = chosen({ name: 'gpt-6-luna', temperature: 0.2 }) ?? {};
  assert.deepEqual([prices?.input, prices?.output, temperature], [0.1, 0.5, undefined], 'it refuses a temperature');
  assert.deepEqual([maxTokens, retryMaxTokens], [32_768, 128_000], 'reasoning has its room');
  const own = chosen({ name: 'gpt-6-luna', maxTokens: 500, prices: { input: 0, output: 0 } });
  assert.deepEqual([own?.prices, own?.maxTokens, own?.retryMaxTokens], [{ input: 0, output: 0 }, 500, undefined]);
  const catalog = [{ name: 'llama-*', maxOutput: 1_000, accepts: ['temperature'], prices: { input: 1, output: 2 } }];
  const llama = chosen({ name: 'llama-4', catalog, temperature: 0.7 });
  assert.deepEqual([llama?.prices, llama?.maxTokens, llama?.temperature], [{ input: 1, output: 2 }, 1_000, 0.7]);
});

test('node / model / an unknown model gets room to reason, but less of it under a small budget', () => {
  assert.equal(chosen({ name: 'brand-new' })?.maxTokens, 32_768);
  assert.equal(chosen({ name: 'gpt-6.2-sol', budgets: { perGeneral: { usd: 1 } } })?.maxTokens, 12_048);
  assert.equal(chosen({ name: 'brand-new', budgets: { day: { tokens: 20_000 } } })?.maxTokens, 10_240);
});

test('node / model / a dollar budget stops a model without a price if its provider reports the cost', async () => {
  const settings = { baseUrl: 'https://openrouter.ai/api/v1', name: 'acme/new', budgets: { day: { usd: 1 } } };
  const node = { roles: ['general'] } as unknown as Config['node'];
  assert.deepEqual(findPriceConcerns({ model: configured(settings), node }), []);
  const tokens = { promptTokens: 1, completionTokens: 1, cachedTokens: 0, billedNanoUsd: 600_000_000 };
  const providers = { openai: new FakeProvider(() => saying('Fine.', tokens)) };
  const { model } = governed({ small: [chosen(settings) ?? assert.fail()], budgets: settings.budgets, providers });
  const ask = () =>
    model.turn({ messages: [], modelClass: 'small', spender: spenderOf(), signal: new AbortController().signal });
  assert.deepEqual([(await ask()).usage.costUsd, (await ask()).usage.costUsd], [0.6, 0.6]);
  await assert.rejects(ask(), { code: 'budget-exceeded' });
});

test('node / model / the configured context replaces that of the catalog', () => {
  assert.equal(chosen({ name: 'gpt-6-luna' })?.context, 1_050_000);
  assert.equal(chosen({ name: 'gpt-6-luna', catalog: [{ name: 'gpt-*', context: 8_192 }] })?.context, 8_192);
});

test('node / model / budgets may name generals by their short names', () => {
  const config = configured({ budgets: { day: { usd: 5 }, generals: { security: { tokens: 7 } } } });
  assert.deepEqual(resolveBudgets(config).generals, { 'security-general': { tokens: 7 } });
  assert.deepEqual(resolveBudgets(config).day, { usd: 5 });
});

test('node / model / live nodes of the org that may spend from a budget share it', () => {
  const members = [
    memberOf('a', { offers: ['security-general'] }),
    memberOf('b', { offers: ['security-general', 'triage-general'] }),
    memberOf('c', { offers: ['triage-general'] }),
    memberOf('gone', { offers: ['security-general'] }, { live: false }),
    memberOf('other', { org: 'other', offers: ['security-general'] }),
    memberOf('orc'),
  ];
  const { org } = members[0]?.presence.card ?? { org: '' };
  assert.equal(countSharers(members, org, { scope: 'general', name: 'security-general' }), 2);
  assert.equal(countSharers(members, org, { scope: 'day', name: '' }), 3);
  assert.equal(countSharers(members, org, { scope: 'repository', name: 'acme/app' }), 3);
});
