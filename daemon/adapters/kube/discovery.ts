import { asObject } from '#lib/json.ts';
import { type ClusterKind, type Discovery, formatKind, namesSecrets } from '#roles/ports/node-tools.ts';
import { formatApiPath } from './api-path.ts';
import { ignoreKubeStatus } from './cluster-errors.ts';
import {
  AGGREGATED_ACCEPT,
  type GroupVersion,
  parseGroups,
  parseResources,
  type Resource,
} from './discovery-documents.ts';
import type { LimitedClient } from './limited-client.ts';

const CORE: GroupVersion = { group: '', version: 'v1', state: 'unread', resources: [] };

const MAX_KINDS_PER_VERSION = 200;
/** Limits for a server without aggregated discovery, which requires a request for each version. */
const MAX_VERSION_REQUESTS = 500;
/** Leaves most of the open requests to the lists. */
const CONCURRENT_REQUESTS = 8;
/** An extension API server that hangs must not hide the other groups. */
const VERSION_TIMEOUT_MS = 3_000;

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

function isValidVersion({ group, version }: Pick<ClusterKind, 'group' | 'version'>): boolean {
  return GROUP.test(group) && SEGMENT.test(version);
}

/**
 * Passes each version to `add` as soon as its name is known, and again if its resources arrive later. Aggregated
 * discovery takes two requests, and none of them reaches an extension API server.
 */
export async function readVersions(
  client: Pick<LimitedClient, 'readWhole'>,
  add: (version: GroupVersion) => void,
  signal: AbortSignal,
): Promise<void> {
  // The core group has one version, whose plain document every server has. A proxy may serve neither document.
  const core = ignoreKubeStatus(404, client.readWhole({ resource: formatApiPath(CORE), signal })).then(
    (document) => parseResources({ resources: asObject(document).resources ?? [] }),
    () => undefined,
  );
  const groups = await ignoreKubeStatus(
    404,
    client.readWhole({ resource: '/apis', accept: AGGREGATED_ACCEPT, signal }),
  );
  const versions = parseGroups(groups ?? {}).filter(isValidVersion);
  for (const version of [CORE, ...versions]) add(version);

  const complete = (version: GroupVersion, resources: readonly Resource[] | undefined) => {
    signal.throwIfAborted();
    if (resources) add({ ...version, state: 'current', resources });
  };
  const unread = versions.filter(({ state }) => state === 'unread');
  const queue = unread.slice(0, MAX_VERSION_REQUESTS).values();
  const work = async () => {
    for (const version of queue) {
      const request = { resource: formatApiPath(version), signal, timeoutMs: VERSION_TIMEOUT_MS };
      complete(version, await client.readWhole(request).then(parseResources, () => undefined));
    }
  };
  await Promise.all([
    core.then((resources) => complete(CORE, resources)),
    ...Array.from({ length: CONCURRENT_REQUESTS }, work),
  ]);
}

/** Returns each kind in the most preferred version that has it and is available. */
export function toDiscovery(added: readonly GroupVersion[]): Discovery {
  const versions = [...new Map(added.map((version) => [formatApiPath(version), version])).values()];
  const kinds = versions.filter(({ state }) => state === 'current').flatMap(listKinds);
  const unavailable = versions.filter(({ state }) => state !== 'current');
  return {
    kinds: [...Map.groupBy(kinds, formatKind).values()].flatMap((same) => same.slice(0, 1)),
    // A role also grants the resources of an unavailable version.
    sensitive: versions.flatMap(({ group, resources }) =>
      resources.filter(isSensitive).map(({ name }) => ({ group, plural: name })),
    ),
    unavailableGroups: [...new Set(unavailable.map(({ group }) => group || 'core'))],
  };
}

/** Verbs are ignored: an extension API server need not declare that `get` opens a console or a proxy. */
function isSensitive({ name, kind }: Resource): boolean {
  return name.includes('/') ? !HARMLESS_SUBRESOURCE.test(name) : [name, kind].some(namesSecrets);
}

function listKinds({ group, version, resources }: GroupVersion): ClusterKind[] {
  return resources
    .filter(({ verbs }) => verbs?.includes('list'))
    .map(({ name, kind, singularName, shortNames, namespaced }) => ({
      group,
      version,
      plural: name,
      aliases: [kind.toLowerCase(), singularName, ...(shortNames ?? [])].filter((alias) => SEGMENT.test(alias)),
      isNamespaced: namespaced,
    }))
    .filter(isReadable)
    .slice(0, MAX_KINDS_PER_VERSION);
}
