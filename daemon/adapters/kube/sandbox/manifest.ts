import { omitUndefined } from '#lib/omit-undefined.ts';
import type { TestService } from '#protocols/repositories/test-environment.ts';
import { LEASE_DIR, type SandboxPodSpec, STORE_DIR } from '../../sandbox/shared/pods.ts';
import { buildPodMetadata, buildRestrictedPodSpec, CONTAINER_SECURITY, type Placement } from '../job-manifest.ts';

export interface SandboxJobSettings extends Placement {
  /** An image of mindmesh's nodes. */
  readonly helperImage: string;
  readonly imagePullSecrets?: readonly string[];
  readonly runtimeClassName?: string | undefined;
  readonly cpuRequest: string;
  readonly cpuLimit: string;
  readonly memoryRequest?: string | undefined;
  readonly serviceMemoryLimit: string;
}

export const SANDBOX_LABEL = 'mindmesh.dev/sandbox';
const APP_LABELS = { 'app.kubernetes.io/name': 'mindmesh-sandbox', 'app.kubernetes.io/managed-by': 'mindmesh' };
/** Leaves a node the time to read why a Pod ended. After a killed node, the cluster then deletes the Job. */
const TTL_S = 20;
const SMALL_REQUESTS = { cpu: '20m', memory: '64Mi' };
const HELPER_RESOURCES = { requests: SMALL_REQUESTS, limits: { cpu: '1', memory: '512Mi' } };
const SHARED_ROOT = '/shared';
const GIB = 2 ** 30;
/** GKE Autopilot rejects a Pod that requests more, and adds 1 GiB for each container that requests nothing. */
const MAX_DISK_REQUEST_BYTES = 10 * GIB;

/**
 * Returns the Job of a sandbox. The helper and the services are sidecars, so the Job ends with the container `tests`.
 * https://kubernetes.io/docs/concepts/workloads/pods/sidecar-containers/
 */
export function buildSandboxJob(name: string, spec: SandboxPodSpec, settings: SandboxJobSettings) {
  const labels = { ...APP_LABELS, [SANDBOX_LABEL]: name };
  // The account may create no ConfigMap, so files travel in annotations.
  const files = Object.entries(spec.files).map(([path, text], index) => ({ path, text, name: `file-${index}` }));
  const toAnnotation = (file: { readonly name: string }) => `mindmesh.dev/${file.name}`;
  const own = Object.fromEntries(files.map((file) => [toAnnotation(file), file.text]));
  const items = files.map((file) => ({
    path: file.name,
    fieldRef: { fieldPath: `metadata.annotations['${toAnnotation(file)}']` },
  }));
  const shared = spec.sharedDirs.map((mountPath, index) => ({ name: 'shared', mountPath, subPath: String(index) }));
  const helper = { image: settings.helperImage, resources: HELPER_RESOURCES, securityContext: CONTAINER_SECURITY };
  const lease = { name: 'lease', mountPath: LEASE_DIR };
  const sidecars = 1 + spec.services.length;
  const diskRequest = Math.min(spec.diskRequestBytes, MAX_DISK_REQUEST_BYTES - sidecars * GIB);
  const restricted = buildRestrictedPodSpec({ trust: 'owner' }, settings);
  const { fsGroup: _group, fsGroupChangePolicy: _policy, ...securityContext } = restricted.securityContext;
  const pod = {
    ...restricted,
    securityContext,
    ...omitUndefined({ runtimeClassName: settings.runtimeClassName }),
    // Nothing in a sandbox is worth saving.
    terminationGracePeriodSeconds: 1,
    initContainers: [
      {
        ...helper,
        name: 'directories',
        // The kubelet would create them for root and writable by all, which git, Ruby and tar reject.
        command: ['mkdir', '-p', ...shared.map(({ subPath }) => `${SHARED_ROOT}/${subPath}`)],
        volumeMounts: [{ name: 'shared', mountPath: SHARED_ROOT }],
      },
      {
        ...helper,
        name: 'helper',
        restartPolicy: 'Always',
        command: ['sh', '-c', 'trap exit TERM; sleep infinity & wait'],
        volumeMounts: [...shared, lease, { name: 'store', mountPath: STORE_DIR }],
      },
      ...spec.services.map((service, index) => buildService(service, index, settings)),
    ],
    containers: [
      {
        name: 'tests',
        image: spec.image,
        command: spec.command.map(escapeReferences),
        resources: {
          requests: {
            cpu: settings.cpuRequest,
            memory: settings.memoryRequest ?? String(Math.ceil(spec.memoryBytes / 4)),
            ...(diskRequest > 0 && { 'ephemeral-storage': String(diskRequest) }),
          },
          limits: { cpu: settings.cpuLimit, memory: String(spec.memoryBytes) },
        },
        securityContext: CONTAINER_SECURITY,
        terminationMessagePolicy: 'FallbackToLogsOnError',
        volumeMounts: [
          ...shared,
          { ...lease, readOnly: true },
          ...files.map(({ name: subPath, path }) => ({ name: 'files', mountPath: path, subPath, readOnly: true })),
        ],
      },
    ],
    volumes: [
      ...['shared', 'store'].map((volume) => ({ name: volume, emptyDir: { sizeLimit: String(spec.diskBytes) } })),
      { name: 'lease', emptyDir: { sizeLimit: '1Mi' } },
      { name: 'files', downwardAPI: { items } },
    ],
  };
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name, labels },
    spec: {
      backoffLimit: 0,
      activeDeadlineSeconds: Math.ceil(spec.deadlineMs / 1_000),
      ttlSecondsAfterFinished: TTL_S,
      template: { metadata: buildPodMetadata(labels, { annotations: { ...settings.annotations, ...own } }), spec: pod },
    },
  };
}

/** Runs with its image's entry point, and may write where its user may: it shares no directory with the tests. */
function buildService({ image, env, args, user }: TestService, index: number, settings: SandboxJobSettings) {
  return {
    name: `service-${index}`,
    image,
    restartPolicy: 'Always',
    args: args.map(escapeReferences),
    env: Object.entries(env).map(([name, value]) => ({ name, value: escapeReferences(value) })),
    resources: { requests: SMALL_REQUESTS, limits: { cpu: settings.cpuLimit, memory: settings.serviceMemoryLimit } },
    securityContext: { ...CONTAINER_SECURITY, readOnlyRootFilesystem: false, runAsUser: user, runAsGroup: user },
    terminationMessagePolicy: 'FallbackToLogsOnError',
  };
}

/** Kubernetes would replace `$(NAME)` and `$$`. */
function escapeReferences(text: string): string {
  return text.replaceAll('$', () => '$$');
}
