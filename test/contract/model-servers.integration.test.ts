import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadTemplates } from '../../daemon/adapters/templates/templates.ts';
import { ManifestSchema } from '../../protocols/manifest.ts';
import type { Model } from '../../roles/ports/models/model.ts';
import { OutsideWorld } from '../fakes/effect-world.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { type BootOptions, bootGeneral, type GeneralNode, OWNER, offerOf, recordsOn } from '../fakes/general-node.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import type { MemoryDisk } from '../fakes/memory-disk.ts';
import { MemoryForge } from '../fakes/memory-forge.ts';
import { ANSWER } from '../fakes/scripted-model.ts';
import { failingOnce, listOf, type Mind, startModelServer } from '../support/model-servers/model-server.ts';
import { BILLED_USD, openRouter, PASSING_ERROR } from '../support/model-servers/openrouter.ts';
import { modelAt, SERVERS } from '../support/model-servers/servers.ts';
import { waitFor } from '../support/wait-for.ts';

const MANIFEST = ManifestSchema.parse({
  name: 'security-general',
  title: 'Security',
  specialisations: ['security'],
  looksAt: ['secrets'],
  tools: ['read_file', 'read_diff'],
});

/** Reads two files, one after the other, and says what it read. */
const reviewer: Mind = ({ text, tools }) => {
  const next = ['src/a.ts', 'src/b.ts'].find((path) => !text.includes(`text of ${path}`));
  if (next === undefined || !tools.includes('read_file')) return { value: { ...ANSWER, summary: 'Both were read.' } };
  return { calls: [{ name: 'read_file', arguments: JSON.stringify({ path: next }) }] };
};

const FILES = { 'src/a.ts': 'text of src/a.ts', 'src/b.ts': 'text of src/b.ts' };
const EVENT = pullRequestEvent();

/** One process that reviews. */
async function reviewing(model: Model, more: BootOptions = {}): Promise<GeneralNode> {
  const manifests = new Map([[MANIFEST.name, MANIFEST]]);
  const parts = { world: new OutsideWorld(), forge: new MemoryForge({ files: FILES }), templates: loadTemplates() };
  const node = await bootGeneral({ model, manifests, ...parts, ...more });
  await node.general.start();
  void node.general.offer(OWNER, offerOf({ event: EVENT, eventId: EVENT.id, subject: EVENT.subject }));
  return node;
}

async function resultIn(disk: MemoryDisk) {
  const done = await waitFor('it is done', async () => (await recordsOn(disk)).find(({ type }) => type === 'done'));
  assert.ok(done.type === 'done');
  return done.result;
}

for (const { id, dialect, settings } of SERVERS) {
  test(`model servers / ${id} / a review with tools succeeds, and no answer is bought twice`, async () => {
    const server = await startModelServer(dialect, reviewer);
    try {
      const { disk } = await reviewing(modelAt(server, settings, manualRuntime()));
      const { engine, answer, degraded } = await resultIn(disk);
      assert.deepEqual([engine, answer.summary, degraded], ['model', 'Both were read.', undefined]);
      const refused = server.requests.filter(({ status }) => status !== 200);
      assert.ok(refused.length <= 4, 'each part of a request is refused once');
      assert.equal(server.requests.length - refused.length, 3);
      assert.ok(!server.requests.some(({ body }) => 'temperature' in body), 'no temperature is configured');
    } finally {
      await server.close();
    }
  });
}

for (const { id, dialect, settings } of SERVERS.filter((each) =>
  /^(Mistral|DeepSeek|Gemini 3|Anthropic|OpenRouter)/.test(each.id),
)) {
  test(`model servers / ${id} / a model that uses all its turns is asked for its answer`, async () => {
    const insatiable: Mind = ({ tools }) =>
      tools.length > 0 ? { calls: [{ name: 'read_file', arguments: '{"path":"src/a.ts"}' }] } : { value: ANSWER };
    const server = await startModelServer(dialect, insatiable);
    try {
      const manifests = new Map([[MANIFEST.name, { ...MANIFEST, budget: { ...MANIFEST.budget, turns: 2 } }]]);
      const { disk } = await reviewing(modelAt(server, settings, manualRuntime()), { manifests });
      const { engine, degraded } = await resultIn(disk);
      assert.deepEqual([engine, degraded], ['model', undefined]);
    } finally {
      await server.close();
    }
  });
}

