import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { DAY_MS, HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { readNumber, readObject, readObjects, readText } from '../../fields.ts';
import { joinParts } from '../../node-tool.ts';
import { readTime as readEventTime } from '../events.ts';
import { formatReason } from '../summaries/summary.ts';
import { hasRestartedLately, isPodReady, listContainerStatuses } from '../summaries/workloads.ts';
import { type Subject, toSubject } from './draft.ts';
import type { Inventory } from './inventory.ts';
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

export interface Fault {
  /** `run`: the program fails, perhaps because of another. In the other stages, Kubernetes names the obstacle. */
  readonly stage: 'create' | 'ignored' | 'schedule' | 'start' | 'memory' | 'run';
  readonly text: string;
  /** It may be over, or not have begun: a single restart, an old failed Job, a Pod that starts. */
  readonly isMild?: boolean;
}

const SCHEDULING_MS = 10_000;
const STARTING_MS = 2 * MINUTE_MS;
/** After this long without a crash, the kubelet forgets a crash loop. */
const CRASH_LOOP_MS = 10 * MINUTE_MS;
const STUCK_DELETION_MS = 5 * MINUTE_MS;
const ROUTINE_WAITS = ['', 'ContainerCreating', 'PodInitializing', 'CrashLoopBackOff'];

export function assessHealth(workload: Workload, inventory: Inventory): Health {
  const { job, object, pods } = workload;
  const faults = pods
    .flatMap((pod) => {
      const fault = findPodFault(pod, job !== undefined, inventory);
      return fault ? [{ pod, fault }] : [];
    })
    .sort((a, b) => Number(a.fault.isMild === true) - Number(b.fault.isMild === true));
  const [failing, worst] = [faults.map(({ pod }) => pod), faults[0]?.fault];
  if (job || workload.kind === 'CronJob') return assessJob(workload, { failing, fault: worst }, inventory);

  const active = pods.filter((pod) => !hasEnded(pod) && readText(pod, 'metadata.deletionTimestamp') === '');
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
  const text = joinParts([pods.fault?.text, formatReason(failed)], '; ');
  // Nothing replaces a failed Job that has no CronJob.
  const isMild = kind === 'Job' && getAge(failed, 'lastTransitionTime', inventory.now) > DAY_MS;
  return { ...pods, state: `failed${name}`, isDown: false, fault: { stage: pods.fault?.stage ?? 'run', text, isMild } };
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
    .find((each) => each.reason === 'FailedCreate' && readEventTime(each) >= created);
  const message = readText(condition, 'message') || readText(event, 'message');
  return message === '' ? undefined : { stage: 'create', text: `it cannot create Pods: ${removePrefix(message)}` };
}

function removePrefix(message: string): string {
  return message.replace(/^(?:\(combined from similar events\): )?(?:Error creating: )?/, '');
}

function findPodFault(pod: JsonObject, isOfJob: boolean, inventory: Inventory): Fault | undefined {
  const { now } = inventory;
  const phase = readText(pod, 'status.phase');
  if (readText(pod, 'metadata.deletionTimestamp') !== '')
    return getAge(pod, 'metadata.deletionTimestamp', now) > STUCK_DELETION_MS
      ? { stage: 'run', text: 'a Pod does not terminate' }
      : undefined;
  if (phase === 'Succeeded') return undefined;
  const statuses = listContainerStatuses(pod);
  const [crash] = statuses.flatMap((status) => findCrash(status, now) ?? []).sort(compareMildness);
  if (phase === 'Failed') {
    const reason = formatReason(readObject(pod, 'status'));
    const fault: Fault = reason ? { stage: 'start', text: reason } : (crash ?? { stage: 'run', text: 'a Pod failed' });
    const age = Math.min(
      ...readObjects(pod, 'status.conditions').map((each) => getAge(each, 'lastTransitionTime', now)),
    );
    // An evicted Pod is replaced, and stays in the list for weeks.
    return isOfJob ? fault : age < HOUR_MS ? { ...fault, isMild: true } : undefined;
  }
  if (isPodReady(pod)) return crash;
  const isMild = getAge(pod, 'metadata.creationTimestamp', now) < STARTING_MS;
  if (readText(pod, 'spec.nodeName') === '' && statuses.length === 0) {
    const message = readText(findCondition(pod, 'PodScheduled', 'False'), 'message') || findWarning(pod, inventory);
    if (message !== '') return { stage: 'schedule', text: `a Pod is not scheduled: ${message}` };
    const isNew = getAge(pod, 'metadata.creationTimestamp', now) < SCHEDULING_MS;
    return isNew ? undefined : { stage: 'ignored', text: 'no scheduler has processed a Pod' };
  }
  const waiting = statuses.find((status) => !ROUTINE_WAITS.includes(readText(status, 'state.waiting.reason')));
  if (waiting)
    return {
      stage: 'start',
      text: `container ${waiting.name} waits with ${formatReason(readObject(waiting, 'state.waiting'))}`,
    };
  if (crash) return { ...crash, isMild: false };
  const hasStarted = statuses.some((status) => 'running' in readObject(status, 'state'));
  return { stage: hasStarted ? 'run' : 'start', text: findWarning(pod, inventory), isMild };
}

function compareMildness(a: Fault, b: Fault): number {
  return Number(a.isMild === true) - Number(b.isMild === true);
}

function findCrash(status: JsonObject, now: number): Fault | undefined {
  const hasFailed = readNumber(status, 'state.terminated.exitCode') !== 0;
  const isLooping = readText(status, 'state.waiting.reason') === 'CrashLoopBackOff';
  if (!hasFailed && !isLooping && !hasRestartedLately(status, now)) return undefined;
  const end = readObject(status, hasFailed ? 'state.terminated' : 'lastState.terminated');
  const restarts = readNumber(status, 'restartCount');
  const text = joinParts(
    [
      'exitCode' in end && `ended with ${readText(end, 'reason')} (exit ${readText(end, 'exitCode')})`,
      restarts > 0 && `restarted ${plural(restarts, 'time')}`,
    ],
    ' and ',
  );
  const isMild = restarts < 2 || getAge(end, 'finishedAt', now) > CRASH_LOOP_MS;
  const stage = end.reason === 'OOMKilled' ? 'memory' : 'run';
  return { stage, text: `container ${status.name} ${text}`, isMild: isMild && !hasFailed && !isLooping };
}

function findWarning(pod: JsonObject, inventory: Inventory): string {
  return readText(inventory.listWarnings([toSubject('Pod', pod)])[0], 'message');
}

export function hasEnded(pod: JsonObject): boolean {
  return ['Succeeded', 'Failed'].includes(readText(pod, 'status.phase'));
}

export function findCondition(object: JsonObject | undefined, type: string, status: string): JsonObject | undefined {
  return readObjects(object, 'status.conditions').find((each) => each.type === type && each.status === status);
}

/** An unknown time is long ago. */
export function getAge(object: JsonObject | undefined, path: string, now: number): number {
  return now - (Date.parse(readText(object, path)) || 0);
}
