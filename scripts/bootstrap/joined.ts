// Turns the manifests of an organisation into those of a cluster that joins it.
import type { Keys } from './keys.ts';
import { containerOf, coreObject, findSame, isWorkload, type Manifest, type Workload } from './manifest.ts';
import { renderSecrets } from './secrets.ts';
import { NodeSettings } from './settings.ts';

export const INVITE_SECRET = 'mindmesh-invite';

/** `mindmesh join` writes these settings, with the lowest precedence. */
const JOINED_SETTINGS = ['node.org', 'node.cluster', 'mesh.join'];
const JOINED_VARIABLES = /^MINDMESH_(NAME|ORG|ORG_KEYS|CLUSTER|SECRET|ISSUER_URL)$/;
/** The token with which Pods of the home cluster get their credentials. */
const TOKEN_VOLUME = 'identity';

/** Returns the objects that the generals need, without what ties them to orchestrators in the same cluster. */
export function selectGenerals(manifests: readonly Manifest[], namespace: string): Manifest[] {
  const objects = manifests.filter(
    ({ kind, metadata }) =>
      (kind === 'Namespace' ? metadata.name : metadata.namespace) === namespace ||
      metadata.name.startsWith('mindmesh-cluster-reader'),
  );
  const configMap = findSame(objects, coreObject('ConfigMap', namespace, 'mindmesh'));
  const settings = configMap && new NodeSettings(configMap);
  for (const key of JOINED_SETTINGS) settings?.remove(key);
  for (const workload of objects.filter(isWorkload)) {
    const pod = workload.spec.template.spec;
    const container = containerOf(workload);
    container.env = container.env?.filter(({ name }) => !JOINED_VARIABLES.test(name));
    container.volumeMounts = container.volumeMounts?.filter(({ name }) => name !== TOKEN_VOLUME);
    pod.volumes = pod.volumes?.filter(({ name }) => name !== TOKEN_VOLUME);
  }
  return objects;
}

/** Returns the Secrets with which the Pod joins. */
export function renderJoinSecrets(namespace: string, keys: Keys): Manifest[] {
  const invite = keys.use('invite');
  if (invite === undefined) throw new Error('keys/invite is missing: pass --join with a new invite');
  const tailnet = renderSecrets('border', namespace, keys).filter(({ metadata }) => metadata.name === 'tailnet');
  const data = { invite: btoa(invite) };
  return [{ ...coreObject('Secret', namespace, INVITE_SECRET), type: 'Opaque', data }, ...tailnet];
}

/** The Pod first redeems the invite, unless its volume shows that it has. */
export function addJoinContainer(workload: Workload): void {
  const { ports: _ports, startupProbe: _s, livenessProbe: _l, readinessProbe: _r, ...node } = containerOf(workload);
  const invite = { name: 'INVITE', valueFrom: { secretKeyRef: { name: INVITE_SECRET, key: 'invite' } } };
  const join = { ...node, name: 'join', args: ['join', '$(INVITE)'], env: [...(node.env ?? []), invite] };
  const { metadata, spec: pod } = workload.spec.template;
  pod.initContainers = [...(pod.initContainers ?? []), join];
  metadata.annotations = { ...metadata.annotations, 'kubectl.kubernetes.io/default-container': node.name };
}

/**
 * Connects the Pod to a tailnet before it joins. The machine's key is on the node's volume.
 * @param manifests of the whole organisation, whose Pod on the tailnet is the model
 */
export function addTailscale(objects: readonly Manifest[], manifests: readonly Manifest[]): void {
  const border = manifests.filter(isWorkload).find(({ metadata }) => metadata.name === 'mindmesh-border');
  if (border === undefined)
    throw new Error('a tailnet requires ../shipped/tailnet in kubernetes/base/kustomization.yaml');
  const { readinessProbe, env = [], ...tailscale } = containerOf(border, 'tailscale');
  const sidecar = {
    ...tailscale,
    restartPolicy: 'Always',
    startupProbe: { ...readinessProbe, periodSeconds: 2, failureThreshold: 150 },
    env: [
      ...env.filter(({ name }) => !['TS_HOSTNAME', 'TS_KUBE_SECRET'].includes(name)),
      { name: 'TS_KUBE_SECRET', value: '' },
      { name: 'TS_STATE_DIR', value: '/var/lib/tailscale' },
    ],
    volumeMounts: [{ name: 'data', mountPath: '/var/lib/tailscale', subPath: 'tailscale' }],
  };
  for (const { spec } of objects.filter(isWorkload))
    spec.template.spec.initContainers = [sidecar, ...(spec.template.spec.initContainers ?? [])];
  for (const { kind, metadata } of objects) {
    if (kind === 'Namespace')
      metadata.labels = { ...metadata.labels, 'pod-security.kubernetes.io/enforce': 'privileged' };
  }
}
