import { textOf } from '../../args.ts';
import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { clean } from '../../output/clean.ts';

/**
 * Writes the body of one event to standard output: unchanged to a file or pipe, without control characters to a
 * terminal.
 */
export const run: Verb = async (args, terminal) => {
  const client = await clientOf(args, terminal);
  const body = await client.eventBody(textOf(args, 'event') ?? '');
  terminal.stdout.write(terminal.stdout.isTTY ? `${clean(body, '\n\t')}\n` : body);
  return EXIT.ok;
};
