// The one source of the chart's values.yaml, values.schema.json and README, and of the table in the manual.
import * as z from 'zod';
import type { VALUE_NAMES } from '../../../daemon/commands/cli/commands/init/cluster/value-names.ts';
import { ExposeSchema, LayoutSchema } from '../../../daemon/commands/cli/commands/org/layout.ts';
import packageJson from '../../../package.json' with { type: 'json' };
import { KeyIdSchema, OrgNameSchema } from '../../../protocols/orgs/credential.ts';

declare module 'zod' {
  interface GlobalMeta {
    /** The default in words, if the templates compute it. */
    fallback?: string;
  }
}

const REQUIRED = '`helm template` requires it.';

const text = z.string();
/** Helm reads `off` and `no` in a file as false. */
const off = z.literal(false).nullable();
const mapping = z.record(text, z.unknown());
/** `--set` turns `true` and `1` into a boolean and a number. */
const strings = z.record(text, z.union([text, z.number(), z.boolean()]));

const keyName = text.regex(/^[\w.-]+$/);
/** The rules of Kubernetes for the name of a Secret, and for its keys. */
const secretKey = z
  .strictObject({ name: text.max(253).regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/), key: keyName.max(253) })
  .nullable();

const namespace = (holds: string, fallback: string) =>
  LayoutSchema.shape.namespaces.shape.ops.meta({ description: `Namespace of ${holds}.`, fallback });

const loadBalancer = {
  annotations: strings.describe('Annotations of the Service, e.g. for an internal load balancer.'),
  loadBalancerSourceRanges: z.array(text.nullable()).nullable().meta({
    description: 'Networks that may connect through the load balancer, like `192.0.2.0/24`.',
    fallback: 'every address',
  }),
  loadBalancerClass: text.describe('Class of the load balancer. Kubernetes cannot change it on an existing Service.'),
};

/** Placement and metadata. The templates report and ignore one of the wrong type. */
export const PLATFORM_VALUES = {
  nodeSelector: strings.describe('Labels that a machine must have to run the Pods.'),
  tolerations: z.array(mapping).describe('Tolerations of the Pods.'),
  affinity: mapping.describe('Affinity of the Pods.'),
  topologySpreadConstraints: z.array(mapping).meta({
    description: 'Spread of the Pods. A constraint without `labelSelector` selects the Pods of each workload.',
    fallback: 'across machines, if possible',
  }),
  priorityClassName: text.describe('Existing PriorityClass of the Pods.'),
  imagePullSecrets: z
    .array(z.union([z.object({ name: text }), text]))
    .describe('Existing pull Secrets of the Pods and of all Jobs, like `{ name: NAME }`, in each namespace.'),
  userId: z.int().positive().nullable().meta({
    description: 'User and group id of the nodes’ Pods.',
    fallback: '`1000`, but OpenShift assigns its own',
  }),
  extraEnv: z.array(mapping).describe('More variables of the nodes, as in a container’s `env`.'),
  extraVolumes: z.array(mapping).describe('More volumes of the nodes’ Pods.'),
  extraVolumeMounts: z
    .array(mapping)
    .describe('Where the nodes mount them, e.g. a registry’s settings at `/home/agent/.npmrc`.'),
  commonLabels: strings.describe('Labels of all objects and Pods.'),
  commonAnnotations: strings.describe('Annotations of all objects, but not of their Pods.'),
  podLabels: strings.describe('Labels of the Pods.'),
  podAnnotations: strings.describe('Annotations of the Pods.'),
  serviceAccount: z
    .object({
      annotations: strings.describe('Annotations of the nodes’ ServiceAccounts, e.g. for a workload identity.'),
    })
    .partial(),
};

