import { isBuiltInGroup } from '#agents/cluster/kinds.ts';
import { formatSome } from '#agents/cluster/render.ts';
import { type OfferedTool, offerTool } from '#agents/runtime/tools/node/mcp-specs.ts';
import type { Clock } from '#lib/clock.ts';
import { withTimeout } from '#lib/timeout.ts';
import { CheckFailure, type DoctorCheck } from '#operator/doctor.ts';
import { errorMessage } from '#protocols/errors.ts';
import {
  type ClusterKind,
  type ClusterReader,
  formatKind,
  type ListQuery,
  type NodeTools,
  type PrometheusReader,
} from '#roles/ports/node-tools.ts';
import type { Redact } from '#roles/text/secrets/redact.ts';
import type { KubeClient } from '../adapters/kube/client.ts';
import { KubeClusterReader } from '../adapters/kube/cluster-reader.ts';
import { LazyMcpConnection } from '../adapters/mcp/client/connection.ts';
import { createPrometheusReader } from '../adapters/prometheus/prometheus.ts';
import type { ToolsConfig } from './config/node-tools.ts';

export interface ComposedNodeTools extends NodeTools {
  readonly checks: readonly DoctorCheck[];
  /** Stops the MCP server processes. */
  stop(): Promise<void>;
}

interface NodeToolParts {
  readonly runtime: Clock;
  readonly redact: Redact;
}

/** Connects to nothing yet: a service that is down must not keep the node from starting. */
export function composeNodeTools(config: ToolsConfig, version: string, parts: NodeToolParts): ComposedNodeTools {
  const { url, ...options } = config.prometheus;
  const cluster = config.kubernetes.enabled ? new KubeClusterReader(config.kubernetes, { connect }) : undefined;
  const prometheus = url === undefined ? undefined : createPrometheusReader({ url, ...options });
  const mcp = config.mcp.map((server) => new LazyMcpConnection(server, version, parts.runtime));
  return {
    cluster,
    prometheus,
    mcp,
    checks: [
      ...(cluster ? [{ name: 'tools.kubernetes', run: () => checkCluster(cluster, config.kubernetes.apiGroups) }] : []),
      ...(prometheus ? [{ name: 'tools.prometheus', run: () => checkPrometheus(prometheus) }] : []),
      ...mcp.map((server) => ({ name: `tools.mcp ${server.name}`, run: () => checkMcp(server, parts) })),
    ],
    stop: async () => void (await Promise.all(mcp.map((server) => server.close()))),
  };
}

/** Loaded on demand, because many nodes read no cluster. */
async function connect(): Promise<KubeClient> {
  const [{ KubeClient }, { findCluster }] = await Promise.all([
    import('../adapters/kube/client.ts'),
    import('../adapters/kube/find-cluster.ts'),
  ]);
  return new KubeClient({ namespace: '' }, { config: findCluster() });
}

const NEVER = new AbortController().signal;
const MAX_NAMED_GROUPS = 40;
/** Ends before the timeout of all checks, so that a slow discovery does not fail a node that works. */
const DISCOVERY_MS = 10_000;

export async function checkCluster(cluster: ClusterReader, apiGroups: readonly string[]): Promise<string> {
  const resources = ['pods', 'deployments', 'events'] as const;
  for (const resource of resources) await checkList(cluster, resource);
  if (apiGroups.length === 0) {
    const others = await cluster.discover(0, cluster.withDeadline(NEVER, DISCOVERY_MS)).then(
      ({ kinds }) => describeOtherGroups(kinds, cluster),
      (error: unknown) => `; the custom API groups are unknown (${errorMessage(error)})`,
    );
    return `may list ${resources.join(', ')}${others}`;
  }
  const { kinds, sensitive } = await cluster.discover(0, NEVER);
  const granted = new Set(sensitive.filter(({ group }) => apiGroups.includes(group)).map(formatKind));
  if (granted.size > 0)
    throw new CheckFailure(
      `tools.kubernetes.apiGroups also grants ${formatSome([...granted])}, which the tools never read`,
      'Remove the group from that setting, and bind a role of your own that names its kinds.',
      { isWarning: true },
    );
  const samples = apiGroups.flatMap((group) => kinds.find((kind) => kind.group === group) ?? []);
  for (const resource of samples) await checkList(cluster, resource);
  const missing = apiGroups.filter((group) => !samples.some((kind) => kind.group === group));
  if (missing.length === 0)
    return `may list ${[...resources, ...samples.map(formatKind)].join(', ')}${describeOtherGroups(kinds, cluster)}`;
  const fix = 'Correct tools.kubernetes.apiGroups. `kubectl api-versions` lists the groups.';
  throw new CheckFailure(`the cluster does not serve ${missing.join(', ')}`, fix, { isWarning: true });
}

