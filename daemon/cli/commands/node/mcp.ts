import packageJson from '../../../../package.json' with { type: 'json' };
import type { Asked } from '../../../mcp/tools.ts';
import type { OperatorClient } from '../../client/client.ts';
import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';

/** Speaks the Model Context Protocol with the program that called it, until that program ends the pipe. */
export const run: Verb = async (args, terminal) => {
  const client = await clientOf(args, terminal);
  // Loaded on demand: no other command needs it.
  const { serveParent } = await import('../../../mcp/stdio.ts');
  const server = serveParent(askedOf(client), packageJson.version);
  const signal = terminal.interrupted();
  await new Promise<void>((resolve) => {
    process.stdin.once('end', resolve);
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
  await server.close();
  return EXIT.ok;
};

function askedOf(client: OperatorClient): Asked {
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
