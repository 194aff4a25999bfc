/**
 * Names and limits that all nodes must agree on: a good place to start reading. Sizes are in bytes, times in
 * milliseconds.
 */

/** Version of every frame and gossip message. A node supports this one and the one before. */
export const WIRE_VERSION = 1;
export const OLDEST_WIRE_VERSION = 1;

/** Long-lived libp2p streams, one per protocol and peer pair. */
export const PROTOCOLS = {
  log: '/mindmesh/log/1',
  dispatch: '/mindmesh/dispatch/1',
  blob: '/mindmesh/blob/1',
  editor: '/mindmesh/editor/1',
  org: '/mindmesh/org/1',
  lent: '/mindmesh/lent/1',
  code: '/mindmesh/code/1',
  presence: '/mindmesh/presence/1',
  signIn: '/mindmesh/sign-in/1',
  routes: '/mindmesh/routes/1',
  source: '/mindmesh/source/1',
  sourceRelay: '/mindmesh/source-relay/1',
  trial: '/mindmesh/trial/1',
  doctor: '/mindmesh/doctor/1',
  runCheck: '/mindmesh/run-check/1',
} as const;
export type ProtocolId = (typeof PROTOCOLS)[keyof typeof PROTOCOLS];

/** Gossip topics, used only between nodes of one org. */
export const TOPICS = {
  heads: 'mindmesh/1/heads',
  presence: 'mindmesh/1/presence',
} as const;
export type Topic = (typeof TOPICS)[keyof typeof TOPICS];

export const LIMITS = {
  /** One log record (L2). Larger bodies become blobs. */
  recordBytes: 256 * 1024,
  /** One commit group and one replication batch (L6, L7). */
  groupRecords: 256,
  groupBytes: 1024 * 1024,
  /** One frame on a stream: a full batch, its lengths and its head. */
  frameBytes: 1024 * 1024 + 256 * 1024 + 64 * 1024,
  /**
   * One gossip message. A larger one would close the receiver's stream (js-libp2p), so it is rejected before it is
   * published.
   */
  gossipBytes: 48 * 1024,
  /** A webhook body, counted while it is read. GitHub sends at most 25 MB. */
  webhookBytes: 25 * 1024 * 1024,
  /** An offer may carry one event. */
  offerBytes: 512 * 1024,
} as const;

/** Default TCP ports of each surface. */
export const PORTS = {
  aggregator: 8086,
  orchestrator: 8090,
  general: 8080,
  dashboard: 3000,
  peers: 7946,
  /** Of `mesh.expose`. It is in the range of NodePorts. */
  exposed: 30_946,
} as const;

export const ROLES = ['aggregator', 'orchestrator', 'general'] as const;
export type RoleName = (typeof ROLES)[number];

/** Senders of webhooks. Each has its own authentication and its own normaliser. */
export const SOURCES = ['github', 'gitea', 'alertmanager', 'grafana', 'gitlens'] as const;
export type Source = (typeof SOURCES)[number];
