import * as z from 'zod';
import type { ClusterKind } from '#roles/ports/node-tools.ts';

/**
 * Asks for all groups with their resources in one document, which Kubernetes 1.27 to 1.29 serve only as v2beta1.
 * https://kubernetes.io/docs/concepts/overview/kubernetes-api/#discovery-api
 */
export const AGGREGATED_ACCEPT = [
  ...['v2', 'v2beta1'].map((version) => `application/json;g=apidiscovery.k8s.io;v=${version};as=APIGroupDiscoveryList`),
  'application/json',
].join(',');

const NamesSchema = z.array(z.string()).nullish();

const ResourceSchema = z.object({
  /** `pods`, or `pods/log` for a subresource. */
  name: z.string(),
  kind: z.string(),
  singularName: z.string().default(''),
  shortNames: NamesSchema,
  namespaced: z.boolean(),
  verbs: NamesSchema,
});
export type Resource = z.infer<typeof ResourceSchema>;

const ResourcesSchema = z.object({ resources: z.array(ResourceSchema) });

const AggregatedResourcesSchema = z.array(
  z.object({
    resource: z.string(),
    /** Absent if only subresources are served. */
    responseKind: z.object({ kind: z.string() }).nullish(),
    scope: z.string(),
    singularResource: z.string().default(''),
    shortNames: NamesSchema,
    verbs: NamesSchema,
    subresources: z.array(z.object({ subresource: z.string() })).nullish(),
  }),
);

/** The plain document has `groups`, and the aggregated one `items`. */
const GroupsSchema = z.object({
  groups: z.array(z.object({ name: z.string(), versions: z.array(z.object({ version: z.string() })) })).nullish(),
  items: z
    .array(
      z.object({
        metadata: z.object({ name: z.string().default('') }),
        versions: z
          .array(z.object({ version: z.string(), freshness: z.string().optional(), resources: z.unknown().optional() }))
          .nullish(),
      }),
    )
    .nullish(),
});

export interface GroupVersion extends Pick<ClusterKind, 'group' | 'version'> {
  /** `unread`: its resources require another request. `unavailable`: they may be outdated or missing. */
  readonly state: 'current' | 'unread' | 'unavailable';
  readonly resources: readonly Resource[];
}

/** Parses the response to `/apis` in either format. The API server lists the versions of a group by preference. */
export function parseGroups(document: unknown): GroupVersion[] {
  const { groups, items } = GroupsSchema.parse(document);
  if (groups)
    return groups.flatMap(({ name, versions }) =>
      versions.map(({ version }) => ({ group: name, version, state: 'unread', resources: [] })),
    );
  return (items ?? []).flatMap(({ metadata, versions }) =>
    (versions ?? []).map(({ version, freshness, resources: given }) => {
      const resources = parseAggregatedResources(given ?? []);
      const state = resources === undefined || freshness === 'Stale' ? 'unavailable' : 'current';
      return { group: metadata.name, version, state, resources: resources ?? [] };
    }),
  );
}

/** Parses the response to the path of one version. Returns undefined if it is invalid. */
export function parseResources(document: unknown): Resource[] | undefined {
  return ResourcesSchema.safeParse(document).data?.resources;
}

/** Returns undefined if they are invalid, so that one extension API server cannot hide the other groups. */
function parseAggregatedResources(given: unknown): Resource[] | undefined {
  return AggregatedResourcesSchema.safeParse(given).data?.flatMap((each) => {
    const { resource: name, responseKind, scope, singularResource: singularName, shortNames, verbs } = each;
    const shared = { kind: responseKind?.kind ?? '', singularName, namespaced: scope === 'Namespaced' };
    const subresources = (each.subresources ?? []).map(({ subresource }) => `${name}/${subresource}`);
    return [{ ...shared, name, shortNames, verbs }, ...subresources.map((path) => ({ ...shared, name: path }))];
  });
}
