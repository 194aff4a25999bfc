import assert from 'node:assert/strict';
import { hash } from 'node:crypto';
import { test } from 'node:test';
import { deflateRawSync } from 'node:zlib';
import { packGossip, unpackGossip } from '../../../../../../daemon/adapters/mesh/gossip/encoding.ts';
import { GENERALS } from '../../../../../../protocols/generals.ts';
import { LIMITS } from '../../../../../../protocols/names.ts';
import { peerNumber } from '../../../../../sim/scale/peer-number.ts';

const [ADA, BOB] = [peerNumber(1), peerNumber(2)];
const json = (message: object) => Buffer.from(JSON.stringify(message));
const generals = GENERALS.map(({ name, specialisations }) => ({ name, specialisations, concurrency: 2, capacity: 10 }));
const PRESENCE = json({ v: 1, card: { peer: ADA, name: 'general-7', generals }, counter: 17 });

test('mesh / gossip bytes / packs a presence to a tenth of its size and restores it', () => {
  const packed = packGossip(ADA, PRESENCE);
  assert.deepEqual(Buffer.from(unpackGossip(ADA, packed) ?? []), PRESENCE);
  assert.ok(packed.length < PRESENCE.length / 10, `${packed.length} of ${PRESENCE.length} bytes`);
});

test('mesh / gossip bytes / reads messages packed with version 1 of the wire format', () => {
  // The card and load of a node with every built-in general, so that reading it needs the whole dictionary.
  const packed = Buffer.from('o0lTGhbU5kqjbeLRNvFom3i0TTzaJh5ZbeJa5Dav+WhbdrQtO9qWHW3LUtyWBQA=', 'base64');
  const digest = '168c0b02517a3c055c33c83dbcd8a39002e6f8c42b6327a6c5ee01693eaf6160';
  assert.equal(hash('sha256', unpackGossip(ADA, packed) ?? ''), digest);
});

test('mesh / gossip bytes / a message unpacks only with the id of its author', () => {
  const { card } = JSON.parse(Buffer.from(unpackGossip(BOB, packGossip(ADA, PRESENCE)) ?? []).toString());
  assert.equal(card.peer, BOB);
});

test('mesh / gossip bytes / accepts unpacked JSON', () => {
  assert.deepEqual(unpackGossip(ADA, PRESENCE), PRESENCE);
});

test('mesh / gossip bytes / returns undefined for damaged and oversized messages', () => {
  assert.equal(unpackGossip(ADA, Buffer.from([0xff, 1, 2, 3])), undefined);
  assert.equal(unpackGossip(ADA, deflateRawSync(Buffer.alloc(LIMITS.gossipBytes + 1))), undefined);
});
