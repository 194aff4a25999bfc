import { BUSYBOX_IMAGE } from '../../../scripts/rigs/cluster/base-images.ts';
import { waitFor } from '../../support/wait-for.ts';
import { harmlessPod, type Manifest, type Namespace } from '../namespace.ts';
import { createObject } from './objects.ts';
import { CREDENTIALS, createDeployment, DEADLINE_MS, MARKERS } from './workloads.ts';

/** Matches each secret that the containers of a shop contain. */
export const SECRETS = new RegExp(`marker-in-|\\b12345\\b|${btoa(MARKERS.secret)}`);
export const SERVE = 'exec httpd -f -p "$PORT" -h /etc';
export const READINESS = { httpGet: { path: '/hostname', port: 8080 }, periodSeconds: 2, timeoutSeconds: 10 };

/** No name but the Secret's suggests a secret. */
const VARIABLES = {
  PORT: '8080',
  UPSTREAM_ADDR: 'admin:12345',
  DATABASE_URL: 'postgres://shop:marker-in-a-url@db.example.org:5432/shop',
};

export function createEnv(changes: Readonly<Record<string, string>> = {}): Manifest[] {
  return [
    ...Object.entries({ ...VARIABLES, ...changes }).map(([name, value]) => ({ name, value })),
    { name: 'PASSWORD', valueFrom: { secretKeyRef: { name: 'credentials', key: 'PASSWORD' } } },
  ];
}

/** Returns a container that runs a shell script, and has secrets in its variables and its arguments. */
export function createShell(name: string, script: string, fields: Manifest = {}): Manifest {
  const { containers } = harmlessPod('', {
    name,
    image: BUSYBOX_IMAGE,
    command: ['/bin/sh', '-c', script],
    args: ['--login=marker-in-an-option', '-u', 'shop:marker-in-an-argument'],
    env: createEnv(),
    securityContext: { runAsUser: 1000, allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
    ...fields,
  });
  return Object(containers)[0];
}

/** Returns a Deployment that serves HTTP, unless the fields of its container or Pod break it. */
export function createServer(name: string, container: Manifest = {}, pod: Manifest = {}) {
  const fields = { ports: [{ containerPort: 8080 }], readinessProbe: READINESS, ...container };
  return createDeployment(name, '', {}, { containers: [createShell('app', SERVE, fields)], ...pod });
}

export function createService(name: string, app: string = name): Manifest {
  return createObject('v1', 'Service', name, { spec: { selector: { app }, ports: [{ port: 80, targetPort: 8080 }] } });
}

export function applyAll(namespace: Namespace, ...items: Manifest[]): Promise<void> {
  return namespace.apply({ apiVersion: 'v1', kind: 'List', items });
}

export async function awaitOutput(namespace: Namespace, pattern: RegExp, ...args: string[]): Promise<void> {
  const matches = async () => pattern.test(await namespace.kubectl(...args));
  await waitFor(`${pattern} in ${args.join(' ')}`, matches, DEADLINE_MS);
}

export async function awaitRollout(namespace: Namespace, name: string): Promise<void> {
  await namespace.kubectl('rollout', 'status', `deployment/${name}`, `--timeout=${DEADLINE_MS}ms`);
}

/** Starts the parts that are not to blame: the healthy `storefront`, and the Service `legacy-admin`, which nobody uses. */
export async function openShop(namespace: Namespace): Promise<void> {
  const services = [createService('storefront'), createService('legacy-admin')];
  await applyAll(namespace, CREDENTIALS, createServer('storefront'), ...services);
  await awaitRollout(namespace, 'storefront');
}
