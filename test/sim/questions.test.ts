import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId } from '../../protocols/ids.ts';
import { replyEvent } from '../fakes/replies.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';

test('sim / questions / a node that cannot comment is never offered one, even while the node that answers is away', async () => {
  const mesh = new SimMesh();
  const ask = (number: number) => mesh.emit(replyEvent('Why?', { id: buildEventId('github', `reply-${number}`) }));
  const offers = ['code-review-general'];
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  await mesh.add('reader', { roles: ['general'], offers });
  await mesh.advance(3_000);
  assert.deepEqual((await mesh.settle(await ask(1))).tasks, []);

  await mesh.add('writer', { roles: ['general'], offers, answersQuestions: true });
  await mesh.advance(3_000);
  await mesh.settle(await ask(2));
  mesh.cut('writer');
  const waiting = [await ask(3)];
  await mesh.advance(60_000);
  waiting.push(await ask(4));
  await mesh.advance(60_000);
  await mesh.mend('writer');
  for (const id of waiting) await mesh.settle(id);
  assert.deepEqual(mesh.executions(), Array(3).fill('writer code-review-general'));
});
