import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { doctorRendering } from './doctor-view.ts';

/** Exits with 1 if a check fails, for scripts. */
export const run: CommandHandler = async (args, terminal) => {
  const client = await createClient(args, terminal);
  const checks = await client.doctor();
  await print(checks, doctorRendering, args, terminal);
  return checks.some(({ state }) => state === 'error') ? EXIT.failed : EXIT.ok;
};
