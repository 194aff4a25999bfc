import { join } from 'node:path';
import { PeerIdSchema } from '../../../../protocols/ids.ts';
import { givenPath } from '../../../config/paths.ts';
import { writeOrgFile } from '../../../credentials/org-files.ts';
import { memberOf, usableIssuer } from '../../../credentials/org-folder.ts';
import { textOf, usageError } from '../../args.ts';
import type { Verb } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { issuedRendering } from '../../views/org.ts';
import { orgPlaceOf, rightsOf } from './location.ts';

export const run: Verb = async (args, terminal) => {
  const peer = PeerIdSchema.safeParse(textOf(args, 'peer'));
  if (!peer.success) throw usageError(`${textOf(args, 'peer')} is not a peer id`);
  const rights = rightsOf(args);
  const url = textOf(args, 'url');
  if (url !== undefined && !URL.canParse(url)) throw usageError(`${url} is not an address`);
  const { dir, issuerFile, now } = await orgPlaceOf(args, terminal);
  const issuer = await usableIssuer(dir, issuerFile, now);
  const given = textOf(args, 'file');
  const file = given === undefined ? join(dir, `${peer.data}.json`) : givenPath(given, terminal);
  const member = await memberOf(issuer, { ...rights, sub: peer.data }, { now, url });
  await writeOrgFile(file, member);
  await print({ org: member.org, peer: peer.data, ...rights, file }, issuedRendering, args, terminal);
  return EXIT.ok;
};
