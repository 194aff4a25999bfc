import { join } from 'node:path';
import { OrgNameSchema } from '../../protocols/credential.ts';
import { givenPath } from '../config/paths.ts';
import { createOrg, openOrg } from '../credentials/org-folder.ts';
import { textOf, usageError } from './args.ts';
import type { Verb } from './command.ts';
import { EXIT } from './exit-codes.ts';
import { print } from './format.ts';
import { createFolder } from './org-folder.ts';
import { orgPlaceOf } from './org-place.ts';
import { orgKeysRendering } from './views/org.ts';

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
  if (home !== undefined) await createFolder(home, org);
  const keys = home === undefined || textOf(args, 'dir') !== undefined ? dir : join(home, 'keys');
  const open = home === undefined ? createOrg : openOrg;
  await print(await open(keys, { org, network }, now), orgKeysRendering, args, terminal);
  return EXIT.ok;
};
