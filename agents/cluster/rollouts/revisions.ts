import { readNumber, readObject, readText } from '#lib/fields.ts';
import type { JsonObject } from '#lib/json.ts';

export interface Revision {
  readonly number: number;
  readonly created: string;
  readonly template: JsonObject;
  /** Only for ReplicaSets. */
  readonly readiness?: string;
  /** The ReplicaSet or ControllerRevision, to which Kubernetes copies the annotations of the workload. */
  readonly object: JsonObject;
}

/** `rollouts` are those of Argo Rollouts. */
export const WORKLOAD_KINDS = ['deployments', 'statefulsets', 'daemonsets', 'rollouts'] as const;
export type WorkloadKind = (typeof WORKLOAD_KINDS)[number];

export function getRevisionKind(kind: WorkloadKind): 'replicasets' | 'controllerrevisions' {
  return kind === 'deployments' || kind === 'rollouts' ? 'replicasets' : 'controllerrevisions';
}

/** Returns the revisions of one workload, newest first. */
export function toRevisions(kind: WorkloadKind, objects: readonly JsonObject[]): Revision[] {
  return objects
    .map(getRevisionKind(kind) === 'replicasets' ? fromReplicaSet : fromControllerRevision)
    .sort((a, b) => b.number - a.number);
}

function fromReplicaSet(set: JsonObject): Revision {
  const annotations = readObject(set, 'metadata.annotations');
  return {
    number:
      Number(annotations['rollout.argoproj.io/revision'] ?? annotations['deployment.kubernetes.io/revision']) || 0,
    created: readText(set, 'metadata.creationTimestamp'),
    template: readObject(set, 'spec.template'),
    readiness: `${readNumber(set, 'status.readyReplicas')}/${readNumber(set, 'spec.replicas')} ready`,
    object: set,
  };
}

function fromControllerRevision(revision: JsonObject): Revision {
  return {
    number: readNumber(revision, 'revision'),
    created: readText(revision, 'metadata.creationTimestamp'),
    template: readObject(revision, 'data.spec.template'),
    object: revision,
  };
}
