import * as z from 'zod';
import { computeDigest, type EventId, type SlotId } from '../ids.ts';

/**
 * A run is a coding agent that works on a git repository, in a Kubernetes Job or a process of a node. A `RunTask` says
 * what to do. The log has the progress (`run-requested`, `run-admitted`, `run-begun`, `run-ended`); in a cluster, an
 * object of the same name shows it.
 */

/**
 * `mm-` and 20 hex digits of the sha256 of event id and slot. Names the run's objects, and is the same on every node
 * (E1).
 */
export const RunIdSchema = z
  .string()
  .regex(/^mm-[0-9a-f]{20}$/, 'is not a run id')
  .brand<'RunId'>();
export type RunId = z.infer<typeof RunIdSchema>;

export function deriveRunId(eventId: EventId, slot: SlotId): RunId {
  return RunIdSchema.parse(`mm-${computeDigest([eventId, slot], 20)}`);
}

export const RUN_KINDS = ['docs', 'code'] as const;
export type RunKind = (typeof RUN_KINDS)[number];

/**
 * What starts a run automatically. issues: an issue that is ready for development starts a code run · merges: a merged pull request
 * starts a docs run
 */
export const RUN_SOURCES = ['issues', 'merges'] as const;
export type RunSource = (typeof RUN_SOURCES)[number];

/** done: the run achieved its purpose · failed: it ended otherwise · cancelled: a person stopped it */
export const RUN_OUTCOMES = ['done', 'failed', 'cancelled'] as const;
export type RunOutcome = (typeof RUN_OUTCOMES)[number];

/**
 * `git@host:owner/name.git`, `ssh://…` or `https://…`, without credentials. The scheme decides how the run
 * authenticates.
 */
const gitUrl = z
  .string()
  .max(512)
  .regex(
    /^(git@[A-Za-z0-9][A-Za-z0-9.-]*:[A-Za-z0-9_.~][A-Za-z0-9_.~/-]*|(ssh:\/\/([a-z][a-z0-9_-]*@)?|https?:\/\/)[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]{1,5})?\/[A-Za-z0-9_.~][A-Za-z0-9_.~/-]*)$/,
    'is not a git URL like git@github.com:acme/api.git or https://github.com/acme/api.git',
  );
/**
 * Directory below the repository's root, never above it. Kubernetes validates the patterns in this file too. Its regular
 * expressions (RE2) have no lookahead, so a pattern lists the allowed characters, and it requires a maximum length for
 * strings that it compares.
 */
const folder = z
  .string()
  .max(512)
  .regex(
    /^(\.|\.?[\p{L}\p{M}\p{N}_@+=~-][\p{L}\p{M}\p{N}_.@+=~ -]*(\/\.?[\p{L}\p{M}\p{N}_@+=~-][\p{L}\p{M}\p{N}_.@+=~ -]*)*)$/u,
    'is not a directory inside the repository',
  );
