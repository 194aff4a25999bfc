import type { V1Pod } from '@kubernetes/client-node';
import type { EventLine, PeerView, StatusView } from '../../protocols/api/operator.ts';
import { getLive, list, mindmesh } from './kubectl.ts';
import { findSame, type Manifest, PART_OF, refOf, type Workload } from './manifest.ts';
import { waitUntil } from './wait.ts';

type Pod = Manifest & Pick<V1Pod, 'status'>;

/** Waits until each workload has only ready Pods of its current template. */
export function awaitRollout(workloads: readonly Workload[]): Promise<void> {
  const listPending = (): string[] => {
    const live = getLive(workloads);
    const pods = listPods(workloads);
    return [
      ...workloads.filter((workload) => !isRolledOut(findSame(live, workload))).map(refOf),
      // `kubectl exec` might still pick one of these.
      ...pods
        .filter(({ metadata }) => metadata.deletionTimestamp)
        .map(({ metadata }) => `${metadata.name} is terminating`),
      ...pods.flatMap(diagnose),
    ];
  };
  return waitUntil(
    listPending,
    10,
    'these workloads are not ready. Check them with kubectl describe, then run this script again',
  );
}

/** Waits until commands can run in the first Pod of a StatefulSet, which need not be ready. */
export function awaitRunning(workload: Workload): Promise<void> {
  const name = `${workload.metadata.name}-0`;
  const listPending = (): string[] => {
    const pod = listPods([workload]).find(({ metadata }) => metadata.name === name && !metadata.deletionTimestamp);
    return pod?.status?.phase === 'Running' ? [] : [`${name} is starting`, ...(pod ? diagnose(pod) : [])];
  };
  return waitUntil(listPending, 10, 'the Pod does not run. Check it with kubectl describe, then run this script again');
}

/**
 * Waits until the successors have the records of the workloads that they replace. Being ready is not enough: new Pods
 * that reach only each other are ready, too.
 */
export function awaitHandover(replaced: readonly Workload[], successor: Workload): Promise<void> {
  const listPending = (): string[] => {
    const running = listPods(replaced).filter(({ status }) => status?.containerStatuses?.every(({ ready }) => ready));
    // Not by the workload, whose selector also matches old Pods.
    const [pod] = listPods([successor]);
    if (pod === undefined) return [`${refOf(successor)} has no Pod`];
    const peers = mindmesh<PeerView[]>(pod, ['peers']);
    const unknown = running.filter(({ metadata }) => !peers.some(({ name, live }) => live && name === metadata.name));
    if (unknown.length > 0)
      return unknown.map(({ metadata }) => `${refOf(successor)} is not yet connected to ${metadata.name}`);
    // Each node has all logs, and copies each in order. The second list is longer, because events keep arriving.
    const expected = running[0] ? listNewestEvents(running[0], 500) : new Set();
    const hasRecords = listNewestEvents(pod, 1_000).isSupersetOf(expected);
    const { ready, pendingBodies } = mindmesh<StatusView>(pod, ['status']);
    if (!hasRecords || !ready) return [`${refOf(successor)} is replicating the records`];
    return pendingBodies === undefined ? [] : [`${refOf(successor)} is replicating large webhook bodies`];
  };
  return waitUntil(
    listPending,
    10,
    'the new nodes have not replicated all records, so the old nodes were kept. Check mindmesh status',
  );
}

function listNewestEvents(node: Manifest, limit: number): Set<string> {
  return new Set(mindmesh<EventLine[]>(node, ['events', `--limit=${limit}`]).map(({ eventId }) => eventId));
}

function isRolledOut(workload: Workload | undefined): boolean {
  const { observedGeneration, replicas = 0, updatedReplicas = 0, readyReplicas = 0 } = workload?.status ?? {};
  const counts = [replicas, updatedReplicas, readyReplicas];
  return (
    observedGeneration === workload?.metadata.generation && counts.every((count) => count === workload?.spec.replicas)
  );
}

function listPods(workloads: readonly Workload[]): Pod[] {
  const pods = list<Pod>('pods', '--all-namespaces', `--selector=${PART_OF}=mindmesh`);
  return pods.filter((pod) => workloads.some((workload) => isPodOf(workload, pod)));
}

function isPodOf({ kind, metadata: { name, namespace } }: Workload, { metadata }: Pod): boolean {
  const owner = kind === 'StatefulSet' ? name : `${name}-${metadata.labels?.['pod-template-hash']}`;
  return metadata.namespace === namespace && metadata.ownerReferences?.[0]?.name === owner;
}

function diagnose({ metadata, status }: Pod): string[] {
  const unscheduled = status?.conditions?.find(({ reason }) => reason === 'Unschedulable')?.message;
  const containers = [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])];
  const failures = containers.map(({ name, image, state, lastState }) => {
    const { reason = '', message } = state?.waiting ?? {};
    if (/ImagePull/.test(reason))
      return `cannot pull ${image}: push the image, or check --image and keys/registry-auth`;
    if (reason !== 'CrashLoopBackOff') return message;
    if (name === 'tailscale')
      return 'the tailscale container is crashing. If its auth key has expired, delete keys/tailnet-key';
    return lastState?.terminated?.message?.trim() ?? message;
  });
  return [unscheduled, ...failures].flatMap((problem) => (problem ? [`${metadata.name}: ${problem}`] : []));
}
