import assert from 'node:assert/strict';
import { describe, test } from 'node:test';
import { BLOB_PART_BYTES, MAX_BLOB_BYTES, splitBlob } from '../../protocols/blob.ts';
import { computeBlobName } from '../../protocols/blob-name.ts';
import { PROTOCOLS } from '../../protocols/names.ts';
import { encodeFrame } from '../../protocols/wire/frames.ts';
import { BLOB_PATIENCE_MS, BlobSync, PART_TIMEOUT_MS } from '../../roles/replica/sync/blob-sync.ts';
import { peerNamed } from '../fakes/cards.ts';
import { FakeNetwork } from '../fakes/fake-mesh.ts';
import { type ManualRuntime, manualRuntime, settled } from '../fakes/manual-runtime.ts';
import { MemoryBlobs } from '../fakes/memory-blobs.ts';
import { eventId } from '../fakes/records.ts';

const EVENT = eventId(1);
const BODY = Buffer.alloc(2 * BLOB_PART_BYTES + 7, 'mesh');
const NAME = computeBlobName(BODY);

interface Node {
  readonly blobs: BlobSync;
  readonly store: MemoryBlobs;
  readonly runtime: ManualRuntime;
}

function meshOf(...names: readonly string[]) {
  const network = new FakeNetwork();
  const nodes = names.map((name): Node => {
    const [store, runtime] = [new MemoryBlobs(), manualRuntime()];
    return { store, runtime, blobs: new BlobSync({ store, mesh: network.mesh(peerNamed(name)), runtime }) };
  });
  network.connectAll(names.map(peerNamed));
  return { network, nodes: nodes as [Node, Node, Node] };
}

/** Makes a node answer every request with these frames. */
function lies(network: FakeNetwork, name: string, frames: readonly Uint8Array[]): void {
  network.mesh(peerNamed(name)).serve(PROTOCOLS.blob, (link) => ({
    frame: async () => {
      for (const frame of frames) await link.send(frame);
    },
    closed: () => {},
  }));
}

const part = (body: Uint8Array, index: number, count: number) => encodeFrame({ type: 'part', index, count }, [body]);

