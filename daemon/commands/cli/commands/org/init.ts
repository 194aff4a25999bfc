import { join, sep } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { OrgNameSchema } from '#protocols/orgs/credential.ts';
import { readRoot } from '../../../../adapters/credentials/org-files.ts';
import { createOrg, openOrg } from '../../../../adapters/credentials/org-folder.ts';
import { findNodeOrgFile, findOrgFile } from '../../../../adapters/credentials/org-traces.ts';
import type { Settings } from '../../../../node/config/config.ts';
import { resolveArgPath } from '../../../../node/config/paths.ts';
import { getString, isOn, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { createFolder, isOrgFolder } from './folder.ts';
import { listBorderAddresses, loadOrgContext, parseKeyLifetime, warnOfOrgMismatch } from './location.ts';
import { orgKeysRendering } from './org-view.ts';

/** Creates the keys of an org. Existing keys are never replaced; another call with the same folder shows them again. */
export const run: CommandHandler = async (args, terminal) => {
  const org = getString(args, 'org') ?? '';
  if (!OrgNameSchema.safeParse(org).success) {
    throw usageError(`${org} is not a valid name for an org: use lowercase letters, digits and -`);
  }
  const { dir, settings, now } = await loadOrgContext(args, terminal);
  const network = getString(args, 'network') ?? settings.mesh.network;
  const folder = getString(args, 'folder');
  const home = folder === undefined ? undefined : resolveArgPath(folder, terminal);
  const keys = home === undefined || getString(args, 'dir') !== undefined ? dir : join(home, 'keys');
  if ((await readRoot(keys)) === undefined) {
    const sign =
      (await findOrgFile(keys)) ??
      (isOn(args, 'new-root') ? undefined : await findRootKeyEvidence(org, settings, home));
    if (sign !== undefined) throw new MeshError('org-exists', { org, sign });
  }
  const created = await (home === undefined ? createOrg : openOrg)(
    keys,
    { org, network, lifetime: parseKeyLifetime(args) },
    now,
  );
  // After the keys: a folder without keys counts as a clone, so an interrupted call could not be repeated.
  if (home !== undefined) await createFolder(home, org);
  const isOnNode = created.rootFile.startsWith(settings.node.dataDir + sep);
  await print(
    { ...created, addresses: listBorderAddresses(settings), ...(isOnNode && { isOnNode }) },
    orgKeysRendering,
    args,
    terminal,
  );
  // In `settings`, the operand counts as the flag --org. An invalid node.org must not fail a command that has succeeded.
  const configured = await loadOrgContext({ ...args, org: undefined }, terminal).catch(() => undefined);
  if (configured) warnOfOrgMismatch(org, created.issuerFile, configured.settings, terminal);
  return EXIT.ok;
};

/** Returns evidence that the org already has a root key somewhere else. */
async function findRootKeyEvidence(
  org: string,
  settings: Settings,
  home: string | undefined,
): Promise<string | undefined> {
  // A clone has everything but the keys.
  if (home !== undefined && (await isOrgFolder(home))) return `the folder ${home}`;
  if (settings.node.org === org && settings.org.keys.length > 0) return 'org.keys in the configuration';
  return findNodeOrgFile(org, settings.org);
}
