import { isOn, textOf } from '../../args.ts';
import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { clean } from '../../output/clean.ts';

/** Writes unchanged bytes to a file or pipe, and text without control characters to a terminal. */
export const run: Verb = async (args, terminal) => {
  const client = await clientOf(args, terminal);
  const artifact = isOn(args, 'patch') ? 'patch' : isOn(args, 'transcript') ? 'transcript' : undefined;
  const kept = await client.runOutput({ run: textOf(args, 'run') ?? '', artifact });
  terminal.stdout.write(terminal.stdout.isTTY ? `${clean(kept.toString(), '\n\t')}\n` : kept);
  return EXIT.ok;
};