describe('sim / blobs', () => {
  test('a body is fetched once from a node that has it, and then stored here', async () => {
    const { network, nodes } = meshOf('a', 'b', 'c');
    const [a, b, c] = nodes;
    assert.equal(await c.blobs.keep(BODY, EVENT), NAME);
    const both = await Promise.all([a.blobs.get(NAME, EVENT), a.blobs.get(NAME, EVENT)]);
    assert.ok(both.every((body) => Buffer.compare(body, BODY) === 0));
    assert.equal((await a.store.notes()).length, 1);
    const { frames } = network;
    await a.blobs.get(NAME, EVENT);
    assert.equal(network.frames, frames);
    assert.equal(await b.store.get(NAME), undefined);
  });

  test('in a large mesh a body is fetched from a node that wrote about the event, connected or not', async () => {
    const { network, nodes } = meshOf('a', 'b', 'c');
    await nodes[2].blobs.keep(BODY, EVENT);
    const far = new BlobSync({
      store: new MemoryBlobs(),
      mesh: { ...network.mesh(peerNamed('a')), connected: () => [peerNamed('b')] },
      runtime: manualRuntime(),
      writersOf: (id) => (id === EVENT ? [peerNamed('c')] : []),
    });
    assert.deepEqual(await far.get(NAME, EVENT), BODY);
  });

  test('a body that no reachable node has gives a clear error, and is found once a node with it connects', async () => {
    const { network, nodes } = meshOf('a', 'b', 'c');
    const [a, , c] = nodes;
    await c.blobs.keep(BODY, EVENT);
    network.cut(peerNamed('a'), peerNamed('c'));
    await assert.rejects(a.blobs.get(NAME, EVENT), { code: 'blob-missing' });
    network.connect(peerNamed('a'), peerNamed('c'));
    assert.equal((await a.blobs.get(NAME, EVENT)).length, BODY.length);
  });

  test('a body that is too large is refused', async () => {
    const { nodes } = meshOf('a');
    await assert.rejects(nodes[0].blobs.keep(Buffer.alloc(MAX_BLOB_BYTES + 1), EVENT), { code: 'blob-too-large' });
  });

  const bad: { id: string; frames: readonly Uint8Array[] }[] = [
    { id: 'another body', frames: [part(Buffer.from('other'), 0, 1)] },
    { id: 'parts in the wrong order', frames: [part(BODY.subarray(0, BLOB_PART_BYTES), 1, 3)] },
    { id: 'a part that is too large', frames: [part(BODY.subarray(0, BLOB_PART_BYTES + 1), 0, 3)] },
    { id: 'more parts than a blob has', frames: [part(Buffer.from('x'), 0, 1_000)] },
    { id: 'a question', frames: [encodeFrame({ type: 'want', name: NAME })] },
    { id: 'a part without bytes', frames: [encodeFrame({ type: 'part', index: 0, count: 1 })] },
    { id: 'garbage', frames: [Buffer.from('garbage')] },
  ];
  for (const { id, frames } of bad) {
    test(`a peer that sends ${id} is skipped`, async () => {
      const { network, nodes } = meshOf('a', 'b', 'c');
      const [a, , c] = nodes;
      lies(network, 'b', frames);
      await c.blobs.keep(BODY, EVENT);
      assert.equal((await a.blobs.get(NAME, EVENT)).length, BODY.length);
      assert.deepEqual(
        a.runtime.lines.map(({ phrase }) => phrase),
        ['cannot fetch a blob; trying the remaining peers'],
      );
    });
  }

  test('a peer that sends nothing delays the next one by a second, and its link is closed', async () => {
    const { network, nodes } = meshOf('a', 'b', 'c');
    const [a, , c] = nodes;
    lies(network, 'b', []);
    await c.blobs.keep(BODY, EVENT);
    void a.blobs.get(NAME, EVENT);
    await settled();
    await a.runtime.advance(BLOB_PATIENCE_MS);
    assert.equal((await a.store.get(NAME))?.length, BODY.length);
    assert.equal(network.links(peerNamed('a')), 0);
    assert.deepEqual(a.runtime.lines, []);
  });

  test('a peer that sends nothing is abandoned after half a minute', async () => {
    const { network, nodes } = meshOf('a', 'b', 'c');
    lies(network, 'b', []);
    const refused = assert.rejects(nodes[0].blobs.get(NAME, EVENT), { code: 'blob-missing' });
    await settled();
    await nodes[0].runtime.advance(30_000);
    await refused;
  });

  test('a slow transfer may take longer than that, while parts keep arriving', async () => {
    const { network, nodes } = meshOf('a', 'b');
    const [a] = nodes;
    network.mesh(peerNamed('b')).serve(PROTOCOLS.blob, (link) => ({
      frame: () => {
        for (const [i, bytes] of splitBlob(BODY).entries())
          a.runtime.after((i + 1) * (PART_TIMEOUT_MS - 1_000), () => void link.send(part(bytes, i, 3)));
      },
      closed: () => {},
    }));
    const body = a.blobs.get(NAME, EVENT);
    await settled();
    await a.runtime.advance(3 * PART_TIMEOUT_MS);
    assert.deepEqual(await body, BODY);
  });

  test('a node that wrote about the event is asked before a stalled peer', async () => {
    const { network, nodes } = meshOf('a', 'b', 'c');
    lies(network, 'b', []);
    await nodes[2].blobs.keep(BODY, EVENT);
    const store = new MemoryBlobs();
    const mesh = network.mesh(peerNamed('a'));
    void new BlobSync({ store, mesh, runtime: manualRuntime(), writersOf: () => [peerNamed('c')] }).get(NAME, EVENT);
    await settled();
    assert.equal((await store.get(NAME))?.length, BODY.length);
  });
});
