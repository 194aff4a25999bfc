import assert from 'node:assert/strict';
import { createHmac } from 'node:crypto';
import { test } from 'node:test';
import { sleep } from '../../../../../lib/sleep.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { Aggregator } from '../../../../../roles/aggregator/aggregator.ts';
import { GiteaCompleter } from '../../../../../roles/aggregator/gitea/completer.ts';
import { prepareDelivery } from '../../../../../roles/aggregator/prepare-delivery.ts';
import { getTrustLevel } from '../../../../../roles/policy/trust.ts';
import type { WebhookLookups } from '../../../../../roles/ports/forge/webhook-lookups.ts';
import { MemoryJournal } from '../../../../fakes/journal.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { keeperOf, MemoryBlobs } from '../../../../fakes/memory-blobs.ts';

const FACTS = { request: 'GET /', problem: 'no' };

/** Without `association`, the node has no token. */
function build(association?: WebhookLookups['association'], runtime = manualRuntime()) {
  const journal = new MemoryJournal({ held: false });
  const unused = () => assert.fail('not needed for an issue');
  const forge = { reviews: unused, reviewComments: unused, tip: unused };
  const gitea = association && { forge, lookups: { association, timeline: unused } };
  const meter = { count: () => {}, observe: () => {} };
  const parts = { journal, tables: journal.tables, blobs: keeperOf(new MemoryBlobs()), runtime, meter };
  const aggregator = new Aggregator({}, { ...parts, completer: new GiteaCompleter({ gitea, runtime }) });
  const events = () => journal.records.flatMap((record) => (record.type === 'event' ? record.event : []));
  const admit = (login: string, secret = 'secret') => aggregator.admit(readComment(login, secret), 'gitea');
  return { aggregator, runtime, events, admit };
}

/** With the headers of Forgejo. */
function readComment(login: string, secret: string) {
  const repository = { full_name: 'acme/app', html_url: 'https://git.example.com/acme/app' };
  const payload = {
    action: 'created',
    repository,
    sender: { login },
    issue: { number: 7 },
    comment: { user: { login } },
  };
  const body = Buffer.from(JSON.stringify(payload));
  const headers = {
    'x-forgejo-event': 'issue_comment',
    'x-forgejo-delivery': login,
    'x-forgejo-signature': createHmac('sha256', secret).update(body).digest('hex'),
  };
  return prepareDelivery({ source: 'gitea', headers, body, receivedAt: 0 }, { secrets: ['secret'], org: 'acme' });
}

test('Gitea completer / a brief outage does not make a maintainer a stranger', async () => {
  let failures = 2;
  const { admit, runtime, events } = build(async () => {
    if (failures-- > 0) throw new MeshError('gitea-unavailable', FACTS);
    return 'COLLABORATOR';
  });
  const outcome = admit('alice');
  await runtime.advance(5_000);
  assert.deepEqual(await outcome, { status: 'accepted', eventId: 'gitea:alice' });
  assert.deepEqual(
    events().map((event) => [event.subject, getTrustLevel(event)]),
    [['git.example.com/acme/app#7', 'collaborator']],
  );
});

const FAILURES: Readonly<Record<string, WebhookLookups['association'] | undefined>> = {
  'the node has no token': undefined,
  'the token is refused': () => Promise.reject(new MeshError('gitea-unauthorized', FACTS)),
  'Gitea stays down': () => Promise.reject(new MeshError('gitea-unavailable', FACTS)),
  'Gitea never answers': (_, signal) =>
    new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason))),
};
for (const [name, association] of Object.entries(FAILURES)) {
  test(`Gitea completer / if ${name}, the event is kept as a stranger’s, and says so`, async () => {
    const { admit, runtime, events } = build(association);
    const outcome = admit('alice');
    await runtime.advance(15_000);
    assert.equal((await outcome).status, 'accepted');
    assert.deepEqual(
      events().map((event) => [getTrustLevel(event), event.data.truncated]),
      [['stranger', ['authorassociation']]],
    );
    assert.deepEqual(
      runtime.lines.map(({ level }) => level),
      ['warn'],
    );
  });
}

test('Gitea completer / events of a subject keep their order, and a shutdown waits for them', async () => {
  const runtime = manualRuntime();
  const { admit, aggregator, events } = build(async ({ login }, signal) => {
    if (login === 'slow') await sleep(runtime, 1_000, signal);
    return 'NONE';
  }, runtime);
  const outcomes = [admit('slow'), admit('fast')];
  aggregator.close('shutdown');
  const stored = aggregator.drained().then(() => events().map(({ actor }) => actor));
  await runtime.advance(1_000);
  assert.deepEqual(await stored, ['slow', 'fast']);
  for (const outcome of outcomes) assert.equal((await outcome).status, 'accepted');
});

test('Gitea completer / a wrong signature costs no request', async (t) => {
  const association = t.mock.fn(async () => 'OWNER');
  assert.deepEqual(await build(association).admit('alice', 'guess'), {
    status: 'refused',
    code: 'signature-wrong',
    facts: {},
  });
  assert.equal(association.mock.callCount(), 0);
});
