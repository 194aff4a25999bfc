import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse, parseAllDocuments, stringify } from 'yaml';
import * as z from 'zod';
import { UNREAD_SETTINGS } from '../../../daemon/commands/cli/commands/init/cluster/split-settings.ts';
import { KNOWN_KEYS, SECRET_TYPES } from '../../../daemon/commands/cli/commands/org/known-keys.ts';
import { ExposeSchema, renameNamespaces, SHIPPED_LAYOUT } from '../../../daemon/commands/cli/commands/org/layout.ts';
import { SettingsSchema } from '../../../daemon/node/config/config.ts';
import { DEVELOPER, GENERALS } from '../../../protocols/generals.ts';
import { PORTS } from '../../../protocols/names.ts';
import { BORDER_PORT } from '../../../protocols/orgs/border.ts';
import { OFF_WORDS, ON_WORDS } from '../../../protocols/settings/off.ts';
import { RUN_KINDS } from '../../../protocols/work/run.ts';
import { buildSandboxObjects, DEVELOPER_ACCOUNT } from '../../generate/deploy/sandboxes.ts';
import { COMMON_CONTAINER, COMMON_POD } from '../../generate/deploy/workload.ts';
import {
  AGGREGATOR,
  BORDER,
  DECIDERS,
  generalWorkload,
  ORCHESTRATOR,
  WORKERS,
} from '../../generate/deploy/workloads.ts';
import { PLATFORM_VALUES } from './chart-values.ts';

const DEPLOY = join(import.meta.dirname, '../../../deploy');

/** Files of deploy/, by the name under which the templates read them. */
const GROUPS: Readonly<Record<string, readonly string[]>> = {
  always: ['talos/rbac', 'talos/peers', 'talos/network-policies', 'talos/priorities', 'talos/quota'],
  clusterTools: ['cluster-tools/rbac'],
  crds: ['talos/crds/docsruns', 'talos/crds/coderuns'],
  ingress: ['talos/ingress'],
  org: ['orgs/token-review'],
  loadBalancer: ['orgs/border'],
  tailnet: ['tailnet/border'],
};

/** The keys that a setting may have. Empty if the chart does not check them. */
interface Shape {
  /** Of a mapping that allows no other keys. */
  readonly fields?: Readonly<Record<string, Shape>>;
  /** Of a mapping whose keys the user chooses. */
  readonly entries?: Shape;
  readonly items?: Shape;
}

/** Returns the files that the chart's templates read, generated from deploy/ and the source, by file name. */
export function chartFiles(): Record<string, string> {
  const groups = Object.entries(GROUPS).map(([group, files]) => [`${group}.yaml`, listObjects(files)]);
  const sandboxes = buildSandboxObjects({
    namespace: '{{ .Values.resolved.namespaces.sandboxes }}',
    account: { name: '{{ .Values.resolved.developerAccount }}', namespace: '{{ .Values.resolved.namespaces.agents }}' },
  });
  return {
    ...Object.fromEntries(groups),
    'sandboxes.yaml': JSON.stringify(sandboxes, null, 2),
    'shipped.json': JSON.stringify(shippedFacts(), null, 2),
  };
}

/** Omits the nodes' settings, which come from the values. */
function listObjects(files: readonly string[]): string {
  const markers = {
    ops: 'NAMESPACE_ops',
    agents: 'NAMESPACE_agents',
    jobs: 'NAMESPACE_jobs',
    border: 'NAMESPACE_border',
  };
  const objects = files
    .flatMap((file) => parseAllDocuments(renameNamespaces(read(file), markers)).map((document) => document.toJS()))
    .filter(({ kind }) => kind !== 'ConfigMap');
  // Helm reads YAML 1.1, where `on` is a boolean.
  return stringify(objects, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 }).replaceAll(
    /NAMESPACE_(\w+)/g,
    '{{ .Values.resolved.namespaces.$1 }}',
  );
}

function shippedFacts(): object {
  const firstContainer = (patch: string): { resources: object } => parse(read(patch)).spec.template.spec.containers[0];
  const small = [
    {
      ...ORCHESTRATOR,
      scaling: undefined,
      replicas: 1,
      takesWebhooks: true,
      secrets: [...new Set([...ORCHESTRATOR.secrets, ...AGGREGATOR.secrets])],
      resources: firstContainer('small/orchestrator').resources,
    },
    { ...generalWorkload('generals'), replicas: 1, resources: firstContainer('small/generals').resources },
  ];
  const custom = { ...generalWorkload('custom'), replicas: 1, isCustom: true };
  return {
    namespaces: SHIPPED_LAYOUT.namespaces,
    ports: { ...PORTS, border: BORDER_PORT },
    words: { off: OFF_WORDS, on: ON_WORDS },
    runKinds: RUN_KINDS,
    generals: GENERALS.map(({ name }) => name),
    developer: { name: DEVELOPER, account: DEVELOPER_ACCOUNT },
    settings: shapeOf(z.toJSONSchema(SettingsSchema, { io: 'input', unrepresentable: 'any' })),
    unreadSettings: UNREAD_SETTINGS,
    addressPattern: z.toJSONSchema(ExposeSchema.shape.address).pattern,
    platformValues: Object.keys(PLATFORM_VALUES),
    keys: KNOWN_KEYS,
    secretTypes: SECRET_TYPES,
    pod: COMMON_POD,
    container: COMMON_CONTAINER,
    tailscale: firstContainer('tailnet/machine'),
    workloads: { small, full: [...DECIDERS, ...WORKERS], border: BORDER, custom },
  };
}

function shapeOf(schema: z.core.JSONSchema._JSONSchema): Shape {
  if (typeof schema === 'boolean') return {};
  const { properties, additionalProperties, items, anyOf = [] } = schema;
  if (properties && additionalProperties === false)
    return { fields: Object.fromEntries(Object.entries(properties).map(([key, field]) => [key, shapeOf(field)])) };
  if (!properties && additionalProperties) return { entries: shapeOf(additionalProperties) };
  if (items && !Array.isArray(items)) return { items: shapeOf(items) };
  // A mapping may have a short form, such as a name.
  const [only, ...others] = anyOf.filter(({ type }) => type === 'object' || type === 'array');
  return only && others.length === 0 ? shapeOf(only) : {};
}

function read(file: string): string {
  return readFileSync(join(DEPLOY, `${file}.yaml`), 'utf8');
}
