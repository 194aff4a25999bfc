import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { TOPICS } from '../../protocols/names.ts';
import { waitFor } from '../support/wait-for.ts';
import { introduce, newNode, stopEverything } from './mesh-of.ts';
import { presenceOf } from './presence-of.ts';
import { assertNothingUncaught } from './process-watch.ts';
import { connectStalledPeer } from './stalled-peer.ts';

const SECRET = 's'.repeat(40);
/** Half the time for which libp2p waits for one stream. */
const PROMPT_MS = 5_000;

after(stopEverything);
after(assertNothingUncaught);

test('mesh / stalled peers / delay neither the gossip to a node that joins after them, nor a shutdown', async (t) => {
  const [first, healthy] = [await newNode({ secret: SECRET }), await newNode({ secret: SECRET })];
  const heard = new Set<number>();
  healthy.mesh.onGossip(TOPICS.presence, (_from, { counter }) => heard.add(counter));
  await Promise.all([first.mesh.start(), healthy.mesh.start()]);
  const [address = ''] = first.mesh.addresses();
  const stalled = await Promise.all([1, 2].map(() => connectStalledPeer(t, address, SECRET)));

  introduce([first, healthy]);
  const isHeard = () => {
    first.mesh.publish(TOPICS.presence, presenceOf(first.peer));
    return heard.size > 0;
  };
  await waitFor('gossip at the healthy node', isHeard, PROMPT_MS);
  const linked = first.mesh.links().map(({ peer }) => peer);
  assert.deepEqual(linked.toSorted(), [healthy.peer, ...stalled].toSorted());

  const goodbye = { ...presenceOf(first.peer), draining: true };
  first.mesh.publish(TOPICS.presence, goodbye);
  await first.mesh.stop();
  await waitFor('the announcement of the shutdown', () => heard.has(goodbye.counter));
  assert.deepEqual(
    first.lines.filter(({ level }) => level === 'warn' || level === 'error'),
    [],
  );
});
