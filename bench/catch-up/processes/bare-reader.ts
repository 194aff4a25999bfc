// Receives a log, and hashes and syncs each record: bare-reader.ts DIR; then a message with an address and sizes in
// bytes
import { hash } from 'node:crypto';
import { multiaddr } from '@multiformats/multiaddr';
import { Level } from 'level';
import { FrameSplitter } from '../../../daemon/adapters/mesh/frame-splitter.ts';
import { LIMITS } from '../../../protocols/names.ts';
import { BARE, startPeer } from '../../peer.ts';

export interface ReadJob {
  readonly address: string;
  readonly bytes: number;
  readonly recordBytes: number;
}

const [dir = ''] = process.argv.slice(2);
const store = new Level<string, Uint8Array>(dir, { valueEncoding: 'view', writeBufferSize: 16 * 1024 * 1024 });
await store.open();
const peer = await startPeer();

/** Resolves with the seconds from the dial to the last sync. */
async function read({ address, bytes, recordBytes }: ReadJob): Promise<number> {
  const start = performance.now();
  const stream = await peer.dialProtocol(multiaddr(address), BARE);
  const { promise: done, resolve } = Promise.withResolvers<void>();
  const cutter = new FrameSplitter({ frameBytes: LIMITS.frameBytes, bufferedBytes: 8 * LIMITS.frameBytes });
  let written = Promise.resolve();
  let taken = 0;
  const take = (piece: Uint8Array) => {
    for (let at = 0; at < piece.length; at += recordBytes) hash('sha256', piece.subarray(at, at + recordBytes));
    const key = String(taken).padStart(12, '0');
    taken += piece.length;
    written = written.then(() => store.put(key, piece, { sync: true }));
    if (taken === bytes) void written.then(resolve);
  };
  stream.addEventListener('message', ({ data }) => {
    for (const piece of cutter.push(data)) take(piece);
  });
  await done;
  return (performance.now() - start) / 1_000;
}

process.on('message', (job: ReadJob) => void read(job).then((seconds) => process.send?.(seconds)));
process.on('disconnect', () => process.exit());
process.send?.({ ready: true, url: '' });
