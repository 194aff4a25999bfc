import * as z from 'zod';
import { RUN_CONDITIONS, RUN_PHASES, type RunKind } from '#protocols/work/run.ts';

/**
 * The custom resources that show runs in a cluster and through which people request runs there.
 * scripts/generate/crds.ts generates their schemas.
 */
export const RUN_GROUP = 'mindmesh.dev';
export const RUN_VERSION = 'v1alpha1';

export interface RunResource {
  readonly kind: string;
  readonly plural: string;
  readonly short: string;
}

export const RUN_RESOURCES: Readonly<Record<RunKind, RunResource>> = {
  docs: { kind: 'DocsRun', plural: 'docsruns', short: 'dr' },
  code: { kind: 'CodeRun', plural: 'coderuns', short: 'cr' },
};

const time = z.iso.datetime();

/** The status that the mesh writes. It is derived from the log, so changes made by others are overwritten. */
export const RunStatusSchema = z.object({
  phase: z.enum(RUN_PHASES).describe('Phase of the run. Locked: another run is using its branch.'),
  message: z.string().describe('What is happening, or what went wrong and how to fix it.'),
  run: z.string().describe('Name of the run in the mesh, as listed by `mindmesh runs`.').optional(),
  jobName: z.string().describe('Job that does the work.').optional(),
  configmapName: z.string().describe('ConfigMap with the files of the job.').optional(),
  pullRequestUrl: z.string().describe('URL of the pull request with the result.').optional(),
  sessionId: z.string().describe('Session of the agent. Each attempt continues it.').optional(),
  contextVersion: z.int().positive().describe('Version of the task description that the agent was given.').optional(),
  promptModification: z.string().describe('Additional instructions for the agent.').optional(),
  promptMode: z.enum(['append']).describe('Where the additional instructions are placed: after the task.').optional(),
  retryCount: z.int().nonnegative().describe('Number of retries.'),
  workCompleted: z.boolean().describe('Whether the run has succeeded.'),
  lastUpdate: time.describe('Time of the last update by the mesh.'),
  finishedAt: time.optional(),
  expireAt: time.describe('Time at which the Job and its ConfigMap and Secret are deleted.').optional(),
  cleanupCompletedAt: time
    .describe('Time at which the deletion of the Job, ConfigMap and Secret was confirmed.')
    .optional(),
  conditions: z
    .array(
      z.object({
        type: z.enum(RUN_CONDITIONS),
        status: z.enum(['True', 'False', 'Unknown']),
        reason: z.string(),
        message: z.string(),
        lastTransitionTime: time,
      }),
    )
    .meta({ 'x-kubernetes-list-type': 'map', 'x-kubernetes-list-map-keys': ['type'] }),
});
export type RunStatus = z.infer<typeof RunStatusSchema>;
