import * as z from 'zod';
import { SeveritySchema, TrustSchema } from './events/event.ts';
import { TRUST_LEVELS } from './events/event-constants.ts';
import { ModelClassSchema } from './records/agent-records.ts';
import { compileDataSchema, type DataSchema } from './work/answer-data.ts';
import { PROPOSAL_OUTPUTS } from './work/proposal.ts';

/** Tools that reach beyond the repository (docs/cluster-tools.md). `mcp` stands for those of all MCP servers. */
const NODE_TOOL_NAMES = [
  'kube_leads',
  'kube_list',
  'kube_describe',
  'kube_events',
  'kube_logs',
  'kube_rollouts',
  'prometheus_query',
  'prometheus_range',
  'prometheus_rules',
  'recent_changes',
  'mcp',
] as const;
export type NodeToolName = (typeof NODE_TOOL_NAMES)[number];

export function isNodeTool(tool: string): tool is NodeToolName {
  return NODE_TOOL_NAMES.some((name) => name === tool);
}

/** `kube_leads` shows nothing that these tools do not, except log lines, which also require `kube_logs`. */
const LEAD_SOURCES = ['kube_list', 'kube_describe', 'kube_events', 'kube_rollouts'] as const;

/** Adds the tools that a list grants without naming them. */
export function withImpliedTools(tools: readonly ToolName[]): readonly ToolName[] {
  const impliesLeads = !tools.includes('kube_leads') && LEAD_SOURCES.every((tool) => tools.includes(tool));
  return impliesLeads ? ['kube_leads', ...tools] : tools;
}

/** Tools that read the repositories in `alerts.repositories`. Only investigations and operators' questions get them. */
const CODE_TOOL_NAMES = ['code_changes', 'code_diff', 'code_read', 'code_grep'] as const;

export function isCodeTool(tool: string): boolean {
  return CODE_TOOL_NAMES.some((name) => name === tool);
}

/** Tools that read the whole repository's activity. */
export const ACTIVITY_TOOL_NAMES = ['list_issues', 'list_pulls', 'list_commits'] as const;

export function isActivityTool(tool: string): boolean {
  return ACTIVITY_TOOL_NAMES.some((name) => name === tool);
}

/** Whether a tool reads the issue, pull request or commit of an event. */
export function isSubjectTool(tool: string): boolean {
  return ['read_diff', 'read_issue', 'read_comments', 'read_checks'].includes(tool);
}

/** Tools of agents. roles/policy/allowed-tools.ts defines which agent may call which tool. */
export const TOOL_NAMES = [
  'read_diff',
  'read_file',
  'list_paths',
  'read_issue',
  'read_comments',
  'read_checks',
  'search_code',
  'grep',
  'line_history',
  ...ACTIVITY_TOOL_NAMES,
  ...NODE_TOOL_NAMES,
  ...CODE_TOOL_NAMES,
  'ask_general',
  'comment',
  'review',
  'label',
  'check_run',
] as const;
const ToolNameSchema = z.enum(TOOL_NAMES);
export type ToolName = z.infer<typeof ToolNameSchema>;

/** Tools with effects that people see. */
export const WRITE_TOOLS: readonly ToolName[] = ['comment', 'review', 'label', 'check_run'];

/** How a general publishes its findings. */
export const OUTPUT_KINDS = [
  'review',
  'check-run',
  'label',
  'comment',
  'report',
  'release-note',
  'chat',
  ...PROPOSAL_OUTPUTS,
] as const;
const OutputKindSchema = z.enum(OUTPUT_KINDS);
export type OutputKind = z.infer<typeof OutputKindSchema>;

/** Labels that start other work. Only a person may set them, or the product owner after its own checks. */
export const RESERVED_LABELS: readonly string[] = ['ready-for-dev', 'needs-clarification'];

/** Limits for one piece of work. */
const BudgetSchema = z.strictObject({
  turns: z.int().min(1).max(50).default(8).describe('The most model calls that one task may make.'),
  tokens: z.int().min(1_000).max(5_000_000).default(150_000).describe('The most tokens that one task may use.'),
  seconds: z
    .int()
    .min(5)
    .max(3_600)
    .default(300)
    .describe('The longest time that one task may take. Time spent waiting for a person does not count.'),
  perBatch: z
    .boolean()
    .default(false)
    .describe(
      'If `true`, each [batch of a large diff](docs/reviews.md#what-reviewers-read) gets the full budget. The built-in reviewers work this way.',
    ),
});
export type Budget = z.infer<typeof BudgetSchema>;

/** Patterns as in `reviews.paths`. */
const PathsSchema = z.array(z.string().min(1).max(200)).max(200);

/** A reason for a specialist to read a change: one changed file meets all conditions. */
const ReviewSignalSchema = z.strictObject({
  /** Completes "the change has". */
  about: z
    .string()
    .min(1)
    .max(100)
    .describe('The text that the review shows as the reason why the specialist joined. This key is not a condition.'),
  paths: PathsSchema.default([]).describe(
    'The file’s old or new path matches one of these patterns, which are written as in [`reviews.paths`](docs/reference/repository-settings.md#patterns).',
  ),
  kind: z.enum(['code', 'test']).optional().describe('The file is of this kind: `code` for source code, or `test`.'),
  adds: z
    .array(z.string().min(1).max(200))
    .min(1)
    .max(200)
    .optional()
    .describe('A new line contains one of these texts.'),
  changes: z
    .array(z.string().min(1).max(200))
    .min(1)
    .max(200)
    .optional()
    .describe('An added, removed or moved line contains one of these texts. Imports and indentation do not count.'),
  deleted: z.boolean().optional().describe('The file is deleted.'),
  externalAuthor: z
    .boolean()
    .optional()
    .describe(
      'The author of the change is not trusted. A bot whose branch is in the repository itself does not count as external.',
    ),
  ruleFinding: SeveritySchema.optional().describe(
    'The general’s [fixed rules](docs/reviews.md#without-a-model), which need no model, find a problem of at least this severity in the file.',
  ),
});
export type ReviewSignal = z.infer<typeof ReviewSignalSchema>;

