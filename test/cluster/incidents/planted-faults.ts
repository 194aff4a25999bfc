import { waitFor } from '../../support/wait-for.ts';
import type { Manifest, Namespace } from '../namespace.ts';
import { createBinding, createObject, defineKinds, RBAC_API } from './objects.ts';
import {
  applyAll,
  awaitOutput,
  awaitRollout,
  createEnv,
  createServer,
  createService,
  createShell,
  READINESS,
  SERVE,
} from './shop.ts';
import { startWebhook } from './webhook.ts';
import { createDeployment, DEADLINE_MS } from './workloads.ts';

export interface PlantedFault {
  readonly fault: string;
  /** The object that the first lead must name. */
  readonly object: RegExp;
  /** The facts from which a person could fix the fault. */
  readonly evidence: readonly RegExp[];
  /** The cluster shows no damage, or not yet: a new Pod may still be starting. */
  readonly mayBeWeak?: boolean;
  /** Resolves when the cluster shows the fault. `openShop` has prepared the namespace. */
  plant(namespace: Namespace): Promise<void>;
}

const NETWORK_API = 'networking.k8s.io/v1';
const ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';

/** Faults that on-call engineers often meet, each for a namespace of its own. */
export const PLANTED_FAULTS: Readonly<Record<string, PlantedFault>> = {
  rollout: {
    fault: 'a rollout whose new Pod never becomes ready, while the old one still serves',
    object: /^Deployment \S+\/checkout$/,
    evidence: [/Readiness probe failed/, /PORT.*9090/, /DATABASE_URL/],
    mayBeWeak: true,
    async plant(namespace) {
      await applyAll(namespace, createServer('checkout'), createService('checkout'));
      await awaitRollout(namespace, 'checkout');
      const DATABASE_URL = 'postgres://shop:marker-in-a-change@db.example.org:5432/shop';
      await namespace.apply(createServer('checkout', { env: createEnv({ PORT: '9090', DATABASE_URL }) }));
      const findNewPod = () =>
        namespace.kubectl(
          'get',
          'pods',
          '--output=jsonpath={.items[?(@.spec.containers[0].env[0].value=="9090")].metadata.name}',
        );
      const pod = await waitFor('the new Pod', findNewPod, DEADLINE_MS);
      await awaitOutput(namespace, new RegExp(`${pod}.*Readiness probe failed`), 'get', 'events');
    },
  },
  init: {
    fault: 'an init container that fails',
    object: /^Deployment \S+\/orders$/,
    evidence: [/migrate/, /column "coupon" of relation "carts" already exists/],
    async plant(namespace) {
      const script = `echo 'Applying 0042_add_coupon.sql'
        echo 'ERROR: column "coupon" of relation "carts" already exists' >&2; exit 3`;
      const initContainers = [createShell('migrate', script)];
      await applyAll(namespace, createServer('orders', {}, { initContainers }), createService('orders'));
      await awaitOutput(namespace, /Back-off restarting failed container migrate/, 'get', 'events');
    },
  },
  cronjob: {
    fault: 'a CronJob whose last run failed',
    object: /^CronJob \S+\/backup$/,
    evidence: [/AccessDenied/],
    async plant(namespace) {
      const script = `echo 'Dumped 14 tables'; echo 'upload failed: AccessDenied when calling PutObject' >&2; exit 1`;
      const pod = { containers: [createShell('dump', script)], restartPolicy: 'Never' };
      const { template } = createServer('backup', {}, pod).spec;
      const spec = { schedule: '0 3 * * *', jobTemplate: { spec: { backoffLimit: 0, template } } };
      await namespace.apply(createObject('batch/v1', 'CronJob', 'backup', { spec }));
      // The controller starts a missed run at once.
      const patch = JSON.stringify({ status: { lastScheduleTime: new Date(Date.now() - 2 * 86_400_000) } });
      await namespace.kubectl('patch', 'cronjob/backup', '--subresource=status', '--type=merge', `--patch=${patch}`);
      await awaitOutput(namespace, /Failed/, 'get', 'jobs');
    },
  },
  webhook: {
    fault: 'an admission webhook that rejects Pods',
    object: /^Deployment \S+\/payments$/,
    evidence: [/labels\.policy\.example\.org/, /the label cost-center is required/],
    async plant(namespace) {
      await startWebhook(namespace);
      await applyAll(namespace, createServer('payments'), createService('payments'));
      await awaitOutput(namespace, /denied the request/, 'get', 'events');
    },
  },
  rbac: {
    fault: 'a controller that may not list what it watches',
    object: /^Deployment \S+\/discovery$/,
    evidence: [/cannot list resource "endpointslices"/],
    async plant(namespace) {
      const rules = [{ apiGroups: [''], resources: ['endpoints'], verbs: ['list', 'watch'] }];
      await applyAll(
        namespace,
        createObject('v1', 'ServiceAccount', 'discovery'),
        createObject(RBAC_API, 'Role', 'discovery', { rules }),
        createBinding('Role', 'discovery', 'discovery', namespace.name),
        createController(namespace),
      );
      await awaitOutput(namespace, /forbidden/, 'logs', 'deployment/discovery');
    },
  },
  configmap: {
    fault: 'a key that is missing from a ConfigMap',
    object: /^Deployment \S+\/mailer$/,
    evidence: [/SMTP_HOST/, /mail-settings/],
    async plant(namespace) {
      const host = { name: 'RELAY', valueFrom: { configMapKeyRef: { name: 'mail-settings', key: 'SMTP_HOST' } } };
      await applyAll(
        namespace,
        createObject('v1', 'ConfigMap', 'mail-settings', { data: { smtp_host: 'marker-in-a-configmap' } }),
        createServer('mailer', { env: [...createEnv(), host] }),
        createService('mailer'),
      );
      await awaitOutput(namespace, /couldn't find key/, 'get', 'events');
    },
  },
  netpol: {
    fault: 'a NetworkPolicy that denies all calls',
    object: /^NetworkPolicy \S+\/default-deny$/,
    evidence: [/storefront:80 failed: i\/o timeout/, /NetworkPolicy default-deny.*allows no ingress/],
    async plant(namespace) {
      const spec = { podSelector: {}, policyTypes: ['Ingress'] };
      await namespace.apply(createObject(NETWORK_API, 'NetworkPolicy', 'default-deny', { spec }));
      // It is ready only while its upstream responds.
      const script = `httpd -p "$PORT" -h /dev/shm; while :; do
        if timeout 3 wget -q -O /dev/shm/page "$STOREFRONT_URL/hostname" 2>/dev/null; then touch /dev/shm/hostname; sleep 1
        else rm -f /dev/shm/hostname; echo "ERROR GET $STOREFRONT_URL failed: i/o timeout"; sleep 15; fi; done`;
      const env = createEnv({ STOREFRONT_URL: 'http://storefront:80' });
      await applyAll(
        namespace,
        createServer('cart', { command: ['/bin/sh', '-c', script], env }),
        createService('cart'),
      );
      await awaitOutput(namespace, /ERROR/, 'logs', 'deployment/cart');
      await awaitOutput(namespace, /^false$/, 'get', 'pods', '--selector=app=cart', '--output=jsonpath={..ready}');
    },
  },
  ingress: {
    fault: 'an Ingress that leads to a renamed Service',
    object: /^Ingress \S+\/public$/,
    evidence: [/storefront-web/],
    async plant(namespace) {
      const backend = { service: { name: 'storefront-web', port: { number: 80 } } };
      const rules = [{ host: 'shop.example.org', http: { paths: [{ path: '/', pathType: 'Prefix', backend }] } }];
      await namespace.apply(createObject(NETWORK_API, 'Ingress', 'public', { spec: { rules } }));
    },
  },
  port: {
    fault: 'a NetworkPolicy that allows the port of the Service instead of that of the Pod, while every Pod is ready',
    object: /^NetworkPolicy \S+\/from-cart$/,
    evidence: [
      /calls of Deployment \S+\/cart to the Service storefront \(target port 8080\)/,
      /timed out” \(\d+ times since/,
    ],
    async plant(namespace) {
      const script = `httpd -p "$PORT" -h /etc; while sleep 1; do
        if timeout 2 wget -q -O /dev/null "$STOREFRONT_URL/hostname" 2>/dev/null; then echo "INFO priced a cart"
        else echo "ERROR GET $STOREFRONT_URL timed out"; fi; done`;
      const env = createEnv({ STOREFRONT_URL: 'http://storefront:80' });
      await applyAll(namespace, createServer('cart', { command: ['/bin/sh', '-c', script], env }));
      await awaitRollout(namespace, 'cart');
      const ingress = [{ from: [{ podSelector: { matchLabels: { app: 'cart' } } }], ports: [{ port: 80 }] }];
      const spec = { podSelector: { matchLabels: { app: 'storefront' } }, ingress };
      await namespace.apply(createObject(NETWORK_API, 'NetworkPolicy', 'from-cart', { spec }));
      await awaitOutput(namespace, /(ERROR.*\n){3}/, 'logs', 'deployment/cart');
    },
  },
  setting: {
    fault: 'an edit of a mounted ConfigMap, while every Pod is ready',
    object: /^ConfigMap \S+\/prices$/,
    evidence: [/kubectl-patch .*\(owns data\.currency\)/, /unknown currency” \(\d+ times since/],
    async plant(namespace) {
      const script = `httpd -p "$PORT" -h /etc; while sleep 1; do
        if grep -q EUR /settings/currency; then echo "INFO priced a cart"; else echo "ERROR unknown currency"; fi; done`;
      const container = {
        command: ['/bin/sh', '-c', script],
        volumeMounts: [{ name: 'prices', mountPath: '/settings' }],
      };
      await applyAll(
        namespace,
        createObject('v1', 'ConfigMap', 'prices', { data: { currency: 'EUR', rounding: 'up' } }),
        createServer('cart', container, { volumes: [{ name: 'prices', configMap: { name: 'prices' } }] }),
      );
      await awaitRollout(namespace, 'cart');
      // An error counts as new only after a calm.
      await awaitOutput(namespace, /(INFO.*\n){25}/, 'logs', 'deployment/cart');
      await namespace.kubectl('patch', 'configmap/prices', '--patch={"data":{"currency":"marker-in-an-edit"}}');
      // A change of the Pod makes the kubelet update its volumes at once.
      await namespace.kubectl('annotate', 'pods', '--selector=app=cart', 'synced=now');
      await awaitOutput(namespace, /(ERROR.*\n){8}/, 'logs', 'deployment/cart');
    },
  },
  custom: {
    fault: 'an object of a custom kind that fails to create the Secret of a Pod',
    object: /^VaultItem \S+\/ledger$/,
    evidence: [/permission denied/, /secret "ledger-login" not found/],
    async plant(namespace) {
      await defineKinds(namespace, [{ group: 'vault.leads.test', kind: 'VaultItem' }]);
      const spec = { target: { name: 'ledger-login' }, path: 'marker-in-a-custom-kind' };
      const status = {
        conditions: [{ type: 'Ready', status: 'False', reason: 'SyncError', message: 'permission denied' }],
      };
      await applyAll(
        namespace,
        createObject('vault.leads.test/v1', 'VaultItem', 'ledger', { spec, status }),
        createServer('ledger', { envFrom: [{ secretRef: { name: 'ledger-login' } }] }),
      );
      await awaitOutput(namespace, /secret "ledger-login" not found/, 'get', 'events');
    },
  },
  evicted: {
    fault: 'a Pod that was evicted for its use of the disk, and has been replaced',
    object: /^Deployment \S+\/thumbnails$/,
    evidence: [/ephemeral local storage usage exceeds/],
    mayBeWeak: true,
    async plant(namespace) {
      const resources = { limits: { 'ephemeral-storage': '1Mi' } };
      // Logs count as ephemeral storage, and the kubelet measures them more often than volumes.
      await applyAll(namespace, createServer('thumbnails', { resources }), createService('thumbnails'));
      await awaitRollout(namespace, 'thumbnails');
      const flood = `yes "DEBUG resized $(seq -s ' ' 200)" | head -n 4000 > /proc/1/fd/1`;
      await namespace.kubectl('exec', 'deployment/thumbnails', '--', 'sh', '-c', flood);
      await awaitOutput(namespace, /Evicted/, 'get', 'pods', '--output=jsonpath={.items[*].status.reason}');
      await awaitOutput(namespace, /true/, 'get', 'pods', '--selector=app=thumbnails', '--output=jsonpath={..ready}');
    },
  },
  command: {
    fault: 'a StatefulSet whose command is not in its image',
    object: /^StatefulSet \S+\/queue$/,
    evidence: [/queue-server.*not found/],
    async plant(namespace) {
      const { spec, ...workload } = createServer('queue', { command: ['queue-server'] });
      const set = { ...workload, kind: 'StatefulSet', spec: { ...spec, serviceName: 'queue', replicas: 3 } };
      await applyAll(namespace, set, createService('queue'));
      await awaitOutput(namespace, /Back-off restarting failed container/, 'get', 'events');
    },
  },
};

/** Adds normal work: a finished and a slow rollout, a finished and a long Job, and a workload that is scaled to zero. */
export async function plantNormalWork(namespace: Namespace): Promise<void> {
  const preview = createServer('preview');
  const createJob = (name: string, pod: Manifest) => {
    const { template } = createServer(name, {}, { ...pod, restartPolicy: 'Never' }).spec;
    return createObject('batch/v1', 'Job', name, { spec: { template } });
  };
  const startAfter = (seconds: number) => ['/bin/sh', '-c', `sleep ${seconds}; ${SERVE}`];
  await applyAll(
    namespace,
    // A slow start fails the first probes.
    createServer('storefront', { command: startAfter(3), env: createEnv({ WORKERS: '4' }) }),
    createServer('search'),
    createService('search'),
    { ...preview, spec: { ...preview.spec, replicas: 0 } },
    createJob('import', { containers: [createShell('import', 'echo "Imported 40 rows, 0 errors"')] }),
    createJob('restore', { initContainers: [createShell('download', 'echo "Downloading the dump"; sleep 900')] }),
  );
  await Promise.all(['storefront', 'search'].map((name) => awaitRollout(namespace, name)));
  const startupProbe = { ...READINESS, failureThreshold: 600 };
  await namespace.apply(createServer('search', { command: startAfter(900), startupProbe }));
  await awaitOutput(namespace, /Startup probe failed/, 'get', 'events');
  await awaitOutput(namespace, /Complete/, 'get', 'jobs');
}

/** Like an informer, it logs the response of its own API server, and keeps running without becoming ready. */
function createController({ name }: Namespace): Manifest {
  const script = `const { readFileSync } = await import('node:fs');
    const { createServer } = await import('node:http');
    createServer((_, answer) => answer.writeHead(503).end()).listen(8080);
    const url = 'https://' + process.env.KUBERNETES_SERVICE_HOST + '/apis/discovery.k8s.io/v1/namespaces/${name}/endpointslices';
    const headers = { authorization: 'Bearer ' + readFileSync('${ACCOUNT}/token', 'utf8') };
    const list = async () => {
      const { message } = await (await fetch(url, { headers })).json();
      console.error('E0105 reflector.go:150] Failed to watch *v1.EndpointSlice: ' + message);
    };
    await list();
    setInterval(list, 30_000);`;
  const env = createEnv({ NODE_EXTRA_CA_CERTS: `${ACCOUNT}/ca.crt` });
  const pod = { serviceAccountName: 'discovery', automountServiceAccountToken: true };
  return createDeployment('discovery', script, { env, readinessProbe: READINESS }, pod);
}