/** Helm rejects values that do not match. The templates report unknown keys where this allows them. */
export const ChartValuesSchema = z
  .looseObject({
    image: text.describe(
      'Image of the nodes. With `settings.shared`, an image without a tag gets the version of the chart. Coding agents use `NAME-agent:TAG`, unless `settings.ops.jobs.image` is set.',
    ),
    profile: LayoutSchema.shape.profile.nullable().meta({
      description: `\`small\`: two Pods. \`full\`: Pods for each role and general, with autoscalers. ${REQUIRED}`,
      fallback: '`small`',
    }),
    namespaces: z
      .strictObject({
        ops: namespace('orchestrators and aggregators', '`NAME`'),
        agents: namespace('generals', '`NAME-agents`'),
        jobs: namespace('coding agents', '`NAME-jobs`'),
        border: namespace('the Pod on a tailnet', '`NAME-border`'),
      })
      .partial()
      .describe(
        '`NAME` is the namespace of the release, or `mindmesh` instead of `default`. `helm template` requires all four. `helm install` neither labels nor deletes an existing namespace. The output of `helm template` includes every namespace, so applying it sets their labels and Pod security level, and deleting it deletes them.',
      ),
    volumes: z
      .strictObject({
        enabled: z.boolean().meta({
          description: `Whether each node keeps its store on a volume. ${REQUIRED}`,
          fallback: '`true`',
        }),
        size: text.meta({ description: 'Size of each volume.', fallback: '`10Gi`' }),
        storageClass: text.meta({ description: 'StorageClass of the volumes.', fallback: 'the cluster’s default' }),
      })
      .partial(),
    secret: text.meta({
      description: 'Shared secret by which nodes authenticate each other.',
      fallback: 'the existing Secret `mindmesh`, or a random value',
    }),
    keys: z
      .record(keyName, text)
      .describe('Secrets by name: `--set-file keys.github-token=FILE`. To remove one, set it to an empty string.'),
    existingSecrets: z
      .strictObject({
        secret: secretKey.describe('Replaces `secret`.'),
        keys: z.record(keyName, secretKey).describe('Replaces entries of `keys`, by name.'),
        org: z
          .strictObject({
            issuer: secretKey.describe('Replaces `org.issuer`. Requires `org.name` and `org.publicKeys`.'),
            invite: secretKey.describe('Replaces `org.invite`.'),
          })
          .partial(),
        tailnet: z.strictObject({ authKey: secretKey.describe('Replaces `tailnet.authKey`.') }).partial(),
      })
      .partial()
      .describe(
        'Secrets that you create, each as `{ name: SECRET, key: KEY }`, in every namespace that reads it (docs/kubernetes.md#existing-secrets).',
      ),
    keyFingerprints: z
      .record(keyName, z.array(text))
      .describe(
        'Written by `mindmesh init`: the fingerprints of each key, of which the last is current. No Pod reads them.',
      ),
    org: z
      .strictObject({
        issuer: text.describe('Contents of `issuer.json`, which `mindmesh org init NAME` creates.'),
        name: OrgNameSchema.describe('With `existingSecrets.org.issuer`: `org` of `issuer.json`.'),
        publicKeys: z.array(KeyIdSchema).describe('With `existingSecrets.org.issuer`: `keys` of `issuer.json`.'),
        network: text.meta({
          description: 'With `existingSecrets.org.issuer`: `network` of `issuer.json`.',
          fallback: '`mindmesh`',
        }),
        partners: text.describe(
          'Contents of `orgs.yaml`. Without a tailnet, partners connect to a Service of type LoadBalancer, which your cluster must support.',
        ),
        partnerService: z.strictObject(loadBalancer).partial().describe('The Service to which partners connect.'),
        invite: text.describe(
          'Installs only generals, which join the organisation of another cluster (docs/clusters.md).',
        ),
      })
      .partial(),
    expose: z
      .strictObject({
        // The templates check it, with a clearer message than Helm's.
        address: z.union([text, z.number(), z.boolean(), z.null()]).meta({
          description:
            '`HOST`, `HOST:PORT` or `off`. The default port is 30946, and the next one serves `/enrol`. A NodePort needs both in the cluster’s range, by default 30000 to 32767. Requires `org.issuer`.',
          fallback: '`off`',
        }),
        type: ExposeSchema.shape.type.meta({
          description: 'How other clusters reach the address.',
          fallback: '`LoadBalancer`',
        }),
        ...loadBalancer,
        externalTrafficPolicy: z.enum(['Cluster', 'Local']).meta({
          description: '`Local` preserves the caller’s address, and uses only machines that run an orchestrator.',
          fallback: '`Cluster`',
        }),
      })
      .partial()
      .describe('The Service through which other clusters join (docs/clusters.md).'),
    tailnet: z
      .strictObject({
        authKey: text.describe(
          'Adds a Pod on a Tailscale or Headscale network. Requires `org.issuer`. With `org.invite`, it connects the Pod of the generals instead.',
        ),
        loginServer: text.meta({ description: 'URL of your Headscale server.', fallback: 'Tailscale' }),
        image: text.meta({
          description: 'Image of Tailscale, such as a copy in your registry.',
          fallback: 'the image in `deploy/tailnet/machine.yaml`',
        }),
      })
      .partial(),
    replicas: z
      // Two Pods cannot be the same machine of a tailnet.
      .object({ 'mindmesh-border': z.int().min(0).max(1).optional() })
      .catchall(z.int().min(0))
      .describe('Replicas by workload name, like `generals: 2`. With an autoscaler, this is its minimum.'),
    resources: z
      .record(text, z.strictObject({ requests: mapping, limits: mapping }).partial())
      .describe('Resource `requests` and `limits` by workload name.'),
    ...PLATFORM_VALUES,
    generals: z
      .record(text, text.or(z.record(text, text)))
      .describe(
        'Your generals. Single files, like `{ billing.md: TEXT, routes.yaml: TEXT }`, become the applied set. A directory of a general is a mapping: `{ code-review-general: { context.hbs: TEXT } }`.',
      ),
    ingress: z
      .strictObject({
        enabled: z.boolean().describe('Whether to create an Ingress for each host.'),
        className: text.meta({ description: 'Class of the Ingresses.', fallback: 'the cluster’s default' }),
        annotations: z.record(text, text).describe('Annotations of the Ingresses.'),
        hosts: z
          .strictObject({
            webhooks: text.or(off).describe('Host name for webhooks, or `off`.'),
            orchestrator: text.or(off).describe('Host name of the API and the dashboard, or `off`.'),
          })
          .partial(),
        tlsSecret: text.meta({
          description: 'Existing Secret with the certificate of both hosts.',
          fallback: '`keys.tls-cert` and `keys.tls-key`, if they are set',
        }),
      })
      .partial(),
    agentEgress: z
      .array(mapping)
      .describe(
        'Additional egress rules for coding agents, e.g. for a proxy or GitHub Enterprise Server. Private addresses are blocked otherwise.',
      ),
    settings: z
      .object({
        shared: mapping.optional().describe('`mindmesh.yaml` of all nodes, which `mindmesh init` edits.'),
        ops: mapping.describe('Settings of the orchestrators and aggregators, which override the shared ones.'),
        agents: mapping.describe(
          'Settings of the generals, which override the shared ones. `tools.kubernetes.enabled` also installs a role that lets them read the cluster, except Secrets. `sandbox.jobs.enabled` installs the namespace `NAME-sandboxes`, and a role that lets the developer start Jobs there.',
        ),
      })
      .describe(
        'docs/configuration.md lists every key. `{ file: keys/NAME }` refers to an entry of `keys`. `mesh.join` defaults to the nodes of this release. `definitions: { from: [orchestrators] }` lets the Pods run the applied set, and requires `org`.',
      ),
  })
  .partial();

