import { join } from 'node:path';
import { CREDENTIAL_TIMES } from '../../../../protocols/orgs/credential.ts';
import { readIssuerExpiry } from '../../../credentials/certificates.ts';
import { ORG_FILES, readIssuer } from '../../../credentials/org-files.ts';
import { replaceIssuer } from '../../../credentials/org-folder.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { loadOrgContext, parseKeyLifetime } from './location.ts';
import { orgKeysRendering } from './org-view.ts';

export const run: CommandHandler = async (args, terminal) => {
  const { dir, now } = await loadOrgContext(args, terminal);
  // A damaged file is a reason to run this command.
  const old = await readIssuer(join(dir, ORG_FILES.issuer)).catch(() => undefined);
  const keys = await replaceIssuer(dir, now, parseKeyLifetime(args));
  // What it has signed, or backdates, can be renewed for that long.
  const ends = old ? readIssuerExpiry(old) + CREDENTIAL_TIMES.absence : 0;
  const replaced = old && ends > now ? { id: old.key.id, ends: ends * 1_000, dir } : undefined;
  await print({ ...keys, replaced }, orgKeysRendering, args, terminal);
  return EXIT.ok;
};
