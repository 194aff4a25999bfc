// Stores a long log and sends it to every peer that connects: bare-writer.ts DIR BYTES
import { randomBytes } from 'node:crypto';
import { Level } from 'level';
import { joinFrames } from '../../../daemon/adapters/mesh/frame-splitter.ts';
import { BARE, LOOPBACK, startPeer, whenWritable } from '../../peer.ts';

/** Bytes that are sent, written and synced at once: as much as one of our commit groups. */
const PIECE_BYTES = 1_000_000;

const [dir = '', bytes = ''] = process.argv.slice(2);
const store = new Level<string, Uint8Array>(dir, { valueEncoding: 'view' });
for (let at = 0; at < Number(bytes); at += PIECE_BYTES) {
  const piece = randomBytes(Math.min(PIECE_BYTES, Number(bytes) - at));
  // Stored in wire format, so that sending needs no copy.
  await store.put(String(at).padStart(12, '0'), joinFrames([piece]));
}
const peer = await startPeer(LOOPBACK);
await peer.handle(BARE, async (stream) => {
  for await (const frame of store.values()) {
    stream.send(frame);
    await whenWritable(stream);
  }
});
process.on('disconnect', () => process.exit());
process.send?.({ ready: true, url: String(peer.getMultiaddrs()[0]) });
