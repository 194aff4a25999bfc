import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { readText } from '../../../lib/fields.ts';
import type { JsonObject } from '../../../lib/json.ts';

const PODS_PER_DEPLOYMENT = 5;
const NAMES = ['orders', 'web'];

interface ShopOptions {
  readonly pods?: number;
  /** Number of Pods that crash, starting with those of `orders`. */
  readonly failing?: number;
  /** The log of a crashed container. */
  readonly log?: string;
  /** The lines that every container has logged before. */
  readonly earlierLog?: readonly string[];
  /** Each workload takes its variables from the ConfigMap of its name. */
  readonly usesConfigMaps?: boolean;
  /** Further objects, by the plural of their kind. */
  readonly objects?: Readonly<Record<string, readonly JsonObject[]>>;
  /** Kinds of the group `example.org`. The first two letters of each are its short name. */
  readonly customKinds?: readonly string[];
  /** Returns the status with which a request is rejected, if it is. */
  readonly reject?: (path: string, authorization?: string) => number | 'hang' | undefined;
}

/** Serves the namespaces `shop` and `empty` over HTTP, with paging and with selectors of equality. */
export async function startShopApiServer(options: ShopOptions = {}) {
  const { pods = 10, failing = 5, log = 'error: cannot connect to postgres:5432: no such host', reject } = options;
  const objects = { ...buildObjects(pods, failing, options), ...options.objects };
  const resources = (options.customKinds ?? []).map((kind) => {
    const name = kind.toLowerCase();
    return { name: `${name}s`, kind, shortNames: [name.slice(0, 2)], namespaced: true, verbs: ['get', 'list'] };
  });
  const groups = resources.length > 0 ? [{ name: 'example.org', versions: [{ version: 'v1' }] }] : [];
  const requests: string[] = [];
  const server = createServer(({ method, url = '', headers }, response) => {
    requests.push(`${method} ${url}`);
    const { pathname, searchParams: query } = new URL(url, 'http://localhost');
    const send = (status: number, body: object) => void response.writeHead(status).end(JSON.stringify(body));
    const status = reject?.(pathname, headers.authorization);
    if (status === 'hang') return;
    if (status !== undefined) return send(status, { message: status === 403 ? 'access is forbidden' : 'Unauthorized' });
    if (pathname === '/apis') return send(200, { groups });
    if (pathname === '/apis/example.org/v1') return send(200, { resources });
    if (pathname === '/api/v1') return send(200, { resources: [] });
    const [, namespace, kind = '', name, part] =
      /\/v\d\w*(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?(\/log)?$/.exec(pathname) ?? [];
    const wanted = [
      ...(namespace ? [['metadata.namespace', namespace]] : []),
      ...(name ? [['metadata.name', name]] : []),
      ...parseSelector(query.get('fieldSelector')),
      ...parseSelector(query.get('labelSelector'), 'metadata.labels.'),
    ];
    const items = (objects[kind] ?? []).filter((item) =>
      wanted.every(([path = '', value]) => readText(item, path) === value),
    );
    const line = part && JSON.stringify(items).includes('CrashLoopBackOff') ? log : 'listening';
    const time = query.has('timestamps') ? `${ago(1)} ` : '';
    if (part)
      return void response.end([...(options.earlierLog ?? []), line].map((each) => `${time}${each}\n`).join(''));
    if (name) return items[0] ? send(200, items[0]) : send(404, { message: `${kind} "${name}" not found` });
    const start = Number(query.get('continue'));
    const end = start + Number(query.get('limit') ?? items.length);
    send(200, { metadata: end < items.length ? { continue: String(end) } : {}, items: items.slice(start, end) });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => void server.close().closeAllConnections();
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests, close };
}

/** @param servers URLs by context, the current one first. Each context has the namespace `shop` */
export function formatKubeconfig(servers: Readonly<Record<string, string>>, user: object = {}): string {
  const entries = Object.entries(servers);
  return JSON.stringify({
    clusters: entries.map(([name, server]) => ({ name, cluster: { server, 'insecure-skip-tls-verify': true } })),
    users: [{ name: 'alice', user }],
    contexts: entries.map(([name]) => ({ name, context: { cluster: name, user: 'alice', namespace: 'shop' } })),
    'current-context': entries[0]?.[0],
  });
}

function parseSelector(selector: string | null, prefix = ''): string[][] {
  return [...(selector ?? '').matchAll(/([\w.-]+)=([^,]*)/g)].map(([, path, value = '']) => [prefix + path, value]);
}

function ago(minutes: number): string {
  return new Date(Date.now() - minutes * 60_000).toISOString().replace(/\.\d+/, '');
}

function buildObjects(
  pods: number,
  failing: number,
  options: ShopOptions,
): Readonly<Record<string, readonly JsonObject[]>> {
  const apps = Array.from({ length: pods / PODS_PER_DEPLOYMENT }, (_, at) =>
    buildApp(NAMES[at] ?? `app${at}`, at * PODS_PER_DEPLOYMENT < failing, options),
  );
  return {
    namespaces: ['shop', 'empty'].map((name) => ({ metadata: { name } })),
    nodes: [{ metadata: { name: 'worker' }, status: { conditions: [{ type: 'Ready', status: 'True' }] } }],
    deployments: apps.map(({ deployment }) => deployment),
    replicasets: apps.map(({ replicaSet }) => replicaSet),
    pods: apps.flatMap((app) => app.pods),
  };
}

function buildApp(app: string, isFailing: boolean, { usesConfigMaps }: ShopOptions) {
  const [labels, image, set] = [{ app }, `registry.example/${app}:1.4.2`, `${app}-6d5f7`];
  const buildMetadata = (name: string, kind?: string, owner?: string) => ({
    name,
    namespace: 'shop',
    uid: name,
    labels: kind ? { ...labels, 'pod-template-hash': '6d5f7' } : labels,
    creationTimestamp: ago(3_000),
    annotations: { 'deployment.kubernetes.io/revision': '1' },
    ownerReferences: kind && [{ kind, name: owner, uid: owner, controller: true }],
  });
  const envFrom = usesConfigMaps ? [{ configMapRef: { name: app } }] : undefined;
  const template = { metadata: { labels }, spec: { containers: [{ name: app, image, envFrom }] } };
  const spec = { replicas: PODS_PER_DEPLOYMENT, selector: { matchLabels: labels }, template };
  const ready = isFailing ? 0 : spec.replicas;
  const status = {
    replicas: spec.replicas,
    updatedReplicas: spec.replicas,
    readyReplicas: ready,
    availableReplicas: ready,
  };
  const crashed = {
    restartCount: 7,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { reason: 'Error', exitCode: 1, startedAt: ago(2), finishedAt: ago(1) } },
  };
  const running = { restartCount: 0, state: { running: { startedAt: ago(3_000) } } };
  const pods = Array.from({ length: spec.replicas }, (_, at) => ({
    metadata: buildMetadata(`${set}-${at}`, 'ReplicaSet', set),
    spec: { ...template.spec, nodeName: 'worker' },
    status: {
      phase: 'Running',
      conditions: [{ type: 'Ready', status: isFailing ? 'False' : 'True', lastTransitionTime: ago(20) }],
      containerStatuses: [{ name: app, image, ready: !isFailing, ...(isFailing ? crashed : running) }],
    },
  }));
  return {
    deployment: { metadata: buildMetadata(app), spec, status },
    replicaSet: { metadata: buildMetadata(set, 'Deployment', app), spec, status },
    pods,
  };
}
