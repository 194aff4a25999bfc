import { join } from 'node:path';
import { ORG_FILES, readIssuer } from '../../../../adapters/credentials/org-files.ts';
import { listReplacedKeys, replaceIssuer } from '../../../../adapters/credentials/org-folder.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { listBorderAddresses, loadOrgContext, parseKeyLifetime } from './location.ts';
import { orgKeysRendering } from './org-view.ts';

export const run: CommandHandler = async (args, terminal) => {
  const { dir, settings, now } = await loadOrgContext(args, terminal);
  // A damaged file is a reason to run this command.
  const old = await readIssuer(join(dir, ORG_FILES.issuer)).catch(() => undefined);
  const keys = await replaceIssuer(dir, now, parseKeyLifetime(args));
  const last = listReplacedKeys(old, now).find(({ id }) => id === old?.key.id);
  const replaced = last && { id: last.id, ends: last.ends * 1_000, dir };
  await print({ ...keys, addresses: listBorderAddresses(settings), replaced }, orgKeysRendering, args, terminal);
  return EXIT.ok;
};
