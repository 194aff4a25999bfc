import type { JsonObject } from '../../../../../../lib/json.ts';
import { readNumber, readObject, readObjects, readText } from '../../fields.ts';
import { joinParts } from '../../node-tool.ts';
import { formatSome } from '../render.ts';
import { formatFields, formatReason, listProblems, type Summarizers, type Summary, toSummary } from './summary.ts';

export const WORKLOAD_SUMMARIES: Summarizers = {
  pods: { summarize: summarizePod },
  replicationcontrollers: { summarize: summarizeReplicas },
  'deployments.apps': { summarize: summarizeReplicas },
  'statefulsets.apps': { summarize: summarizeReplicas },
  'replicasets.apps': { summarize: summarizeReplicas },
  'daemonsets.apps': { summarize: summarizeDaemonSet },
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
  const formatEnd = (path: string) =>
    `${readText(status, `${path}.reason`)} (exit ${readText(status, `${path}.exitCode`)})`;
  const text = joinParts([
    readNumber(status, 'state.terminated.exitCode') !== 0 && formatEnd('state.terminated'),
    restarts > 0 && `${restarts} restarts`,
    readText(status, 'lastState.terminated.exitCode') !== '' &&
      `last ended ${formatEnd('lastState.terminated')} at ${readText(status, 'lastState.terminated.finishedAt')}`,
    formatReason(readObject(status, 'state.waiting')),
  ]);
  return text && `container ${status.name} [${text}]`;
}

export function summarizeDaemonSet(set: JsonObject): Summary {
  return summarizeWorkload(
    set,
    readNumber(set, 'status.numberReady'),
    readNumber(set, 'status.desiredNumberScheduled'),
  );
}

export function summarizeReplicas(set: JsonObject): Summary {
  return summarizeWorkload(set, readNumber(set, 'status.readyReplicas'), readNumber(set, 'spec.replicas'));
}

function summarizeWorkload(workload: JsonObject, ready: number, wanted: number): Summary {
  // The old Pods of a stuck rollout are all ready.
  const surplus = readNumber(workload, 'status.replicas') - wanted;
  const unavailable = readNumber(workload, 'status.unavailableReplicas');
  const { text, isUnhealthy } = toSummary(
    [
      `${ready}/${wanted} ready`,
      surplus > 0 && `${surplus} surplus`,
      unavailable > 0 && `${unavailable} unavailable`,
      formatImages(readObject(workload, 'spec.template')),
      formatHostAliases(readObject(workload, 'spec.template')),
    ],
    listProblems(workload),
  );
  return { text, isUnhealthy: isUnhealthy === true || ready < wanted || unavailable > 0 };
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
