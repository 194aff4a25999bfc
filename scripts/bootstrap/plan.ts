import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { OrgFolder } from './folder.ts';
import { OWNER_LABEL, ownerOf, readLog } from './inventory.ts';
import { getLive, kustomize, list } from './kubectl.ts';
import { coreObject, findSame, isWorkload, listInputs, type Manifest } from './manifest.ts';

/** How a cluster differs from a folder. */
export interface Plan {
  /** Without namespaces that existed before. */
  readonly apply: readonly Manifest[];
  /** Those of `apply` that are missing. */
  readonly create: readonly Manifest[];
  /** Made by this folder without the label of its owner. */
  readonly adopt: readonly Manifest[];
  /** Ours, but no longer in the folder. */
  readonly prune: readonly Manifest[];
  /** What undo.sh may remove afterwards. */
  readonly owned: readonly Manifest[];
  /** Objects of others that have the name of one of ours, or that our Pods would read. */
  readonly foreign: readonly Manifest[];
  /** What Pods will find afterwards. */
  readonly inputs: readonly Manifest[];
}

const PRUNED_KINDS = 'deployments,statefulsets,services,hpa,pdb,ingresses,networkpolicies,configmaps,secrets';

export function makePlan(wanted: readonly Manifest[], folder: OrgFolder): Plan {
  const inputs = wanted.filter(isWorkload).flatMap(listInputs);
  const live = getLive([...wanted, ...inputs.map(({ source }) => source)]);
  const adopt = findUnlabelled(wanted, live, folder);
  const isOurs = (object: Manifest): boolean =>
    object.metadata.labels?.[OWNER_LABEL] === ownerOf(folder) || findSame(adopt, object) !== undefined;
  const foreign = live.filter((object) => !isOurs(object));
  // Only in our namespaces: tools that mirror Secrets copy their labels.
  const labelled = Object.values(folder.layout.namespaces).flatMap((namespace) =>
    list(PRUNED_KINDS, `--namespace=${namespace}`, `--selector=${OWNER_LABEL}=${ownerOf(folder)}`),
  );
  // So does cert-manager, from an Ingress to what it makes for it: that has never been applied.
  const prune = [...labelled.filter(lastAppliedOf), ...adopt].filter((object) => !findSame(wanted, object));
  return {
    apply: wanted.filter((object) => object.kind !== 'Namespace' || !findSame(foreign, object)),
    create: wanted.filter((object) => !findSame(live, object)),
    adopt,
    prune,
    owned: [...wanted.filter((object) => !findSame(foreign, object)), ...prune],
    foreign,
    inputs: [...wanted.map((object) => withManualFields(object, findSame(live, object))), ...foreign],
  };
}

function lastAppliedOf({ metadata }: Manifest): Manifest | undefined {
  const json = metadata.annotations?.['kubectl.kubernetes.io/last-applied-configuration'];
  return json ? JSON.parse(json) : undefined;
}

/** `apply` keeps the fields that somebody added by hand. */
function withManualFields(wanted: Manifest, live: Manifest | undefined): Manifest {
  if (live?.data === undefined) return wanted;
  const applied = lastAppliedOf(live)?.data ?? {};
  const manual = Object.entries(live.data).filter(([field]) => !(field in applied));
  return { ...wanted, data: { ...Object.fromEntries(manual), ...wanted.data } };
}

/**
 * Finds an install of this org whose objects lack the label: made by hand, or by a release that set none. Never
 * namespaces, because nothing tells whether they existed before.
 */
function findUnlabelled(wanted: readonly Manifest[], live: readonly Manifest[], folder: OrgFolder): Manifest[] {
  const anchor = findSame(live, coreObject('ConfigMap', folder.layout.namespaces.ops, 'mindmesh-org'));
  if (anchor === undefined) return [];
  const log = readLog(folder);
  const isSameOrg = anchor.data?.keys?.includes(folder.key) || (log !== '' && anchor.data?.name === folder.org);
  if (!isSameOrg)
    throw new Error(`${anchor.data?.name} runs in this cluster with another root key: name its folder with --folder`);
  if (anchor.metadata.labels?.[OWNER_LABEL] !== undefined) return [];
  const isOurSecret = (secret: Manifest): boolean => {
    const { name, namespace } = secret.metadata;
    if (/^(mindmesh|tailnet-state)/.test(name) || log.includes(`create secret ${name} --namespace ${namespace} `))
      return true;
    return isDeepStrictEqual(decode(secret), decode(findSame(wanted, secret)));
  };
  // What the folder may no longer want: workloads of another profile or kind, and a border without a tailnet.
  const { border } = folder.layout.namespaces;
  const former = [
    ...kustomize(join(folder.path, 'kubernetes/base')),
    ...['mindmesh', 'github', 'llm-secrets'].map((name) => coreObject('Secret', border, name)),
    ...['mindmesh-org', 'mindmesh-partners'].map((name) => coreObject('ConfigMap', border, name)),
  ];
  const found = getLive([...wanted, ...former])
    .filter(({ kind, metadata }) => kind !== 'Namespace' && metadata.labels?.[OWNER_LABEL] === undefined)
    .filter(
      (object) => object.metadata.uid !== anchor.metadata.uid && (object.kind !== 'Secret' || isOurSecret(object)),
    );
  // Last, so that an interrupted call is repeated.
  return [...found, anchor];
}

function decode(secret: Manifest | undefined): Map<string, string> {
  return new Map(Object.entries(secret?.data ?? {}).map(([field, value]) => [field, atob(value).trim()]));
}
