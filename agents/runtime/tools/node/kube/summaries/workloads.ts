import type { JsonObject } from '#lib/json.ts';
import { plural } from '#lib/plural.ts';
import { sumBy } from '#lib/sum.ts';
import { compareText } from '#protocols/ids.ts';
import { readNumber, readObject, readObjects, readText } from '../../fields.ts';
import { joinParts } from '../../node-tool.ts';
import { formatSome } from '../render.ts';
import { selectObjects } from '../selectors.ts';
import {
  formatFields,
  formatReason,
  listProblems,
  type Related,
  type Summarizers,
  type Summary,
  toSummary,
} from './summary.ts';

export const WORKLOAD_SUMMARIES: Summarizers = {
  pods: { summarize: summarizePod },
  replicationcontrollers: { related: ['pods'], summarize: summarizeReplicas },
  'deployments.apps': { related: ['pods'], summarize: summarizeReplicas },
  'statefulsets.apps': { related: ['pods'], summarize: summarizeReplicas },
  'replicasets.apps': { related: ['pods'], summarize: summarizeReplicas },
  'daemonsets.apps': { related: ['pods'], summarize: summarizeDaemonSet },
  'jobs.batch': {
    summarize: (job) => ({
      text: joinParts([
        formatFields(job, 'status', 'active', 'succeeded', 'failed'),
        formatHostAliases(readObject(job, 'spec.template')),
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

function summarizePod(pod: JsonObject): Summary {
  const phase = readText(pod, 'status.phase');
  const ready = readObjects(pod, 'status.containerStatuses').filter((status) => status.ready === true).length;
  const total = readObjects(pod, 'spec.containers').length;
  const troubles = listContainerStatuses(pod).map(describeContainer).filter(Boolean);
  const unscheduled = readObjects(pod, 'status.conditions').find(
    ({ type, status }) => type === 'PodScheduled' && status === 'False',
  );
  const text = joinParts([
    `${phase} ${ready}/${total} ready`,
    readText(pod, 'metadata.deletionTimestamp') !== '' && 'Terminating',
    formatReason(readObject(pod, 'status')),
    unscheduled && formatReason(unscheduled),
    ...troubles,
    formatFields(pod, 'spec', 'nodeName'),
    formatHostAliases(pod),
  ]);
  return { text, isUnhealthy: phase !== 'Succeeded' && (ready < total || troubles.length > 0) };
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

function summarizeDaemonSet(set: JsonObject, related: Related): Summary {
  return summarizeWorkload(
    set,
    related,
    readNumber(set, 'status.numberReady'),
    readNumber(set, 'status.desiredNumberScheduled'),
  );
}

function summarizeReplicas(set: JsonObject, related: Related): Summary {
  return summarizeWorkload(set, related, readNumber(set, 'status.readyReplicas'), readNumber(set, 'spec.replicas'));
}

function summarizeWorkload(workload: JsonObject, { pods }: Related, ready: number, wanted: number): Summary {
  // The old Pods of a stuck rollout are all ready.
  const surplus = readNumber(workload, 'status.replicas') - wanted;
  const unavailable = readNumber(workload, 'status.unavailableReplicas');
  const restarts = pods && describeRestarts(workload, pods);
  const { text, isUnhealthy } = toSummary(
    [
      `${ready}/${wanted} ready`,
      restarts ?? 'restarts unknown',
      surplus > 0 && `${surplus} surplus`,
      unavailable > 0 && `${unavailable} unavailable`,
      formatImages(readObject(workload, 'spec.template')),
      formatHostAliases(readObject(workload, 'spec.template')),
    ],
    listProblems(workload),
  );
  return { text, isUnhealthy: isUnhealthy === true || ready < wanted || unavailable > 0 || Boolean(restarts) };
}

/** Between two crashes a workload is ready, and its own status shows nothing of them. */
function describeRestarts(workload: JsonObject, pods: readonly JsonObject[]): string {
  const selector = readObject(workload, 'spec.selector');
  // The selector of a ReplicationController is only a map of labels.
  const isMap = selector.matchLabels === undefined && selector.matchExpressions === undefined;
  const statuses = selectObjects(pods, isMap ? { matchLabels: selector } : selector).flatMap(listContainerStatuses);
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