/** Nearly every cluster has such groups, so they are no warning. */
function describeOtherGroups(kinds: readonly ClusterKind[], cluster: ClusterReader): string {
  const others = kinds.filter((kind) => !isBuiltInGroup(kind.group) && !cluster.isGranted(kind));
  if (others.length === 0) return '';
  const groups = formatSome([...new Set(others.map(({ group }) => group))].sort(), MAX_NAMED_GROUPS);
  return `; the leads skip the API groups that are not in tools.kubernetes.apiGroups: ${groups}`;
}

/** A list keeps the first namespace if a later one is forbidden, so the absence of an error proves too little. */
async function checkList(cluster: ClusterReader, resource: ListQuery['resource']): Promise<void> {
  const { cut, problem } = await cluster.list({ resource, fieldSelector: 'metadata.name=mindmesh-doctor' }, NEVER);
  if (!cut) return;
  throw new CheckFailure(
    `cannot list all ${typeof resource === 'string' ? resource : formatKind(resource)}: ${problem}`,
    'Bind the role `mindmesh-cluster-reader` in each namespace of tools.kubernetes.namespaces.',
  );
}

async function checkPrometheus(prometheus: PrometheusReader): Promise<string> {
  await prometheus.get('query', { query: 'vector(1)' }, NEVER);
  return 'responds to queries';
}

/** Ends before the timeout of all checks, which suspects the network. */
const MCP_CHECK_MS = 18_000;

async function checkMcp(server: LazyMcpConnection, { runtime, redact }: NodeToolParts): Promise<string> {
  const offered = await withTimeout(runtime, MCP_CHECK_MS, server.fetchTools(), () => {
    throw new CheckFailure(
      `the MCP server is still starting, or has not listed its tools, after ${MCP_CHECK_MS / 1_000} s`,
      'The node waits until the `timeout` of the server. Run `mindmesh doctor` again after that time.',
    );
  });
  const missing = server.allowed.filter((tool) => !offered.some(({ name }) => name === tool));
  if (missing.length > 0) {
    throw new CheckFailure(
      `the MCP server does not offer ${missing.join(', ')}`,
      'Correct the tool names in its `allow` and `approval` lists.',
    );
  }
  const writing = offered.filter(({ name, writes }) => writes && !server.approval.includes(name));
  const tools = offered.map((info) => describeTool(offerTool(server, info, redact)));
  if (writing.length === 0) return `the model gets ${tools.join('; ')}`;
  const problem = `generals may call ${writing.map(({ name }) => name).join(', ')} without approval, but the MCP server declares them as not read-only`;
  throw new CheckFailure(problem, 'Move tools with side effects from `allow` to `approval`.', { isWarning: true });
}

/** For example `mcp__wiki__search(query, tags?) [added items to an array]`. */
function describeTool({ spec: { name, parameters }, changes }: OfferedTool): string {
  const names = Object.keys(parameters.properties ?? {});
  const signature = `${name}(${names.map((each) => (parameters.required?.includes(each) ? each : `${each}?`)).join(', ')})`;
  return changes.length === 0 ? signature : `${signature} [${changes.join(', ')}]`;
}
