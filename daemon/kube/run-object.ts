import { isDeepStrictEqual } from 'node:util';
import * as z from 'zod';
import { agentSessionOf } from '../../protocols/agent-session.ts';
import { type EventId, EventIdSchema, eventIdOf } from '../../protocols/ids.ts';
import { type CodeRunSpec, RUN_KINDS, type RunKind, RunTaskSchema } from '../../protocols/run.ts';
import type { RunNote, ShownRun } from '../../roles/ports/run-resources.ts';
import { RUN_LABEL } from './job-manifest.ts';
import { RUN_GROUP, RUN_RESOURCES, RUN_VERSION, type RunStatus, RunStatusSchema } from './run-resource.ts';

const EVENT = 'mindmesh.dev/event';
/** Keeps an object from being deleted until its run has ended. */
export const FINALIZER = 'mindmesh.dev/run';

const texts = z.record(z.string(), z.string()).default({});

export const RunObjectSchema = z.object({
  kind: z.enum(RUN_KINDS.map((kind) => RUN_RESOURCES[kind].kind)),
  metadata: z.object({
    name: z.string(),
    namespace: z.string(),
    uid: z.string(),
    resourceVersion: z.string(),
    creationTimestamp: z.string(),
    labels: texts,
    annotations: texts,
    finalizers: z.array(z.string()).default([]),
    deletionTimestamp: z.string().optional(),
  }),
  spec: z.unknown(),
  status: RunStatusSchema.partial().default({}),
});
export type RunObject = z.infer<typeof RunObjectSchema>;

/** Returns undefined if this build does not know the object's spec. */
export function runNoteOf({ kind, metadata, spec, status }: RunObject): RunNote | undefined {
  const task = RunTaskSchema.safeParse({ kind: kindOf(kind), spec });
  if (!task.success) return undefined;
  return {
    eventId: eventOf(metadata),
    task: task.data,
    at: Date.parse(metadata.creationTimestamp),
    ...(status.phase && { phase: status.phase }),
    isTakenDown: metadata.deletionTimestamp !== undefined,
  };
}

/**
 * Objects created by the mesh name their event. One that was applied by hand is an event of its own, even if it was
 * copied from one of ours.
 */
function eventOf({ name, uid, labels, annotations }: RunObject['metadata']): EventId {
  const annotated = EventIdSchema.safeParse(annotations[EVENT]);
  return labels[RUN_LABEL] === name && annotated.success ? annotated.data : eventIdOf('run', uid);
}

export function kindOf(name: string): RunKind {
  return RUN_KINDS.find((kind) => RUN_RESOURCES[kind].kind === name) ?? 'code';
}

export function runManifest(run: string, { eventId, task }: ShownRun) {
  return {
    apiVersion: `${RUN_GROUP}/${RUN_VERSION}`,
    kind: RUN_RESOURCES[task.kind].kind,
    metadata: {
      name: run,
      labels: { 'app.kubernetes.io/managed-by': 'mindmesh', [RUN_LABEL]: run },
      annotations: { [EVENT]: eventId },
      finalizers: [FINALIZER],
    },
    spec: task.spec,
  };
}

/** Fields to clear unless they are set: a merge keeps all fields that it does not mention. */
const ABSENT = {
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
export function statusChange(
  shown: ShownRun,
  { status: before }: RunObject,
  { now, keepMs }: { readonly now: number; readonly keepMs: number },
): object | undefined {
  const lastUpdate = new Date(now).toISOString();
  const conditions = shown.conditions.map((condition) => {
    const known = before.conditions?.find(({ type }) => type === condition.type);
    const isSame = known?.status === condition.status;
    return { ...condition, lastTransitionTime: isSame ? known.lastTransitionTime : lastUpdate };
  });
  const status: RunStatus = {
    phase: shown.phase,
    message: shown.message,
    conditions,
    lastUpdate,
    retryCount: shown.attempt - 1,
    workCompleted: shown.phase === 'Succeeded',
    ...(shown.run && { run: shown.run }),
    ...(shown.job && { jobName: shown.job, configmapName: shown.job }),
    ...(shown.pullRequestUrl && { pullRequestUrl: shown.pullRequestUrl }),
    ...(shown.endedAt !== undefined && { finishedAt: new Date(shown.endedAt).toISOString() }),
    // Written only if the cluster knows the schema: a cluster with an older one drops both fields, and they would be
    // written again and again.
    ...(shown.isCleared && before.expireAt && { cleanupCompletedAt: before.cleanupCompletedAt ?? lastUpdate }),
  };
  if (isDeepStrictEqual({ ...status, lastUpdate: before.lastUpdate }, withoutConstants(before))) return undefined;
  const { job, endedAt } = shown;
  const expireAt = job === undefined || endedAt === undefined ? null : new Date(endedAt + keepMs).toISOString();
  return { ...ABSENT, ...status, ...agentFieldsOf(shown), expireAt };
}

/**
 * Removes the fields that follow from others. A cluster with an older schema drops them, so a difference in them is no
 * reason to write.
 */
function withoutConstants(status: RunObject['status']) {
  const { sessionId, contextVersion, promptModification, promptMode, expireAt, ...rest } = status;
  return rest;
}

/** The inputs of the agent and the session with it. */
function agentFieldsOf({ run, task: { kind, spec } }: ShownRun): Partial<RunStatus> {
  const { contextVersion, promptModification }: Partial<CodeRunSpec> = kind === 'code' ? spec : {};
  return {
    ...(run && { sessionId: agentSessionOf(run) }),
    ...(contextVersion !== undefined && { contextVersion }),
    ...(promptModification !== undefined && { promptModification, promptMode: 'append' }),
  };
}

/** Returns the Kubernetes event for `kubectl describe` and event collectors. */
export function phaseEvent({ kind, metadata }: RunObject, { phase, message }: ShownRun, now: number) {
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
