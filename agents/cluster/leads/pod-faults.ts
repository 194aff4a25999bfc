import { exponentialBackoff } from '#lib/backoff.ts';
import { readNumber, readObject, readObjects, readText, readTexts } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { HOUR_MS, MINUTE_MS } from '#protocols/time.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { readTime } from '../events.ts';
import { findLastError } from '../logs/last-errors.ts';
import { readTerminationLog } from '../masking/termination.ts';
import { formatSome } from '../render.ts';
import { formatReason } from '../summaries/summary.ts';
import { hasRestartedLately, isPodReady, listContainerStatuses, listContainers } from '../summaries/workloads.ts';
import { toSubject } from './draft.ts';
import { formatAge } from './format-age.ts';
import type { Inventory } from './inventory.ts';
import { quote } from './quote.ts';

export interface Fault {
  /** `run`: the program fails, perhaps because of another. In the other stages, Kubernetes names the obstacle. */
  readonly stage: 'create' | 'ignored' | 'schedule' | 'start' | 'memory' | 'run';
  readonly text: string;
  /** The termination message, if it has more than the error in `text`. */
  readonly lastWords?: string;
  /** Kubernetes knows only the symptom, so the log may say more. */
  readonly isSymptom?: boolean;
  /** It may be over, or not have begun: a single restart, an old failed Job, a Pod that starts. */
  readonly isMild?: boolean;
  /** It waits within the time that its own specification allows, so nothing makes it strong. */
  readonly isPatient?: boolean;
  /** The latest time at which it can have begun. */
  readonly since?: number;
}

/** How a workload does, by the status of its objects. */
export interface Health {
  /** `has 0 of 2 Pods ready` */
  readonly state: string;
  readonly isDown: boolean;
  /** The worst first. */
  readonly failing: readonly JsonObject[];
  readonly fault?: Fault;
}

const SCHEDULING_MS = 10_000;
/** A new Pod may still wait for its volumes and its settings. */
const NEW_MS = MINUTE_MS;
const STARTING_MS = 2 * MINUTE_MS;
/** After this long without a crash, the kubelet forgets a crash loop. */
const CRASH_LOOP_MS = 10 * MINUTE_MS;
/** Less than the kubelet's first pause after a crash, and its longest. */
const BACK_OFF_MS = [5_000, 5 * MINUTE_MS] as const;
/** Counted from the end of the grace period, which is what `deletionTimestamp` holds. */
export const [SLOW_DELETION_MS, STUCK_DELETION_MS] = [MINUTE_MS, 5 * MINUTE_MS];
/** A program that the kubelet stops ends with one of these. */
const STOPPED_CODES = ['0', '137', '143'];
const ROUTINE_WAITS = ['', 'ContainerCreating', 'PodInitializing', 'CrashLoopBackOff'];

/**
 * Returns the first stage of its life in which a Pod fails.
 * @param deadlineMs how long its owner waits for a Pod that is at work, but not ready yet
 */
export function findPodFault(
  pod: JsonObject,
  isOfJob: boolean,
  deadlineMs: number,
  inventory: Inventory,
): Fault | undefined {
  const fault = findStage(pod, isOfJob, deadlineMs, inventory);
  const changed = Date.parse(readText(findCondition(pod, 'Ready', 'False'), 'lastTransitionTime')) || inventory.now;
  // A container that crashes is ready now and then, but the kubelet's pauses between its runs add up.
  const restarts = Math.max(0, ...listContainerStatuses(pod).map((status) => readNumber(status, 'restartCount')));
  const pauses = Array.from({ length: Math.min(restarts, 100) }, (_, at) => exponentialBackoff(at, ...BACK_OFF_MS));
  return fault && { ...fault, since: Math.min(changed, inventory.now - sumBy(pauses, Number)) };
}

