import * as z from 'zod';

/** What each namespace is for, with its name in the manifests of deploy/. */
const SHIPPED = { ops: 'ops', agents: 'agents', jobs: 'claude-jobs', border: 'border' } as const;

const NamespaceSchema = z
  .string()
  .regex(/^[a-z]([a-z0-9-]{0,61}[a-z0-9])?$/, 'a namespace has up to 63 small letters, digits and -, a letter first');

const NamespacesSchema = z
  .strictObject({ ops: NamespaceSchema, agents: NamespaceSchema, jobs: NamespaceSchema, border: NamespaceSchema })
  .refine(
    (names) => new Set(Object.values(names)).size === Object.keys(SHIPPED).length,
    'the four namespaces keep their Secrets apart, so their names must differ',
  );
export type Namespaces = z.output<typeof NamespacesSchema>;

/** How an organisation's manifests differ from those of deploy/. */
export const LayoutSchema = z.object({
  profile: z.enum(['small', 'full']),
  namespaces: NamespacesSchema,
  volumes: z.boolean(),
  /** Default: that of the cluster. */
  storageClass: z
    .string()
    .regex(/^[a-z0-9][a-z0-9.-]{0,252}$/, 'is not the name of a StorageClass')
    .optional(),
});
export type Layout = z.output<typeof LayoutSchema>;

/** That of deploy/, and of folders that record none. */
export const SHIPPED_LAYOUT: Layout = { profile: 'full', namespaces: SHIPPED, volumes: false };

export const DEFAULT_LAYOUT: Layout = { profile: 'small', namespaces: deriveNamespaces('mindmesh'), volumes: true };

export function deriveNamespaces(name: string): Namespaces {
  return { ops: name, agents: `${name}-agents`, jobs: `${name}-jobs`, border: `${name}-border` };
}

const NAME = `(?:${Object.values(SHIPPED).join('|')})`;
/** What precedes a namespace in the shipped files. The same words also name ports, files and keys. */
const CONTEXTS = [
  'namespace: ',
  '^ {2}name: ',
  'metadata\\.name: ',
  'value: ',
  `values: \\[(?:${NAME}, )*`,
  '(?:mindmesh-peers|mindos-orchestrator)\\.',
  ' -n ',
];
const MENTION = new RegExp(`(?<=${CONTEXTS.join('|')})${NAME}(?![\\w-])|\\b${NAME}(?=/mindmesh=)`, 'gm');

/**
 * Renames the namespaces in a shipped manifest. Kustomize cannot: they also occur in DNS names, selectors and settings.
 */
export function renameNamespaces(manifest: string, { jobs, ...others }: Namespaces): string {
  const names: Readonly<Record<string, string>> = { ...others, [SHIPPED.jobs]: jobs };
  return manifest.replaceAll(MENTION, (name) => names[name] ?? name);
}

/** Sets the components of a layout in the kustomization of an environment, after those that it has otherwise. */
export function setComponents(kustomization: string, { profile, volumes }: Layout): string {
  const wanted = (profile === 'small' ? ', ../shipped/small' : '') + (volumes ? ', ../volumes' : '');
  return kustomization.replace(
    /^components: \[.*\.\.\/shipped\/(production|staging)[^\]\n]*(?=\])/m,
    (list) => list.replaceAll(/, *\.\.\/(shipped\/small|volumes)(?![\w-])/g, '') + wanted,
  );
}
