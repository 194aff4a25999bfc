import { readNumber, readText } from '#lib/fields.ts';
import { plural } from '#lib/plural.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import { readTime } from '../events.ts';
import { formatReason } from '../summaries/summary.ts';
import { isPodReady } from '../summaries/workloads.ts';
import type { Inventory } from './inventory.ts';
import { assessJob } from './jobs.ts';
import { compareMildness, type Fault, findCondition, findPodFault, getAge, type Health } from './pod-faults.ts';
import { findRefusal } from './refusals.ts';
import type { Workload } from './workloads.ts';

export function assessHealth(workload: Workload, inventory: Inventory): Health {
  const { job, object, pods } = workload;
  // Kubernetes gives up on a rollout only after this deadline, and the old Pods serve meanwhile.
  const deadlineMs = 1_000 * readNumber(object, 'spec.progressDeadlineSeconds') || DEFAULT_DEADLINE_MS;
  const faults = pods
    .flatMap((pod) => {
      const fault = findPodFault(pod, job !== undefined, deadlineMs, inventory);
      return fault ? [{ pod, fault }] : [];
    })
    .sort((a, b) => compareMildness(a.fault, b.fault));
  const failing = faults.map(({ pod }) => pod);
  const [worst] = [findEvictions(workload, inventory), faults[0]?.fault]
    .filter((each) => each !== undefined)
    .sort(compareMildness);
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
  // The counts of a workload follow its Pods with a delay.
  const isPatient =
    !stalled && pods.some((pod) => getAge(pod, 'metadata.creationTimestamp', inventory.now) < MINUTE_MS);
  const unexplained: Fault = { stage: 'run', text: formatReason(stalled ?? {}), isMild: !stalled, isPatient };
  const fault = isShort ? (findRefusal(workload, inventory) ?? worst ?? unexplained) : worst;
  const isDown = wanted > 0 && ready === 0;
  const isWaiting = fault?.isPatient === true && !stalled;
  const isMild = isWaiting || (fault?.isMild === true && !isDown && !stalled);
  return { state, isDown, failing, fault: fault && { ...fault, isMild, isPatient: isWaiting } };
}

/** An evicted Pod is replaced by a ready one, and may itself be gone or look finished. */
function findEvictions(workload: Workload, inventory: Inventory): Fault | undefined {
  const events = inventory.listEvictions(workload);
  const [last, since] = [events[0], events.at(-1)].map((each) => each && Date.parse(readTime(each)));
  if (last === undefined || inventory.now - last > RECENT_EVICTION_MS) return undefined;
  const pods = new Set(events.map((each) => readText(each, 'involvedObject.name'))).size;
  const text = `${plural(pods, 'Pod was', 'Pods were')} evicted: ${readText(events[0], 'message')}`;
  return { stage: 'start', text, isMild: pods < 2, since };
}

const RECENT_EVICTION_MS = 10 * MINUTE_MS;
/** That of a Deployment by default. Other kinds have none. */
const DEFAULT_DEADLINE_MS = 10 * MINUTE_MS;
const ENDED = ['Succeeded', 'Failed'];
const COUNTS = {
  replicas: ['status.readyReplicas', 'spec.replicas'],
  daemons: ['status.numberReady', 'status.desiredNumberScheduled'],
} as const;
