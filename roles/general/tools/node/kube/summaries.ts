import type { JsonObject } from '../../../../../lib/json.ts';
import type { ClusterResource } from '../../../../ports/node-tools.ts';
import { readNumber, readObject, readObjects, readPairs, readText } from '../fields.ts';
import { joinParts } from '../node-tool.ts';

export type ListedResource = Exclude<ClusterResource, 'events' | 'controllerrevisions'>;

/** An object in one line. */
export interface Summary {
  readonly text: string;
  readonly isUnhealthy?: boolean;
}

export const SUMMARIES: Readonly<Record<ListedResource, (object: JsonObject) => Summary>> = {
  pods: summarizePod,
  deployments: summarizeReplicas,
  statefulsets: summarizeReplicas,
  replicasets: summarizeReplicas,
  daemonsets: (set) =>
    summarizeWorkload(set, readNumber(set, 'status.numberReady'), readNumber(set, 'status.desiredNumberScheduled')),
  jobs: (job) => ({
    text: joinParts([formatFields(job, 'status', 'active', 'succeeded', 'failed'), ...listProblems(job)]),
    isUnhealthy: readNumber(job, 'status.failed') > 0 && readNumber(job, 'status.succeeded') === 0,
  }),
  cronjobs: (job) => ({
    text: joinParts([
      formatFields(job, 'spec', 'schedule', 'suspend'),
      formatFields(job, 'status', 'lastScheduleTime', 'lastSuccessfulTime'),
    ]),
  }),
  services: (service) => {
    const ports = readObjects(service, 'spec.ports').map((port) => `${port.port}→${port.targetPort}`);
    const selector = readPairs(service, 'spec.selector') || 'none';
    return { text: `${readText(service, 'spec.type')}, ports ${ports.join(' ')}, selector ${selector}` };
  },
  ingresses: (ingress) => ({
    text: joinParts(readObjects(ingress, 'spec.rules').map((rule) => readText(rule, 'host') || '*')),
  }),
  horizontalpodautoscalers: (scaler) =>
    withProblems(scaler, [
      formatFields(scaler, 'status', 'currentReplicas', 'desiredReplicas'),
      formatFields(scaler, 'spec', 'minReplicas', 'maxReplicas'),
    ]),
  persistentvolumeclaims: (claim) => ({
    text: joinParts([
      readText(claim, 'status.phase'),
      readText(claim, 'spec.resources.requests.storage'),
      formatFields(claim, 'spec', 'storageClassName'),
    ]),
    isUnhealthy: readText(claim, 'status.phase') !== 'Bound',
  }),
  storageclasses: (storageClass) => ({
    text: joinParts([
      readText(storageClass, 'provisioner'),
      readText(storageClass, 'volumeBindingMode'),
      readObject(storageClass, 'metadata.annotations')['storageclass.kubernetes.io/is-default-class'] === 'true' &&
        'default',
    ]),
  }),
  configmaps: (map) => ({
    text: `keys [${Object.keys({ ...readObject(map, 'data'), ...readObject(map, 'binaryData') }).join(', ')}]`,
  }),
  nodes: (node) =>
    withProblems(node, [
      readText(node, 'status.nodeInfo.kubeletVersion'),
      formatFields(node, 'status.allocatable', 'cpu', 'memory'),
      ...readObjects(node, 'spec.taints').map((taint) => `taint ${taint.key}:${taint.effect}`),
    ]),
  namespaces: (namespace) => ({ text: readText(namespace, 'status.phase') }),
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

function summarizeReplicas(set: JsonObject): Summary {
  return summarizeWorkload(set, readNumber(set, 'status.readyReplicas'), readNumber(set, 'spec.replicas'));
}

function summarizeWorkload(workload: JsonObject, ready: number, wanted: number): Summary {
  // The old Pods of a stuck rollout are all ready.
  const surplus = readNumber(workload, 'status.replicas') - wanted;
  const unavailable = readNumber(workload, 'status.unavailableReplicas');
  const { text, isUnhealthy } = withProblems(workload, [
    `${ready}/${wanted} ready`,
    surplus > 0 && `${surplus} surplus`,
    unavailable > 0 && `${unavailable} unavailable`,
    formatImages(readObject(workload, 'spec.template')),
  ]);
  return { text, isUnhealthy: isUnhealthy === true || ready < wanted || unavailable > 0 };
}

export function formatImages(template: JsonObject): string {
  return joinParts(readObjects(template, 'spec.containers').map((container) => readText(container, 'image')));
}

/** Conditions that are bad if they are true. All others are bad unless they are. */
const BAD_IF_TRUE = /Pressure$|Unavailable$|Fail|Limited$|Problem$|Deadlock$|^Frequent|^Readonly|^Suspended$/;

function listProblems(object: JsonObject): string[] {
  return readObjects(object, 'status.conditions')
    .filter(({ type, status }) => BAD_IF_TRUE.test(String(type)) === (status === 'True'))
    .map((condition) => `${condition.type}=${condition.status} (${formatReason(condition)})`);
}

function withProblems(object: JsonObject, parts: readonly (string | false)[]): Summary {
  const problems = listProblems(object);
  return { text: joinParts([...parts, ...problems]), isUnhealthy: problems.length > 0 };
}

function formatReason(state: JsonObject): string {
  return joinParts([readText(state, 'reason'), readText(state, 'message')], ': ');
}

function formatFields(object: JsonObject, path: string, ...names: readonly string[]): string {
  const values = names.map((name) => [name, readText(object, `${path}.${name}`)]);
  return joinParts(values.map(([name, value]) => value && `${name} ${value}`));
}
