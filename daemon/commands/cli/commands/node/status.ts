import { isOn, usageError } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { statusRendering } from '../../views/status.ts';
import { createViewHandler } from '../view-handler.ts';

const show = createViewHandler((client) => client.status(), statusRendering);

/** Only `--check` exits with 1 on a problem: scripts use the plain command to wait for a daemon. */
export const run: CommandHandler = async (args, terminal) => {
  if (!isOn(args, 'check')) return show(args, terminal);
  if (isOn(args, 'watch')) throw usageError('--check cannot be combined with --watch');
  const status = await (await createClient(args, terminal)).status();
  await print(status, statusRendering, args, terminal);
  return status.concerns.length === 0 ? EXIT.ok : EXIT.failed;
};
