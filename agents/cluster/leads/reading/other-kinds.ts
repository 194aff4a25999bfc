import { type ClusterKind, COMMON_KINDS, formatKind, type ValueRule } from '#roles/ports/node-tools.ts';
import { CACHE_MS, isBuiltInGroup } from '../../kinds.ts';
import { summarizeUnknownKind } from '../../summaries/unknown-kind.ts';
import { formatSubject } from '../draft.ts';
import { KINDS, type Resource, readNamespace } from '../inventory.ts';
import { getOtherReducer, type UnknownKindObject } from './reduce.ts';
import { readEach, type Survey } from './survey.ts';

/** Built-in kinds without a check of their own, whose status can report a failure. */
const JUDGED: Readonly<Record<string, string>> = {
  'apiservices.apiregistration.k8s.io': 'APIService',
  'volumeattachments.storage.k8s.io': 'VolumeAttachment',
};
/** Their objects are measurements, which have no status. */
const METRICS_GROUP = /(?:^|\.)metrics\.k8s\.io$/;
/** An aggregated API that hangs must leave time for the others. */
const KIND_MS = 5_000;
const MAX_FOLLOWED = 10;

export interface Scope {
  /** Empty for the whole cluster. */
  readonly namespaces: readonly string[];
  readonly names: readonly string[];
  readonly kind?: ClusterKind;
  readonly alertedNamespaces?: readonly string[];
  readonly showValues: readonly ValueRule[];
}

/** Reads every custom kind of the scope, the named objects of any kind, and what failing objects refer to. */
export async function readOtherKinds(scope: Scope, survey: Survey): Promise<void> {
  const { cluster, gaps, signal } = survey;
  const attempt = { subject: 'custom kinds', deadline: signal, isOptional: true };
  const { kinds = [], unavailableGroups = [] } = (await gaps.read(attempt, cluster.discover(CACHE_MS, signal))) ?? {};
  for (const group of unavailableGroups.filter(isCustom)) gaps.add(`the kinds of ${group}`, 'their API is unavailable');
  const { granted = [], others = [] } = Object.groupBy(
    kinds.filter((kind) => isCustom(kind.group) || formatKind(kind) in JUDGED),
    (kind) => (!isCustom(kind.group) || cluster.isGranted(kind) ? 'granted' : 'others'),
  );
  for (const { group } of others) gaps.add(group, 'not in tools.kubernetes.apiGroups', false);
  const listed = granted.filter(({ isNamespaced }) => isNamespaced || scope.namespaces.length === 0);
  const [named] = await Promise.all([getNamed(scope, survey), listKinds(listed, scope, survey)]);
  // A list knows less of these.
  if (scope.kind) for (const other of named) survey.inventory.addOthers(scope.kind, [other]);
  await followReferences(granted, scope, survey);
}

function isCustom(group: string): boolean {
  return !isBuiltInGroup(group) && !METRICS_GROUP.test(group);
}

async function listKinds(kinds: readonly ClusterKind[], { namespaces }: Scope, survey: Survey): Promise<void> {
  const { cluster, inventory, gaps, signal } = survey;
  const keep = getOtherReducer(inventory.now);
  const hanging = new Set<string>();
  const reads = kinds.flatMap((kind) =>
    (namespaces.length > 0 ? namespaces : [undefined]).map((namespace) => ({ kind, namespace })),
  );
  const late = await readEach(reads, signal, async ({ kind, namespace }) => {
    const [subject, deadline] = [formatKind(kind), cluster.withDeadline(signal, KIND_MS)];
    if (hanging.has(kind.group)) return gaps.addLate(subject);
    const query = { resource: kind, namespace, keep };
    const list = await gaps.read({ subject, deadline, isOptional: true }, cluster.list(query, deadline));
    if (list === undefined) return deadline.aborted && hanging.add(kind.group);
    if (list.cut) gaps.add(subject, `only some were read: ${list.problem}`);
    // The items of a built-in list do not repeat their kind.
    const items = (list.items as readonly UnknownKindObject[]).map((each) => ({
      ...each,
      kind: JUDGED[subject] ?? each.kind,
    }));
    return inventory.addOthers(kind, items);
  });
  for (const { kind } of late) gaps.addLate(formatKind(kind));
}

/** A list may be forbidden or cut, or not be read at all for this kind. */
async function getNamed({ namespaces, names, kind }: Scope, survey: Survey): Promise<UnknownKindObject[]> {
  const known = (Object.keys(KINDS) as Resource[]).map((resource) => formatKind(COMMON_KINDS[resource]));
  if (kind === undefined || known.includes(formatKind(kind))) return [];
  const found = await Promise.all(names.map((name) => getOther(kind, namespaces[0], name, survey)));
  return found.filter((each) => each !== undefined);
}

/** A failing object may depend on one of the whole cluster or of another namespace, and that on a further one. */
async function followReferences(kinds: readonly ClusterKind[], { namespaces }: Scope, survey: Survey): Promise<void> {
  const seen = new Set<string>();
  // The loop also visits what it adds.
  for (const other of namespaces.length > 0 ? survey.inventory.others.values() : [])
    for (const { name, ...reference } of other.failure
      ? other.references.filter(({ isWithheld }) => !isWithheld)
      : []) {
      const kind = kinds.find(({ aliases }) => aliases[0] === reference.kind.toLowerCase());
      const namespace = kind?.isNamespaced ? reference.namespace || readNamespace(other) : '';
      const key = formatSubject({ ...reference, namespace, name });
      if (kind === undefined || namespaces.includes(namespace) || seen.has(key) || seen.size >= MAX_FOLLOWED) continue;
      seen.add(key);
      const found = await getOther(kind, namespace, name, survey);
      if (found) survey.inventory.addOthers(kind, [found]);
    }
}

async function getOther(
  kind: ClusterKind,
  namespace: string | undefined,
  name: string,
  survey: Survey,
): Promise<UnknownKindObject | undefined> {
  const { cluster, inventory, gaps, signal } = survey;
  const attempt = { subject: `${formatKind(kind)} ${name}`, deadline: signal, isOptional: true };
  const object = await gaps.read(attempt, cluster.get({ resource: kind, namespace, name }, signal));
  gaps.need(attempt.subject);
  return object && { ...getOtherReducer(inventory.now)(object), summary: summarizeUnknownKind(object).text };
}
