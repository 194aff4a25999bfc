import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFAULT_MODELS } from '../../../../daemon/node/config/sections/model-defaults.ts';
import { CATALOG } from '../../../../roles/models/catalog.ts';
import { type KnownModel, lookUpModel } from '../../../../roles/models/known-model.ts';

const LIST: readonly KnownModel[] = [
  { name: 'acme-large', context: 1 },
  { name: 'acme-large-2026-01-01', context: 2 },
  { name: 'acme-*', context: 3 },
  { name: 'acme-mini*', context: 4 },
];
const NAMES = [
  { id: 'its own name', name: 'acme-large', context: 1 },
  { id: 'a snapshot’s name without the date', name: 'acme-large-2026-07-09', context: 1 },
  { id: 'a snapshot’s name without a date in digits only', name: 'acme-large-20260709', context: 1 },
  { id: 'a snapshot’s own entry', name: 'acme-large-2026-01-01', context: 2 },
  { id: 'a pattern', name: 'acme-small', context: 3 },
  { id: 'the longer of two patterns', name: 'acme-mini-2', context: 4 },
  { id: 'a gateway’s name', name: 'acme/acme-large', context: 1 },
  { id: 'a pattern behind a gateway', name: 'router/acme/acme-small', context: 3 },
  { id: 'no entry', name: 'other', context: undefined },
];
for (const { id, name, context } of NAMES) {
  test(`models / known / found by ${id}`, () => assert.equal(lookUpModel(name, LIST).context, context));
}

test('models / known / earlier lists take precedence, key by key', () => {
  const own = [{ name: 'acme-large', maxOutput: 9 }];
  assert.deepEqual(lookUpModel('acme-large', own, LIST), { name: 'acme-large', context: 1, maxOutput: 9 });
});

const HOSTED = {
  'anthropic/claude-opus-5.6': 4,
  'openai/gpt-6.3-astra': 8,
  'claude-haiku-4-5@20251001': 1,
  'global.anthropic.claude-opus-4-6-v1': 5,
  'anthropic.claude-opus-5-5': 4.4,
  'eu.anthropic.claude-haiku-4-5-20251001-v1:0': 1.1,
  'arn:aws:bedrock:us-east-1:111122223333:inference-profile/us.openai.gpt-6.2-sol': 2.2,
  'anthropic/claude-opus-5.5:batch': undefined,
  'claude-opus-9': undefined,
  'gpt-5.4-pro': undefined,
};
for (const [name, input] of Object.entries(HOSTED)) {
  test(`models / catalog / ${name} has a context, and ${input === undefined ? 'no' : 'its host’s'} price`, () => {
    const { context = 0, prices } = lookUpModel(name, CATALOG);
    assert.ok(context >= 200_000);
    assert.equal(prices?.input, input);
  });
}

test('models / known / a price that is stated for a name of Bedrock holds as it is', () => {
  const own = [{ name: 'eu.anthropic.*', prices: { input: 7, output: 9 } }];
  assert.deepEqual(lookUpModel('eu.anthropic.claude-opus-5-5', own, CATALOG).prices, { input: 7, output: 9 });
});

test('models / catalog / every name is unique, and each successor is listed and not retired', () => {
  const names = CATALOG.map(({ name }) => name);
  assert.deepEqual([...new Set(names)], names);
  for (const { name, successor } of CATALOG) {
    if (successor === undefined) continue;
    assert.equal(CATALOG.find((model) => model.name === successor)?.shutdownDate, undefined, `${name} → ${successor}`);
    assert.ok(names.includes(successor), successor);
  }
});

test('models / catalog / the default models of each provider have prices and limits, and are not retired', () => {
  for (const name of Object.values(DEFAULT_MODELS).flatMap(({ small, large }) => [small, large])) {
    const { prices, context, maxOutput, shutdownDate } = lookUpModel(name, CATALOG);
    assert.ok(prices && context && maxOutput, name);
    assert.equal(shutdownDate, undefined, name);
  }
});
