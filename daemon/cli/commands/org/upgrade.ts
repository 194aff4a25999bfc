import { givenPath } from '../../../config/paths.ts';
import { textOf } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { upgradedFolderRendering } from '../../views/org-folder.ts';
import { upgradeFolder } from './folder.ts';

/** Ends with 1 if conflicts are left to solve. */
export const run: Verb = async (args, terminal) => {
  const upgraded = await upgradeFolder(givenPath(textOf(args, 'folder') ?? '.', terminal));
  await print(upgraded, upgradedFolderRendering, args, terminal);
  return upgraded.files.some(({ change }) => change === 'conflict') ? EXIT.failed : EXIT.ok;
};
