import * as z from 'zod';
import { type ClusterKind, type Discovery, formatKind, namesSecrets } from '#roles/ports/node-tools.ts';
import { formatApiPath } from './api-path.ts';
import type { KubeClient } from './client.ts';

/** https://kubernetes.io/docs/concepts/overview/kubernetes-api/#discovery-api */
const GroupsSchema = z.object({
  groups: z.array(z.object({ name: z.string(), versions: z.array(z.object({ version: z.string() })) })),
});
const ResourcesSchema = z.object({
  resources: z.array(
    z.object({
      name: z.string(),
      kind: z.string(),
      singularName: z.string().default(''),
      shortNames: z.array(z.string()).default([]),
      namespaced: z.boolean(),
      verbs: z.array(z.string()).nullish(),
    }),
  ),
});

type Resource = z.infer<typeof ResourcesSchema>['resources'][number];
type GroupVersion = Pick<ClusterKind, 'group' | 'version'>;

const MAX_GROUP_VERSIONS = 500;
const MAX_KINDS_PER_VERSION = 200;
const CONCURRENT_REQUESTS = 16;
/** An extension API server that hangs must not hide the other groups. */
const VERSION_TIMEOUT_MS = 5_000;

const SEGMENT = /^[a-z0-9][a-z0-9-]{0,62}$/;
const GROUP = /^(?:[a-z0-9][a-z0-9.-]{0,252})?$/;
/** In a path, these are verbs: `/api/v1/watch/secrets`. */
const PATH_VERBS: ReadonlySet<string> = new Set(['watch', 'proxy']);
/** The only subresources that a CustomResourceDefinition can have. */
const HARMLESS_SUBRESOURCE = /^[^/]+\/(?:status|scale)$/;

/** Whether the kind is neither Secrets nor a subresource, and its path cannot lead to one. */
export function isReadable(kind: ClusterKind): boolean {
  const { plural, aliases } = kind;
  return (
    isValidVersion(kind) && SEGMENT.test(plural) && !PATH_VERBS.has(plural) && ![plural, ...aliases].some(namesSecrets)
  );
}

function isValidVersion({ group, version }: GroupVersion): boolean {
  return GROUP.test(group) && SEGMENT.test(version);
}

/** Returns each kind in the most preferred version that has it. The API server lists versions by preference. */
export async function discoverKinds(client: Pick<KubeClient, 'read'>, signal: AbortSignal): Promise<Discovery> {
  const { groups } = GroupsSchema.parse(await client.read({ resource: '/apis', signal }));
  const versions = [
    { group: '', version: 'v1' },
    ...groups.flatMap(({ name, versions }) => versions.map(({ version }) => ({ group: name, version }))),
  ].filter(isValidVersion);
  const loaded = new Map<GroupVersion, readonly Resource[] | undefined>();
  const queue = versions.slice(0, MAX_GROUP_VERSIONS).values();
  const work = async () => {
    for (const version of queue) loaded.set(version, await loadResources(client, version, signal));
  };
  await Promise.all(Array.from({ length: CONCURRENT_REQUESTS }, work));
  const kinds = versions.flatMap((version) => listKinds(version, loaded.get(version) ?? []));
  return {
    kinds: [...Map.groupBy(kinds, formatKind).values()].flatMap((same) => same.slice(0, 1)),
    sensitive: versions.flatMap((version) =>
      (loaded.get(version) ?? []).filter(isSensitive).map(({ name }) => ({ group: version.group, plural: name })),
    ),
    unavailableGroups: [
      ...new Set(versions.filter((version) => !loaded.get(version)).map(({ group }) => group || 'core')),
    ],
  };
}

/** Returns undefined if the version is unavailable. */
async function loadResources(
  client: Pick<KubeClient, 'read'>,
  version: GroupVersion,
  outer: AbortSignal,
): Promise<Resource[] | undefined> {
  const signal = AbortSignal.any([outer, AbortSignal.timeout(VERSION_TIMEOUT_MS)]);
  const response = await client.read({ resource: formatApiPath(version), signal }).catch(() => outer.throwIfAborted());
  return ResourcesSchema.safeParse(response).data?.resources;
}

/** Verbs are ignored: an extension API server need not declare that `get` opens a console or a proxy. */
function isSensitive({ name, kind }: Resource): boolean {
  return name.includes('/') ? !HARMLESS_SUBRESOURCE.test(name) : [name, kind].some(namesSecrets);
}

function listKinds(version: GroupVersion, resources: readonly Resource[]): ClusterKind[] {
  return resources
    .filter(({ verbs }) => verbs?.includes('list'))
    .map(({ name, kind, singularName, shortNames, namespaced }) => ({
      ...version,
      plural: name,
      aliases: [kind.toLowerCase(), singularName, ...shortNames].filter((alias) => SEGMENT.test(alias)),
      isNamespaced: namespaced,
    }))
    .filter(isReadable)
    .slice(0, MAX_KINDS_PER_VERSION);
}
