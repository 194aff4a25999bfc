import assert from 'node:assert/strict';
import { test } from 'node:test';
import { issueEvent } from '../../fakes/events.ts';
import { send, startService } from './http-service.ts';
import { awaitEnd, bootWithService, offer } from './scene.ts';

test('endpoint / request / the events of one subject share a context on any node, and another subject has another', async (t) => {
  const { url, calls } = await startService(t, send({ analysis: 'Fine.' }));
  const [first, other] = [issueEvent(), issueEvent({ number: 2 }, { subject: 'acme/app#2' })];
  for (const event of [first, { ...first, id: `${first.id}0` }, other]) {
    const node = await bootWithService({ url });
    await offer(node, event);
    await awaitEnd(node);
  }
  const [a, b, c] = calls.map(({ body }) => body);
  assert.deepEqual([a?.key === b?.key, a?.context === b?.context, a?.context === c?.context], [false, true, false]);
});
