import { join, sep } from 'node:path';
import { OrgNameSchema } from '../../../../protocols/credential.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import type { Settings } from '../../../config/config.ts';
import { givenPath } from '../../../config/paths.ts';
import { readRoot } from '../../../credentials/org-files.ts';
import { createOrg, openOrg } from '../../../credentials/org-folder.ts';
import { orgFileIn, orgFileOfNode } from '../../../credentials/org-traces.ts';
import { isOn, textOf, usageError } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { orgKeysRendering } from '../../views/org.ts';
import { createFolder, isOrgFolder } from './folder.ts';
import { orgPlaceOf } from './location.ts';

/** Creates the keys of an org. Existing keys are never replaced; another call with the same folder shows them again. */
export const run: Verb = async (args, terminal) => {
  const org = textOf(args, 'org') ?? '';
  if (!OrgNameSchema.safeParse(org).success) {
    throw usageError(`${org} is no valid name for an org: use small letters, digits and -`);
  }
  const { dir, settings, now } = await orgPlaceOf(args, terminal);
  const network = textOf(args, 'network') ?? settings.mesh.network;
  const folder = textOf(args, 'folder');
  const home = folder === undefined ? undefined : givenPath(folder, terminal);
  const keys = home === undefined || textOf(args, 'dir') !== undefined ? dir : join(home, 'keys');
  if ((await readRoot(keys)) === undefined) {
    const sign =
      (await orgFileIn(keys)) ?? (isOn(args, 'new-root') ? undefined : await signOfRoot(org, settings, home));
    if (sign !== undefined) throw new MeshError('org-exists', { org, sign });
  }
  const made = await (home === undefined ? createOrg : openOrg)(keys, { org, network }, now);
  // After the keys: a folder without them counts as a clone, so an interrupted call could not be repeated.
  if (home !== undefined) await createFolder(home, org);
  const isOnNode = made.rootFile.startsWith(settings.node.dataDir + sep);
  await print({ ...made, ...(isOnNode && { isOnNode }) }, orgKeysRendering, args, terminal);
  return EXIT.ok;
};

/** Returns what shows that the org has a root key somewhere else. */
async function signOfRoot(org: string, settings: Settings, home: string | undefined): Promise<string | undefined> {
  // A clone has everything but the keys.
  if (home !== undefined && (await isOrgFolder(home))) return `the folder ${home}`;
  if (settings.node.org === org && settings.org.keys.length > 0) return 'org.keys of the configuration';
  return orgFileOfNode(org, settings.org);
}
