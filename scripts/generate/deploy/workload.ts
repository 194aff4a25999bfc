import packageJson from '../../../package.json' with { type: 'json' };
import { PORTS, type RoleName } from '../../../protocols/names.ts';
import { RUN_KINDS } from '../../../protocols/work/run.ts';

export interface Workload {
  readonly name: string;
  readonly namespace: string;
  readonly role: RoleName;
  readonly serviceAccount: string;
  /** In addition to the common labels. */
  readonly labels: Readonly<Record<string, string>>;
  /** Absent if the workload is scaled automatically. */
  readonly replicas?: number;
  readonly scaling?: { readonly least: number; readonly most: number; readonly cpu: number; readonly memory?: number };
  readonly env: Readonly<Record<string, string>>;
  /** Port of the model gateway for coding agents. */
  readonly models?: number;
  readonly secrets: readonly SecretVariable[];
  /** Mounts the ConfigMaps with templates for runs, if they exist. */
  readonly hasTemplates?: true;
}

/** A Secret that may be missing; the feature that needs it reports that. */
export interface SecretVariable {
  readonly variable: string;
  readonly secret: string;
  readonly key: string;
}

const PART = { 'app.kubernetes.io/part-of': 'mindmesh' };
const DATA = '/var/lib/mindmesh';
const CONFIG = '/etc/mindmesh';
/** ConfigMaps have no directories, so there is one for each kind of run. */
const TEMPLATES = RUN_KINDS.map((kind) => ({
  name: `claude-templates-${kind}`,
  mountPath: `/claude-templates/${kind}`,
}));

/** The same for every node, also in the chart. */
export const COMMON_POD = {
  // A Service called mindmesh would add variables that look like ours.
  enableServiceLinks: false,
  // Allows 25 s to finish or hand back active tasks.
  terminationGracePeriodSeconds: 30,
  securityContext: {
    runAsNonRoot: true,
    runAsUser: 1000,
    runAsGroup: 1000,
    fsGroup: 1000,
    seccompProfile: { type: 'RuntimeDefault' },
  },
} as const;

export const COMMON_CONTAINER = {
  resources: { requests: { cpu: '100m', memory: '256Mi' }, limits: { cpu: '500m', memory: '512Mi' } },
  securityContext: {
    allowPrivilegeEscalation: false,
    readOnlyRootFilesystem: true,
    capabilities: { drop: ['ALL'] },
  },
  // After an upgrade a node may rebuild its tables before it listens.
  startupProbe: { ...probeOf('/health'), periodSeconds: 2, failureThreshold: 900 },
  livenessProbe: { ...probeOf('/health'), initialDelaySeconds: 10, periodSeconds: 30 },
  readinessProbe: { ...probeOf('/ready'), initialDelaySeconds: 5, periodSeconds: 10 },
  terminationMessagePolicy: 'FallbackToLogsOnError',
} as const;

/** Returns the manifests that run one role of a node, expose it and scale it. */
export function manifestsOf(workload: Workload): object[] {
  const { name, namespace, role, scaling, models } = workload;
  const metadata = { name, namespace, labels: { ...PART, ...workload.labels } };
  const target = { apiVersion: 'apps/v1', kind: 'Deployment', name };
  return [
    deploymentOf(workload, metadata),
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata,
      spec: {
        selector: workload.labels,
        ports: [
          { name: 'http', port: PORTS[role], targetPort: 'http' },
          ...(models ? [{ name: 'models', port: models, targetPort: 'models' }] : []),
        ],
      },
    },
    ...(scaling
      ? [
          {
            apiVersion: 'autoscaling/v2',
            kind: 'HorizontalPodAutoscaler',
            metadata: { ...metadata, name: `${name}-hpa` },
            spec: {
              scaleTargetRef: target,
              minReplicas: scaling.least,
              maxReplicas: scaling.most,
              metrics: [useOf('cpu', scaling.cpu), ...(scaling.memory ? [useOf('memory', scaling.memory)] : [])],
            },
          },
          {
            apiVersion: 'policy/v1',
            kind: 'PodDisruptionBudget',
            metadata,
            spec: { minAvailable: 1, selector: { matchLabels: workload.labels } },
          },
        ]
      : []),
  ];
}

function useOf(name: 'cpu' | 'memory', averageUtilization: number) {
  return { type: 'Resource', resource: { name, target: { type: 'Utilization', averageUtilization } } };
}

function deploymentOf(workload: Workload, metadata: object) {
  const { labels, replicas } = workload;
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata,
    spec: {
      replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels: { ...PART, ...labels } }, spec: podOf(workload) },
    },
  };
}

/** The data directory lives as long as the Pod, unless deploy/volumes replaces it. */
function podOf({ labels, ...workload }: Workload) {
  return {
    serviceAccountName: workload.serviceAccount,
    ...COMMON_POD,
    topologySpreadConstraints: [
      {
        maxSkew: 1,
        topologyKey: 'kubernetes.io/hostname',
        whenUnsatisfiable: 'ScheduleAnyway',
        labelSelector: { matchLabels: labels },
      },
    ],
    containers: [containerOf(workload)],
    volumes: [
      { name: 'data', emptyDir: {} },
      { name: 'tmp', emptyDir: {} },
      {
        name: 'config',
        projected: {
          sources: [
            { configMap: { name: 'mindmesh', items: [{ key: 'mindmesh.yaml', path: 'mindmesh.yaml' }] } },
            {
              configMap: {
                name: 'discord-ops-discovery',
                optional: true,
                items: [{ key: 'discovery.yml', path: 'discovery.yml' }],
              },
            },
          ],
        },
      },
      ...templatesOf(workload).map(({ name }) => ({ name, configMap: { name, optional: true } })),
    ],
  };
}

function templatesOf({ hasTemplates }: Pick<Workload, 'hasTemplates'>) {
  return hasTemplates ? TEMPLATES : [];
}

/** A busy node that is throttled to its CPU limit misses the default timeout of 1 s. */
function probeOf(path: string): object {
  return { httpGet: { path, port: 'http' }, timeoutSeconds: 10 };
}

function containerOf(workload: Pick<Workload, 'role' | 'env' | 'secrets' | 'models' | 'hasTemplates'>) {
  const { role, env, secrets, models } = workload;
  const variables = {
    MINDMESH_CONFIG: `${CONFIG}/mindmesh.yaml`,
    MINDMESH_DATA_DIR: DATA,
    MINDMESH_ROLES: role,
    ...env,
  };
  return {
    name: 'mindmesh',
    image: `mindmesh:${packageJson.version}`,
    args: ['run'],
    ports: [
      { name: 'http', containerPort: PORTS[role] },
      ...(models ? [{ name: 'models', containerPort: models }] : []),
      { name: 'peers', containerPort: PORTS.peers },
    ],
    env: [
      { name: 'MINDMESH_NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } },
      ...Object.entries(variables).map(([name, value]) => ({ name, value })),
      // Without it the other nodes reject this one, so the Pod must not start.
      { name: 'MINDMESH_SECRET', valueFrom: { secretKeyRef: { name: 'mindmesh', key: 'secret' } } },
      ...secrets.map(({ variable, secret, key }) => ({
        name: variable,
        valueFrom: { secretKeyRef: { name: secret, key, optional: true } },
      })),
    ],
    ...COMMON_CONTAINER,
    volumeMounts: [
      { name: 'data', mountPath: DATA },
      { name: 'tmp', mountPath: '/tmp' },
      { name: 'config', mountPath: CONFIG, readOnly: true },
      ...templatesOf(workload).map((each) => ({ ...each, readOnly: true })),
    ],
  };
}
