import { join } from 'node:path';
import { stringify } from 'yaml';
import type { NodeClaims } from '../../protocols/credential.ts';
import type { Welcome } from '../../protocols/enrolment.ts';
import { ROLES } from '../../protocols/names.ts';
import { JOINED_FILE, JOINED_SECRET_FILE } from '../config/joined.ts';
import { writeWhole } from '../config/write-file.ts';
import { parseInvite } from '../credentials/invites.ts';
import { joinOrg } from '../credentials/join.ts';
import { ORG_FILES, writeOrgFile } from '../credentials/org-files.ts';
import { loadIdentity } from '../mesh/identity.ts';
import { textOf, usageError } from './args.ts';
import type { Verb } from './command.ts';
import { settingsOf } from './config-flags.ts';
import { EXIT } from './exit-codes.ts';
import { print } from './format.ts';
import { useNetwork } from './network.ts';
import { joinedRendering } from './views/org.ts';

/** Makes this node a member of an org: afterwards `mindmesh run` needs no configuration. */
export const run: Verb = async (args, terminal) => {
  useNetwork(terminal);
  const invite = parseInvite(textOf(args, 'invite') ?? '');
  if (invite === undefined) {
    const problem = 'this is no invite: copy the whole line that `mindmesh org invite` printed';
    throw usageError(problem);
  }
  const { settings } = await settingsOf(args, terminal);
  const { identity } = await loadIdentity(settings.node.keyFile);
  const { member, node, welcome } = await joinOrg(invite, identity);
  const { dir } = settings.org;
  if (welcome.secret !== undefined) await writeWhole(join(dir, JOINED_SECRET_FILE), `${welcome.secret}\n`);
  await writeWhole(join(dir, JOINED_FILE), configOf(node, welcome, join(dir, JOINED_SECRET_FILE)));
  await writeOrgFile(join(dir, ORG_FILES.credential), member);
  const { iss: org, sub: peer, roles, cluster, exp } = node;
  const view = { org, peer, roles, cluster, dir, endsAt: exp * 1_000, isAdmitted: welcome.secret !== undefined };
  await print(view, joinedRendering, args, terminal);
  return EXIT.ok;
};

/** The part of the configuration that the issuer knows. Everything else that sets a key overrides it. */
function configOf(node: NodeClaims, { network, peers, secret }: Welcome, secretFile: string): string {
  const roles = ROLES.filter((role) => node.roles.includes(role));
  const config = {
    node: { org: node.iss, cluster: node.cluster, ...(roles.length > 0 && { roles }) },
    mesh: { network, peers, ...(secret !== undefined && { secret: { file: secretFile } }) },
  };
  return `# Written by \`mindmesh join\`. mindmesh.yaml overrides it.\n${stringify(config)}`;
}
