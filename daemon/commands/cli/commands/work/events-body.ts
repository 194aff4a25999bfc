import { getString } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { sanitize } from '../../output/sanitize.ts';

/**
 * Writes the body of one event to standard output: unchanged to a file or pipe, without control characters to a
 * terminal.
 */
export const run: CommandHandler = async (args, terminal) => {
  const client = await createClient(args, terminal);
  const body = await client.eventBody(getString(args, 'event') ?? '');
  terminal.stdout.write(terminal.stdout.isTTY ? `${sanitize(body, '\n\t')}\n` : body);
  return EXIT.ok;
};
