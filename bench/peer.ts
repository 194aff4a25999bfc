import type { Stream } from '@libp2p/interface';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { createLibp2p, type Libp2p } from 'libp2p';
import { coalesceEncrypterWrites } from '../daemon/adapters/mesh/coalesce-writes.ts';
import { createGuardedYamux } from '../daemon/adapters/mesh/guarded-yamux.ts';

const SOCKET = { noDelay: true };
const SILENT = { debug: () => {} };

/** Protocol of peers that do nothing except what is measured. */
export const BARE = '/mindmesh/bench/bare';

/**
 * Starts a peer with the connections of the mesh (TCP, Noise, yamux, gathered writes) and nothing else: the minimum
 * cost of any mesh over libp2p.
 */
export function startPeer(listen: readonly string[] = []): Promise<Libp2p> {
  return createLibp2p({
    addresses: { listen: [...listen] },
    transports: [tcp({ dialOpts: SOCKET, listenOpts: SOCKET })],
    connectionEncrypters: [coalesceEncrypterWrites(noise())],
    streamMuxers: [createGuardedYamux(SILENT)],
  });
}

export const LOOPBACK = ['/ip4/127.0.0.1/tcp/0'];

/** Resolves when the stream accepts more data. */
export async function whenWritable(stream: Stream): Promise<void> {
  while (stream.writableNeedsDrain) {
    await new Promise<void>((resolve) => stream.addEventListener('drain', () => resolve(), { once: true }));
  }
}
