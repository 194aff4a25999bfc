import type { VerifyQuery, VerifyView } from '#protocols/api/audit.ts';
import { type Args, getString, usageError } from '../../args.ts';
import { createClient } from '../../client/socket.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import type { Terminal } from '../../terminal.ts';
import { readDecryptionKeys } from '../backup-keys.ts';
import { resolveNodePaths } from '../data-dir.ts';
import { parseSince, pickArgs } from '../requests.ts';
import { verifiedRendering } from './audit-verify-view.ts';

/**
 * Verifies signatures on a running node, in the data directory of a stopped one, or in a backup. Exits with 0 if all
 * are valid.
 */
export const run: CommandHandler = async (args, terminal) => {
  const query: VerifyQuery = { ...pickArgs(args, 'event'), ...(await parseSince(args)) };
  const view = await verify(query, args, terminal);
  await print(view, verifiedRendering, args, terminal);
  return view.holds ? EXIT.ok : EXIT.failed;
};

async function verify(query: VerifyQuery, args: Args, terminal: Terminal): Promise<VerifyView> {
  const dataDir = getString(args, 'data-dir');
  const backup = getString(args, 'backup');
  if (dataDir === undefined && backup === undefined) return (await createClient(args, terminal)).auditVerify(query);
  if (dataDir !== undefined && backup !== undefined) {
    throw usageError('use --data-dir or --backup, not both');
  }
  const { settings } = await loadCliSettings({ config: args.config }, terminal);
  const policy = { file: settings.org.policyFile, self: settings.node.org };
  const options = { query, policy, network: settings.mesh.network };
  const { verifyBackup, verifyDataDir } = await import('../../../offline/audit.ts');
  if (backup === undefined) return verifyDataDir(await resolveNodePaths(args, terminal), options);
  return verifyBackup(
    { file: backup, unlock: await readDecryptionKeys(args, terminal), signal: terminal.interrupted() },
    options,
  );
}