function findStage(pod: JsonObject, isOfJob: boolean, deadlineMs: number, inventory: Inventory): Fault | undefined {
  const { now } = inventory;
  const phase = readText(pod, 'status.phase');
  if (readText(pod, 'metadata.deletionTimestamp') !== '') {
    const age = getAge(pod, 'metadata.deletionTimestamp', now);
    const text = joinParts(['a Pod does not terminate', formatFinalizers(pod)], ', and ');
    return age > SLOW_DELETION_MS ? { stage: 'start', text, isMild: age < STUCK_DELETION_MS } : undefined;
  }
  if (phase === 'Succeeded') return undefined;
  const statuses = listContainerStatuses(pod);
  const isPlaced = readText(pod, 'spec.nodeName') !== '';
  const warnings = inventory
    .listWarnings([toSubject('Pod', pod)])
    .filter(({ reason }) => !isPlaced || reason !== 'FailedScheduling');
  const [crash] = statuses.flatMap((status) => findCrash(pod, status, warnings, now) ?? []).sort(compareMildness);
  if (phase === 'Failed') return describeEnd(pod, crash, isOfJob ? 0 : getEndAge(pod, now));
  if (isPodReady(pod)) return crash;
  const [age, warning] = [getAge(pod, 'metadata.creationTimestamp', now), readText(warnings[0], 'message')];
  if (!isPlaced && statuses.length === 0) {
    const message = readText(findCondition(pod, 'PodScheduled', 'False'), 'message') || warning;
    if (message)
      return {
        stage: 'schedule',
        isMild: age < NEW_MS,
        isPatient: age < NEW_MS,
        text: `a Pod is not scheduled: ${message.replace(/ (?:no new claims to deallocate, )?preemption: .*/s, '')}`,
      };
    return age < SCHEDULING_MS ? undefined : { stage: 'ignored', text: 'no scheduler has processed a Pod' };
  }
  const waiting = statuses.find((status) => !ROUTINE_WAITS.includes(readText(status, 'state.waiting.reason')));
  const reason = formatReason(readObject(waiting, 'state.waiting'));
  if (waiting) return { stage: 'start', text: `${nameContainer(pod, waiting)} waits with ${reason}` };
  if (crash) return { ...crash, isMild: false };
  const running = statuses.filter((status) => 'running' in readObject(status, 'state'));
  if (running.length === 0) {
    // Without a warning, the kubelet is at work, such as pulling a large image.
    const isPatient = age < (warning === '' ? deadlineMs : NEW_MS);
    const text = warning || `a Pod has not started for ${formatAge(age)}`;
    return { stage: 'start', text, isMild: isPatient || age < STARTING_MS, isPatient };
  }
  // A Job need not be ready to do its work.
  if (isOfJob) return undefined;
  const preparing = phase === 'Pending' ? running.at(-1) : undefined;
  const unready = running.filter(({ ready }) => ready !== true);
  const isPatient = preparing
    ? age < deadlineMs
    : (unready.length > 0 ? unready : running).every((status) => isStarting(pod, status, now));
  const text = preparing
    ? `${nameContainer(pod, preparing)} has run for ${formatAge(age)}`
    : quote(warning) || describeGates(pod);
  return {
    stage: 'run',
    text,
    isSymptom: true,
    isMild: isPatient || age < Math.max(STARTING_MS, deadlineMs),
    isPatient,
  };
}

/** Whether the probes of a container still allow it not to be ready. */
function isStarting(pod: JsonObject, status: JsonObject, now: number): boolean {
  const container = listContainers(pod).find(({ name }) => name === status.name);
  const sumProbe = (probe: JsonObject) =>
    readNumber(probe, 'initialDelaySeconds') +
    (readNumber(probe, 'periodSeconds') || 10) * (readNumber(probe, 'failureThreshold') || 3);
  const probes = ['readinessProbe', ...(status.started === false ? ['startupProbe'] : [])];
  const allowedMs = 1_000 * sumBy(probes, (name) => sumProbe(readObject(container, name)));
  return getAge(status, 'state.running.startedAt', now) < allowedMs;
}

