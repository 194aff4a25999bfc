import { readObject, readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { type Address, listAddresses } from '../addresses.ts';
import { defineSelectorLookup } from '../lookups.ts';
import { formatSome } from '../render.ts';
import { selectObjects } from '../selectors.ts';
import { readName } from '../summaries/summary.ts';
import { formatSubject, removeHash, type Subject, toSubject } from './draft.ts';
import { type Inventory, readNamespace } from './inventory.ts';

/** What people deploy, with its Pods. A Pod without an owner is a workload of its own. */
export interface Workload extends Subject {
  /** Absent for a kind that is not read, such as the resource of an operator. */
  readonly object?: JsonObject;
  /** The Job itself, or the latest of a CronJob. */
  readonly job?: JsonObject;
  /** The newest first. Of a CronJob, only those of `job`. */
  readonly pods: readonly JsonObject[];
  readonly template: JsonObject;
  /** The Services that select its Pods, or would if it had any. */
  readonly services: readonly JsonObject[];
  readonly addresses: readonly Address[];
}

const KINDS = [
  ['Deployment', 'deployments'],
  ['StatefulSet', 'statefulsets'],
  ['DaemonSet', 'daemonsets'],
  ['CronJob', 'cronjobs'],
] as const;

const lookUpServices = defineSelectorLookup((service: JsonObject) => readObject(service, 'spec.selector'));

interface Group {
  readonly subject: Subject;
  readonly object?: JsonObject;
  job?: JsonObject;
}

export function listWorkloads(inventory: Inventory): Workload[] {
  const groups = new Map<string, Group>();
  const add = (subject: Subject, object?: JsonObject) =>
    groups.getOrInsertComputed(formatSubject(subject), (): Group => ({ subject, object }));
  for (const [kind, resource] of KINDS)
    for (const object of inventory.list(resource)) add(toSubject(kind, object), object);
  const jobs = new Set<string>();
  for (const job of sortNewestFirst(inventory.list('jobs'))) {
    const [subject, owner] = [toSubject('Job', job), findOwner(job)];
    jobs.add(formatSubject(subject));
    add(owner?.kind === 'CronJob' ? owner : subject, job).job ??= job;
  }
  const pods = new Map<string, JsonObject[]>();
  for (const pod of sortNewestFirst(inventory.list('pods'))) {
    const owner = findOwner(pod) ?? toSubject('Pod', pod);
    pods.getOrInsertComputed(formatSubject(owner), () => []).push(pod);
    if (!jobs.has(formatSubject(owner))) add(owner);
  }
  const known = inventory.list('services').filter((each) => inventory.isComplete('services', readNamespace(each)));
  return [...groups.values()].map((group) => {
    const owner = group.job ? toSubject('Job', group.job) : group.subject;
    return toWorkload(group, pods.get(formatSubject(owner)) ?? [], inventory, known);
  });
}

function toWorkload(
  { subject, object, job }: Group,
  pods: readonly JsonObject[],
  inventory: Inventory,
  known: readonly JsonObject[],
): Workload {
  const { namespace } = subject;
  const path = subject.kind === 'CronJob' && !job ? 'spec.jobTemplate.spec.template' : 'spec.template';
  const template = object ? readObject(job ?? object, path) : (pods[0] ?? {});
  const services = lookUpServices(inventory.list('services', namespace), template);
  return {
    ...subject,
    object,
    job,
    pods,
    template,
    services: services.filter(
      (service) => selectByService(service, [template]).length > 0 || selectByHand(service, pods, inventory).length > 0,
    ),
    addresses: inventory.isComplete('services', namespace)
      ? listAddresses(readObject(template, 'spec'), namespace, known, inventory.list('configmaps', namespace))
      : [],
  };
}

/** A Service without a selector selects nothing, and Kubernetes ignores the selector of an external name. */
export function selectByService(service: JsonObject, pods: readonly JsonObject[]): JsonObject[] {
  const matchLabels = readObject(service, 'spec.selector');
  const isExternal = readText(service, 'spec.type') === 'ExternalName';
  return isExternal || Object.keys(matchLabels).length === 0 ? [] : selectObjects(pods, { matchLabels });
}

/** Returns the addresses that somebody wrote for a Service without a selector. */
export function listEndpoints(service: JsonObject, inventory: Inventory): { slice: JsonObject; addresses: string[] }[] {
  const isOwn = (slice: JsonObject) =>
    readObject(slice, 'metadata.labels')['kubernetes.io/service-name'] === readName(service);
  const slices = inventory.list('endpointslices', readNamespace(service)).filter(isOwn);
  return slices.map((slice) => ({
    slice,
    addresses: readObjects(slice, 'endpoints').flatMap((each) => readTexts(each, 'addresses')),
  }));
}

export function selectByHand(service: JsonObject, pods: readonly JsonObject[], inventory: Inventory): JsonObject[] {
  const addresses = isManual(service) ? listEndpoints(service, inventory).flatMap((each) => each.addresses) : [];
  return addresses.length === 0
    ? []
    : pods.filter((pod) => !readText(pod, 'spec.hostNetwork') && addresses.includes(readText(pod, 'status.podIP')));
}

export function isManual(service: JsonObject): boolean {
  return (
    readText(service, 'spec.type') !== 'ExternalName' && Object.keys(readObject(service, 'spec.selector')).length === 0
  );
}

/** A ReplicaSet is named after its owner and the hash of its Pods, so the many old ones need not be listed. */
function findOwner(object: JsonObject): Subject | undefined {
  const [owner] = readObjects(object, 'metadata.ownerReferences');
  if (owner === undefined || owner.kind === 'Node') return undefined;
  const subject = { ...toSubject(readText(owner, 'kind'), object), name: readText(owner, 'name') };
  const labels = readObject(object, 'metadata.labels');
  const kind = 'pod-template-hash' in labels ? 'Deployment' : 'rollouts-pod-template-hash' in labels && 'Rollout';
  return subject.kind === 'ReplicaSet' && kind ? { ...subject, kind, name: removeHash(subject.name) } : subject;
}

function sortNewestFirst(objects: readonly JsonObject[]): JsonObject[] {
  return objects.toSorted((a, b) => readCreation(b) - readCreation(a));
}

/** Returns the workloads that names of workloads, of their Services or of their Pods stand for, also of deleted Pods. */
export function findNamed(workloads: readonly Workload[], names: readonly string[]): Workload[] {
  return names.flatMap((name) => {
    const exact = workloads.filter((each) =>
      [each.name, ...[...each.pods, ...each.services].map(readName)].includes(name),
    );
    if (exact.length > 0) return exact;
    const prefixed = workloads.filter((each) => name.startsWith(`${each.name}-`));
    return prefixed.sort((a, b) => b.name.length - a.name.length).slice(0, 1);
  });
}

/** Leaves out the labels that only tell Pods apart. */
export function formatLabels(pod: JsonObject): string {
  const labels = Object.entries(readObject(pod, 'metadata.labels')).filter(
    ([key]) => !/-hash$|pod-(?:name|index)$/.test(key),
  );
  return formatSome(labels.map(([key, value]) => `${key}=${value}`));
}

/** An unknown time is long ago. */
export function readCreation(object: JsonObject | undefined): number {
  return Date.parse(readText(object, 'metadata.creationTimestamp')) || 0;
}
