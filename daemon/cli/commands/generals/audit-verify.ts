import type { VerifyQuery, VerifyView } from '../../../../protocols/api/audit.ts';
import { type Args, textOf, usageError } from '../../args.ts';
import { clientOf } from '../../client/socket.ts';
import type { Verb } from '../../command.ts';
import { settingsOf } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import type { Terminal } from '../../terminal.ts';
import { verifiedRendering } from '../../views/verified.ts';
import { unlockOf } from '../backup-lock.ts';
import { dataPlaceOf } from '../data-dir.ts';
import { given, sinceOf } from '../requests.ts';

/** Checks signatures at a running node, in the data directory of a stopped one, or in a backup. Ends with 0 if all hold. */
export const run: Verb = async (args, terminal) => {
  const query: VerifyQuery = { ...given(args, 'event'), ...(await sinceOf(args)) };
  const view = await verified(query, args, terminal);
  await print(view, verifiedRendering, args, terminal);
  return view.holds ? EXIT.ok : EXIT.failed;
};

async function verified(query: VerifyQuery, args: Args, terminal: Terminal): Promise<VerifyView> {
  const dataDir = textOf(args, 'data-dir');
  const backup = textOf(args, 'backup');
  if (dataDir === undefined && backup === undefined) return (await clientOf(args, terminal)).auditVerify(query);
  if (dataDir !== undefined && backup !== undefined) {
    throw usageError('give --data-dir or --backup, not both');
  }
  const { settings } = await settingsOf({ config: args.config }, terminal);
  const policy = { file: settings.org.policyFile, self: settings.node.org };
  const options = { query, policy, network: settings.mesh.network };
  const { verifyBackup, verifyDataDir } = await import('../../../offline/audit.ts');
  if (backup === undefined) return verifyDataDir(await dataPlaceOf(args, terminal), options);
  return verifyBackup(
    { file: backup, unlock: await unlockOf(args, terminal), signal: terminal.interrupted() },
    options,
  );
}
