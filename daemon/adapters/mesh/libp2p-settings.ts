import { type GossipSub, type GossipSubComponents, gossipsub } from '@libp2p/gossipsub';
import { createTopicScoreParams } from '@libp2p/gossipsub/score';
import { type Identify, identify } from '@libp2p/identify';
import type { ConnectionGater, PrivateKey } from '@libp2p/interface';
import { type Ping, ping } from '@libp2p/ping';
import { tcp } from '@libp2p/tcp';
import type { Libp2pOptions } from 'libp2p';
import { asObject } from '#lib/json.ts';
import { TOPICS } from '#protocols/names.ts';
import type { Logger } from '#roles/ports/runtime.ts';
import { coalesceEncrypterWrites } from './coalesce-writes.ts';
import { ADDRESS_DEADLINE_MS } from './dial.ts';
import { withParallelStreams } from './gossip/parallel-streams.ts';
import { createGuardedYamux } from './guarded-yamux.ts';
import { createEncrypter } from './handshake.ts';
import { formatAgentVersion } from './peer-orgs.ts';

export interface MeshServices {
  [service: string]: unknown;
  identify: Identify;
  ping: Ping;
  gossip: GossipSub;
}

export interface Libp2pSettingsParts {
  readonly privateKey: PrivateKey;
  readonly gater: ConnectionGater;
  /** Whether the peer belongs to this org. Until that is known, nothing is published to it. */
  readonly isOfOrg: (peer: string) => boolean;
  readonly log: Logger;
}

export interface Libp2pSettingsOptions {
  /** Multiaddrs. */
  readonly listen: readonly string[];
  readonly announce: readonly string[];
  readonly network: string;
  readonly getSecret: () => string | undefined;
  /** Connections that one address may open per second. A handshake costs about a millisecond of CPU time. */
  readonly inboundPerSecond: number;
  /** Number of listed peers at start-up. */
  readonly listed: number;
  /** Org that this node names when it connects. */
  readonly org: string | undefined;
}

/**
 * Returns the options of js-libp2p. Numbers without a stated reason were measured with ten nodes and 1 KiB messages.
 */
export function buildLibp2pOptions(
  options: Libp2pSettingsOptions,
  parts: Libp2pSettingsParts,
): Libp2pOptions<MeshServices> {
  const getPrologue = () => buildPrologue({ network: options.network, secret: options.getSecret() });
  const createGossip = gossipsub({
    ...GOSSIP_OPTIONS,
    floodPublish: shouldFlood(options.listed),
    scoreParams: {
      ...GOSSIP_OPTIONS.scoreParams,
      appSpecificScore: (peer) => (parts.isOfOrg(peer) ? 0 : UNPUBLISHED_SCORE),
      appSpecificWeight: 1,
    },
  });
  return {
    start: false,
    privateKey: parts.privateKey,
    ...(options.org !== undefined && { nodeInfo: { userAgent: formatAgentVersion(options.org) } }),
    addresses: { listen: [...options.listen], announce: [...options.announce] },
    // Nagle's algorithm is disabled, because it delays small frames and a request is a single frame.
    transports: [tcp({ dialOpts: SOCKET_OPTIONS, listenOpts: SOCKET_OPTIONS })],
    connectionEncrypters: [coalesceEncrypterWrites(createEncrypter(getPrologue))],
    streamMuxers: [createGuardedYamux(parts.log, { enableKeepAlive: false })],
    connectionGater: parts.gater,
    connectionManager: {
      // No `allow` list, because it would bypass every limit. The default of 5 per second locks out nodes that share an
      // address.
      inboundConnectionThreshold: options.inboundPerSecond,
      // Above this limit libp2p accepts no connection. A node has one to each listed peer, and others besides.
      maxConnections: Math.max(MAX_CONNECTIONS, options.listed + 200),
      maxIncomingPendingConnections: 200,
      addressDialTimeout: ADDRESS_DEADLINE_MS,
      inboundUpgradeTimeout: 5_000,
    },
    // keepalive.ts replaces this monitor, and the pings of yamux.
    connectionMonitor: { enabled: false },
    // Kept in memory (the default datastore) and never expired: an expired record hides the disconnect from gossipsub.
    peerStore: { maxAddressAge: Number.POSITIVE_INFINITY, maxPeerAge: Number.POSITIVE_INFINITY },
    services: {
      // With the default limit of one stream, a stalled identify would make every repeat fail.
      identify: identify({ timeout: IDENTIFY_TIMEOUT_MS, maxInboundStreams: 8, maxOutboundStreams: 8 }),
      // With the default limit of one stream, `mindmesh ping` could make the ping of the keepalive fail, and so close
      // the connection.
      ping: ping({ maxInboundStreams: 8, maxOutboundStreams: 8 }),
      gossip: (components: GossipSubComponents) => createGossip(withParallelStreams(components, parts.log)),
    },
  };
}