export const GENERAL_NAME = /^[a-z0-9][a-z0-9-]{0,62}$/;

/** `manifest.json` in a general's directory: everything about the general except its prompts. */
export const ManifestSchema = z
  .strictObject({
    name: z
      .string()
      .regex(GENERAL_NAME, 'is not a valid general name: lower-case letters, digits and -')
      .describe('The general’s name, which must be the name of its directory.'),
    title: z.string().min(1).describe('The name that is displayed to people.'),
    specialisations: z
      .array(z.string().min(1))
      .min(1)
      .describe(
        'The general’s skills, as `mindmesh generals eval` uses them. A running node takes the specialisations from its own configuration instead.',
      ),
    replicas: z
      .int()
      .positive()
      .default(1)
      .describe(
        'How many nodes of a cluster should run the general. This is only a note for people, and has no effect.',
      ),
    looksAt: z.array(z.string().min(1)).min(1).describe('The topics that the prompt asks the model to check.'),
    /** The changes that need its review. Other changes are skipped without calling a model. Default: all changes. */
    appliesTo: z
      .strictObject({
        paths: PathsSchema.describe(
          'The general reviews the changes that match these patterns, which are written as in [`reviews.paths`](docs/reference/repository-settings.md#patterns). For other changes, no model is called.',
        ),
        minFiles: z
          .int()
          .positive()
          .optional()
          .describe('The general also reviews every change that has at least this many files, whatever their paths.'),
      })
      .optional(),
    signals: z
      .array(ReviewSignalSchema)
      .max(50)
      .optional()
      .describe(
        'The [conditions](docs/reference/general-files.md#signals) under which one of the four built-in specialist reviewers joins a review. With `routing.reviewers: one`, they are used instead of `appliesTo`.',
      ),
    trust: z
      .array(TrustSchema)
      .min(1)
      .default([...TRUST_LEVELS])
      .describe(
        'The authors whose events the general handles: `owner`, `member`, `collaborator`, `stranger` or `bot`.',
      ),
    /** For an event of an untrusted author, only read-only tools are available (T6). */
    tools: z
      .array(ToolNameSchema)
      .default([])
      .describe('The [tools](docs/reference/general-files.md#tools) that the general may call.'),
    /** Applies to tool calls, and also when the answer itself is published. */
    approval: z
      .array(ToolNameSchema)
      .default([])
      .describe(
        'The kinds of writes whose exact text a [person must approve](docs/people.md#approvals) first: `comment`, `review`, `label` or `check_run`.',
      ),
    output: OutputKindSchema.default('comment').describe(
      '[How the general’s findings are published](docs/generals.md#output-types).',
    ),
    labels: z
      .array(z.string().min(1).max(50))
      .max(50)
      .default([])
      .describe('The labels that the general may set. Without this list, it cannot set any label.'),
    data: z
      .record(z.string(), z.unknown())
      .optional()
      .describe(
        'A JSON schema for structured data that the model returns with its answer. The data appears as `answer.data` in `mindmesh explain EVENT -o json` and in the response to `POST /process`.',
      ),
    endpoint: z
      .string()
      .regex(GENERAL_NAME, 'must be the name of an entry in `endpoints` of mindmesh.yaml, not a URL')
      .optional()
      .describe(
        'The [service](docs/services.md) that answers instead of a model. Each node’s configuration has its URL.',
      ),
    modelClass: ModelClassSchema.default('small').describe(
      'The [class of models](docs/models.md) that is tried first: `small` or `large`.',
    ),
    budget: BudgetSchema.prefault({}),
  })
  .superRefine(({ output, tools, approval, labels, data }, ctx) => {
    const issue = (path: string, message: string) => ctx.addIssue({ code: 'custom', path: [path], message });
    if (approval.includes('mcp')) issue('approval', 'must not contain mcp: list MCP tools under approval in tools.mcp');
    const readOnlyTool = approval.find((tool) => tool !== 'mcp' && !WRITE_TOOLS.includes(tool));
    if (readOnlyTool !== undefined)
      issue('approval', `${readOnlyTool} is read-only: only ${WRITE_TOOLS.join(', ')} can require approval`);
    if ((output === 'label' || tools.includes('label')) && labels.length === 0) {
      issue('labels', 'must list at least one label, because this general sets labels');
    }
    const problem = data && checkDataSchema(data);
    if (problem !== undefined) issue('data', problem);
    const reserved = labels.find((label) => RESERVED_LABELS.includes(label));
    if (reserved !== undefined) issue('labels', `${reserved} triggers other generals, so this general must not set it`);
  });
export type Manifest = z.infer<typeof ManifestSchema>;

function checkDataSchema(data: DataSchema): string | undefined {
  if (data.type !== 'object') return 'must be a JSON schema with type: object';
  try {
    compileDataSchema(data);
    return undefined;
  } catch (error) {
    return `is not a supported JSON schema: ${error instanceof Error ? error.message : error}`;
  }
}
