import { readNumber, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { DAY_MS } from '#protocols/time.ts';
import { readTime } from '../events.ts';
import { formatReason } from '../summaries/summary.ts';
import { isPodReady } from '../summaries/workloads.ts';
import { type Subject, toSubject } from './draft.ts';
import type { Inventory } from './inventory.ts';
import { compareMildness, type Fault, findCondition, findPodFault, getAge } from './pod-faults.ts';
import type { Workload } from './workloads.ts';

/** How a workload does, by the status of its objects. */
export interface Health {
  /** `has 0 of 2 Pods ready` */
  readonly state: string;
  readonly isDown: boolean;
  /** The worst first. */
  readonly failing: readonly JsonObject[];
  readonly fault?: Fault;
}

export function assessHealth(workload: Workload, inventory: Inventory): Health {
  const { job, object, pods } = workload;
  const faults = pods
    .flatMap((pod) => {
      const fault = findPodFault(pod, job !== undefined, inventory);
      return fault ? [{ pod, fault }] : [];
    })
    .sort((a, b) => compareMildness(a.fault, b.fault));
  const [failing, worst] = [faults.map(({ pod }) => pod), faults[0]?.fault];
  if (job || workload.kind === 'CronJob') return assessJob(workload, { failing, fault: worst }, inventory);

  const active = pods.filter(
    (pod) => !ENDED.includes(readText(pod, 'status.phase')) && readText(pod, 'metadata.deletionTimestamp') === '',
  );
  // Such as the Pod of a finished `kubectl run`.
  if (workload.kind === 'Pod' && pods.some((pod) => ENDED.includes(readText(pod, 'status.phase'))))
    return { state: 'has ended', isDown: false, failing, fault: worst && { ...worst, isMild: true } };
  const [ready = 0, wanted = 0] = object
    ? COUNTS[workload.kind === 'DaemonSet' ? 'daemons' : 'replicas'].map((path) => readNumber(object, path))
    : [active.filter(isPodReady).length, active.length];
  const stalled = findCondition(object, 'ReplicaFailure', 'True') ?? findCondition(object, 'Progressing', 'False');
  const isShort = ready < wanted || stalled !== undefined;
  const hasOld = ready >= wanted && active.some((pod) => !isPodReady(pod));
  const state = `has ${ready} of ${plural(wanted, 'Pod')} ready${hasOld ? ', and a new one that is not' : ''}`;
  const unexplained: Fault = { stage: 'run', text: formatReason(stalled ?? {}), isMild: ready > 0 && !stalled };
  const fault = isShort ? (findRefusal(workload, inventory) ?? worst ?? unexplained) : worst;
  const isDown = wanted > 0 && ready === 0;
  return { state, isDown, failing, fault: fault && { ...fault, isMild: fault.isMild && !isDown } };
}

const ENDED = ['Succeeded', 'Failed'];
const COUNTS = {
  replicas: ['status.readyReplicas', 'spec.replicas'],
  daemons: ['status.numberReady', 'status.desiredNumberScheduled'],
} as const;

function assessJob(workload: Workload, pods: Pick<Health, 'failing' | 'fault'>, inventory: Inventory): Health {
  const { job, kind } = workload;
  const name = kind === 'CronJob' && job ? ` in its latest Job ${readText(job, 'metadata.name')}` : '';
  const [failed, complete] = ['Failed', 'Complete'].map((type) => findCondition(job, type, 'True'));
  const refusal = failed || (complete && kind === 'Job') ? undefined : findRefusal(workload, inventory);
  if (refusal) return { state: 'cannot run', isDown: false, failing: [], fault: refusal };
  if (complete) return { state: `succeeded${name}`, isDown: false, failing: [] };
  if (!failed) return { state: job ? `has not finished${name}` : 'has no Job', isDown: false, ...pods };
  const fault: Fault = pods.fault ?? { stage: 'run', text: formatReason(failed) };
  // Nothing deletes a failed Job that has no CronJob, not even when a later attempt succeeds.
  const age = getAge(failed, 'lastTransitionTime', inventory.now);
  const isLaterSuccess = (each: JsonObject) =>
    readObjects(each, 'metadata.ownerReferences').length === 0 &&
    getAge(findCondition(each, 'Complete', 'True'), 'lastTransitionTime', inventory.now) <= age;
  const isMild =
    kind === 'Job'
      ? age > DAY_MS || inventory.list('jobs', workload.namespace).some(isLaterSuccess)
      : readText(workload.object, 'spec.suspend') === 'true';
  return {
    ...pods,
    state: `failed${name} (${readText(failed, 'reason')})`,
    isDown: false,
    fault: { ...fault, isMild },
  };
}

/** The objects whose events are those of the workload. */
export function listOwners(workload: Workload): Subject[] {
  return workload.kind === 'CronJob' && workload.job ? [workload, toSubject('Job', workload.job)] : [workload];
}

/** Events outlive a refusal, so one counts only if nothing was created after it. */
function findRefusal(workload: Workload, inventory: Inventory): Fault | undefined {
  const condition = findCondition(workload.object, 'ReplicaFailure', 'True');
  const created = readText(workload.pods[0], 'metadata.creationTimestamp');
  const event = inventory
    .listWarnings(listOwners(workload))
    .find((each) => each.reason === 'FailedCreate' && readTime(each) >= created);
  const message = readText(condition, 'message') || readText(event, 'message');
  return message === '' ? undefined : { stage: 'create', text: `it cannot create Pods: ${removePrefix(message)}` };
}

function removePrefix(message: string): string {
  return message.replace(/^(?:\(combined from similar events\): )?(?:Error creating: )?/, '');
}
