import type { JsonObject } from '../../lib/json.ts';
import { startShopApiServer } from '../../test/support/node-tools/shop-api-server.ts';
import type { Texts } from './corpus.ts';

const PODS_PER_SCALE = 100;
const WORKLOADS_PER_SCALE = 20;
const LOG_LINES = 600;
const CUSTOM_KINDS = ['Certificate', 'ExternalSecret', 'ServiceMonitor', 'Database', 'Topic', 'ScaledObject'];
export const CUSTOM_GROUP = 'example.org';

/**
 * Starts a namespace in which each workload has a log, a Service, a ConfigMap with the addresses of others, a
 * NetworkPolicy, an Ingress and one object of each custom kind. A fifth of the Pods and a tenth of those objects fail.
 * A release has just changed the objects of every fifth workload.
 */
export function startCluster(scale: number, files: Texts) {
  const [pods, count] = [PODS_PER_SCALE * scale, WORKLOADS_PER_SCALE * scale];
  const nameOf = (at: number) => ['orders', 'web'][at % count] ?? `app${at % count}`;
  const listCalled = (at: number) => [1, 7, 13].map((step) => nameOf(at + step));
  const all = Array.from({ length: count }, (_, at) => buildObjects(nameOf(at), listCalled(at), at));
  const objects = Object.fromEntries(
    Object.keys(all[0] ?? {}).map((kind) => [kind, all.flatMap<JsonObject>((each) => each[kind] ?? [])]),
  );
  return startShopApiServer({
    pods,
    failing: pods / 5,
    objects,
    customKinds: CUSTOM_KINDS,
    usesConfigMaps: true,
    earlierLog: buildLog(files),
  });
}

function buildObjects(app: string, called: readonly string[], at: number): Readonly<Record<string, JsonObject>> {
  const time = new Date(Date.now() - 86_400_000).toISOString();
  const isFailing = at % 10 === 9;
  const written = at % 5 === 0 ? new Date(Date.now() - 600_000).toISOString() : time;
  const managedFields = [{ manager: 'helm', operation: 'Update', time: written, fieldsV1: { 'f:spec': {} } }];
  const build = (kind: string, fields: JsonObject) => {
    const metadata = {
      name: app,
      namespace: 'shop',
      uid: `${kind}-${app}`,
      labels: { app },
      creationTimestamp: time,
      managedFields,
    };
    return { kind, metadata, ...fields };
  };
  const selector = { matchLabels: { app } };
  const backend = { service: { name: app, port: { number: 80 } } };
  const to = called.map((name) => ({ podSelector: { matchLabels: { app: name } } }));
  const condition = {
    type: 'Ready',
    status: isFailing ? 'False' : 'True',
    reason: isFailing ? 'SyncFailed' : 'Synced',
    lastTransitionTime: time,
  };
  const custom = {
    apiVersion: `${CUSTOM_GROUP}/v1`,
    spec: {
      selector,
      secretName: `${app}-keys`,
      targetRef: { kind: 'Deployment', name: app },
      databaseRef: { name: app },
    },
    status: { conditions: [condition] },
  };
  return {
    services: build('Service', { spec: { selector: { app }, ports: [{ port: 80 }] } }),
    configmaps: build('ConfigMap', {
      data: Object.fromEntries(called.map((name) => [`${name}_URL`, `http://${name}.shop.svc`])),
    }),
    networkpolicies: build('NetworkPolicy', {
      spec: {
        podSelector: selector,
        policyTypes: ['Egress'],
        egress: [{ to }, { ports: [{ port: 53, protocol: 'UDP' }] }],
      },
    }),
    ingresses: build('Ingress', {
      spec: { rules: [{ host: `${app}.example`, http: { paths: [{ path: '/', backend }] } }] },
    }),
    ...Object.fromEntries(CUSTOM_KINDS.map((kind) => [`${kind.toLowerCase()}s`, build(kind, custom)])),
  };
}

/** An access log in JSON. Every fiftieth request has failed. */
function buildLog(files: Texts): readonly string[] {
  return Object.keys(files)
    .slice(0, LOG_LINES)
    .map((path, at) => {
      const outcome =
        at % 50 === 0
          ? { level: 'error', msg: 'request failed: upstream timed out', status: 504 }
          : { level: 'info', msg: 'request completed', status: 200 };
      return JSON.stringify({
        ...outcome,
        method: 'GET',
        url: `/${path}`,
        requestId: crypto.randomUUID(),
        ms: at % 97,
      });
    });
}
