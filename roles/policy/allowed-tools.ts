import type { MeshEvent, Trust } from '#protocols/events/event.ts';
import { OUTPUT_KINDS, type OutputKind, type ToolName } from '#protocols/manifest.ts';
import {
  GENERAL_QUESTION_TYPE,
  INTERNAL_QUESTION_TYPE,
  isMonitoringAlert,
  OPERATOR_QUESTION_TYPE,
  SCHEDULE_TYPE,
} from '#protocols/node-tools.ts';
import { PROPOSAL_OUTPUTS } from '#protocols/work/proposal.ts';
import { isFiringAlert } from './alerts.ts';

/**
 * What each tool of an agent does. write: changes something that people see, as an effect. Only the tools of the node
 * and the code tools reach beyond the repository of the event; an MCP tool that writes has an approval of its own.
 */
export const TOOL_ACCESS: Readonly<Record<ToolName, 'read' | 'write'>> = {
  read_diff: 'read',
  read_file: 'read',
  list_paths: 'read',
  read_issue: 'read',
  read_comments: 'read',
  read_checks: 'read',
  search_code: 'read',
  grep: 'read',
  line_history: 'read',
  list_issues: 'read',
  list_pulls: 'read',
  list_commits: 'read',
  kube_leads: 'read',
  kube_list: 'read',
  kube_describe: 'read',
  kube_events: 'read',
  kube_logs: 'read',
  kube_rollouts: 'read',
  prometheus_query: 'read',
  prometheus_range: 'read',
  prometheus_rules: 'read',
  recent_changes: 'read',
  mcp: 'read',
  code_changes: 'read',
  code_diff: 'read',
  code_read: 'read',
  code_grep: 'read',
  ask_general: 'read',
  comment: 'write',
  review: 'write',
  label: 'write',
  check_run: 'write',
};

interface Allowance {
  readonly writes: boolean;
  readonly outputs: readonly OutputKind[];
}

const TRUSTED: Allowance = { writes: true, outputs: OUTPUT_KINDS };
/**
 * The daemon itself may post one comment of a checked form for each general, and labels from a fixed list; the agent
 * may only read (T6). Results of checks and deployments are reported in fixed wording. Only the org reads its chat.
 * A proposal is one sanitized issue, from which nothing is built without an approval (T13).
 */
const UNTRUSTED: Allowance = {
  writes: false,
  outputs: ['comment', 'label', 'release-note', 'chat', ...PROPOSAL_OUTPUTS],
};

const ALLOWANCES: Readonly<Record<Trust, Allowance>> = {
  owner: TRUSTED,
  member: TRUSTED,
  collaborator: TRUSTED,
  stranger: UNTRUSTED,
  // The person behind a bot is unknown.
  bot: UNTRUSTED,
};

/** Returns the general's tools that an event of this trust level may use. */
export function allowedTools(trust: Trust, tools: readonly ToolName[]): ToolName[] {
  return tools.filter((tool) => ALLOWANCES[trust].writes || TOOL_ACCESS[tool] === 'read');
}

/** Returns the allowed output with the same findings: a comment replaces a review, a check run or a note. */
export function allowedOutput(trust: Trust, output: OutputKind): OutputKind {
  return ALLOWANCES[trust].outputs.includes(output) ? output : 'comment';
}

/** Whether an agent may write outside the mesh on behalf of the person who caused the event. */
export function canAgentWrite(trust: Trust): boolean {
  return ALLOWANCES[trust].writes;
}

const OWN_TYPES: ReadonlySet<string> = new Set([SCHEDULE_TYPE, OPERATOR_QUESTION_TYPE, INTERNAL_QUESTION_TYPE]);
/** Each holds user-written text from a forge, or names a place there to which an answer would be posted. */
const FORGE_FIELDS = ['pullRequest', 'issue', 'comment', 'review', 'push', 'check', 'deployment', 'release'] as const;

/**
 * Whether a task may see what only its node can: the cluster, metrics, MCP servers, and events of other repositories.
 * Alerts, schedules and questions of operators may; untrusted text and work for a partner never may.
 */
export function mayUseNodeTools({ type, data }: Pick<MeshEvent, 'type' | 'data'>): boolean {
  if (data.lentTo !== undefined || FORGE_FIELDS.some((field) => data[field] !== undefined)) return false;
  return isMonitoringAlert({ type }) || OWN_TYPES.has(type);
}

/** Whether the tasks of an event may read `alerts.repositories`: those of a firing alert or an operator's question (T11). */
export function mayReadCode(event: Pick<MeshEvent, 'type' | 'data'>): boolean {
  return mayUseNodeTools(event) && (isFiringAlert(event) || event.type === OPERATOR_QUESTION_TYPE);
}

/** Returns the type of a question to another general, which may use the tools of its node only if the asker may. */
export function getChildType(parent: Pick<MeshEvent, 'type' | 'data'>): string {
  return mayUseNodeTools(parent) ? INTERNAL_QUESTION_TYPE : GENERAL_QUESTION_TYPE;
}

interface VisibilityReader {
  isPrivate?(query: { repository: string }, signal: AbortSignal): Promise<boolean>;
}

/**
 * Whether results of a node's tools may be written to a repository. The forge is asked each time, because a repository
 * can become public. Without a forge, none counts as private.
 */
export async function isPrivateRepository(
  forge: VisibilityReader | undefined,
  repository: string,
  signal: AbortSignal,
): Promise<boolean> {
  return (await forge?.isPrivate?.({ repository }, signal)) === true;
}
