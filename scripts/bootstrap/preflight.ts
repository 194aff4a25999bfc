import { SANDBOX_ROLE } from '../generate/deploy/sandboxes.ts';
import type { OrgFolder } from './folder.ts';
import { OWNER_LABEL, ownerOf } from './inventory.ts';
import { list } from './kubectl.ts';
import { findSame, isWorkload, type Manifest, PART_OF, refOf } from './manifest.ts';
import type { Plan } from './plan.ts';
import { ENFORCE_LABEL } from './sandboxes.ts';

/** kubectl copies each applied object into an annotation, and annotations are limited to 256 KiB in total. */
export const MAX_OBJECT_KIB = 250;
const MAX_NAMED = 5;

/** @throws Error with every reason why the plan must not be applied */
export function preflight(plan: Plan, folder: OrgFolder): void {
  const problems = [
    ...checkNames(plan, folder),
    ...checkSharedNamespaces(plan, folder),
    ...checkSandboxNamespace(plan),
    ...checkStorage(plan),
    ...checkSizes(plan),
  ];
  if (problems.length > 0) throw new Error(['the cluster was not changed:', ...problems].join('\n- '));
}

function* checkNames({ apply, foreign }: Plan, folder: OrgFolder): Generator<string> {
  const other = foreign.find((object) => object.kind === 'StatefulSet' && object.metadata.labels?.[OWNER_LABEL]);
  if (other !== undefined) {
    yield `${refOf(other)} belongs to the installation ${other.metadata.labels?.[OWNER_LABEL]}, not ${ownerOf(folder)}. Check the context of kubectl`;
    return;
  }
  // Our CRDs outlive a Helm release. They are updated, and never removed.
  const taken = foreign.filter((object) => !object.metadata.name.endsWith('.mindmesh.dev') && findSame(apply, object));
  if (taken.length === 0) return;
  const fix = taken.every(({ metadata }) => metadata.namespace)
    ? 'Choose another --namespace'
    : 'Uninstall the other mindmesh installation (a cluster supports only one)';
  yield `These objects exist, but were not created by this script: ${summarize(taken)}. ${fix}, or let the script manage each object: kubectl label … ${OWNER_LABEL}=${ownerOf(folder)}`;
}

function* checkSharedNamespaces({ apply, foreign }: Plan, { version, layout }: OrgFolder): Generator<string> {
  const unrelated = foreign.filter(({ metadata }) => metadata.labels?.[PART_OF] !== 'mindmesh');
  const shared = unrelated.filter(({ kind }) => kind === 'Namespace').map(({ metadata }) => metadata.name);
  if (shared.length > 0 && version < 2) {
    yield `The NetworkPolicies in the org directory would affect other workloads in ${shared.join(', ')}. Run \`mindmesh org upgrade\` in the directory, or choose another --namespace`;
  }
  const read = unrelated.filter(
    (object) => shared.includes(object.metadata.namespace ?? '') && !findSame(apply, object),
  );
  if (read.length > 0) {
    yield `Nodes would read objects that do not belong to mindmesh: ${summarize(read)}. Choose another --namespace, or allow each object: kubectl label … ${PART_OF}=mindmesh`;
  }
  const { jobs } = layout.namespaces;
  if (!shared.includes(jobs)) return;
  const others = list(
    'pods,deployments,statefulsets,cronjobs',
    `--namespace=${jobs}`,
    '--selector=app.kubernetes.io/managed-by!=mindmesh',
  );
  if (others.length > 0) {
    yield `The quota and the NetworkPolicy of coding agents would also apply to ${summarize(others)}. Choose another --namespace jobs=NAME`;
  }
}

/** The script does not label a namespace of somebody else. */
function* checkSandboxNamespace({ apply, foreign }: Plan): Generator<string> {
  const { namespace } =
    apply.find(({ kind, metadata }) => kind === 'Role' && metadata.name === SANDBOX_ROLE)?.metadata ?? {};
  const existing = foreign.find(({ kind, metadata }) => kind === 'Namespace' && metadata.name === namespace);
  if (existing === undefined) return;
  if (existing.metadata.labels?.[ENFORCE_LABEL] !== 'restricted') {
    yield `Generals could start privileged Pods in the existing namespace ${namespace}. Run: kubectl label --overwrite namespace/${namespace} ${ENFORCE_LABEL}=restricted`;
  }
  const others = list('pods', `--namespace=${namespace}`, '--selector=app.kubernetes.io/name!=mindmesh-sandbox');
  if (others.length > 0)
    yield `Generals could run commands in ${summarize(others)}. Choose another sandbox.jobs.namespace`;
}

function* checkStorage({ create }: Plan): Generator<string> {
  const claims = create.filter(isWorkload).flatMap(({ spec }) => spec.volumeClaimTemplates ?? []);
  if (claims.length === 0) return;
  const classes = list('storageclasses').map(({ metadata }) => metadata);
  const names = classes.map(({ name }) => name);
  const hasDefault = classes.some(
    ({ annotations }) => annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true',
  );
  const fix =
    names.length > 0
      ? `Choose one with --storage-class: ${names.join(', ')}`
      : 'Install a provisioner, such as local-path-provisioner or Longhorn';
  for (const name of new Set(claims.map(({ spec }) => spec?.storageClassName))) {
    if (name === undefined ? hasDefault : names.includes(name)) continue;
    const missing = name === undefined ? 'default StorageClass' : `StorageClass ${name}`;
    yield `The cluster has no ${missing} for the nodes' volumes. ${fix}. Or pass --no-volumes, but then a node drain can erase all events`;
  }
}

function* checkSizes({ apply }: Plan): Generator<string> {
  for (const object of apply) {
    const kib = Math.ceil(Buffer.byteLength(JSON.stringify(object)) / 1024);
    if (kib > MAX_OBJECT_KIB)
      yield `${refOf(object)} has ${kib} KiB, more than the limit of ${MAX_OBJECT_KIB} KiB: make its files smaller`;
  }
}

function summarize(objects: readonly Manifest[]): string {
  const more = objects.length > MAX_NAMED ? ` and ${objects.length - MAX_NAMED} more` : '';
  return objects.slice(0, MAX_NAMED).map(refOf).join(', ') + more;
}
