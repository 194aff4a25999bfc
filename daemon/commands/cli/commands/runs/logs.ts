import { getString, isOn } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { sanitize } from '../../output/sanitize.ts';

/** Streams the output of a run. Exits with 0 on Ctrl-C. */
export const run: CommandHandler = async (args, terminal) => {
  const client = await createClient(args, terminal);
  const query = { run: getString(args, 'run') ?? '', follow: isOn(args, 'follow'), raw: isOn(args, 'raw') };
  const { stdout } = terminal;
  for await (const part of client.runLogs(query, terminal.interrupted())) {
    stdout.write(stdout.isTTY ? sanitize(part, '\n\t') : part);
  }
  return EXIT.ok;
};
