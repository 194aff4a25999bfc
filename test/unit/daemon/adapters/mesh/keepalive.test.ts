import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Connection } from '@libp2p/interface';
import { Keepalive } from '../../../../../daemon/adapters/mesh/keepalive.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';

const PEER = peerNamed('a');

function setUp() {
  const runtime = manualRuntime();
  const seen = { pingedAt: [] as number[], aborted: '', isDead: false };
  const abort = ({ message }: Error) => {
    seen.aborted = message;
  };
  const connection = { abort } as Connection;
  const keepalive = new Keepalive({
    connections: { peers: () => [PEER], all: () => [connection], ageOf: runtime.monotonic },
    ping: async () => {
      seen.pingedAt.push(runtime.monotonic() / 1_000);
      if (seen.isDead) throw new Error('no answer');
      return 2.4;
    },
    runtime,
  });
  keepalive.start();
  const hearFor = async (seconds: number) => {
    for (let past = 0; past < seconds; past += 5) {
      keepalive.markHeard(PEER);
      await runtime.advance(5_000);
    }
  };
  return { runtime, seen, connection, hearFor };
}

test('mesh / keepalive / a peer that is heard is pinged only for its round trip time', async () => {
  const { seen, connection, hearFor } = setUp();
  await hearFor(400);
  assert.deepEqual([seen.pingedAt, connection.rtt], [[10, 310], 2]);
});

test('mesh / keepalive / a silent peer is pinged every 20 s, and keeps its connection', async () => {
  const { runtime, seen } = setUp();
  await runtime.advance(60_000);
  assert.deepEqual([seen.pingedAt, seen.aborted], [[10, 30, 50], '']);
});

test('mesh / keepalive / a peer that falls silent and does not answer loses its connection', async () => {
  const { runtime, seen, hearFor } = setUp();
  await hearFor(60);
  seen.isDead = true;
  await runtime.advance(20_000);
  assert.deepEqual([seen.pingedAt, seen.aborted], [[10, 80], 'no answer']);
});

test('mesh / keepalive / one stalled connection is an outage, but the next one names the network', async () => {
  const runtime = manualRuntime();
  const abort = (_: Error) => void connections.shift();
  const connections: Connection[] = [{ abort } as Connection, { abort } as Connection];
  new Keepalive({
    connections: { peers: () => [PEER], all: () => connections.slice(0, 1), ageOf: runtime.monotonic },
    ping: () => new Promise((_, reject) => runtime.after(15_000, () => reject(new Error('no answer')))),
    runtime,
  }).start();
  await runtime.advance(30_000);
  assert.deepEqual([connections.length, runtime.lines], [1, []]);
  await runtime.advance(30_000);
  assert.match(JSON.stringify(runtime.lines), /drops large packets/);
});
