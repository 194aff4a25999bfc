import { join } from 'node:path';
import { PeerIdSchema } from '#protocols/ids.ts';
import { saveIssued } from '../../../../adapters/credentials/invites.ts';
import { writeOrgFile } from '../../../../adapters/credentials/org-files.ts';
import { issueMemberFile, loadValidIssuer } from '../../../../adapters/credentials/org-folder.ts';
import { resolveArgPath } from '../../../../node/config/paths.ts';
import { getString, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { loadOrgContext, parseRights } from './location.ts';
import { issuedRendering } from './org-view.ts';

export const run: CommandHandler = async (args, terminal) => {
  const peer = PeerIdSchema.safeParse(getString(args, 'peer'));
  if (!peer.success) throw usageError(`${getString(args, 'peer')} is not a peer id`);
  const rights = parseRights(args);
  const url = getString(args, 'url');
  if (url !== undefined && !URL.canParse(url)) throw usageError(`${url} is not a valid URL`);
  const { dir, issuerFile, settings, now } = await loadOrgContext(args, terminal);
  const issuer = await loadValidIssuer(dir, issuerFile, now);
  const fileArg = getString(args, 'file');
  const file = fileArg === undefined ? join(dir, `${peer.data}.json`) : resolveArgPath(fileArg, terminal);
  const member = await issueMemberFile(issuer, { ...rights, sub: peer.data }, { now, url });
  await writeOrgFile(file, member);
  if (dir === settings.org.dir) await saveIssued(dir, peer.data, member.credential);
  await print({ org: member.org, peer: peer.data, ...rights, file }, issuedRendering, args, terminal);
  return EXIT.ok;
};