function describeGates(pod: JsonObject): string {
  const ready = findCondition(pod, 'Ready', 'False');
  return ready?.reason === 'ReadinessGatesNotReady' ? readText(ready, 'message') : '';
}

export function formatFinalizers(object: JsonObject): string {
  const finalizers = readTexts(object, 'metadata.finalizers');
  return finalizers.length === 0 ? '' : `waits for the finalizer ${formatSome(finalizers)}`;
}

/** An evicted Pod is replaced, and stays in the list for weeks. */
function describeEnd(pod: JsonObject, crash: Fault | undefined, age: number): Fault | undefined {
  if (age > HOUR_MS) return undefined;
  const reason = formatReason(readObject(pod, 'status'));
  const fault: Fault = reason === '' && crash ? crash : { stage: 'start', text: `a Pod ended: ${reason || 'Failed'}` };
  return { ...fault, isMild: age > CRASH_LOOP_MS };
}

function getEndAge(pod: JsonObject, now: number): number {
  return Math.min(...readObjects(pod, 'status.conditions').map((each) => getAge(each, 'lastTransitionTime', now)));
}

function findCrash(
  pod: JsonObject,
  status: JsonObject,
  warnings: readonly JsonObject[],
  now: number,
): Fault | undefined {
  const hasFailed = readNumber(status, 'state.terminated.exitCode') !== 0;
  const isDown = hasFailed || readText(status, 'state.waiting.reason') === 'CrashLoopBackOff';
  if (!isDown && !hasRestartedLately(status, now)) return undefined;
  const end = readObject(status, hasFailed ? 'state.terminated' : 'lastState.terminated');
  const restarts = readNumber(status, 'restartCount');
  const isOom = end.reason === 'OOMKilled';
  // The kubelet says why it stopped a container, or could not start it. A readiness probe stops none.
  const stopping = warnings.filter((each) => !readText(each, 'message').startsWith('Readiness'));
  // The kubelet holds back events that repeat often, so the probe that stopped the last run may have an older one.
  const isStopped = STOPPED_CODES.includes(readText(end, 'exitCode'));
  const warning =
    stopping.find((each) => readTime(each) >= readText(end, 'startedAt')) ??
    stopping.find(({ reason }) => isStopped && reason === 'Unhealthy');
  const written = readTerminationLog(end).trim();
  const message = written === '' ? readText(end, 'message') : findLastError(written);
  const why = isOom ? '' : quote(message || readText(warning, 'message'));
  const history = joinParts(
    [
      'exitCode' in end && `ended with ${readText(end, 'reason')} (exit ${readText(end, 'exitCode')})`,
      restarts > 0 && `restarted ${plural(restarts, 'time')}`,
    ],
    ' and ',
  );
  return {
    stage: isOom ? 'memory' : 'run',
    text: joinParts([`${nameContainer(pod, status)} ${history}`, why], ': '),
    lastWords: written === message && !isOom ? undefined : written,
    isSymptom: !isOom && why === '',
    isMild: !isDown && (restarts < 2 || getAge(end, 'finishedAt', now) > CRASH_LOOP_MS),
  };
}

function nameContainer(pod: JsonObject, status: JsonObject): string {
  return `${readObjects(pod, 'status.initContainerStatuses').includes(status) ? 'init ' : ''}container ${status.name}`;
}

export function compareMildness(a: Fault, b: Fault): number {
  return Number(a.isMild === true) - Number(b.isMild === true);
}

export function findCondition(object: JsonObject | undefined, type: string, status: string): JsonObject | undefined {
  return readObjects(object, 'status.conditions').find((each) => each.type === type && each.status === status);
}

/** An unknown time is long ago. */
export function getAge(object: JsonObject | undefined, path: string, now: number): number {
  return now - (Date.parse(readText(object, path)) || 0);
}
