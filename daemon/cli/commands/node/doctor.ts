import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { doctorRendering } from '../../views/doctor.ts';

/** Ends with 1 if something is broken, for scripts. */
export const run: Verb = async (args, terminal) => {
  const client = await clientOf(args, terminal);
  const checks = await client.doctor();
  await print(checks, doctorRendering, args, terminal);
  return checks.some(({ state }) => state === 'error') ? EXIT.failed : EXIT.ok;
};
