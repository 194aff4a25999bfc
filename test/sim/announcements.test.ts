import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import type { PeerId } from '../../protocols/ids.ts';
import { TOPICS } from '../../protocols/names.ts';
import { decodeFrame, encodeFrame } from '../../protocols/wire/frames.ts';
import { RELAYED_INTERVAL_MS } from '../../roles/replica/sync/push-watch.ts';
import { peerNamed } from '../fakes/cards.ts';
import { eventRecord } from '../fakes/records.ts';
import { SimReplicas } from '../fakes/sim-replicas.ts';

const LARGE_MESH = Array.from({ length: 14 }, (_, i) => `n${i + 1}`);

/** Returns a mesh at rest whose next anti-entropy is seconds away, so that only gossip can repair anything sooner. */
async function meshOf(names: readonly string[]): Promise<SimReplicas> {
  const sim = new SimReplicas();
  await sim.bootAll(...names);
  return sim;
}

/** Records the times of the announcements of one node, as another hears them. */
function listen(sim: SimReplicas, at: string, author: string): readonly number[] {
  const times: number[] = [];
  sim.network.mesh(peerNamed(at)).onGossip(TOPICS.heads, (from) => {
    if (from === peerNamed(author)) times.push(sim.clock.now);
  });
  return times;
}

function headerOf(bytes: Uint8Array): Record<string, unknown> {
  return Object(decodeFrame(bytes, 'tap').header);
}

async function appendEvery(sim: SimReplicas, name: string, everyMs: number, count: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    await sim.append(name, eventRecord(i));
    await sim.clock.advance(everyMs);
  }
}

describe('sim / announcements', () => {
  test('commits that every node has acknowledged are not announced (L6)', async () => {
    const sim = await meshOf(LARGE_MESH.slice(0, 7));
    const heard = listen(sim, 'n2', 'n1');
    await appendEvery(sim, 'n1', 1_000, 5);
    await appendEvery(sim, 'n1', 10, 50);
    await sim.clock.advance(5_000);
    assert.ok(sim.isEqual());
    assert.deepEqual(heard, []);
  });

  test('a node that is down causes no announcements', async () => {
    const sim = await meshOf(['a', 'b', 'c']);
    await sim.kill('c');
    const heard = listen(sim, 'b', 'a');
    await appendEvery(sim, 'a', 1_000, 5);
    assert.deepEqual(heard, []);
  });

  test('every commit is announced while one node acknowledges nothing (L6)', async () => {
    const sim = await meshOf(['a', 'b', 'c']);
    sim.network.tap = (from, _to, bytes) =>
      from === peerNamed('c') && headerOf(bytes).type === 'more' ? encodeFrame({ type: 'more' }) : bytes;
    const heard = listen(sim, 'b', 'a');
    await appendEvery(sim, 'a', 1_000, 3);
    assert.equal(heard.length, 3);
  });

  test('a lost push is repaired although the commit just before it was acknowledged', async () => {
    const sim = await meshOf(['a', 'b']);
    await appendEvery(sim, 'a', 50, 1);
    sim.network.tap = (_from, _to, bytes) => (headerOf(bytes).type === 'batch' ? undefined : bytes);
    await sim.append('a', eventRecord(100));
    sim.network.tap = (_from, _to, bytes) => bytes;
    assert.equal(sim.isEqual(), false);
    await sim.clock.advance(600);
    assert.ok(sim.isEqual());
  });

  test('a node whose link to the writer has stalled gets the records from another', async () => {
    const sim = await meshOf(['a', 'b', 'c']);
    sim.network.tap = (from, to, bytes) => (from === peerNamed('a') && to === peerNamed('c') ? undefined : bytes);
    await sim.append('a', eventRecord(1));
    assert.equal(sim.isEqual(), false);
    await sim.clock.advance(800);
    assert.ok(sim.isEqual());
  });

  test('a lost push to a node that is not connected to the writer is repaired', async () => {
    const sim = await meshOf(['a', 'b', 'c']);
    sim.cut('a', 'c');
    await sim.clock.advance(RELAYED_INTERVAL_MS);
    sim.network.tap = (_from, to, bytes) => (to === peerNamed('c') ? undefined : bytes);
    await sim.append('a', eventRecord(1));
    sim.network.tap = (_from, _to, bytes) => bytes;
    assert.equal(sim.isEqual(), false);
    await sim.clock.advance(500);
    assert.ok(sim.isEqual());
  });

  test('in a large mesh a stream of commits is announced at intervals, and its lost end is repaired', async () => {
    const sim = await meshOf(LARGE_MESH);
    const writer = peerNamed('n1');
    const readers = new Set<PeerId>([writer]);
    sim.network.tap = (from, to, bytes) => {
      if (from === writer && headerOf(bytes).type === 'batch') readers.add(to);
      return bytes;
    };
    const heard = listen(sim, 'n2', 'n1');
    await appendEvery(sim, 'n1', 500, 2);
    sim.network.tap = (_from, to, bytes) => (readers.has(to) ? bytes : undefined);
    await sim.append('n1', eventRecord(100));
    sim.network.tap = (_from, _to, bytes) => bytes;
    assert.equal(sim.isEqual(), false);
    await sim.clock.advance(RELAYED_INTERVAL_MS);
    assert.ok(sim.isEqual());
    assert.equal(heard.length, 2);
  });
});