test('model servers / OpenRouter / a review stays cached after a passing 400, and costs what was billed', async (t) => {
  const server = await startModelServer(failingOnce(openRouter, PASSING_ERROR, 2), reviewer);
  t.after(() => server.close());
  const { disk } = await reviewing(modelAt(server, { name: 'anthropic/claude-opus-5.5' }, manualRuntime()));
  assert.equal((await resultIn(disk)).usage?.costUsd.toFixed(6), (3 * BILLED_USD).toFixed(6));
  assert.deepEqual(
    server.requests.map(({ status, body }) => [status, JSON.stringify(body).includes('cache_control')]),
    [200, 400, 200, 200].map((status) => [status, true]),
  );
});

/** What each server expects back, by the beginning of its id. */
const REASONING = {
  'OpenAI,': /"encrypted_content":"sealed for/,
  Azure: /"encrypted_content":"sealed for/,
  Anthropic: /"type":"thinking","thinking":"What does it need\?"/,
  'Gemini 3': /"thought_signature"/,
  DeepSeek: /"reasoning_content":"First I need/,
  OpenRouter: /"text":"Let me read the files first."/,
  Magistral: /"thinking":\[\{"type":"text","text":"Let me see \{ what \} is there."\}\]/,
};
for (const { id, dialect, settings } of SERVERS) {
  const [, reasoning] = Object.entries(REASONING).find(([name]) => id.startsWith(name)) ?? [];
  if (reasoning === undefined) continue;
  test(`model servers / ${id} / what it reasoned is given back, also by another process after a crash`, async () => {
    const server = await startModelServer(dialect, reviewer);
    try {
      const death = { record: 3, when: 'after' } as const;
      const first = await reviewing(modelAt(server, settings, manualRuntime()), { death });
      await waitFor('it to die', () => !first.isAlive());
      const answered = () => server.requests.filter(({ status }) => status === 200);
      const asked = answered().length;
      const { disk } = await reviewing(modelAt(server, settings, manualRuntime()), { disk: first.kill() });
      assert.equal((await resultIn(disk)).answer.summary, 'Both were read.');
      assert.deepEqual([asked, answered().length], [1, 3], 'no turn was asked again');
      for (const { body } of answered().slice(1)) assert.match(JSON.stringify(body), reasoning);
    } finally {
      await server.close();
    }
  });
}

test('model servers / Anthropic / tools, the first words and the growing talk are marked for its cache', async () => {
  const { dialect, settings } = SERVERS.find(({ id }) => id.startsWith('Anthropic')) ?? assert.fail();
  const server = await startModelServer(dialect, reviewer);
  try {
    const { disk } = await reviewing(modelAt(server, settings, manualRuntime()));
    await resultIn(disk);
    for (const { body } of server.requests) {
      const { system, tools, messages } = body;
      const last = listOf(listOf(messages).at(-1)?.content).at(-1);
      const marked = [listOf(system).at(-1), listOf(tools).at(-1), last].map(
        (block) => block && 'cache_control' in block,
      );
      assert.deepEqual(marked, [true, true, true]);
    }
  } finally {
    await server.close();
  }
});

test('model servers / OpenAI / the day on which a model is shut down is known from its list', async () => {
  const { dialect } = SERVERS[0] ?? assert.fail();
  const server = await startModelServer(dialect, reviewer);
  try {
    const model = modelAt(server, { protocol: 'responses', name: 'gpt-5.6-luna' }, manualRuntime());
    const [retiring] = await waitFor('it to be told', () => (model.retiring.length > 0 ? model.retiring : undefined));
    assert.deepEqual(retiring, { name: 'openai/gpt-5.6-luna', date: '2023-12-01' });
  } finally {
    await server.close();
  }
});
