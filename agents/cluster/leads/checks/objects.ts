import { readNumber, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { joinParts } from '../../../context/tools/node-tool.ts';
import { readTime } from '../../events.ts';
import { formatWrite } from '../../managers.ts';
import { formatSome } from '../../render.ts';
import { formatCondition, formatPods } from '../../summaries/summary.ts';
import { type Draft, formatSubject, type Subject, toSubject } from '../draft.ts';
import { formatAge } from '../format-age.ts';
import { KINDS, type Resource } from '../inventory.ts';
import { findCondition, formatFinalizers, getAge, SLOW_DELETION_MS, STUCK_DELETION_MS } from '../pod-faults.ts';
import { quote } from '../quote.ts';
import { readWrites, type UnknownKindObject } from '../reading/reduce.ts';
import { refersTo } from '../references.ts';
import type { Scene } from '../scene.ts';

const RECENT_WARNING_MS = 15 * MINUTE_MS;
/** After each rollout, an autoscaler lacks the metrics of the new Pods for a while. */
const SCALING_MS = 5 * MINUTE_MS;
/** The leads of workloads cover these. */
const OF_WORKLOADS: readonly Resource[] = ['pods', 'events'];

/** Checks what holds for an object of any kind: its status, its deletion and its warnings. */
export function checkObjects(scene: Scene): Draft[] {
  const { inventory } = scene;
  const known = (Object.keys(KINDS) as Resource[])
    .filter((resource) => !OF_WORKLOADS.includes(resource))
    .flatMap((resource) =>
      inventory.list(resource).map((object) => ({ subject: toSubject(KINDS[resource], object), object, resource })),
    );
  const others = [...inventory.others.values()].map((object) => ({
    subject: toSubject(object.kind, object),
    object,
    resource: undefined,
  }));
  const failing = others.filter(({ object }) => object.failure !== undefined);
  const byName = Map.groupBy(
    failing.flatMap((each) => each.object.references.map((reference) => ({ ...each, reference }))),
    ({ reference }) => reference.name,
  );
  const listDependents = (subject: Subject, object: UnknownKindObject) => [
    ...(byName.get(subject.name) ?? [])
      .filter((each) => refersTo(each.reference, each.subject.namespace, subject))
      .map((each) => each.subject),
    ...readObjects(object, 'metadata.ownerReferences').map(({ kind, name }) => ({
      ...subject,
      kind: String(kind),
      name: String(name),
    })),
  ];
  return [
    ...failing.map(({ subject, object }) => describeFailure(subject, object, listDependents(subject, object), scene)),
    ...inventory.list('horizontalpodautoscalers').flatMap((each) => checkAutoscaler(each, scene)),
    ...[...known, ...others].flatMap(
      ({ subject, object, resource }) =>
        checkDeletion(subject, object, scene) ??
        checkWarnings(subject, object, scene) ??
        checkNamed(subject, object, resource, scene) ??
        [],
    ),
  ];
}

function describeFailure(
  subject: Subject,
  other: UnknownKindObject,
  dependents: readonly Subject[],
  scene: Scene,
): Draft {
  const { inventory, workloads } = scene;
  const { failure, references } = other;
  // What it should have created has its name, or one that it refers to.
  const names = [
    subject.name,
    ...references.filter(({ kind }) => ['', 'Secret', 'ConfigMap'].includes(kind)).map(({ name }) => name),
  ];
  const waiting = workloads.filter(
    ({ namespace, fault }) =>
      namespace === subject.namespace && fault && names.some((name) => fault.text.includes(`"${name}" not found`)),
  );
  const shown = references.filter(({ isWithheld }) => !isWithheld).map((each) => formatSubject(each).trim());
  return {
    subject,
    isStrong: failure?.isProven === true || listRecentWarnings(subject, scene).length > 0 || waiting.length > 0,
    layer: waiting.length > 0 ? 'storage' : 'status',
    state: `reports ${failure?.text}`,
    evidence: [
      ...waiting.slice(0, 2).map((each) => `${formatSubject(each)} ${each.state}: ${each.fault?.text}`),
      ...inventory.formatWarnings([subject]),
      failure?.since !== undefined && `it has failed for ${formatAge(inventory.now - failure.since)}`,
      shown.length > 0 && `it refers to ${formatSome([...new Set(shown)])}`,
    ],
    affects: [...waiting, ...dependents],
    covers: waiting,
  };
}

function checkAutoscaler(scaler: JsonObject, scene: Scene): Draft | [] {
  const { inventory } = scene;
  const subject = toSubject('HorizontalPodAutoscaler', scaler);
  const { text, isUnhealthy } = inventory.summarize('horizontalpodautoscalers', scaler);
  if (!isUnhealthy) return [];
  const broken = findCondition(scaler, 'AbleToScale', 'False') ?? findCondition(scaler, 'ScalingActive', 'False');
  const isLasting = broken !== undefined && getAge(broken, 'lastTransitionTime', inventory.now) > SCALING_MS;
  const isStrong = isLasting || scene.isAskedAbout(subject);
  return {
    subject,
    isStrong,
    layer: 'status',
    state: `has a problem: ${text}`,
    evidence: inventory.formatWarnings([subject]),
  };
}

function checkDeletion(subject: Subject, object: JsonObject, { inventory }: Scene): Draft | undefined {
  const age = getAge(object, 'metadata.deletionTimestamp', inventory.now);
  if (readText(object, 'metadata.deletionTimestamp') === '' || age < SLOW_DELETION_MS) return undefined;
  const mounts = (pod: JsonObject) =>
    readObjects(pod, 'spec.volumes').some((each) => readText(each, 'persistentVolumeClaim.claimName') === subject.name);
  const users =
    subject.kind === KINDS.persistentvolumeclaims ? inventory.list('pods', subject.namespace).filter(mounts) : [];
  const remaining =
    subject.kind === KINDS.namespaces
      ? readObjects(object, 'status.conditions').filter(({ status }) => status === 'True')
      : [];
  return {
    subject,
    // Deleting what stands behind an object, such as a database of a cloud, takes longer than ending a Pod.
    isStrong: age > 6 * STUCK_DELETION_MS,
    layer: 'status',
    state: joinParts([`has been terminating for ${formatAge(age)}`, formatFinalizers(object)], ', and '),
    evidence: [
      users.length > 0 && `it is mounted by ${formatPods(users)}`,
      ...remaining.map(formatCondition),
      ...inventory.formatWarnings([subject]),
    ],
  };
}

/** Controllers of kinds without conditions report a failure only by a warning that repeats. */
function checkWarnings(subject: Subject, object: JsonObject, scene: Scene): Draft | undefined {
  // The lead of a workload says whether its Pods are still refused.
  const warning = listRecentWarnings(subject, scene).find(({ reason }) => reason !== 'FailedCreate');
  const count = readNumber(warning, 'series.count') || readNumber(warning, 'count');
  if (warning === undefined || count < 2 || ('failure' in object && object.failure)) return undefined;
  const state = `has the warning ${warning.reason}: ${quote(readText(warning, 'message'))}`;
  return { subject, isStrong: false, layer: 'noise', state, evidence: scene.inventory.formatWarnings([subject]) };
}

/** Who asks about an object hears of it, even if it is fine. */
function checkNamed(
  subject: Subject,
  object: JsonObject,
  resource: Resource | undefined,
  scene: Scene,
): Draft | undefined {
  const isWorkload =
    scene.isNamed(subject) && scene.workloads.some((each) => formatSubject(each) === formatSubject(subject));
  if (!scene.isAskedAbout(subject) || isWorkload || resource === 'nodes' || object.failure) return undefined;
  const evidence = [
    resource ? scene.inventory.summarize(resource, object).text : readText(object, 'summary'),
    ...readWrites(object)
      .slice(0, 2)
      .map((each) => `written by ${formatWrite(each)}`),
  ];
  return {
    subject,
    isStrong: false,
    layer: 'unused',
    state: 'has no failure, or none that has lasted long enough to count',
    evidence,
  };
}

function listRecentWarnings(subject: Subject, { inventory }: Scene): JsonObject[] {
  return inventory
    .listWarnings([subject])
    .filter((event) => inventory.now - Date.parse(readTime(event)) < RECENT_WARNING_MS);
}
