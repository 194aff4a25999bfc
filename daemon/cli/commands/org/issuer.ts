import { replaceIssuer } from '../../../credentials/org-folder.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { orgKeysRendering } from '../../views/org.ts';
import { orgPlaceOf } from './location.ts';

export const run: Verb = async (args, terminal) => {
  const { dir, now } = await orgPlaceOf(args, terminal);
  await print(await replaceIssuer(dir, now), orgKeysRendering, args, terminal);
  return EXIT.ok;
};
