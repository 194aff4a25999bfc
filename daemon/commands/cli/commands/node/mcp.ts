import { resolve } from 'node:path';
import packageJson from '#package.json' with { type: 'json' };
import { hasCode } from '#protocols/errors.ts';
import type { Reviewer } from '../../../../adapters/mcp/review-tool.ts';
import type { McpBackend } from '../../../../adapters/mcp/tools.ts';
import type { OperatorClient } from '../../client/client.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';

/** Serves the Model Context Protocol on stdio until the parent process closes the pipe. */
export const run: CommandHandler = async (args, terminal) => {
  const connecting = createClient(args, terminal);
  // A review needs no node, so missing access to the service fails only the other tools.
  await connecting.catch((error: unknown) => {
    if (!hasCode(error, 'not-allowed')) throw error;
  });
  const review: Reviewer = async ({ directory = '.', ...request }, control) => {
    const { runReview } = await import('../review/run-review.ts');
    return runReview({ ...request, cwd: resolve(terminal.cwd, directory), post: false }, args, terminal, control);
  };
  // Loaded on demand: no other command needs it.
  const { serveMcpOnStdio } = await import('../../../../adapters/mcp/stdio.ts');
  const server = serveMcpOnStdio(createMcpBackend(connecting), review, packageJson.version);
  const signal = terminal.interrupted();
  await new Promise<void>((end) => {
    process.stdin.once('end', end);
    signal.addEventListener('abort', () => end(), { once: true });
  });
  await server.close();
  return EXIT.ok;
};

function createMcpBackend(client: Promise<OperatorClient>): McpBackend {
  return {
    peers: async (query) => (await client).peers(query),
    routing: async () => (await client).routing(),
    explain: async (id) => (await client).explain(id),
    subject: async (query) => (await client).subject(query),
    schedule: async (task) => (await client).schedule(task),
    ask: async (request) => (await client).ask(request),
    events: async (query) => (await client).page('events', query),
    runs: async (query) => (await client).page('runs', query),
    approvals: async (query) => (await client).page('approvals', query),
  };
}
