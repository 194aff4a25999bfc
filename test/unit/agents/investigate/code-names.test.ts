import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MAX_SHOWN_REPOSITORIES } from '../../../../agents/investigate/code/access.ts';
import { NAMES_TTL_MS, PatternMatches } from '../../../../agents/investigate/code/pattern-matches.ts';
import { MAX_SIMILAR_TAGS, readCode } from '../../../../agents/investigate/code/reader.ts';
import { loadGenerals } from '../../../../daemon/adapters/templates/generals.ts';
import type { SourceReply } from '../../../../protocols/wire/source-frames.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { cardOf } from '../../../fakes/cards.ts';
import { liteRuntime } from '../../../fakes/runtime-lite.ts';
import { ANSWER, ScriptedModel } from '../../../fakes/scripted-model.ts';
import { alertEvent } from '../../../support/alerting/alert-event.ts';
import { answerAlert, bootInvestigator, TRIAGE } from './alert-node.ts';
import { createReaderParts, HOME } from './code-parts.ts';

const { templates, manifests } = await loadGenerals({});
const LOOK = { text: '', calls: [{ id: '1', name: 'recent_changes', arguments: '{}' }] };

/** Returns the repositories in the prompt of the second turn. */
async function listOffered(read: () => Promise<SourceReply>, labels = {}) {
  const model = new ScriptedModel(LOOK, { value: { ...ANSWER, labels: [] } });
  const card = cardOf('node', { cluster: 'eu', offers: [TRIAGE], servesCode: ['acme/*'], asksGitHub: true });
  const node = await bootInvestigator({ card, model, templates, manifests, sources: { read } });
  await answerAlert(node, alertEvent([{ service: 'checkout', ...labels }]));
  const prompt = model.requests[1]?.messages.map(({ text }) => text).join('\n') ?? '';
  return /<<<REPOSITORIES \w+\n(.*)/.exec(prompt)?.[1]?.split(', ') ?? assert.fail(prompt);
}

test('investigator / names / without a label, the model gets the names behind a pattern, the likeliest first', async (t) => {
  const repositories = [...Array.from({ length: 200 }, (_, at) => `acme/other${at}`), 'acme/checkout-service'];
  const read = t.mock.fn(async () => ({ refusal: '', repositories }));
  const [pattern, ...names] = await listOffered(read);
  assert.deepEqual([pattern, names[0], names.length], ['acme/*', 'acme/checkout-service', MAX_SHOWN_REPOSITORIES]);
  assert.deepEqual(await listOffered(read, { repository: 'acme/shop' }), ['acme/*']);
  assert.equal(read.mock.callCount(), 1);
});

test('investigator / names / an older or failing node leaves the pattern', async () => {
  assert.deepEqual(await listOffered(async () => ({ refusal: 'home does not support this call.' })), ['acme/*']);
  assert.deepEqual(await listOffered(() => Promise.reject(new Error('closed'))), ['acme/*']);
});

test('investigator / names / a list is kept for a while, but a failure is not', async (t) => {
  const runtime = liteRuntime();
  const listRepositories = t.mock.fn(async () => ['acme/app']);
  listRepositories.mock.mockImplementationOnce(() => Promise.reject(new Error('down')));
  const matches = new PatternMatches({ self: HOME, runtime, listRepositories });
  assert.deepEqual(Object.keys(await matches.list('acme/*')), ['refusal']);
  for (const calls of [2, 2, 3]) {
    assert.partialDeepStrictEqual(await matches.list('acme/*'), { repositories: ['acme/app'] });
    assert.equal(listRepositories.mock.callCount(), calls);
    await runtime.advance(NAMES_TTL_MS / 2);
  }
});

test('investigator / names / the refusal of a version names the tags that have it', async () => {
  const refuse = async (tags: readonly string[]) => {
    const parts = { ...createReaderParts(), redact: maskSecrets };
    Object.assign(parts.ownCommits, { resolve: async () => [], listTags: async () => tags });
    const reply = await readCode(
      'acme/app',
      { kind: 'changes', from: '1.4.0', to: 'v1.5.0' },
      new AbortController().signal,
      parts,
    );
    return 'refusal' in reply ? reply.refusal : assert.fail();
  };
  const similar = ['billing-v1.4.0', 'billing/v1.5.0', '@acme/billing@1.5.0'];
  const others = ['billing-v11.5.0', 'billing-v1.5.0-rc.1', '<b>-1.5.0', 'stable'];
  assert.equal(/Similar tags: (.*\])/.exec(await refuse([...others, ...similar]))?.[1], JSON.stringify(similar));
  assert.match(await refuse(others), /may belong to another repository/);
  assert.match(await refuse(Array(MAX_SIMILAR_TAGS + 2).fill('a-1.5.0')), /\] and 2 more\./);
});
