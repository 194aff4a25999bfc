import type { ToolName } from '#protocols/manifest.ts';
import type { ToolSpec } from '#roles/ports/models/model.ts';
import { KUBE_EVENTS } from '../../cluster/events.ts';
import { KUBE_LEADS } from '../../cluster/leads.ts';
import { KUBE_LOGS } from '../../cluster/logs.ts';
import { KUBE_DESCRIBE, KUBE_LIST } from '../../cluster/objects.ts';
import { KUBE_ROLLOUTS } from '../../cluster/rollouts.ts';
import type { Tool } from '../../context/tools/tool.ts';
import { LIST_COMMITS } from './activity/list-commits.ts';
import { LIST_ISSUES, LIST_PULLS } from './activity/list-threads.ts';
import { ASK_GENERAL } from './ask-general.ts';
import { CODE_CHANGES, CODE_DIFF, CODE_GREP, CODE_READ } from './code-tools.ts';
import { GREP } from './files/grep.ts';
import { LINE_HISTORY } from './files/line-history.ts';
import { LIST_PATHS } from './files/list-paths.ts';
import { READ_DIFF } from './files/read-diff.ts';
import { READ_FILE } from './files/read-file.ts';
import { PROMETHEUS_QUERY, PROMETHEUS_RANGE, PROMETHEUS_RULES } from './node/prometheus.ts';
import { RECENT_CHANGES } from './node/recent-changes.ts';
import { READ_CHECKS, READ_COMMENTS, READ_ISSUE } from './read-tools.ts';
import { SEARCH_CODE } from './search-code.ts';
import { CHECK_RUN, COMMENT, LABEL, REVIEW } from './write-tools.ts';

/** The tools of MCP servers have their own names. */
export type BuiltInToolName = Exclude<ToolName, 'mcp'>;

/** All built-in tools. Which ones an agent may call is decided by roles/policy/allowed-tools.ts and its manifest. */
export const TOOLS: Readonly<Record<BuiltInToolName, Tool>> = {
  read_diff: READ_DIFF,
  read_file: READ_FILE,
  list_paths: LIST_PATHS,
  read_issue: READ_ISSUE,
  read_comments: READ_COMMENTS,
  read_checks: READ_CHECKS,
  search_code: SEARCH_CODE,
  grep: GREP,
  line_history: LINE_HISTORY,
  list_issues: LIST_ISSUES,
  list_pulls: LIST_PULLS,
  list_commits: LIST_COMMITS,
  kube_leads: KUBE_LEADS,
  kube_list: KUBE_LIST,
  kube_describe: KUBE_DESCRIBE,
  kube_events: KUBE_EVENTS,
  kube_logs: KUBE_LOGS,
  kube_rollouts: KUBE_ROLLOUTS,
  prometheus_query: PROMETHEUS_QUERY,
  prometheus_range: PROMETHEUS_RANGE,
  prometheus_rules: PROMETHEUS_RULES,
  recent_changes: RECENT_CHANGES,
  code_changes: CODE_CHANGES,
  code_diff: CODE_DIFF,
  code_read: CODE_READ,
  code_grep: CODE_GREP,
  ask_general: ASK_GENERAL,
  comment: COMMENT,
  review: REVIEW,
  label: LABEL,
  check_run: CHECK_RUN,
};

export function toToolSpecs(names: readonly ToolName[]): ToolSpec[] {
  return names.filter((name) => name !== 'mcp').map((name) => ({ name, ...TOOLS[name].spec }));
}
