import { join } from 'node:path';
import { stringify } from 'yaml';
import { ROLES } from '../../../../protocols/names.ts';
import { JOINED_FILE, JOINED_SECRET_FILE } from '../../../config/joined.ts';
import { writeFileAtomic } from '../../../config/write-file.ts';
import { parseInvite } from '../../../credentials/invites.ts';
import { type JoinResult, joinOrg } from '../../../credentials/join.ts';
import { ORG_FILES, writeOrgFile } from '../../../credentials/org-files.ts';
import { loadIdentity } from '../../../mesh/identity.ts';
import { getString, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliSettings } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { useNetwork } from '../../network.ts';
import { joinedRendering } from './org-view.ts';

/** Makes this node a member of an org: afterwards `mindmesh run` needs no configuration. */
export const run: CommandHandler = async (args, terminal) => {
  useNetwork(terminal);
  const invite = parseInvite(getString(args, 'invite') ?? '');
  if (invite === undefined) {
    const problem = 'invalid invite: copy the whole line that `mindmesh org invite` printed';
    throw usageError(problem);
  }
  const { settings } = await loadCliSettings(args, terminal);
  const { identity } = await loadIdentity(settings.node.keyFile);
  const joined = await joinOrg(invite, identity);
  const { member, node, welcome } = joined;
  const { dir } = settings.org;
  if (welcome.secret !== undefined) await writeFileAtomic(join(dir, JOINED_SECRET_FILE), `${welcome.secret}\n`);
  await writeFileAtomic(join(dir, JOINED_FILE), renderJoinedConfig(joined, join(dir, JOINED_SECRET_FILE), invite.url));
  await writeOrgFile(join(dir, ORG_FILES.credential), member);
  const { iss: org, sub: peer, roles, cluster, exp } = node;
  const view = { org, peer, roles, cluster, dir, endsAt: exp * 1_000, isAdmitted: welcome.secret !== undefined };
  await print(view, joinedRendering, args, terminal);
  return EXIT.ok;
};

/** The part of the configuration that the issuer provides. Any other source overrides it. */
function renderJoinedConfig({ node, welcome }: JoinResult, secretFile: string, url: string): string {
  const { network, secret } = welcome;
  const peers = groupByPeer(welcome.peers, url);
  const roles = ROLES.filter((role) => node.roles.includes(role));
  const config = {
    node: { org: node.iss, cluster: node.cluster, ...(roles.length > 0 && { roles }) },
    mesh: { network, peers, ...(secret !== undefined && { secret: { file: secretFile } }) },
  };
  return `# Written by \`mindmesh join\`. mindmesh.yaml overrides it.\n${stringify(config)}`;
}

/**
 * `mesh.peers` lists each peer once. Addresses are dialled in order, so the host that has just responded comes first.
 */
function groupByPeer(multiaddrs: readonly string[], url: string): { peer: string; addresses: string[] }[] {
  const host = new URL(url).hostname.replace(/^\[|\]$/g, '');
  const rank = (address: string): number => (address.includes(`/${host}/`) ? 0 : 1);
  return [...Map.groupBy(multiaddrs, (address) => address.split('/p2p/')[1] ?? '')].map(([peer, addresses]) => ({
    peer,
    addresses: addresses.map((address) => address.replace(`/p2p/${peer}`, '')).sort((a, b) => rank(a) - rank(b)),
  }));
}
