import * as z from 'zod';
import { PeerIdSchema } from '#protocols/ids.ts';
import { PORTS } from '#protocols/names.ts';
import { listOrOff, optionalOrOff, RESTRICTIONS } from '#protocols/settings/off.ts';
import { listOf } from '#protocols/settings/type-hints.ts';
import { slug } from '#protocols/settings/values.ts';
import { SecretRefSchema, secretFile, secretFromEnv } from '../secret.ts';
import type { Section } from '../section.ts';
import { asList, asNumber, asText, cidr, hostAndPort, listenHost, multiaddr, port } from '../values.ts';

/** Loopback, private networks and overlay networks (Tailscale, RFC 6598; ULA, RFC 4193). */
const PRIVATE_NETWORKS = [
  '127.0.0.0/8',
  '10.0.0.0/8',
  '172.16.0.0/12',
  '192.168.0.0/16',
  '100.64.0.0/10',
  '::1/128',
  'fc00::/7',
];

/** A multiaddr that ends in `/p2p/PEER` gives both the peer and its address. */
const PeerSchema = z.preprocess(
  splitAddress,
  z.strictObject({
    peer: PeerIdSchema.describe('Peer id, as printed by `mindmesh keygen` and `mindmesh status`.'),
    addresses: listOf(multiaddr)
      .default([])
      .describe(
        'Addresses of the peer, e.g. /ip4/10.0.0.5/tcp/7946. If the list is empty, this node uses the addresses that the peer announces, or waits for the peer to connect.',
      ),
    name: z.string().optional().describe('Display name, until the peer reports its own.'),
  }),
);

const schema = z
  .strictObject({
    network: slug('network')
      .default('mindmesh')
      .describe('Name of the mesh. Nodes of different networks do not connect to each other.'),
    host: listenHost('Address on which to listen for peers.'),
    port: port(PORTS.peers).describe('TCP port for peers; 0 picks a free one.'),
    announce: listOf(multiaddr)
      .default([])
      .describe('Addresses announced to peers instead of those of the interfaces, e.g. behind a load balancer or NAT.'),
    expose: optionalOrOff(hostAndPort(PORTS.exposed)).describe(
      `Address at which nodes in other networks reach this cluster, as HOST or HOST:PORT (default port: ${PORTS.exposed}), or \`off\`. Set it on the nodes that issue credentials, and forward the address to \`mesh.port\`. The node announces the address in addition to its own, and puts it into invites. On the next higher port it serves only /enrol. Requires \`mesh.secret\`, and credentials on all nodes (docs/clusters.md).`,
    ),
    peers: listOf(PeerSchema)
      .default([])
      .describe(
        'Peers of this node. Unlisted peers are rejected, unless they know `mesh.secret`. Each entry is {peer, addresses, name}, or one address ending in /p2p/PEER.',
      ),
    secret: SecretRefSchema.optional().describe(
      'Shared secret. Every node that knows it is accepted as a peer, even if it is not listed. Use it for nodes that generate their keys at startup. Either all nodes of the network have the same secret, of at least 32 characters, or none has one.',
    ),
    join: listOrOff(hostAndPort(PORTS.peers))
      .default([])
      .describe(
        'DNS names that resolve to peers, as NAME or NAME:PORT. One running node is enough: the others are discovered through it. Requires `mesh.secret`.',
      ),
    networks: listOf(cidr)
      .default(PRIVATE_NETWORKS)
      .describe(
        'CIDR ranges allowed for inbound and outbound peer connections. Unless this key is set, a node with `expose` also accepts peers from public addresses, and a node that joined it also dials them.',
      )
      .register(RESTRICTIONS),
  })
  .prefault({});

export const meshSection = {
  name: 'mesh',
  about: 'How nodes find and connect to each other, over libp2p.',
  schema,
  variables: [
    { name: 'MINDMESH_NETWORK', key: 'mesh.network', parse: asText },
    { name: 'MINDMESH_MESH_HOST', key: 'mesh.host', parse: asText },
    { name: 'MINDMESH_MESH_LISTEN_PORT', key: 'mesh.port', parse: asNumber },
    { name: 'MINDMESH_ANNOUNCE', key: 'mesh.announce', parse: asList, help: 'Separated by commas.' },
    { name: 'MINDMESH_EXPOSE', key: 'mesh.expose', parse: asText },
    {
      name: 'MINDMESH_PEERS',
      key: 'mesh.peers',
      parse: asList,
      help: 'Addresses ending in /p2p/PEER, separated by commas.',
    },
    { name: 'MINDMESH_SECRET', key: 'mesh.secret', parse: secretFromEnv('MINDMESH_SECRET') },
    { name: 'MINDMESH_SECRET_FILE', key: 'mesh.secret', parse: secretFile },
    { name: 'MINDMESH_JOIN', key: 'mesh.join', parse: asList, help: 'Names, separated by commas.' },
  ],
  flags: [
    { name: 'mesh-host', key: 'mesh.host', parse: asText, value: 'HOST', help: 'address on which to listen for peers' },
    { name: 'mesh-port', key: 'mesh.port', parse: asNumber, value: 'PORT', help: 'TCP port for peers' },
    {
      name: 'announce',
      key: 'mesh.announce',
      parse: asText,
      value: 'ADDR',
      help: 'address announced to peers',
      many: true,
    },
    {
      name: 'peer',
      key: 'mesh.peers',
      parse: asText,
      value: 'ADDR/p2p/ID',
      help: 'a peer with its address',
      many: true,
    },
    {
      name: 'join',
      key: 'mesh.join',
      parse: asText,
      value: 'NAME',
      help: 'DNS name that resolves to peers',
      many: true,
    },
  ],
} as const satisfies Section;

function splitAddress(value: unknown): unknown {
  if (typeof value !== 'string') return value;
  const match = /^(.*)\/p2p\/([^/]+)$/.exec(value);
  if (match === null) return { peer: value };
  return { peer: match[2], addresses: match[1] === '' ? [] : [match[1]] };
}

/** Whether the node accepts no peer. */
export function isAlone({ secret, peers }: { readonly secret?: unknown; readonly peers: readonly unknown[] }): boolean {
  return secret === undefined && peers.length === 0;
}