/**
 * Returns the prologue of every Noise handshake. Noise authenticates the prologue, so with a different network name or
 * secret the handshake fails before any data from the peer is read (T3).
 */
export function buildPrologue({ network, secret }: { network: string; secret: string | undefined }): Uint8Array {
  return Buffer.from(secret === undefined ? `mindmesh/${network}` : `mindmesh/${network}/${secret}`);
}

/** Default 5 s, which a node misses when a whole mesh connects to it at once. Only members get this far (T3). */
export const IDENTIFY_TIMEOUT_MS = 20_000;
/** Repeats start every two seconds, and must not use up the streams. */
export const REPEATED_IDENTIFY_TIMEOUT_MS = 5_000;

/** Enough for a mesh of 1 000 nodes. Each connection takes about a megabyte, but only members get one. */
const MAX_CONNECTIONS = 1_200;

const SOCKET_OPTIONS = { noDelay: true, keepAlive: true };

/** A peer that sends invalid messages falls below the graylist threshold with the fifth one within about a minute. */
const TOPIC_SCORE = createTopicScoreParams({
  topicWeight: 1,
  invalidMessageDeliveriesWeight: -4,
  invalidMessageDeliveriesDecay: 0.64,
  // A quiet topic is not penalised, and no peer earns credit that would offset invalid messages.
  timeInMeshWeight: 0,
  firstMessageDeliveriesWeight: 0,
  meshMessageDeliveriesWeight: 0,
  meshFailurePenaltyWeight: 0,
});

/**
 * Up to this number of peers, an author floods its messages to all of them, so that none waits for a heartbeat (without
 * flooding, p99 was 992 ms with ten nodes). A large mesh would send a thousand copies of each message.
 */
const MAX_FLOOD_PEERS = 32;

export function shouldFlood(peers: number): boolean {
  return peers <= MAX_FLOOD_PEERS;
}

const HEARTBEAT_MS = { normal: 1_000, slow: 5_000 } as const;

/**
 * The heartbeat of gossipsub maintains the paths on which messages are forwarded, and may be slow while none are. Its
 * types do not expose the options, which it reads at every beat.
 */
export function setHeartbeat(service: GossipSub, pace: keyof typeof HEARTBEAT_MS): void {
  if ('opts' in service) Object.assign(asObject(service.opts), { heartbeatInterval: HEARTBEAT_MS[pace] });
}

/** How messages are forwarded; test/sim/scale counts what this costs. */
export const GOSSIP_DEGREES = {
  D: 3,
  Dlo: 2,
  Dhi: 5,
  Dlazy: 2,
  // The default of 0.25 would announce the last three seconds of messages to 250 of 1 000 peers every second (400
  // kB/s).
  gossipFactor: 0,
  // Default 3 heartbeats. A peer that misses a message in two of them receives the next one of its kind just as soon.
  mcacheGossip: 2,
} as const;

const GOSSIP_OPTIONS: NonNullable<Parameters<typeof gossipsub>[0]> = {
  ...GOSSIP_DEGREES,
  fallbackToFloodsub: false,
  allowPublishToZeroTopicPeers: true,
  allowedTopics: Object.values(TOPICS),
  // Larger than any message: announcing a received message costs more than sending it again.
  idontwantMinDataSize: 1024 * 1024,
  // One RPC may carry several messages; anything larger cannot be a batch of hints.
  maxInboundDataLength: 512 * 1024,
  // Limits the memory that an unresponsive peer can take. Its stream is reset, and restored once the peer responds
  // again.
  maxOutboundBufferSize: 4 * 1024 * 1024,
  // Computed before the signature is checked. The signature identifies exactly these bytes, so no other message can
  // take the same id.
  fastMsgIdFn: ({ signature }) => Buffer.from(signature ?? []).toString('latin1'),
  scoreParams: {
    // Disabled: with it, fifteen nodes behind one address delivered 0 of 140 messages.
    IPColocationFactorWeight: 0,
    // Default 1 s, which wakes an idle node. Each decay factor applies per interval.
    decayInterval: 15_000,
    behaviourPenaltyDecay: 0.01,
    behaviourPenaltyWeight: -1,
    behaviourPenaltyThreshold: 10,
    topics: { [TOPICS.heads]: TOPIC_SCORE, [TOPICS.presence]: TOPIC_SCORE },
  },
};

/**
 * With this score gossipsub reads what a peer publishes, and publishes nothing to it: between the defaults of its
 * `publishThreshold` (-50) and `graylistThreshold`.
 */
const UNPUBLISHED_SCORE = -60;

/**
 * Below this score gossipsub ignores a peer. This is its default, named here because this node then disconnects the
 * peer.
 */
export const GRAYLIST_SCORE = -80;
