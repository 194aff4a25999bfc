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
  ['cluster clusters strategy runs-on', 'use where: any, each-cluster, or a list of clusters'],
  ['model engine', 'use modelClass: small or large; each node chooses its own models'],
  ['safe-outputs outputs', 'use output, such as `output: comment`'],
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
  ['run steps jobs hooks script command imports skills', 'a definition runs and imports no code, so remove it'],
  ['orgs alsoAsk', 'only a route in mindmesh.yaml may send work to a partner, so remove it'],
]);

/** Keys below `when`. */
export const WHEN_HINTS = byName([
  [
    'pull_request issue issues push ci_failed alert kind',
    'list events in when.events, such as `events: [pull_request]`',
  ],
  ['cron', 'use when.schedule'],
  ['repo repos repository', 'use when.repositories'],
  ['matchers alertLabels severity', 'use when.labels, such as `{ events: alert, labels: severity="critical" }`'],
  ['incidents', 'move it out of when'],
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
  ['workflow_dispatch manual', 'use question for a general that runs only when it is asked'],
  ['run_requested', 'it starts a coding agent, so only the built-in routes and mindmesh.yaml may route it'],
]);

export const TOOL_HINTS = byName([
  ['none', 'write `tools: []` for none'],
  ['all *', 'delete the key to get the tools that fit when'],
  ['read', 'did you mean read_file?'],
  ['glob ls', 'did you mean list_paths?'],
  ['task agent', 'did you mean ask_general?'],
  ['mcp', 'use mcp, which stands for the MCP servers of the node'],
  ['kubectl kubernetes', 'did you mean kube_*?'],
  ['bash shell edit multiedit write notebookedit', 'a general runs no commands and edits no files, so remove it'],
  ['webfetch websearch web-fetch web-search', 'a general cannot reach the web, so remove it'],
  ['code_changes code_diff code_read code_grep', 'only the triage general has the code tools, so remove it'],
]);
