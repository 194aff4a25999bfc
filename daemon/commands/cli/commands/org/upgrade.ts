import { resolveArgPath } from '../../../../node/config/paths.ts';
import { getString } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { upgradeFolder } from './folder.ts';
import { upgradedFolderRendering } from './upgrade-view.ts';

/** Exits with 1 if conflicts remain. */
export const run: CommandHandler = async (args, terminal) => {
  const upgraded = await upgradeFolder(resolveArgPath(getString(args, 'folder') ?? '.', terminal));
  await print(upgraded, upgradedFolderRendering, args, terminal);
  return upgraded.files.some(({ change }) => change === 'conflict') ? EXIT.failed : EXIT.ok;
};
