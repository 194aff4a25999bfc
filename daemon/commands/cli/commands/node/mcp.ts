import { resolve } from 'node:path';
import { ignoreError } from '#lib/ignore-error.ts';
import packageJson from '#package.json' with { type: 'json' };
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { Reviewer } from '../../../../adapters/mcp/review-tool.ts';
import type { McpBackend } from '../../../../adapters/mcp/tools.ts';
import { exists } from '../../../../node/config/exists.ts';
import { type Args, getString, isOn } from '../../args.ts';
import type { OperatorClient } from '../../client/client.ts';
import { createClient, findSocket, resolveApiUrl } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import type { Terminal } from '../../terminal.ts';
import { CONNECT_OPTIONS } from '../diagnose/options.ts';

/** Serves the Model Context Protocol on stdio until the parent process closes the pipe. */
export const run: CommandHandler = async (args, terminal) => {
  const offersLeads = isOn(args, 'diagnose');
  const stray = CONNECT_OPTIONS.find(({ name }) => !offersLeads && getString(args, name) !== undefined);
  if (stray !== undefined) {
    const fix = `Add --diagnose to let the agent read cluster data, or omit --${stray.name}.`;
    throw new MeshError('usage', { problem: `--${stray.name} requires --diagnose` }, { fix });
  }
  const diagnose = offersLeads ? (await import('../diagnose/diagnoser.ts')).createDiagnoser(args, terminal) : undefined;
  const connecting = createClient(args, terminal);
  // A review needs no node, so missing access to the service fails only the other tools.
  const client = await ignoreError(connecting, (error) => hasCode(error, 'not-allowed'));
  // Most users of the leads have no node, and their agent would try tools that cannot work.
  const offersNode = !offersLeads || (client !== undefined && (await hasNode(args, terminal)));
  const backend = offersNode ? createMcpBackend(connecting) : undefined;
  const review: Reviewer = async ({ directory = '.', ...request }, control) => {
    const { runReview } = await import('../review/run-review.ts');
    return runReview({ ...request, cwd: resolve(terminal.cwd, directory), post: false }, args, terminal, control);
  };
  // Loaded on demand: no other command needs it.
  const { serveMcpOnStdio } = await import('../../../../adapters/mcp/stdio.ts');
  const server = serveMcpOnStdio(backend, { review, diagnose }, packageJson.version);
  const signal = terminal.interrupted();
  await new Promise<void>((end) => {
    process.stdin.once('end', end);
    signal.addEventListener('abort', () => end(), { once: true });
  });
  await server.close();
  return EXIT.ok;
};

/** A node that the person has selected counts even while it is down. A configuration file may only restrict the leads. */
async function hasNode(args: Args, terminal: Terminal): Promise<boolean> {
  const isSelected = getString(args, 'socket') ?? resolveApiUrl(args, terminal.env) ?? terminal.env.MINDMESH_SOCKET;
  return Boolean(isSelected) || (await exists(await findSocket(args, terminal)));
}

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
