import assert from 'node:assert/strict';
import { test } from 'node:test';
import { TOPICS } from '../../../../protocols/names.ts';
import { MeshRoster } from '../../../../roles/membership/roster.ts';
import { listOrchestrators } from '../../../../roles/orchestrator/ownership.ts';
import { cardOf, epochNumber, peerNamed, presenceOf } from '../../../fakes/cards.ts';
import { GossipBus } from '../../../fakes/gossip-bus.ts';
import { cardRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { type FakeGrant, FakeWriterCredentials, fakeCredential } from '../../../fakes/writer-credentials.ts';

const OTHER = cardOf('other', {
  roles: ['aggregator', 'orchestrator', 'general'],
  offers: ['triage-general', 'security-general'],
  notices: ['channel'],
});

async function setUp({ isRequired = true, isRejected = false } = {}) {
  const credentials = new FakeWriterCredentials(fakeCredential(peerNamed('self'), { roles: ['issuer'] }));
  const { peer, replica, runtime } = await startedNode('self', { credentials });
  await replica.append(cardRecord('self', isRequired ? { required: {} } : {}));
  const bus = new GossipBus();
  const roster = new MeshRoster(
    { self: peer },
    { mesh: bus.mesh(peer), runtime, replica, isRejected: () => isRejected },
  );
  bus.connect(peer, OTHER.peer);
  let counter = 0;
  const hear = (boot = 1) => {
    bus.deliver(OTHER.peer, TOPICS.presence, presenceOf(OTHER, { epoch: epochNumber(boot), counter: counter++ }));
    return { card: roster.members()[0]?.presence.card, owners: listOrchestrators('acme', roster.members()) };
  };
  const grant = (rights: FakeGrant) =>
    replica.writers.remember(
      { origin: OTHER.peer, epoch: epochNumber(1) },
      { seq: 0, ...fakeCredential(OTHER.peer, rights) },
    );
  return { hear, grant };
}

test('membership / roster / a node counts only with a credential, and also while the log of its restart is on the way (T2)', async () => {
  const { hear, grant } = await setUp();
  assert.deepEqual(hear(), { card: undefined, owners: [] });
  grant({ roles: OTHER.roles });
  for (const boot of [1, 2]) assert.deepEqual(hear(boot), { card: OTHER, owners: [OTHER.peer] });
});

test('membership / roster / a node has no role and no general beyond its credential (T2)', async () => {
  const { hear, grant } = await setUp();
  grant({ roles: ['general'], generals: ['triage-general'] });
  const { card, owners } = hear();
  assert.deepEqual(
    [owners, card?.roles, card?.generals.map(({ name }) => name), card?.notices],
    [[], ['general'], ['triage-general'], undefined],
  );
});

test('membership / roster / a node whose credential is rejected does not count, whatever its log shows (T2)', async () => {
  const { hear, grant } = await setUp({ isRejected: true });
  grant({ roles: OTHER.roles });
  assert.deepEqual(hear(), { card: undefined, owners: [] });
});

test('membership / roster / until credentials are required, a node counts as it describes itself', async () => {
  const { hear } = await setUp({ isRequired: false });
  assert.deepEqual(hear(), { card: OTHER, owners: [OTHER.peer] });
});
