import { getString, isOn } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { sanitize } from '../../output/sanitize.ts';

/** Writes unchanged bytes to a file or pipe, and text without control characters to a terminal. */
export const run: CommandHandler = async (args, terminal) => {
  const client = await createClient(args, terminal);
  const artifact = isOn(args, 'patch') ? 'patch' : isOn(args, 'transcript') ? 'transcript' : undefined;
  const output = await client.runOutput({ run: getString(args, 'run') ?? '', artifact });
  terminal.stdout.write(terminal.stdout.isTTY ? `${sanitize(output.toString(), '\n\t')}\n` : output);
  return EXIT.ok;
};
