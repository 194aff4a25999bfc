import { renderReference } from '../../../../node/config/reference.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';

/** Prints docs/configuration.md for this version. */
export const run: CommandHandler = async (_args, terminal) => {
  terminal.stdout.write(renderReference());
  return EXIT.ok;
};
