import { MeshError } from '#protocols/errors.ts';
import type { CodeRunSpec, RunKind } from '#protocols/work/run.ts';

/** An MCP server that runs beside the agent, as `.mcp.json` describes it. */
interface LocalServer {
  readonly command: string;
  readonly args: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export interface ToolSettings {
  /** URL of the one MCP server for all remote tools. Absent: requested remote tools are not available. */
  readonly toolsUrl?: string;
  /** Programs of the image by name, in addition to LOCAL_SERVERS. */
  readonly localServers?: Readonly<Record<string, LocalServer>>;
  /** More permissions of Claude Code: https://code.claude.com/docs/en/permissions */
  readonly allow?: readonly string[];
  readonly deny?: readonly string[];
}

/** Tools of an agent. Claude Code's built-in tools are in `allow`, all others use MCP. */
export interface AgentTools {
  readonly remoteTools: readonly string[];
  readonly localTools: readonly string[];
  readonly localServers: Readonly<Record<string, LocalServer>>;
  readonly mcpServers: Readonly<Record<string, LocalServer | { readonly type: 'http'; readonly url: string }>>;
  readonly allow: readonly string[];
  readonly deny: readonly string[];
}

const STANDARD_REMOTE_TOOLS = ['brave-search_brave_web_search', 'memory_create_entities', 'rustdocs_query_rust_docs'];

/** By `toolConfig` of a code run. */
const PRESETS: Readonly<Record<CodeRunSpec['toolConfig'], { remote: readonly string[]; local: readonly string[] }>> = {
  minimal: { remote: [], local: [] },
  default: { remote: STANDARD_REMOTE_TOOLS, local: [] },
  advanced: { remote: [...STANDARD_REMOTE_TOOLS, 'github_create_issue'], local: ['filesystem'] },
};

const LOCAL_SERVERS: Readonly<Record<string, LocalServer>> = {
  filesystem: { command: 'mcp-server-filesystem', args: ['.'] },
};

/** Read-only commands need no permission. The stop hook pushes. */
const BUILT_IN_TOOLS: Readonly<Record<RunKind, readonly string[]>> = {
  docs: ['Read', 'Edit', 'Write', 'Glob', 'Grep'],
  code: ['Read', 'Edit', 'Write', 'Glob', 'Grep', 'NotebookEdit', 'Bash'],
};
const DENIED = ['Bash(git push:*)', 'Bash(git remote:*)'];

type ToolSelection = Pick<CodeRunSpec, 'toolConfig' | 'localTools' | 'remoteTools'>;
const EMPTY_SELECTION: ToolSelection = { toolConfig: 'minimal', localTools: [], remoteTools: [] };

/** @throws MeshError `tool-unknown` */
export function resolveTools(
  kind: RunKind,
  settings: ToolSettings,
  selection: ToolSelection = EMPTY_SELECTION,
): AgentTools {
  const preset = PRESETS[selection.toolConfig];
  const remoteTools = [...new Set([...preset.remote, ...selection.remoteTools])];
  const localTools = [...new Set([...preset.local, ...selection.localTools])];
  const known = { ...LOCAL_SERVERS, ...settings.localServers };
  const local = localTools.map((tool) => ({ tool, server: findServer(tool, Object.keys(known)) }));
  const names = new Set(local.map(({ server }) => server));
  const localServers = Object.fromEntries(Object.entries(known).filter(([name]) => names.has(name)));
  const remote = settings.toolsUrl === undefined ? [] : remoteTools;
  return {
    remoteTools,
    localTools,
    localServers,
    mcpServers: {
      ...localServers,
      ...(settings.toolsUrl !== undefined && remote.length > 0 && { tools: { type: 'http', url: settings.toolsUrl } }),
    },
    allow: [
      ...BUILT_IN_TOOLS[kind],
      ...remote.map((tool) => `mcp__tools__${tool}`),
      ...local.map(({ tool, server }) => `mcp__${server}${tool.slice(server.length).replace('_', '__')}`),
      ...(settings.allow ?? []),
    ],
    deny: [...DENIED, ...(settings.deny ?? [])],
  };
}

/** `filesystem` names all tools of that server, `filesystem_read_file` one of them. */
function findServer(tool: string, servers: readonly string[]): string {
  const server = servers.find((name) => tool === name || tool.startsWith(`${name}_`));
  if (server === undefined) throw new MeshError('tool-unknown', { tool, known: servers.join(', ') });
  return server;
}