/** values.schema.json does not check these, because the templates convert a value of another type, or report it. */
export const UNCHECKED_VALUES: readonly string[] = ['secret', 'settings', ...Object.keys(PLATFORM_VALUES)];

/** The content of values.yaml. A value that upgrades keep must be empty here, or its default would replace the kept one. */
export const DEFAULT_VALUES = {
  image: `mindmesh:${packageJson.version}`,
  profile: null,
  namespaces: {},
  volumes: {},
  secret: '',
  keys: {},
  existingSecrets: {},
  keyFingerprints: {},
  org: {},
  expose: {},
  tailnet: {},
  replicas: {},
  resources: {},
  nodeSelector: {},
  tolerations: [],
  affinity: {},
  topologySpreadConstraints: [],
  priorityClassName: '',
  imagePullSecrets: [],
  userId: null,
  extraEnv: [],
  extraVolumes: [],
  extraVolumeMounts: [],
  commonLabels: {},
  commonAnnotations: {},
  podLabels: {},
  podAnnotations: {},
  serviceAccount: { annotations: {} },
  generals: {},
  ingress: {
    enabled: true,
    className: '',
    annotations: {},
    hosts: { webhooks: 'webhooks.mindmesh.example', orchestrator: 'orchestrator.mindmesh.example' },
    tlsSecret: '',
  },
  agentEgress: [],
  settings: {
    ops: {
      node: { org: 'local', cluster: 'local' },
      ingest: { ack: 'peer', proxies: ['10.244.0.0/16'] },
      jobs: { priorityClass: 'mindmesh-run-*' },
    },
    agents: { node: { org: 'local', cluster: 'local' } },
  },
} satisfies Required<z.input<typeof ChartValuesSchema>> satisfies Record<(typeof VALUE_NAMES)[number], unknown>;
