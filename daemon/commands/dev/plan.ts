import { join } from 'node:path';
import { isObject } from '#lib/json.ts';
import type { PeerId } from '#protocols/ids.ts';
import { type RoleName, SOURCES } from '#protocols/names.ts';

/** One node of the small mesh that `mindmesh dev` runs on loopback. */
export interface DevNode {
  readonly name: string;
  readonly role: RoleName;
  readonly cluster: string;
  readonly region: string;
  readonly generals: readonly string[];
  /** Used if free, so that the URLs in the documentation work as printed. */
  readonly preferredPort: number;
  /** Runs the sets that are applied on the mesh's orchestrators. Releases reject the key for that. */
  readonly runsAppliedSets?: true;
  /** Merged into this node's configuration, after the overrides of all nodes. */
  readonly overrides?: Readonly<Record<string, unknown>>;
}

/** Two clusters, so that a broadcast has two targets. Together they offer all thirteen generals. */
export const DEV_NODES: readonly DevNode[] = [
  defineNode('aggregator', 'aggregator', 'prod-us', 8086),
  defineNode('orchestrator', 'orchestrator', 'prod-us', 8090),
  defineNode('reviewers', 'general', 'prod-us', 8080, ['code-review', 'architecture', 'security', 'quality-assurance']),
  defineNode('operators', 'general', 'prod-us', 8081, [
    'deployment',
    'metrics',
    'analytics',
    'triage',
    'priority',
    'general-purpose',
  ]),
  defineNode('builders', 'general', 'dev', 8082, [
    'code-review',
    'security',
    'documentation',
    'product-owner',
    'developer',
  ]),
];

/** The nodes of `mindmesh dev`. Tests and benchmarks also run `DEV_NODES` on releases, which reject `node.demo`. */
export const DEMO_NODES: readonly DevNode[] = DEV_NODES.map((node) => ({
  ...node,
  runsAppliedSets: true,
  overrides: { node: { demo: true } },
}));

/** The demo reviews as a node that `init` has set up does, unless the user's file says otherwise. */
export function withDemoRouting(overrides: Tree): Tree {
  return deepMerge({ routing: { reviewers: 'one' } }, overrides);
}

/**
 * Two small organisations. The first has no security general. Names differ, so that `--node` finds each node.
 */
export const ORGS = {
  acme: [
    defineNode('aggregator', 'aggregator', 'prod-us', 8086),
    defineNode('orchestrator', 'orchestrator', 'prod-us', 8090),
    defineNode('reviewers', 'general', 'prod-us', 8080, ['code-review']),
  ],
  globex: [
    defineNode('globex-orchestrator', 'orchestrator', 'prod-eu', 8091),
    defineNode('globex-reviewers', 'general', 'prod-eu', 8083, ['security']),
  ],
} as const satisfies Readonly<Record<string, readonly DevNode[]>>;

function defineNode(
  name: string,
  role: RoleName,
  cluster: string,
  preferredPort: number,
  types: readonly string[] = [],
): DevNode {
  const region = cluster === 'dev' ? 'eu-west' : 'us-east';
  return { name, role, cluster, region, preferredPort, generals: types.map((type) => `${type}-general`) };
}

/** A node with the values that are only known at run time. */
export interface PlannedNode extends DevNode {
  readonly dir: string;
  readonly socket: string;
  readonly peer: PeerId;
  readonly httpPort: number;
  readonly meshPort: number;
  /** Only orchestrators have one. */
  readonly dashboardPort?: number;
}

export interface SharedNodeSettings {
  readonly tokenFile: string;
  readonly secretFile: string;
  /** Merged into every node's configuration. */
  readonly overrides?: Readonly<Record<string, unknown>>;
}

export const nodeFilePaths = (dir: string) => ({
  config: join(dir, 'mindmesh.yaml'),
  key: join(dir, 'data', 'node.key'),
  data: join(dir, 'data'),
  socket: join(dir, 'mindmesh.sock'),
  log: join(dir, 'log.jsonl'),
});

/** Returns the configuration of one node, with the other nodes as its static list of peers. */
export function buildNodeConfig(
  self: PlannedNode,
  all: readonly PlannedNode[],
  shared: SharedNodeSettings,
): Record<string, unknown> {
  const files = nodeFilePaths(self.dir);
  const config = {
    node: {
      name: self.name,
      org: 'dev',
      cluster: self.cluster,
      region: self.region,
      roles: [self.role],
      dataDir: files.data,
      socket: self.socket,
      ballast: 0,
    },
    mesh: { host: '127.0.0.1', port: self.meshPort, peers: all.filter((other) => other !== self).map(toPeerEntry) },
    http: {
      host: '127.0.0.1',
      [self.role]: { port: self.httpPort },
      auth: { tokenFile: shared.tokenFile, openLoopbackReads: true },
    },
    // The nodes share the disk of a workstation, which may be fuller than a server's.
    ingest: {
      minFreeShare: 0,
      ...(self.role === 'aggregator' && applyToSources({ secrets: [{ file: shared.secretFile }] })),
    },
    ...(self.runsAppliedSets && {
      definitions: { from: all.flatMap(({ role, peer }) => (role === 'orchestrator' ? [peer] : [])) },
    }),
    // Without a model, an event that somebody sends still shows what a general's answer looks like.
    ...(self.role === 'general' && { generals: self.generals, effects: { offline: 'all' } }),
  };
  return deepMerge(deepMerge(config, shared.overrides ?? {}), self.overrides ?? {});
}

/** Omits Gitea, whose webhooks are useless without a token. */
function applyToSources(settings: object): Readonly<Record<string, unknown>> {
  return Object.fromEntries(SOURCES.filter((source) => source !== 'gitea').map((source) => [source, settings]));
}

type Tree = Readonly<Record<string, unknown>>;

function deepMerge(base: Tree, overrides: Tree): Record<string, unknown> {
  const merged = Object.entries(overrides).map(([key, value]) => {
    const existing = base[key];
    return [key, isObject(existing) && isObject(value) ? deepMerge(existing, value) : value] as const;
  });
  return { ...base, ...Object.fromEntries(merged) };
}

function toPeerEntry(other: PlannedNode): Record<string, unknown> {
  return { name: other.name, peer: other.peer, addresses: [`/ip4/127.0.0.1/tcp/${other.meshPort}`] };
}