/** Stricter than git-check-ref-format: rejects names with a special meaning in a shell or on a forge. */
export const RunBranchSchema = z
  .string()
  .max(200)
  .regex(
    /^[\p{L}\p{N}_][\p{L}\p{M}\p{N}_+=#@-]*(\.[\p{L}\p{M}\p{N}_+=#@-]+)*(\/[\p{L}\p{M}\p{N}_+=#@-]+(\.[\p{L}\p{M}\p{N}_+=#@-]+)*)*$/u,
    'is not a valid branch name',
  );
const model = z.string().min(1).max(200);
/** Part of the names of Secrets: `github-ssh-<user>`, `github-pat-<user>`. */
const githubUser = z
  .string()
  .max(63)
  .regex(/^[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?$/, 'is not a GitHub login');
const toolName = z
  .string()
  .max(128)
  .regex(/^[A-Za-z0-9_.:-]+$/, 'is not a valid tool name');
const variable = z
  .string()
  .max(128)
  .regex(/^[A-Za-z_][A-Za-z0-9_]*$/, 'is not a valid environment variable name');
const objectName = z
  .string()
  .max(253)
  .regex(/^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/, 'is not a valid Kubernetes name');
const tag = z
  .string()
  .max(64)
  .regex(/^[A-Za-z0-9_][A-Za-z0-9_-]*$/, 'is not a valid Task Master tag: use letters, digits, - and _')
  .optional()
  .describe('Tag of the task list in tasks.json. Default: master.');
const MAX_VARIABLES = 100;
const variables = z
  .record(variable, z.string().max(4_096))
  .refine((all) => Object.keys(all).length <= MAX_VARIABLES, `has more than ${MAX_VARIABLES} variables`)
  .meta({ maxProperties: MAX_VARIABLES });

/** Text from the forge, copied so that it cannot change while the agent works. The limits are GitHub's. */
const titleAndBodyFields = { title: z.string().max(1_024), body: z.string().max(65_536).default('') };
const commit = z
  .string()
  .max(64)
  .regex(/^[0-9a-f]{40,64}$/, 'is not a commit SHA');

/** DocsRun.spec: documents the tasks of a repository, in a pull request to the branch from which the run started. */
export const DocsRunSpecSchema = z.strictObject({
  repositoryUrl: gitUrl.describe('Repository with .taskmaster/tasks/tasks.json, which receives the documentation.'),
  workingDirectory: folder.default('.').describe('Directory in the repository that contains .taskmaster.'),
  tag,
  sourceBranch: RunBranchSchema.describe('Branch that the run starts from and that its pull request targets.'),
  model: model.optional().describe('Model of the agent. Default: the configured model.'),
  githubUser: githubUser.describe(
    'GitHub user whose Secret (github-ssh-<user> or github-pat-<user>) gives access to the repository.',
  ),
  pullRequest: z
    .strictObject({
      number: z.int().positive().max(1_000_000_000),
      ...titleAndBodyFields,
      base: commit.describe('Commit of the base branch.'),
      head: commit.describe('Head commit of the pull request.'),
    })
    .optional()
    .describe(
      'A merged pull request. If set, the run updates the documentation that the pull request made outdated, instead of documenting tasks.',
    ),
});
export type DocsRunSpec = z.infer<typeof DocsRunSpecSchema>;

/**
 * CodeRun.spec: implements a task on `feature/task-<id>-implementation`, or an issue on
 * `feature/issue-<id>-implementation`.
 */
export const CodeRunSpecSchema = z.strictObject({
  taskId: z
    .int()
    .positive()
    .max(1_000_000)
    .describe('Number of the task, which .taskmaster/docs/task-<id>/ describes.'),
  subtaskId: z
    .int()
    .positive()
    .max(1_000_000)
    .optional()
    .describe('Implement only this subtask, e.g. 2 for subtask 3.2.'),
  tag,
  issue: z
    .strictObject(titleAndBodyFields)
    .optional()
    .describe('Issue <taskId> of the repository, which is implemented instead of a task of the platform repository.'),
  service: z
    .string()
    .max(63)
    .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/, 'is not a valid service name')
    .describe('Name of the service. Later runs for it continue in the same workspace.'),
  repositoryUrl: gitUrl.describe('Repository that receives the code.'),
  docsRepositoryUrl: gitUrl.describe('Platform repository with the description of the task.'),
  docsProjectDirectory: folder.default('.').describe('Directory in the platform repository that contains .taskmaster.'),
  docsBranch: RunBranchSchema.default('main').describe('Branch of the platform repository.'),
  targetBranch: RunBranchSchema.optional().describe(
    'Branch that the run starts from and that its pull request targets. Default: the repository’s default branch.',
  ),
  workingDirectory: folder.default('.').describe('Directory in the repository where the agent works.'),
  model: model.optional().describe('Model of the agent. Default: the configured model.'),
  githubUser: githubUser.describe(
    'GitHub user whose Secrets (github-ssh-<user> or github-pat-<user>) give access to the repositories.',
  ),
  toolConfig: z
    .enum(['minimal', 'default', 'advanced'])
    .default('default')
    .describe('Preset that selects which MCP tools the agent gets.'),
  localTools: z.array(toolName).max(50).default([]).describe('Additional MCP tools that run next to the agent.'),
  remoteTools: z.array(toolName).max(50).default([]).describe('Additional MCP tools on remote servers.'),
  contextVersion: z
    .int()
    .positive()
    .max(1_000_000)
    .default(1)
    .describe('Increased whenever the description of the task changes.'),
  promptModification: z.string().max(16_384).optional().describe('Instructions for the agent in addition to the task.'),
  continueSession: z.boolean().default(false).describe('Continue the conversation of the previous run.'),
  overwriteMemory: z.boolean().default(false).describe('Write CLAUDE.md again even if the workspace has one.'),
  env: variables.default({}).describe('Additional environment variables of the agent.'),
  envFromSecrets: z
    .array(z.strictObject({ name: variable, secretName: objectName, secretKey: z.string().min(1).max(253) }))
    .max(50)
    .default([])
    .describe('Environment variables with values from Secrets in the namespace of the runs.'),
});
export type CodeRunSpec = z.infer<typeof CodeRunSpecSchema>;

/**
 * Marks the `env` of a task that a person scheduled: `issue` holds its text, and `taskId` only names its branch. The
 * spec is strict, so the previous release would reject another field.
 */
export const SCHEDULED_ENV = { IS_SCHEDULED: 'true' } as const;

export function isScheduled({ env }: Pick<CodeRunSpec, 'env'>): boolean {
  return env.IS_SCHEDULED === SCHEDULED_ENV.IS_SCHEDULED;
}

export const RunTaskSchema = z.discriminatedUnion('kind', [
  z.strictObject({ kind: z.literal('docs'), spec: DocsRunSpecSchema }),
  z.strictObject({ kind: z.literal('code'), spec: CodeRunSpecSchema }),
]);
export type RunTask = z.infer<typeof RunTaskSchema>;

/**
 * Phase of a run, as shown to people and in a cluster's objects. Locked: waits for its branches (E3). Suspended: waits
 * for a person.
 */
export const RUN_PHASES = ['Pending', 'Locked', 'Running', 'Suspended', 'Succeeded', 'Failed', 'Cancelled'] as const;
export type RunPhase = (typeof RUN_PHASES)[number];

/** Phase of a run that has ended. */
export const PHASE_BY_OUTCOME = {
  done: 'Succeeded',
  failed: 'Failed',
  cancelled: 'Cancelled',
} as const satisfies Readonly<Record<RunOutcome, RunPhase>>;

export const RUN_CONDITIONS = ['Ready', 'Locked', 'Rendered', 'JobCreated', 'Succeeded'] as const;
export type RunCondition = (typeof RUN_CONDITIONS)[number];

/**
 * What an agent writes to `/state/last_pr.json` when it ends. The daemon opens the pull request from it. A model could
 * have written the file, so nothing in it is trusted.
 */
export const LastPrSchema = z.object({
  branch: z.string().max(200),
  base: z.string().max(200),
  /** Commit of the branch. Absent if the branch is not ahead of the one from which it started. */
  sha: commit.optional(),
  /** Commit of the branch before the run. If it is the same as `sha`, the run made no commit. */
  before: commit.optional(),
  title: z.string().max(256),
  body: z.string().max(3_000),
  /** Name of the agent that did the work; `model` is the name of its model. */
  agent: z.string().max(100).optional(),
  model: z.string().max(200).optional(),
});
export type LastPr = z.infer<typeof LastPrSchema>;
