import { asObject, type JsonObject } from '../../../lib/json.ts';

export const [OLD_COMMIT, NEW_COMMIT] = ['a1'.repeat(20), 'b2'.repeat(20)];
export const CRASH_LINE = 'ERROR cannot open the price list';

/** Returns objects by kind. The Deployment `orders` crashes since its last rollout, five minutes before `now`. */
export function buildBrokenShop(now: number, namespace = 'shop'): Record<string, readonly JsonObject[]> {
  const ago = (minutes: number) => new Date(now - minutes * 60_000).toISOString();
  const labels = { app: 'orders' };
  const buildMetadata = (name: string, minutes: number, owner?: readonly [kind: string, name: string]) => ({
    name,
    uid: name,
    namespace,
    labels: { ...labels, ...(owner && { 'pod-template-hash': name.split('-')[1] }) },
    creationTimestamp: ago(minutes),
    ownerReferences: owner && [{ kind: owner[0], name: owner[1], uid: owner[1], controller: true }],
  });
  const buildTemplate = (commit: string) => ({
    metadata: { labels },
    spec: { nodeName: 'one', containers: [{ name: 'app', image: `acme/orders:main-${commit.slice(0, 7)}` }] },
  });
  const buildRevision = (name: string, revision: number, commit: string, minutes: number) => ({
    metadata: {
      ...buildMetadata(name, minutes, ['Deployment', 'orders']),
      annotations: { 'deployment.kubernetes.io/revision': `${revision}` },
    },
    spec: { replicas: revision - 1, template: buildTemplate(commit) },
    status: {},
  });
  const template = buildTemplate(NEW_COMMIT);
  const crashed = {
    name: 'app',
    ready: false,
    restartCount: 4,
    state: { waiting: { reason: 'CrashLoopBackOff' } },
    lastState: { terminated: { reason: 'Error', exitCode: 1, finishedAt: ago(1) } },
  };
  return {
    'deployments.apps': [
      {
        metadata: buildMetadata('orders', 600),
        spec: { replicas: 1, selector: { matchLabels: labels }, template },
        status: { replicas: 1, updatedReplicas: 1, unavailableReplicas: 1 },
      },
    ],
    'replicasets.apps': [
      buildRevision('orders-5c4b6d7f8', 1, OLD_COMMIT, 600),
      buildRevision('orders-7d9f8b6c5', 2, NEW_COMMIT, 5),
    ],
    pods: [
      {
        metadata: buildMetadata('orders-7d9f8b6c5-x2x4z', 5, ['ReplicaSet', 'orders-7d9f8b6c5']),
        spec: template.spec,
        status: { phase: 'Running', conditions: [{ type: 'Ready', status: 'False' }], containerStatuses: [crashed] },
      },
    ],
  };
}

/** Returns the body of the API server's response to a path; undefined for an object that does not exist. */
export function serveObjects(objects: ReturnType<typeof buildBrokenShop>, path: string): unknown {
  const [, group, namespace, plural, name, log] =
    /^\/(?:api|apis\/([^/]+))\/[^/]+(?:\/namespaces\/([^/]+))?\/([^/]+)(?:\/([^/]+))?(\/log)?$/.exec(path) ?? [];
  if (log) return `${new Date().toISOString()} ${CRASH_LINE}\n`;
  const items = (objects[group ? `${plural}.${group}` : `${plural}`] ?? []).filter(
    ({ metadata }) => namespace === undefined || asObject(metadata).namespace === namespace,
  );
  return name ? items.find(({ metadata }) => asObject(metadata).name === name) : { metadata: {}, items };
}
