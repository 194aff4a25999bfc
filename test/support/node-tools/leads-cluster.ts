import { type Focus, findLeads } from '../../../agents/cluster/leads/find.ts';
import { formatLeads } from '../../../agents/cluster/leads/lead.ts';
import type { KubeRequest } from '../../../daemon/adapters/kube/client.ts';
import { toClusterError } from '../../../daemon/adapters/kube/cluster-errors.ts';
import { KubeClusterReader } from '../../../daemon/adapters/kube/cluster-reader.ts';
import { readText } from '../../../lib/fields.ts';
import type { JsonObject } from '../../../lib/json.ts';
import { maskSecrets } from '../../../roles/text/secrets/redact.ts';

const NOW = Date.parse('2026-01-02T03:00:00Z');

export function ago(minutes: number): string {
  return new Date(NOW - minutes * 60_000).toISOString().replace('.000', '');
}

/** An object of the namespace `shop`, with the plural of its kind. */
export type Item = readonly [resource: string, object: JsonObject];

export function buildItem(resource: string, name: string, fields: JsonObject & { metadata?: object } = {}): Item {
  const metadata = { name, uid: name, namespace: 'shop', creationTimestamp: ago(600), ...fields.metadata };
  return [resource, { ...fields, metadata }];
}

export function buildCrash(reason = 'Error') {
  const lastState = { terminated: { reason, exitCode: 1, startedAt: ago(2), finishedAt: ago(1) } };
  return { ready: false, restartCount: 5, state: { waiting: { reason: 'CrashLoopBackOff' } }, lastState };
}

interface AppOptions {
  readonly replicas?: number;
  readonly env?: Readonly<Record<string, string>>;
  /** Fields of the status of each container, of each Pod, and of its specification. */
  readonly container?: JsonObject;
  readonly status?: JsonObject;
  readonly spec?: JsonObject;
  readonly service?: JsonObject;
}

/** A Deployment with its Pods and its Service. */
export function buildApp(app: string, { replicas = 1, env = {}, container, status, ...more }: AppOptions = {}): Item[] {
  const [labels, variables] = [{ app }, Object.entries(env).map(([name, value]) => ({ name, value }))];
  const containers = [{ name: 'app', image: `acme/${app}:1`, env: variables, ports: [{ containerPort: 8080 }] }];
  const spec = { nodeName: 'one', containers, ...more.spec };
  const isReady = status === undefined && container?.ready !== false;
  const pod = {
    metadata: {
      labels: { app, 'pod-template-hash': 'x' },
      ownerReferences: [{ kind: 'ReplicaSet', name: `${app}-x` }],
    },
    spec,
    status: status ?? {
      phase: 'Running',
      containerStatuses: [{ name: 'app', ready: true, state: { running: {} }, ...container }],
    },
  };
  return [
    buildItem('deployments', app, {
      spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
      status: { readyReplicas: isReady ? replicas : 0 },
    }),
    buildItem('services', app, {
      spec: { selector: labels, ports: [{ port: 80, targetPort: 8080 }], ...more.service },
    }),
    ...Array.from({ length: replicas }, (_, at) => buildItem('pods', `${app}-x-${at}`, pod)),
  ];
}

export function buildNode(name: string, status = 'True'): Item {
  const conditions = [{ type: 'Ready', status, message: status === 'True' ? '' : 'Kubelet stopped posting' }];
  return buildItem('nodes', name, { metadata: { namespace: undefined }, status: { conditions } });
}

export function buildWarning(kind: string, name: string, reason: string, message: string): Item {
  const involvedObject = { kind, namespace: 'shop', name };
  return buildItem('events', name, { type: 'Warning', reason, message, lastTimestamp: ago(1), involvedObject });
}

interface RunOptions extends Focus {
  /** The one line of each app, and its age in minutes. */
  readonly logs?: Readonly<Record<string, string | readonly [string, number]>>;
  readonly readsLogs?: boolean;
  readonly forbidden?: readonly string[];
  /** Requests for these kinds never end, whatever their signal says. */
  readonly hanging?: (resource: string) => boolean;
}

/** Gathers the leads through the real reader, from an API server in memory that pages its lists. */
export async function runLeads(items: readonly Item[], options: RunOptions = {}) {
  const { namespaces = ['shop'], names, logs = {}, readsLogs = true, forbidden = [], hanging } = options;
  const requests: KubeRequest[] = [];
  const read = async (request: KubeRequest): Promise<unknown> => {
    requests.push(request);
    const { resource, name, query } = request;
    const plural = typeof resource === 'string' ? resource : resource.plural;
    if (hanging?.(plural)) await new Promise(() => {});
    const message = `${plural} is forbidden: User "reader" cannot list resource "${plural}"`;
    if (forbidden.includes(plural)) throw toClusterError('GET', 403, JSON.stringify({ message }));
    if (typeof resource !== 'string' && resource.group === 'metrics.k8s.io') throw toClusterError('GET', 404, '');
    const all = items.flatMap(([each, object]) => (each === plural ? [object] : []));
    if (name) return all.find((object) => readText(object, 'metadata.name') === name);
    const [from, to] = [Number(query?.continue ?? 0), Number(query?.continue ?? 0) + Number(query?.limit)];
    return { metadata: to < all.length ? { continue: String(to) } : {}, items: all.slice(from, to) };
  };
  async function* stream(request: KubeRequest): AsyncGenerator<Uint8Array> {
    requests.push(request);
    if (hanging?.('logs')) await new Promise(() => {});
    const log = logs[request.name?.split('-')[0] ?? ''] ?? 'listening';
    const [line, minutes] = typeof log === 'string' ? [log, 1] : log;
    yield Buffer.from(`${ago(minutes)} ${line}\n`);
  }
  const cluster = new KubeClusterReader({ namespaces: [] }, { connect: async () => ({ read, stream }) });
  const reading = { cluster, redact: maskSecrets, signal: new AbortController().signal, now: NOW, readsLogs };
  const found = await findLeads({ namespaces, names }, reading);
  const strong = found.leads.filter(({ isStrong }) => isStrong);
  return { ...found, strong: strong.map(({ object }) => object), text: formatLeads(found).join('\n'), requests };
}
