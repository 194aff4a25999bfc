import * as z from 'zod';
import { EventIdSchema, IdSchema, SlotIdSchema } from '../ids.ts';
import { RUN_KINDS, RUN_PHASES, RunIdSchema, RunTaskSchema } from '../work/run.ts';
import type { Endpoints } from './endpoint.ts';
import { pageFields } from './page.ts';
import { UsageFiguresSchema } from './usage.ts';

/** Runs of coding agents, as people request and watch them. Any node of the org serves these. */

export const RunRequestSchema = z.strictObject({
  task: RunTaskSchema,
  /** Name of the person, for the record. */
  by: z.string().min(1).max(100).optional(),
});

/** The event that starts the run; `explain` shows its progress. */
const RunRequestResultSchema = z.object({
  eventId: EventIdSchema,
  branch: z.string(),
  /** What could not be checked, and what the run will not do. */
  warning: z.string().optional(),
});
export type RunRequestResult = z.infer<typeof RunRequestResultSchema>;

const RunTaskRequestSchema = RunRequestSchema.pick({ task: true });

/** Everything that a run would be given if it were requested now, without tokens. */
const RunPreviewSchema = z.object({
  branch: z.string(),
  /** Where the agent would work: in a Kubernetes Job, or in a process of the node. */
  host: z.enum(['kubernetes', 'node']),
  /** Files in /config, by name. */
  files: z.record(z.string(), z.string()),
  env: z.record(z.string(), z.string()),
  /** Secrets with access to the run's repositories. */
  gitSecrets: z.array(z.string()),
  /** Kubernetes objects, without the ConfigMap of the files and the Secret of the tokens. */
  manifests: z.array(z.looseObject({ kind: z.string() })),
});
export type RunPreview = z.infer<typeof RunPreviewSchema>;

/** Without `all`: only active runs. */
const RunsQuerySchema = z.object({
  ...pageFields(),
  all: z.stringbool().optional(),
  /** Only runs with this name, prefix or suffix. */
  run: z.string().optional(),
});
export type RunsQuery = z.output<typeof RunsQuerySchema>;

export const RunLineSchema = z.object({
  run: RunIdSchema,
  eventId: EventIdSchema,
  slot: SlotIdSchema,
  kind: z.enum(RUN_KINDS),
  phase: z.enum(RUN_PHASES),
  /** When the run entered this phase. */
  since: z.int(),
  repository: IdSchema,
  /** Title of its task, issue or pull request. */
  title: z.string().optional(),
  branches: z.array(z.string()),
  cluster: z.string(),
  attempt: z.int(),
  /** Human-readable reason why the run waits, or how it ended. */
  message: z.string().optional(),
  /** Model usage so far, in all attempts; absent if no call is known. */
  usage: UsageFiguresSchema.optional(),
});
export type RunLine = z.infer<typeof RunLineSchema>;

/** A run's name, or a suffix of it. Lines are formatted for people unless `raw` is set. */
export const RunLogsQuerySchema = z.object({
  run: z.string().min(1),
  follow: z.stringbool().optional(),
  raw: z.stringbool().optional(),
});
export type RunLogsQuery = z.output<typeof RunLogsQuerySchema>;

/** transcript: everything the job printed · patch: the run's changes, as `git apply` takes them */
const RUN_ARTIFACTS = ['transcript', 'patch'] as const;

/** A run's name, or a suffix of it. Without `artifact`: the tail of the job's output. */
export const RunOutputQuerySchema = z.object({
  run: z.string().min(1),
  artifact: z.enum(RUN_ARTIFACTS).optional(),
});
export type RunOutputQuery = z.output<typeof RunOutputQuerySchema>;

/** A run's name, or a suffix of it. With `attempt`: only the editor of that attempt. */
export const RunEditorQuerySchema = z.object({
  run: z.string().min(1),
  attempt: z.coerce.number().int().positive().optional(),
});
export type RunEditorQuery = z.output<typeof RunEditorQuerySchema>;

export const RunEditorSchema = z.object({ attempt: z.int().positive(), password: z.string() });
export type RunEditor = z.infer<typeof RunEditorSchema>;

/** Protocol name for `Upgrade`: the connection becomes a tunnel to the editor. */
export const EDITOR_UPGRADE = 'mindmesh-editor';

export const RUN_ENDPOINTS = {
  /** Resolves once the request is recorded. @throws MeshError `job-refused` for a run that would fail */
  wantRun: {
    method: 'POST',
    path: '/v1/runs/want',
    summary: 'Start a run of a coding agent on a repository',
    access: 'operator',
    speaker: 'by',
    request: RunRequestSchema,
    response: RunRequestResultSchema,
  },
  /** Nothing is started. @throws MeshError `run-elsewhere`, `tool-unknown`, `job-refused` */
  renderRun: {
    method: 'POST',
    path: '/v1/runs/render',
    summary: 'Dry run: the files, variables and objects that a run would get',
    access: 'operator',
    request: RunTaskRequestSchema,
    argument: 'task',
    response: RunPreviewSchema,
    reveals: true,
  },
  /** Newest first. */
  runs: {
    method: 'GET',
    path: '/v1/runs',
    summary: 'Runs of coding agents, newest first',
    access: 'viewer',
    request: RunsQuerySchema,
    response: z.array(RunLineSchema),
    paged: true,
  },
} as const satisfies Endpoints;
