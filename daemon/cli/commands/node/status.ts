import { isOn, usageError } from '../../args.ts';
import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { statusRendering } from '../../views/status.ts';
import { viewVerb } from '../view-verb.ts';

const show = viewVerb((client) => client.status(), statusRendering);

/** Only `--check` ends with 1 on a problem: scripts use the plain command to wait for a daemon. */
export const run: Verb = async (args, terminal) => {
  if (!isOn(args, 'check')) return show(args, terminal);
  if (isOn(args, 'watch')) throw usageError('--check ends at once, so it does not go with --watch');
  const status = await (await clientOf(args, terminal)).status();
  await print(status, statusRendering, args, terminal);
  return status.concerns.length === 0 ? EXIT.ok : EXIT.failed;
};
