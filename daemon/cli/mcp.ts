import packageJson from '../../package.json' with { type: 'json' };
import type { Verb } from './command.ts';
import { EXIT } from './exit-codes.ts';
import { clientOf } from './socket.ts';

/** Speaks the Model Context Protocol with the program that called it, until that program ends the pipe. */
export const run: Verb = async (args, terminal) => {
  const client = await clientOf(args, terminal);
  // Loaded on demand: no other command needs it.
  const { serveParent } = await import('../mcp/stdio.ts');
  const server = serveParent(client, packageJson.version);
  const signal = terminal.interrupted();
  await new Promise<void>((resolve) => {
    process.stdin.once('end', resolve);
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
  await server.close();
  return EXIT.ok;
};
