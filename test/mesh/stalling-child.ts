// A peer that connects to a node, starts to gossip, and freezes. Arguments: the node's multiaddr and the mesh secret.

import { writeSync } from 'node:fs';
import { noise } from '@libp2p/noise';
import { tcp } from '@libp2p/tcp';
import { yamux } from '@libp2p/yamux';
import { multiaddr } from '@multiformats/multiaddr';
import { createLibp2p } from 'libp2p';
import { buildPrologue } from '../../daemon/adapters/mesh/libp2p-settings.ts';

const [address, secret] = process.argv.slice(2);
const libp2p = await createLibp2p({
  transports: [tcp()],
  connectionEncrypters: [noise({ prologueBytes: buildPrologue({ network: 'mindmesh', secret }) })],
  streamMuxers: [yamux()],
});
await libp2p.dialProtocol(multiaddr(address), '/meshsub/1.2.0');
writeSync(process.stdout.fd, libp2p.peerId.toString());
process.kill(process.pid, 'SIGSTOP');
