import packageJson from '../../../../package.json' with { type: 'json' };
import type { McpBackend } from '../../../mcp/tools.ts';
import type { OperatorClient } from '../../client/client.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';

/** Serves the Model Context Protocol on stdio until the parent process closes the pipe. */
export const run: CommandHandler = async (args, terminal) => {
  const client = await createClient(args, terminal);
  // Loaded on demand: no other command needs it.
  const { serveMcpOnStdio } = await import('../../../mcp/stdio.ts');
  const server = serveMcpOnStdio(createMcpBackend(client), packageJson.version);
  const signal = terminal.interrupted();
  await new Promise<void>((resolve) => {
    process.stdin.once('end', resolve);
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
  await server.close();
  return EXIT.ok;
};

function createMcpBackend(client: OperatorClient): McpBackend {
  const { peers, routes, explain, schedule } = client;
  return {
    peers,
    routes,
    explain,
    schedule,
    events: (query) => client.page('events', query),
    runs: (query) => client.page('runs', query),
    approvals: (query) => client.page('approvals', query),
  };
}
