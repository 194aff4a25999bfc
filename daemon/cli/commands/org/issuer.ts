import { replaceIssuer } from '../../../credentials/org-folder.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { loadOrgContext } from './location.ts';
import { orgKeysRendering } from './org-view.ts';

export const run: CommandHandler = async (args, terminal) => {
  const { dir, now } = await loadOrgContext(args, terminal);
  await print(await replaceIssuer(dir, now), orgKeysRendering, args, terminal);
  return EXIT.ok;
};
