import { readNumber, readObject, readObjects, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { compareText } from '#protocols/ids.ts';
import { HOUR_MS } from '#protocols/time.ts';
import { joinParts } from '../../context/tools/node-tool.ts';
import { formatSome } from '../render.ts';
import { selectObjects } from '../selectors.ts';
import {
  formatCondition,
  formatConditionWithReason,
  formatFields,
  formatReason,
  listProblems,
  type Related,
  readName,
  type Summarizers,
  type Summary,
  toSummary,
} from './summary.ts';

export const WORKLOAD_SUMMARIES: Summarizers = {
  pods: { summarize: summarizePod },
  replicationcontrollers: { related: ['pods'], summarize: summarizeReplicas },
  'deployments.apps': { related: ['pods', 'services'], summarize: summarizeReplicas },
  'statefulsets.apps': { related: ['pods', 'services'], summarize: summarizeReplicas },
  'replicasets.apps': { related: ['pods'], summarize: summarizeReplicas },
  'daemonsets.apps': { related: ['pods'], summarize: summarizeDaemonSet },
  'jobs.batch': {
    summarize: (job) => ({
      text: joinParts([
        formatFields(job, 'status', 'active', 'succeeded', 'failed'),
        formatHostAliases(readObject(job, 'spec.template')),
        formatConditionWithReason(job, 'JobSuspended'),
        ...listProblems(job),
      ]),
      isUnhealthy: readNumber(job, 'status.failed') > 0 && readNumber(job, 'status.succeeded') === 0,
    }),
  },
  'cronjobs.batch': {
    summarize: (job) =>
      toSummary([
        formatFields(job, 'spec', 'schedule', 'suspend'),
        `timeZone ${readText(job, 'spec.timeZone') || 'unset (that of the controller manager, usually UTC)'}`,
        formatFields(job, 'status', 'lastScheduleTime', 'lastSuccessfulTime'),
        formatHostAliases(readObject(job, 'spec.jobTemplate.spec.template')),
      ]),
  },
};

export function listContainerStatuses(pod: JsonObject): readonly JsonObject[] {
  return [...readObjects(pod, 'status.initContainerStatuses'), ...readObjects(pod, 'status.containerStatuses')];
}

/** A container that has run for this long has recovered. Kubernetes keeps events for as long. */
const RECOVERY_MS = HOUR_MS;

/** A restart at an unknown time counts as recent. */
export function hasRestartedLately(status: JsonObject, now: number): boolean {
  const time = readText(status, 'lastState.terminated.finishedAt') || readText(status, 'state.running.startedAt');
  return readNumber(status, 'restartCount') > 0 && !(now - Date.parse(time) > RECOVERY_MS);
}

export function isPodReady(pod: JsonObject): boolean {
  return listUnready(pod).length === 0 && findCondition(pod, 'Ready')?.status !== 'False';
}

function findCondition(pod: JsonObject, type: unknown): JsonObject | undefined {
  return readObjects(pod, 'status.conditions').find((condition) => condition.type === type);
}

/** The containers that keep running, which include the native sidecars among the init containers. */
export function listContainers(pod: JsonObject): readonly JsonObject[] {
  const sidecars = readObjects(pod, 'spec.initContainers').filter(({ restartPolicy }) => restartPolicy === 'Always');
  return [...readObjects(pod, 'spec.containers'), ...sidecars];
}

function listUnready(pod: JsonObject): string[] {
  const ready = listContainerStatuses(pod).filter((status) => status.ready === true);
  return listContainers(pod)
    .map((container) => readText(container, 'name'))
    .filter((name) => !ready.some((status) => readText(status, 'name') === name));
}

function summarizePod(pod: JsonObject, _related: Related, now: number): Summary {
  const phase = readText(pod, 'status.phase');
  const [total, unready] = [listContainers(pod).length, listUnready(pod)];
  const statuses = listContainerStatuses(pod);
  const text = joinParts([
    `${phase} ${total - unready.length}/${total} ready`,
    readText(pod, 'metadata.deletionTimestamp') !== '' && 'Terminating',
    formatReason(readObject(pod, 'status')),
    phase === 'Pending' && describeScheduling(pod),
    phase === 'Running' && describeReadiness(pod, unready),
    ...statuses.map(describeContainer),
    formatFields(pod, 'spec', 'nodeName'),
    formatHostAliases(pod),
  ]);
  return { text, isUnhealthy: !isPodHealthy(pod, now) };
}

export function isPodHealthy(pod: JsonObject, now: number): boolean {
  if (readText(pod, 'status.phase') === 'Succeeded') return true;
  return isPodReady(pod) && !listContainerStatuses(pod).some((status) => hasRestartedLately(status, now));
}

function describeScheduling(pod: JsonObject): string {
  if (readText(pod, 'spec.nodeName') !== '') return '';
  const condition = findCondition(pod, 'PodScheduled');
  if (condition !== undefined) return formatReason(condition);
  const scheduler = readText(pod, 'spec.schedulerName') || 'default-scheduler';
  return `no node and no scheduling condition: its scheduler (${scheduler}) has not processed it`;
}

/** Says what the number of ready containers does not. */
function describeReadiness(pod: JsonObject, unready: readonly string[]): string {
  if (unready.length > 0) return listContainers(pod).length > 1 ? `not ready: ${unready.join(' and ')}` : '';
  const ready = findCondition(pod, 'Ready');
  if (ready?.status !== 'False') return '';
  const gates = readObjects(pod, 'spec.readinessGates')
    .map(({ conditionType: type }) => findCondition(pod, type) ?? { type, status: 'unset' })
    .filter(({ status }) => status !== 'True')
    .map((gate) => `readiness gate ${formatCondition(gate)}`);
  return `but the Pod is not ready: ${joinParts(gates) || formatCondition(ready)}`;
}

/** Returns an empty string for a healthy container. */
function describeContainer(status: JsonObject): string {
  const restarts = readNumber(status, 'restartCount');
  const text = joinParts([
    readNumber(status, 'state.terminated.exitCode') !== 0 && formatEnd(readObject(status, 'state.terminated')),
    restarts > 0 && `${restarts} restarts`,
    formatLastEnd(status),
    formatReason(readObject(status, 'state.waiting')),
  ]);
  return text && `container ${status.name} [${text}]`;
}

function formatEnd(end: JsonObject): string {
  return `${readText(end, 'reason')} (exit ${readText(end, 'exitCode')})`;
}

function formatLastEnd(status: JsonObject): string {
  const end = readObject(status, 'lastState.terminated');
  return readText(end, 'exitCode') && `last ended ${formatEnd(end)} at ${readText(end, 'finishedAt')}`;
}

function summarizeDaemonSet(set: JsonObject, related: Related, now: number): Summary {
  return summarizeWorkload(set, related, now, ['status.numberReady', 'status.desiredNumberScheduled']);
}

function summarizeReplicas(set: JsonObject, related: Related, now: number): Summary {
  return summarizeWorkload(set, related, now, ['status.readyReplicas', 'spec.replicas']);
}

function summarizeWorkload(workload: JsonObject, related: Related, now: number, paths: readonly string[]): Summary {
  const [ready = 0, wanted = 0] = paths.map((path) => readNumber(workload, path));
  // The old Pods of a stuck rollout are all ready.
  const surplus = readNumber(workload, 'status.replicas') - wanted;
  const unavailable = readNumber(workload, 'status.unavailableReplicas');
  const statuses = related.pods && selectPods(workload, related.pods).flatMap(listContainerStatuses);
  const hasRestarted = statuses?.some((status) => hasRestartedLately(status, now)) === true;
  const { text, isUnhealthy } = toSummary(
    [
      `${ready}/${wanted} ready`,
      statuses ? describeRestarts(statuses) : 'restarts unknown',
      surplus > 0 && `${surplus} surplus`,
      unavailable > 0 && `${unavailable} unavailable`,
      formatConditionWithReason(workload, 'DeploymentPaused'),
      formatImages(readObject(workload, 'spec.template')),
      formatHostAliases(readObject(workload, 'spec.template')),
    ],
    [wanted === 0 && describeUnserved(workload, related), ...listProblems(workload)],
  );
  return { text, isUnhealthy: isUnhealthy === true || ready < wanted || unavailable > 0 || hasRestarted };
}

function selectPods(workload: JsonObject, pods: readonly JsonObject[]): JsonObject[] {
  const selector = readObject(workload, 'spec.selector');
  // The selector of a ReplicationController is only a map of labels.
  const isMap = selector.matchLabels === undefined && selector.matchExpressions === undefined;
  return selectObjects(pods, isMap ? { matchLabels: selector } : selector);
}

/** A workload without replicas is a problem if a Service would select its Pods, and has no others. */
function describeUnserved(workload: JsonObject, { pods, services = [] }: Related): string {
  const template = readObject(workload, 'spec.template');
  const unserved = services.filter(
    (service) =>
      // Kubernetes ignores the selector of this type.
      readText(service, 'spec.type') !== 'ExternalName' &&
      Object.keys(readObject(service, 'spec.selector')).length > 0 &&
      selectPods(service, [template]).length > 0 &&
      pods !== undefined &&
      selectPods(service, pods).length === 0,
  );
  return unserved.length === 0 ? '' : `scaled to 0, so the Service ${formatSome(unserved.map(readName))} has no Pod`;
}

/** Between two crashes a workload is ready, and its own status shows nothing of them. */
function describeRestarts(statuses: readonly JsonObject[]): string {
  const restarts = sumBy(statuses, (status) => readNumber(status, 'restartCount'));
  if (restarts === 0) return '';
  const readEnd = (status: JsonObject) => readText(status, 'lastState.terminated.finishedAt');
  const [latest = {}] = statuses.toSorted((a, b) => compareText(readEnd(b), readEnd(a)));
  return `Pods [${joinParts([plural(restarts, 'restart'), formatLastEnd(latest)])}]`;
}

function formatHostAliases(pod: JsonObject): string {
  const aliases = readObjects(pod, 'spec.hostAliases').flatMap(({ ip, hostnames = [] }) =>
    [hostnames].flat().map((name) => `${name} is ${ip}`),
  );
  return aliases.length === 0 ? '' : `hostAliases override DNS [${formatSome(aliases)}]`;
}

export function formatImages(template: JsonObject): string {
  return joinParts(readObjects(template, 'spec.containers').map((container) => readText(container, 'image')));
}
