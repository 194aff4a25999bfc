import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { omitUndefined } from '#lib/omit-undefined.ts';
import { buildEventId, type EventId, EventIdSchema } from '#protocols/ids.ts';
import { deriveAgentSessionId } from '#protocols/work/agent-session.ts';
import { type CodeRunSpec, RUN_KINDS, type RunKind, RunTaskSchema } from '#protocols/work/run.ts';
import type { ObservedRunResource, RunResourceStatus } from '#roles/ports/runs/run-resources.ts';
import { RUN_LABEL } from './job-manifest.ts';
import { RUN_GROUP, RUN_RESOURCES, RUN_VERSION, type RunStatus, RunStatusSchema } from './run-resource.ts';

const EVENT_ANNOTATION = 'mindmesh.dev/event';
/** Keeps an object from being deleted until its run has ended. */
export const FINALIZER = 'mindmesh.dev/run';

const StringMapSchema = z.record(z.string(), z.string()).default({});

export const RunObjectSchema = z.object({
  kind: z.enum(RUN_KINDS.map((kind) => RUN_RESOURCES[kind].kind)),
  metadata: z.object({
    name: z.string(),
    namespace: z.string(),
    uid: z.string(),
    resourceVersion: z.string(),
    creationTimestamp: z.string(),
    labels: StringMapSchema,
    annotations: StringMapSchema,
    finalizers: z.array(z.string()).default([]),
    deletionTimestamp: z.string().optional(),
  }),
  spec: z.unknown(),
  status: RunStatusSchema.partial().default({}),
});
export type RunObject = z.infer<typeof RunObjectSchema>;

/** Returns undefined if this version cannot parse the object's spec. */
export function toObservedResource({ kind, metadata, spec, status }: RunObject): ObservedRunResource | undefined {
  const task = RunTaskSchema.safeParse({ kind: toRunKind(kind), spec });
  if (!task.success) return undefined;
  return {
    eventId: resolveEventId(metadata),
    task: task.data,
    at: Date.parse(metadata.creationTimestamp),
    ...(status.phase && { phase: status.phase }),
    isBeingDeleted: metadata.deletionTimestamp !== undefined,
  };
}

/**
 * Objects created by the mesh name their event. One that was applied by hand is an event of its own, even if it was
 * copied from one of ours.
 */
function resolveEventId({ name, uid, labels, annotations }: RunObject['metadata']): EventId {
  const annotated = EventIdSchema.safeParse(annotations[EVENT_ANNOTATION]);
  return labels[RUN_LABEL] === name && annotated.success ? annotated.data : buildEventId('run', uid);
}

export function toRunKind(name: string): RunKind {
  return RUN_KINDS.find((kind) => RUN_RESOURCES[kind].kind === name) ?? 'code';
}

export function buildRunManifest(run: string, { eventId, task }: RunResourceStatus) {
  return {
    apiVersion: `${RUN_GROUP}/${RUN_VERSION}`,
    kind: RUN_RESOURCES[task.kind].kind,
    metadata: {
      name: run,
      labels: { 'app.kubernetes.io/managed-by': 'mindmesh', [RUN_LABEL]: run },
      annotations: { [EVENT_ANNOTATION]: eventId },
      finalizers: [FINALIZER],
    },
    spec: task.spec,
  };
}

/** Fields to clear unless they are set: a merge keeps all fields that it does not mention. */
const CLEARED_FIELDS = {
  run: null,
  sessionId: null,
  jobName: null,
  configmapName: null,
  pullRequestUrl: null,
  finishedAt: null,
  cleanupCompletedAt: null,
};

/**
 * Returns the change of the object's status, or undefined if the status is up to date. A condition keeps the time of
 * its last transition.
 */
export function buildStatusPatch(
  view: RunResourceStatus,
  { status: current }: RunObject,
  { now, keepMs }: { readonly now: number; readonly keepMs: number },
): object | undefined {
  const lastUpdate = new Date(now).toISOString();
  const conditions = view.conditions.map((condition) => {
    const previous = current.conditions?.find(({ type }) => type === condition.type);
    const isSame = previous?.status === condition.status;
    return { ...condition, lastTransitionTime: isSame ? previous.lastTransitionTime : lastUpdate };
  });
  const status: RunStatus = {
    phase: view.phase,
    message: view.message,
    conditions,
    lastUpdate,
    retryCount: view.attempt - 1,
    workCompleted: view.phase === 'Succeeded',
    ...omitUndefined({ run: view.run }),
    ...(view.job && { jobName: view.job, configmapName: view.job }),
    ...(view.pullRequestUrl && { pullRequestUrl: view.pullRequestUrl }),
    ...(view.endedAt !== undefined && { finishedAt: new Date(view.endedAt).toISOString() }),
    // Written only if the cluster knows the schema: a cluster with an older one drops both fields, and they would be
    // written again and again.
    ...(view.isCleared && current.expireAt && { cleanupCompletedAt: current.cleanupCompletedAt ?? lastUpdate }),
  };
  if (isDeepStrictEqual({ ...status, lastUpdate: current.lastUpdate }, omitDerivedFields(current))) return undefined;
  const { job, endedAt } = view;
  const expireAt = job === undefined || endedAt === undefined ? null : new Date(endedAt + keepMs).toISOString();
  return { ...CLEARED_FIELDS, ...status, ...buildAgentFields(view), expireAt };
}

/**
 * Removes the fields that follow from others. A cluster with an older schema drops them, so a difference in them is no
 * reason to write.
 */
function omitDerivedFields(status: RunObject['status']) {
  const { sessionId, contextVersion, promptModification, promptMode, expireAt, ...rest } = status;
  return rest;
}

/** Returns the status fields for the agent's inputs and session. */
function buildAgentFields({ run, task: { kind, spec } }: RunResourceStatus): Partial<RunStatus> {
  const { contextVersion, promptModification }: Partial<CodeRunSpec> = kind === 'code' ? spec : {};
  return {
    ...(run && { sessionId: deriveAgentSessionId(run) }),
    contextVersion,
    ...(promptModification !== undefined && { promptModification, promptMode: 'append' }),
  };
}

/** Returns the Kubernetes event for `kubectl describe` and event collectors. */
export function buildPhaseEvent({ kind, metadata }: RunObject, { phase, message }: RunResourceStatus, now: number) {
  const time = new Date(now).toISOString().replace(/\.\d+Z$/, 'Z');
  const { name, namespace, uid, resourceVersion } = metadata;
  return {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { generateName: `${name}.` },
    involvedObject: { apiVersion: `${RUN_GROUP}/${RUN_VERSION}`, kind, namespace, name, uid, resourceVersion },
    reason: phase,
    message: message.slice(0, 1_024),
    type: phase === 'Failed' ? 'Warning' : 'Normal',
    source: { component: 'mindmesh' },
    firstTimestamp: time,
    lastTimestamp: time,
    count: 1,
  };
}
