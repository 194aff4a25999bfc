import { Client } from '@modelcontextprotocol/client';
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio';
import type { Launcher } from '../../daemon/commands/dev/child.ts';

/** Starts `mindmesh mcp`, as a coding agent does. Closing the client ends it. */
export async function startMcpCommand(
  { command, args }: Launcher,
  options: { readonly cwd: string; readonly env: Record<string, string> },
  flags: readonly string[] = [],
): Promise<Client> {
  const client = new Client({ name: 'coding-agent', version: '1.0.0' });
  await client.connect(new StdioClientTransport({ command, args: [...args, 'mcp', ...flags], ...options }));
  return client;
}
