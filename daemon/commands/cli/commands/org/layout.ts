import * as z from 'zod';

/** What each namespace is for, with its name in the manifests of deploy/. */
const SHIPPED_NAMESPACES = { ops: 'ops', agents: 'agents', jobs: 'claude-jobs', border: 'border' } as const;

const NamespaceSchema = z
  .string()
  .regex(
    /^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/,
    'must have up to 63 lowercase letters, digits and -, and start with a letter',
  );

const NamespacesSchema = z
  .strictObject({ ops: NamespaceSchema, agents: NamespaceSchema, jobs: NamespaceSchema, border: NamespaceSchema })
  .refine(
    (names) => new Set(Object.values(names)).size === Object.keys(SHIPPED_NAMESPACES).length,
    'must all differ, to keep their Secrets separate',
  );
export type Namespaces = z.output<typeof NamespacesSchema>;

/** How other clusters reach the orchestrators. */
export const ExposeSchema = z.object({
  address: z.string().regex(/^[a-zA-Z0-9]([\w.-]*\w)?(:\d{1,5})?$/, 'must be HOST or HOST:PORT'),
  type: z.enum(['LoadBalancer', 'NodePort', 'Tailnet']),
});
export type Expose = z.output<typeof ExposeSchema>;

/** How an organisation's manifests differ from those of deploy/. */
export const LayoutSchema = z.object({
  profile: z.enum(['small', 'full']),
  namespaces: NamespacesSchema,
  volumes: z.boolean(),
  /** Default: the cluster's default StorageClass. */
  storageClass: z
    .string()
    .regex(/^[a-z0-9][a-z0-9.-]{0,252}$/, 'is not a valid StorageClass name')
    .optional(),
  expose: ExposeSchema.optional(),
  /** Only generals, which join the organisation of another cluster. */
  joined: z.literal(true).optional(),
  /** The nodes get the folder's `mindmesh.yaml`. Without this, that file may be meant for a server. */
  sharesSettings: z.literal(true).optional(),
  /** Replaces the placeholder of the Ingress. */
  webhookHost: z.string().optional(),
});
export type Layout = z.output<typeof LayoutSchema>;

/** The layout of deploy/. compat: 0.1.0 recorded no layout in its folders, which have this one. */
export const SHIPPED_LAYOUT: Layout = { profile: 'full', namespaces: SHIPPED_NAMESPACES, volumes: false };

export const DEFAULT_LAYOUT: Layout = { profile: 'small', namespaces: deriveNamespaces('mindmesh'), volumes: true };

export function deriveNamespaces(name: string): Namespaces {
  return { ops: name, agents: `${name}-agents`, jobs: `${name}-jobs`, border: `${name}-border` };
}

const NAMESPACE_PATTERN = `(?:${Object.values(SHIPPED_NAMESPACES).join('|')})`;
/** What precedes a namespace in the shipped files. The same words also name ports, files and keys. */
const NAMESPACE_PREFIXES = [
  'namespace: ',
  '^ {2}name: ',
  'metadata\\.name: ',
  'value: ',
  `values: \\[(?:${NAMESPACE_PATTERN}, )*`,
  '(?:mindmesh-peers|mindos-orchestrator)\\.',
  ' -n ',
];
const NAMESPACE_REFERENCE = new RegExp(
  `(?<=${NAMESPACE_PREFIXES.join('|')})${NAMESPACE_PATTERN}(?![\\w-])|\\b${NAMESPACE_PATTERN}(?=/mindmesh=)`,
  'gm',
);

/**
 * Renames the namespaces in a shipped manifest. Kustomize cannot: they also occur in DNS names, selectors and settings.
 */
export function renameNamespaces(manifest: string, { jobs, ...others }: Namespaces): string {
  const names: Readonly<Record<string, string>> = { ...others, [SHIPPED_NAMESPACES.jobs]: jobs };
  return manifest.replaceAll(NAMESPACE_REFERENCE, (name) => names[name] ?? name);
}

/** Sets a layout's components in the kustomization of an environment, after its other components. */
export function setComponents(kustomization: string, { profile, volumes }: Layout): string {
  const wanted = (profile === 'small' ? ', ../shipped/small' : '') + (volumes ? ', ../volumes' : '');
  return kustomization.replace(
    /^components: \[.*\.\.\/shipped\/(production|staging)[^\]\n]*(?=\])/m,
    (list) => list.replaceAll(/, *\.\.\/(shipped\/small|volumes)(?![\w-])/g, '') + wanted,
  );
}

/** Adds a component to the kustomization of an environment, before those of the layout. Undefined if it has no such list. */
export function addComponent(kustomization: string, component: string): string | undefined {
  const start = /^components: \[.*\.\.\/shipped\/(production|staging)/m;
  const [list] = new RegExp(`${start.source}.*`, 'm').exec(kustomization) ?? [];
  if (list === undefined) return undefined;
  return list.includes(component) ? kustomization : kustomization.replace(start, `$&, ${component}`);
}
