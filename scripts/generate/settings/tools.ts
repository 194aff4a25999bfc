import { inlineCode, renderTable } from '../../../daemon/node/config/markdown.ts';
import { TOOL_NAMES, type ToolName } from '../../../protocols/manifest.ts';

interface ToolGroup {
  readonly purpose: string;
  readonly availableFor: string;
}

const REPOSITORY: ToolGroup = { purpose: 'read the files of the event’s repository', availableFor: 'every event' };
const SUBJECT: ToolGroup = {
  purpose: 'read the event’s issue, pull request or commit',
  availableFor: 'events that have one',
};
const HISTORY: ToolGroup = {
  purpose: '[search the repository’s history](docs/automations.md#issues-pull-requests-and-commits)',
  availableFor: 'every event',
};
const ASK: ToolGroup = {
  purpose: '[ask other generals](docs/asking.md#generals-ask-each-other) and wait for their answers',
  availableFor: 'alerts, schedules, questions, and events of trusted authors',
};
const WRITE: ToolGroup = {
  purpose: 'write on the event’s issue, pull request or commit',
  availableFor: 'events whose issue, pull request or comment has a trusted author',
};
const CLUSTER: ToolGroup = {
  purpose: '[read the node’s cluster](docs/cluster-tools.md)',
  availableFor: 'alerts, schedules, and questions of operators',
};
const CODE: ToolGroup = {
  purpose: '[read the repositories in `alerts.repositories`](docs/alerts.md#code-tools)',
  availableFor: 'the triage general, for alerts and operators’ questions',
};

const GROUPS: Readonly<Record<ToolName, ToolGroup>> = {
  read_file: REPOSITORY,
  list_paths: REPOSITORY,
  search_code: REPOSITORY,
  grep: REPOSITORY,
  line_history: REPOSITORY,
  read_diff: SUBJECT,
  read_issue: SUBJECT,
  read_comments: SUBJECT,
  read_checks: SUBJECT,
  list_issues: HISTORY,
  list_pulls: HISTORY,
  list_commits: HISTORY,
  ask_general: ASK,
  comment: WRITE,
  review: WRITE,
  label: WRITE,
  check_run: WRITE,
  kube_leads: CLUSTER,
  kube_list: CLUSTER,
  kube_describe: CLUSTER,
  kube_events: CLUSTER,
  kube_logs: CLUSTER,
  kube_rollouts: CLUSTER,
  prometheus_query: CLUSTER,
  prometheus_range: CLUSTER,
  prometheus_rules: CLUSTER,
  recent_changes: CLUSTER,
  mcp: CLUSTER,
  code_changes: CODE,
  code_diff: CODE,
  code_read: CODE,
  code_grep: CODE,
};

export function renderTools(): string {
  const rows = [...Map.groupBy(TOOL_NAMES, (name) => GROUPS[name])].map(([{ purpose, availableFor }, names]) => [
    names.map(inlineCode).join(', '),
    purpose,
    availableFor,
  ]);
  return renderTable(['Tool', 'Purpose', 'Available for'], rows);
}
