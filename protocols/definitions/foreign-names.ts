// Fixes for the words of other formats: Claude Code's subagents, GitHub's workflows, and our own manifests and routes.

function byName(rows: readonly (readonly [names: string, fix: string])[]): ReadonlyMap<string, string> {
  return new Map(rows.flatMap(([names, fix]) => names.split(' ').map((name) => [name, fix] as const)));
}

/** Keys of the front matter. */
export const KEY_HINTS = byName([
  ['on trigger triggers match', 'use when, such as `when: pull_request`'],
  ['event events kind', 'use when.events'],
  ['path paths globs applyTo appliesTo signals', 'use when.paths'],
  ['cron schedule', 'use when.schedule'],
  ['repo repos repository repositories', 'use when.repositories'],
  ['manual workflow_dispatch', 'use `when: manual`'],
  ['command slash_command', 'for a comment such as `/mindmesh NAME`, use when.command; a definition runs no code'],
  [
    'waive approvals auto-approve',
    'only approvals.waive in the mindmesh.yaml of a node can waive an approval, so remove it',
  ],
  ['cluster clusters strategy runs-on', 'use where: any, each-cluster, or a list of clusters'],
  ['model engine', 'use modelClass: small or large; each node chooses its own models'],
  [
    'safe-outputs safe_outputs outputs create-issue create-pull-request',
    'use output, such as comment, issue or pull-request',
  ],
  ['channel channels slack discord', 'use `output: chat`; the channels are in `notices` of mindmesh.yaml'],
  ['maxTurns max-turns', 'use budget.turns'],
  ['timeout timeout-minutes timeout_minutes', 'use budget.seconds'],
  ['allowed-tools allowedTools disallowedTools permissions permissionMode', 'list what the general may do in tools'],
  ['color', 'remove it'],
  ['roles', 'use trust'],
  ['prompt instructions ask', 'write the instructions below the front matter'],
  ['enabled disabled', 'to disable a general, delete its file or start the file name with _'],
  [
    'mcp mcpServers mcp-servers network url baseUrl endpoint env secrets',
    'addresses, MCP servers and secrets belong in the mindmesh.yaml of each node, so remove it',
  ],
  ['run steps jobs hooks script imports skills', 'a definition runs and imports no code, so remove it'],
  ['orgs alsoAsk', 'only a route in mindmesh.yaml may send work to a partner, so remove it'],
]);

/** Keys below `when`. */
export const WHEN_HINTS = byName([
  [
    'pull_request issue issues push ci_failed alert kind',
    'list events in when.events, such as `events: [pull_request]`',
  ],
  ['cron', 'use when.schedule'],
  ['repo repos repository org owner', 'use when.repositories'],
  ['exclude repositories-ignore', 'start a pattern with !, such as `repositories: [acme/*, "!acme/old"]`'],
  ['manual workflow_dispatch', 'use `events: manual`, or remove it beside a schedule'],
  ['slash_command slash-command', 'use when.command, such as `command: explain`'],
  ['matchers alertLabels severity', 'use when.labels, such as `{ events: alert, labels: severity="critical" }`'],
  ['incidents output', 'move it out of when'],
  ['files', 'use when.paths'],
  ['paths-ignore', 'use when.paths, and start a pattern with ! to exclude files'],
  ['cluster clusters where', 'use where, outside of when'],
]);

export const EVENT_HINTS = byName([
  ['pr pull_request_target merge_request', 'did you mean pull_request?'],
  ['push', 'a push is commit_graph'],
  ['issue_comment comment', 'did you mean issue_commented or pr_commented?'],
  ['workflow_run check_run check_suite ci', 'did you mean ci_failed?'],
  ['schedule cron hourly daily weekly monthly', 'use when.schedule instead, such as `schedule: "0 8 * * MON"`'],
  ['workflow_dispatch dispatch manually once on_demand on-demand', 'did you mean manual?'],
  ['command slash_command', 'use when.command instead, such as `when: { command: explain }`'],
  ['merge merged pull_request_merged', 'did you mean pr_merged?'],
  ['release', 'did you mean release_published?'],
  ['run_requested', 'it starts a coding agent, so only the built-in routes and mindmesh.yaml may route it'],
]);

export const OUTPUT_HINTS = byName([
  ['release-note', 'release notes belong to the deployment general, so use issue, comment or report'],
  ['slack discord', 'use chat, which posts to the channels in `notices`'],
  ['pr mr draft draft-pr merge-request create-pull-request commit push patch', 'did you mean pull-request?'],
  ['create-issue update-issue ticket discussion create-discussion', 'did you mean issue?'],
  ['add-comment reply', 'did you mean comment?'],
]);

export const TOOL_HINTS = byName([
  ['none', 'write `tools: []` for none'],
  ['all *', 'delete the key to get the tools that fit when'],
  ['read', 'did you mean read_file?'],
  ['glob ls', 'did you mean list_paths?'],
  ['task agent', 'did you mean ask_general?'],
  ['mcp', 'use mcp, which stands for the MCP servers of the node'],
  ['kubectl kubernetes', 'did you mean kube_*?'],
  [
    'bash shell edit multiedit write notebookedit',
    'a general runs no commands and edits no files, so remove it; to change files, use `output: pull-request`',
  ],
  ['create_issue create_pull_request', 'remove it, and use `output: issue` or `output: pull-request`'],
  ['webfetch websearch web-fetch web-search', 'a general cannot reach the web, so remove it'],
  ['code_changes code_diff code_read code_grep', 'only the triage general has the code tools, so remove it'],
]);
