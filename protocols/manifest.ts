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
  /** Requests to the model. A higher limit allows deeper reading, and longer waits. */
  turns: z.int().min(1).max(50).default(8),
  /** Tokens of prompts and answers together. */
  tokens: z.int().min(1_000).max(5_000_000).default(150_000),
  /** Working time. Waits for people, or for the node to restart, do not count. */
  seconds: z.int().min(5).max(3_600).default(300),
  /** Whether each batch of a large diff has these limits to itself. */
  perBatch: z.boolean().default(false),
});
export type Budget = z.infer<typeof BudgetSchema>;

/** Patterns as in `reviews.paths`. */
const PathsSchema = z.array(z.string().min(1).max(200)).max(200);

/** A reason for a specialist to read a change: one changed file meets all conditions. */
const ReviewSignalSchema = z.strictObject({
  /** Completes "the change has". */
  about: z.string().min(1).max(100),
  paths: PathsSchema.default([]),
  /** Source code without tests, or tests. */
  kind: z.enum(['code', 'test']).optional(),
  /** A new line contains one of these texts. */
  adds: z.array(z.string().min(1).max(200)).min(1).max(200).optional(),
  /** An added, removed or moved line contains one of these texts. */
  changes: z.array(z.string().min(1).max(200)).min(1).max(200).optional(),
  deleted: z.boolean().optional(),
  /** The author of the pull request has no write permission. */
  externalAuthor: z.boolean().optional(),
  /** The general's fixed rules find a problem of at least this severity. */
  ruleFinding: SeveritySchema.optional(),
});
export type ReviewSignal = z.infer<typeof ReviewSignalSchema>;

export const GENERAL_NAME = /^[a-z0-9][a-z0-9-]{0,62}$/;

/** `manifest.json` in a general's directory: everything about the general except its prompts. */
export const ManifestSchema = z
  .strictObject({
    name: z.string().regex(GENERAL_NAME, 'is not a valid general name: lower-case letters, digits and -'),
    title: z.string().min(1),
    /** Capabilities of the general. The capability strategy compares those that the configuration of a node states. */
    specialisations: z.array(z.string().min(1)).min(1),
    /** Suggested number of nodes per cluster. For information only: every node that offers the general serves it. */
    replicas: z.int().positive().default(1),
    /** Topics that its prompts ask the model to check. */
    looksAt: z.array(z.string().min(1)).min(1),
    /** The changes that need its review. Other changes are skipped without calling a model. Default: all changes. */
    appliesTo: z
      .strictObject({
        paths: PathsSchema,
        /** A change with at least this many files is reviewed, whatever their paths. */
        minFiles: z.int().positive().optional(),
      })
      .optional(),
    /** For a built-in specialist, replaces `appliesTo` if the code reviewer reads first (`routing.reviewers: one`). */
    signals: z.array(ReviewSignalSchema).max(50).optional(),
    /** Trust levels of the people whose events it processes. Default: all. */
    trust: z
      .array(TrustSchema)
      .min(1)
      .default([...TRUST_LEVELS]),
    /** Tools that its agent may call. For an event of an untrusted author, only read-only tools are available (T6). */
    tools: z.array(ToolNameSchema).default([]),
    /** Writing tools that need a person's approval of the exact content, also when the answer itself is published. */
    approval: z.array(ToolNameSchema).default([]),
    output: OutputKindSchema.default('comment'),
    /** The only labels that it may set. */
    labels: z.array(z.string().min(1).max(50)).max(50).default([]),
    /** JSON schema of the object `data` in its answer, for programs. */
    data: z.record(z.string(), z.unknown()).optional(),
    /** The service that answers in place of a model. Each node's configuration has its URL. */
    endpoint: z
      .string()
      .regex(GENERAL_NAME, 'must be the name of an entry in `endpoints` of mindmesh.yaml, not a URL')
      .optional(),
    modelClass: ModelClassSchema.default('small'),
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
