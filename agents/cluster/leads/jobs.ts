import { readNumber, readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { findCronProblem, findNextTime, isTimeZone } from '#protocols/settings/cron.ts';
import { DAY_MS, MINUTE_MS } from '#protocols/time.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatSome } from '../render.ts';
import { formatReason, readName } from '../summaries/summary.ts';
import { formatAge } from './format-age.ts';
import type { Inventory } from './inventory.ts';
import { type Fault, findCondition, getAge, type Health } from './pod-faults.ts';
import { findRefusal } from './refusals.ts';
import type { Workload } from './workloads.ts';

/** A Job is late when its CronJob was due this often since, and it has run this many times as long as any before. */
const LATE_RUNS = 3;
/** The other containers of a Job get this long to follow the first that ends. */
const SIDECAR_MS = MINUTE_MS;

export function assessJob(workload: Workload, pods: Pick<Health, 'failing' | 'fault'>, inventory: Inventory): Health {
  const { job, kind } = workload;
  const name = kind === 'CronJob' && job ? ` in its latest Job ${readText(job, 'metadata.name')}` : '';
  const [failed, complete] = ['Failed', 'Complete'].map((type) => findCondition(job, type, 'True'));
  const refusal = failed || (complete && kind === 'Job') ? undefined : findRefusal(workload, inventory);
  if (refusal) return { state: 'cannot run', isDown: false, failing: [], fault: refusal };
  const overdue = failed || pods.fault ? undefined : findOverdue(workload, inventory);
  if (overdue) return { ...overdue, isDown: false, failing: workload.pods.slice(0, 1) };
  if (kind === 'CronJob' && !failed && !pods.fault && readText(workload.object, 'spec.suspend') === 'true')
    return { state: 'is suspended', isDown: false, failing: [] };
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
    fault: { ...fault, isMild, isPatient: false, since: Date.parse(readText(job, 'status.startTime')) || undefined },
  };
}

/** A Job without a deadline of its own is compared with its schedule and with the Jobs before it. */
function findOverdue(workload: Workload, inventory: Inventory): Pick<Health, 'state' | 'fault'> | undefined {
  const { now } = inventory;
  const { kind, name, namespace, object, job } = workload;
  const isOwnedBy = (owner: string) => (each: JsonObject) =>
    readObjects(each, 'metadata.ownerReferences')[0]?.name === owner;
  const jobs = kind === 'CronJob' ? inventory.list('jobs', namespace).filter(isOwnedBy(name)) : [job ?? {}];
  const readAge = (each: JsonObject) => getAge(each, 'status.startTime', now);
  const active = jobs.filter((each) => readNumber(each, 'status.active') > 0).sort((a, b) => readAge(b) - readAge(a));
  const [oldest] = active;
  if (oldest === undefined) return findMissedRun(workload, now);
  if (readNumber(oldest, 'spec.activeDeadlineSeconds') > 0) return undefined;
  const age = readAge(oldest);
  const finished = jobs.filter((each) => readText(each, 'status.completionTime') !== '');
  const longest = Math.max(0, ...finished.map((each) => readAge(each) - getAge(each, 'status.completionTime', now)));
  const isLate = kind === 'CronJob' && age > LATE_RUNS * longest && wasDue(object, now - age, now, LATE_RUNS);
  const pod = inventory.list('pods', namespace).find(isOwnedBy(readName(oldest)));
  const sidecars = describeSidecars(pod, now);
  if (!isLate && sidecars === '' && age < DAY_MS) return undefined;
  const state =
    kind === 'CronJob'
      ? `has ${plural(active.length, 'unfinished Job')}, the oldest for ${formatAge(age)}`
      : `has run for ${formatAge(age)}`;
  const blocks = isLate && readText(object, 'spec.concurrencyPolicy') === 'Forbid';
  const text = joinParts([sidecars, blocks && 'concurrencyPolicy Forbid skips the next runs'], '; ');
  // Without an earlier Job to compare with, only a pile or a sidecar shows that this is not its usual time.
  const isMild = !isLate || (longest === 0 && active.length <= LATE_RUNS && sidecars === '');
  return { state, fault: { stage: 'run', text, isSymptom: true, isMild, since: now - age } };
}

/** The time zone of the controller is unknown, so this is never strong. */
function findMissedRun({ kind, object }: Workload, now: number): Pick<Health, 'state' | 'fault'> | undefined {
  const last = readText(object, 'status.lastScheduleTime') || readText(object, 'metadata.creationTimestamp');
  if (kind !== 'CronJob' || !wasDue(object, Date.parse(last), now, LATE_RUNS)) return undefined;
  const text = `its schedule is ${readText(object, 'spec.schedule')}`;
  return { state: `has started no Job since ${last}`, fault: { stage: 'create', text, isMild: true } };
}

function wasDue(cronJob: JsonObject | undefined, from: number, to: number, times: number): boolean {
  const [cron, timeZone] = [readText(cronJob, 'spec.schedule'), readText(cronJob, 'spec.timeZone') || 'UTC'];
  // Parsing is slow, and no schedule is due more than once a minute.
  if (!(to - from > (times - 1) * MINUTE_MS) || readText(cronJob, 'spec.suspend') === 'true') return false;
  if (findCronProblem(cron) !== undefined || !isTimeZone(timeZone)) return false;
  const advance = (time: number) => (time > to ? time : (findNextTime({ cron, timeZone }, time) ?? Infinity));
  return Array.from({ length: times }).reduce<number>(advance, from) <= to;
}

function describeSidecars(pod: JsonObject | undefined, now: number): string {
  const statuses = readObjects(pod, 'status.containerStatuses');
  const formatNames = (each: readonly JsonObject[]) => formatSome(each.map(({ name }) => String(name)));
  const running = statuses.filter((status) => 'running' in readObject(status, 'state'));
  const done = statuses.filter(
    (status) =>
      readText(status, 'state.terminated.exitCode') === '0' &&
      getAge(status, 'state.terminated.finishedAt', now) > SIDECAR_MS,
  );
  return done.length > 0 && running.length > 0
    ? `container ${formatNames(done)} has finished, but ${formatNames(running)} keeps running`
    : '';
}
