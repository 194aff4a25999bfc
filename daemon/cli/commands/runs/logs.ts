import { isOn, textOf } from '../../args.ts';
import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { clean } from '../../output/clean.ts';

/** Prints the output of a run as it comes. Ends with 0 on ctrl-C. */
export const run: Verb = async (args, terminal) => {
  const client = await clientOf(args, terminal);
  const query = { run: textOf(args, 'run') ?? '', follow: isOn(args, 'follow'), raw: isOn(args, 'raw') };
  const { stdout } = terminal;
  for await (const part of client.runLogs(query, terminal.interrupted())) {
    stdout.write(stdout.isTTY ? clean(part, '\n\t') : part);
  }
  return EXIT.ok;
};
