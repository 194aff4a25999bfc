import { readNumber, readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { formatSome } from '../../render.ts';
import { selectObjects } from '../../selectors.ts';
import { listProblems, readName } from '../../summaries/summary.ts';
import { isPodReady } from '../../summaries/workloads.ts';
import { formatTotalUsage } from '../../usage.ts';
import { type Draft, formatSubject, formatWorkloads, toSubject } from '../draft.ts';
import { findCondition } from '../pod-faults.ts';
import type { ExaminedWorkload, Scene } from '../scene.ts';

const MAX_VOLUMES = 4;

/** Checks what workloads stand on. */
export function checkPlatform(scene: Scene): Draft[] {
  return [
    ...checkNodes(scene),
    ...checkScheduler(scene),
    ...checkClaims(scene),
    ...checkQuotas(scene),
    ...checkBudgets(scene),
  ];
}

function checkNodes({ inventory, workloads, names, isWholeCluster }: Scene): Draft[] {
  return inventory.list('nodes').flatMap((node): Draft | [] => {
    const subject = toSubject('Node', node);
    const [problems, isNamed] = [listProblems(node), names.includes(subject.name)];
    if (problems.length === 0 && !isNamed && !(isWholeCluster && isCordoned(node))) return [];
    const isOnNode = (pod: JsonObject) => readText(pod, 'spec.nodeName') === subject.name;
    const affects = workloads.filter(({ pods }) => pods.some(isOnNode));
    const suffering = affects.filter(({ failing }) => failing.some(isOnNode));
    const isReady = findCondition(node, 'Ready', 'True') !== undefined;
    // An unreachable node has the same message in all its conditions.
    const main = problems.find((problem) => problem.startsWith('Ready=')) ?? problems.join(', ');
    return {
      subject,
      isStrong: problems.length > 0 && (isNamed || isWholeCluster || (isReady ? suffering : affects).length > 0),
      layer: problems.length > 0 ? 'node' : isNamed ? 'recent' : 'unused',
      state:
        problems.length === 0
          ? `is ready${isCordoned(node) ? ', but cordoned' : ''}`
          : `${isReady ? 'has a problem' : 'is not ready'}: ${main}`,
      evidence: [
        suffering.length > 0 && `Pods on it fail, of ${formatWorkloads(suffering)}`,
        ...inventory.formatWarnings([subject]),
        affects.length > suffering.length && `it runs ${formatWorkloads(affects)}`,
        formatTotalUsage(node, inventory.nodeUsage),
        isReady && `Node ${subject.name} ${inventory.summarize('nodes', node).text}`,
      ],
      affects: problems.length > 0 ? affects : [],
      covers: isReady ? [] : suffering.filter(({ failing }) => failing.every(isOnNode)),
    };
  });
}

/** A scheduler marks each Pod that it cannot place, so a waiting Pod without a mark was never processed. */
function checkScheduler({ inventory, workloads }: Scene): Draft[] {
  const ignored = workloads.filter(({ fault }) => fault?.stage === 'ignored');
  const readScheduler = ({ failing }: ExaminedWorkload) =>
    readText(failing[0], 'spec.schedulerName') || 'default-scheduler';
  return [...Map.groupBy(ignored, readScheduler)].map(([name, covers]) => ({
    subject: { kind: 'Scheduler', namespace: '', name },
    isStrong: true,
    layer: 'node',
    state: `has not processed Pods of ${formatWorkloads(covers)}`,
    evidence: covers
      .slice(0, 2)
      .flatMap(({ failing }) => failing.slice(0, 1))
      .map(
        (pod) =>
          `Pod ${readName(pod)} (created ${readText(pod, 'metadata.creationTimestamp')}) ${inventory.summarize('pods', pod).text}`,
      ),
    affects: covers,
    covers,
    command: ['-n', 'kube-system', 'get', 'pods,leases'],
  }));
}

function checkClaims({ inventory, workloads, names }: Scene): Draft[] {
  return inventory.list('persistentvolumeclaims').flatMap((claim): Draft | [] => {
    const { text, isUnhealthy } = inventory.summarize('persistentvolumeclaims', claim);
    if (!isUnhealthy) return [];
    const subject = toSubject('PersistentVolumeClaim', claim);
    const mounts = (pod: JsonObject) =>
      readObjects(pod, 'spec.volumes').some(
        (each) => readText(each, 'persistentVolumeClaim.claimName') === subject.name,
      );
    // A claim may also wait for its Pod, which is then unscheduled for another reason.
    const blocked = workloads.filter(
      ({ namespace, failing, fault }) =>
        namespace === subject.namespace && failing.some(mounts) && /volume|claim/i.test(fault?.text ?? ''),
    );
    const warnings = inventory.formatWarnings([subject]);
    const isOpen = (volume: JsonObject) => Number(readText(volume, 'status.phase') !== 'Bound');
    const volumes = inventory.list('persistentvolumes').toSorted((a, b) => isOpen(b) - isOpen(a));
    const classes = inventory.list('storageclasses').map(readName);
    return {
      subject,
      isStrong: blocked.some(({ fault }) => !fault?.isPatient || warnings.length > 0) || names.includes(subject.name),
      layer: blocked.length > 0 || warnings.length > 0 ? 'storage' : 'unused',
      state: `is not bound${blocked.length > 0 ? `, which blocks ${formatSome(blocked.map(formatSubject), 2)}` : ''}: ${text}`,
      evidence: [
        ...warnings,
        ...volumes
          .slice(0, MAX_VOLUMES)
          .map((each) => `PersistentVolume ${readName(each)} ${inventory.summarize('persistentvolumes', each).text}`),
        volumes.length > MAX_VOLUMES && `Only ${MAX_VOLUMES} of ${volumes.length} volumes are shown.`,
        inventory.hasRead('storageclasses') && `StorageClasses: ${formatSome(classes) || 'none'}`,
        blocked[0]?.fault?.text,
      ],
      affects: blocked,
      covers: blocked,
      needs: ['persistentvolumes', 'storageclasses'],
    };
  });
}

/** A quota is a cause if the refusal of a Pod names it. */
function checkQuotas(scene: Scene): Draft[] {
  const { inventory, workloads } = scene;
  const refused = workloads.filter(({ fault }) => fault?.stage === 'create');
  return inventory.list('resourcequotas').flatMap((quota): Draft | [] => {
    const subject = toSubject('ResourceQuota', quota);
    const { text, isUnhealthy } = inventory.summarize('resourcequotas', quota);
    const covers = refused.filter(
      ({ namespace, fault }) => namespace === subject.namespace && fault?.text.includes(`quota: ${subject.name}`),
    );
    if (!isUnhealthy && covers.length === 0) return [];
    return {
      subject,
      isStrong: covers.length > 0 || scene.isAskedAbout(subject),
      layer: covers.length > 0 ? 'quota' : 'status',
      state: covers.length > 0 ? `refuses the Pods of ${formatWorkloads(covers)}` : `has a problem: ${text}`,
      evidence: [
        ...covers.slice(0, 2).map((each) => `${formatSubject(each)} ${each.state}: ${each.fault?.text}`),
        covers.length > 0 && `used: ${text}`,
        ...inventory.formatWarnings([subject]),
      ],
      affects: covers,
      covers,
    };
  });
}

/** A cordoned node need not be drained, so a budget that holds its Pods is strong only if somebody asks about either. */
function checkBudgets(scene: Scene): Draft[] {
  const { inventory } = scene;
  const cordoned = inventory
    .list('nodes')
    .filter(isCordoned)
    .map((node) => toSubject('Node', node));
  return inventory.list('poddisruptionbudgets').flatMap((budget): Draft | [] => {
    const subject = toSubject('PodDisruptionBudget', budget);
    const [allowed, expected] = ['disruptionsAllowed', 'expectedPods'].map((name) =>
      readNumber(budget, `status.${name}`),
    );
    if (allowed !== 0 || expected === 0) return [];
    const pods = selectObjects(inventory.list('pods', subject.namespace), readObject(budget, 'spec.selector'));
    const nodes = cordoned.filter(({ name }) => pods.some((pod) => readText(pod, 'spec.nodeName') === name));
    // While a Pod is not ready, a budget does just what it is for.
    if (nodes.length === 0 && !pods.every(isPodReady)) return [];
    const held = `refuses to evict Pods from the cordoned node ${formatSome(nodes.map(({ name }) => name))}`;
    return {
      subject,
      isStrong: nodes.length > 0 && [subject, ...nodes].some((each) => scene.isAskedAbout(each)),
      layer: nodes.length > 0 ? 'quota' : 'unused',
      state: nodes.length > 0 ? held : 'allows no eviction, although all its Pods are ready',
      evidence: [inventory.summarize('poddisruptionbudgets', budget).text],
      affects: nodes,
    };
  });
}

function isCordoned(node: JsonObject): boolean {
  return readText(node, 'spec.unschedulable') === 'true';
}
