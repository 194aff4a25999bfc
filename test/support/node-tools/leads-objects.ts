import { asObject, type JsonObject } from '../../../lib/json.ts';

export const NOW = Date.parse('2026-01-02T03:00:00Z');

export function ago(minutes: number): string {
  return new Date(NOW - minutes * 60_000).toISOString().replace('.000', '');
}

/** An object, by default of the namespace `shop`, with the plural of its kind. */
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

/** Returns the object with a write of these fields, such as `spec.ports`, some minutes ago. */
export function withWrite([resource, object]: Item, minutes: number, ...paths: string[]): Item {
  const fieldsV1 = Object.fromEntries(
    paths.map((path) => path.split('.')).map(([outer, inner]) => [`f:${outer}`, { [`f:${inner}`]: {} }]),
  );
  const managedFields = [{ manager: 'kubectl-edit', time: ago(minutes), fieldsV1 }];
  return [resource, { ...object, metadata: { ...asObject(object.metadata), managedFields } }];
}

export function moveTo(namespace: string, items: readonly Item[]): Item[] {
  return items.map(([resource, object]) => [
    resource,
    { ...object, metadata: { ...asObject(object.metadata), namespace } },
  ]);
}

/** An object of the group `acme.example`. */
export function buildCustom(kind: string, name: string, fields: Parameters<typeof buildItem>[2] = {}): Item {
  return buildItem(`${kind.toLowerCase()}s`, name, { apiVersion: 'acme.example/v1', kind, ...fields });
}

export function buildFailure(message: string) {
  return { conditions: [{ type: 'Ready', status: 'False', reason: 'Broken', message, lastTransitionTime: ago(20) }] };
}

/** A log with a line every 10 seconds for half an hour, which is `error` between these ages in minutes. */
export function buildLog(error: string, from: number, to = 0): [string, number][] {
  const ages = Array.from({ length: 180 }, (_, at) => (179 - at) / 6);
  return ages.map((age) => [age <= from && age >= to ? error : 'INFO served', age]);
}
