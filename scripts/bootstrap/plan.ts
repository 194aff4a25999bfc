import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { SANDBOX_ROLE } from '../generate/deploy/sandboxes.ts';
import type { OrgFolder } from './folder.ts';
import { OWNER_LABEL, ownerOf, readLog } from './inventory.ts';
import { getLive, kustomize, list } from './kubectl.ts';
import { coreObject, findSame, isWorkload, listInputs, type Manifest } from './manifest.ts';

/** The changes that bring a cluster to the state of an org directory. */
export interface Plan {
  /** Excludes namespaces that existed before. */
  readonly apply: readonly Manifest[];
  /** The objects of `apply` that do not exist yet. */
  readonly create: readonly Manifest[];
  /** Installed from this directory, but without the owner label. */
  readonly adopt: readonly Manifest[];
  /** Owned by this org, but no longer in the directory. */
  readonly prune: readonly Manifest[];
  /** What undo.sh may remove afterwards. */
  readonly owned: readonly Manifest[];
  /** Objects with another owner that have the name of one of ours, or that our Pods would read. */
  readonly foreign: readonly Manifest[];
  /** The Secrets and ConfigMaps as the Pods will see them afterwards. */
  readonly inputs: readonly Manifest[];
}

const PRUNED_KINDS = 'deployments,statefulsets,services,hpa,pdb,ingresses,networkpolicies,configmaps,secrets';

export function makePlan(wanted: readonly Manifest[], folder: OrgFolder): Plan {
  const inputs = wanted.filter(isWorkload).flatMap(listInputs);
  const live = getLive([...wanted, ...inputs.map(({ source }) => source)]);
  const adopt = folder.layout.joined ? [] : findUnlabelled(wanted, live, folder);
  const isOurs = (object: Manifest): boolean =>
    object.metadata.labels?.[OWNER_LABEL] === ownerOf(folder) || findSame(adopt, object) !== undefined;
  const foreign = live.filter((object) => !isOurs(object));
  // Only in our namespaces: tools that mirror Secrets copy their labels.
  const labelled = Object.values(folder.layout.namespaces).flatMap((namespace) =>
    list(PRUNED_KINDS, `--namespace=${namespace}`, `--selector=${OWNER_LABEL}=${ownerOf(folder)}`),
  );
  // The permission ends with `sandbox.jobs.enabled`. The empty namespace stays until undo.sh.
  const selectors = [`--selector=${OWNER_LABEL}=${ownerOf(folder)}`, `--field-selector=metadata.name=${SANDBOX_ROLE}`];
  labelled.push(...list('rolebindings', '--all-namespaces', ...selectors));
  // cert-manager also copies labels, from an Ingress to its Secret. Such objects were never applied, so they are kept.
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
 * Finds objects of this org that have no owner label, because they were applied by hand. Never returns namespaces,
 * because they may have existed before.
 */
function findUnlabelled(wanted: readonly Manifest[], live: readonly Manifest[], folder: OrgFolder): Manifest[] {
  const anchor = findSame(live, coreObject('ConfigMap', folder.layout.namespaces.ops, 'mindmesh-org'));
  if (anchor === undefined) return [];
  const log = readLog(folder);
  const isSameOrg = anchor.data?.keys?.includes(folder.key) || (log !== '' && anchor.data?.name === folder.org);
  if (!isSameOrg)
    throw new Error(
      `the org ${anchor.data?.name} already runs in this cluster with a different root key: pass its directory with --folder`,
    );
  if (anchor.metadata.labels?.[OWNER_LABEL] !== undefined) return [];
  const isOurSecret = (secret: Manifest): boolean => {
    const { name, namespace } = secret.metadata;
    if (/^(mindmesh|tailnet-state)/.test(name) || log.includes(`create secret ${name} --namespace ${namespace} `))
      return true;
    return isDeepStrictEqual(decode(secret), decode(findSame(wanted, secret)));
  };
  // Objects that may be obsolete now: workloads of another profile or kind, and a border without a tailnet.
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
  // The anchor comes last, so that an interrupted adoption is repeated.
  return [...found, anchor];
}

function decode(secret: Manifest | undefined): Map<string, string> {
  return new Map(Object.entries(secret?.data ?? {}).map(([field, value]) => [field, atob(value).trim()]));
}
