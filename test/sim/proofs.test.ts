import assert from 'node:assert/strict';
import { test } from 'node:test';
import { peerNamed } from '../fakes/cards.ts';
import { eventId } from '../fakes/records.ts';
import { replyEvent } from '../fakes/replies.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';

test('proofs / a member’s request goes to a developer, and an external contributor’s goes nowhere', async () => {
  const mesh = new SimMesh();
  const offers = ['developer-general'];
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  await mesh.add('dev', { roles: ['general'], offers });
  await mesh.advance(3_000);
  const ignored = await mesh.emit(replyEvent('/mindmesh prove', { id: eventId(1), authorassociation: 'NONE' }));
  assert.deepEqual((await mesh.settle(ignored)).tasks, []);
  const asked = await mesh.emit(replyEvent('/mindmesh prove', { id: eventId(2) }));
  const { tasks } = await mesh.settle(asked);
  assert.deepEqual(
    tasks.map(({ done }) => done?.by),
    [peerNamed('dev')],
  );
});
