import { hostname } from 'node:os';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { errorMessage } from '#protocols/errors.ts';
import { findGeneralKind } from '#protocols/generals.ts';
import { ROLES, SOURCES } from '#protocols/names.ts';
import type { Credential, NodeClaims } from '#protocols/orgs/credential.ts';
import { deriveInviteId } from '../../../../adapters/credentials/invites.ts';
import { isCredentialUsable, type JoinResult, joinOrg } from '../../../../adapters/credentials/join.ts';
import { ORG_FILES, readMember, writeOrgFile } from '../../../../adapters/credentials/org-files.ts';
import { describeInvalidInvite, parseInvite } from '../../../../adapters/credentials/pasted-invite.ts';
import { readUnverifiedClaims } from '../../../../adapters/credentials/signatures.ts';
import { loadIdentity } from '../../../../adapters/mesh/identity.ts';
import { assessConfig } from '../../../../node/capabilities.ts';
import type { Settings } from '../../../../node/config/config.ts';
import { JOINED_FILE, JOINED_SECRET_FILE } from '../../../../node/config/joined.ts';
import { writeFileAtomic } from '../../../../node/config/write-file.ts';
import { type Args, getList, usageError } from '../../args.ts';
import type { CommandHandler } from '../../command.ts';
import { loadCliConfig, loadCliSettings } from '../../config-flags.ts';
import { EXIT } from '../../exit-codes.ts';
import { print } from '../../format.ts';
import { useNetwork } from '../../network.ts';
import type { Terminal } from '../../terminal.ts';
import type { Abilities } from './abilities-view.ts';
import { type JoinedView, joinedRendering } from './org-view.ts';

/** The limit of `node.name`. */
const MAX_NAME_CHARS = 63;
/** As many as tables show. */
const PEER_SUFFIX_CHARS = 8;

/** What the command found or changed. */
type Outcome = { readonly node: NodeClaims } & Pick<JoinedView, 'isNew' | 'isAdmitted' | 'shortName' | 'inviteProblem'>;

/** Makes this node a member of an org: afterwards `mindmesh run` needs no configuration. */
export const run: CommandHandler = async (args, terminal) => {
  useNetwork(terminal);
  const { settings } = await loadCliSettings(args, terminal);
  const { dir } = settings.org;
  // The shell splits an invite that was wrapped, or pasted with its command.
  const text = getList(args, 'invite').join(' ');
  const { node, ...outcome } = await ensureMember(text, settings, terminal.now() / 1_000);
  const { iss: org, sub: peer, roles, cluster, exp } = node;
  const configured = new Set(['*', ...settings.generals.map(({ name }) => name)]);
  const missingGenerals = node.generals.filter((name) => !findGeneralKind(name) && !configured.has(name));
  // Loaded again, because the invite has set the roles and the generals.
  const abilities = await inspectAbilities(args, terminal);
  const view = { org, peer, roles, cluster, dir, endsAt: exp * 1_000, missingGenerals, abilities, ...outcome };
  await print({ ...view, runsAppliedSets: settings.definitions.from.length > 0 }, joinedRendering, args, terminal);
  return EXIT.ok;
};

/**
 * A Pod runs this command at each start, also while no issuer is reachable, and a rollback can give it any earlier
 * invite. So an invite that does not work is an error only for a node that needs one.
 * @param now Unix time in seconds
 */
async function ensureMember(text: string, settings: Settings, now: number): Promise<Outcome> {
  const { dir } = settings.org;
  const invite = parseInvite(text);
  const member = await readMember(dir);
  if (invite === undefined && member === undefined) throw invalidInviteError(text);
  const { identity } = await loadIdentity(settings.node.keyFile);
  const claims = member && readUnverifiedClaims(member.credential.node);
  const redeem = (credential?: Credential) =>
    invite ? joinOrg(invite, identity, credential) : Promise.reject(invalidInviteError(text));
  if (member === undefined || claims?.sub !== identity.peer) return saveMembership(await redeem(), dir);

  const unchanged = { node: claims, isNew: false, isAdmitted: settings.mesh.secret !== undefined };
  if (invite !== undefined && member.invite === deriveInviteId(invite.token)) return unchanged;
  // Another invite may bring other roles, a new address or a new root key.
  return redeem(member.credential).then(
    (joined) => saveMembership(joined, dir),
    async (error: unknown) => {
      if (!(await isCredentialUsable(member, identity, now))) throw error;
      return { ...unchanged, inviteProblem: errorMessage(error) };
    },
  );
}

/** Never fails: the node is a member by now, and a secret may be added before it starts. */
async function inspectAbilities(args: Args, terminal: Terminal): Promise<Abilities> {
  try {
    const { config } = await loadCliConfig(args, terminal);
    const { node, ingest } = config;
    const hasSource = ingest.poll.repositories.length > 0 || SOURCES.some((each) => ingest[each].secrets.length > 0);
    return {
      generals: node.roles.includes('general') ? await assessConfig(config) : undefined,
      receivesEvents: node.roles.includes('aggregator') ? hasSource : undefined,
    };
  } catch (error) {
    return { problem: errorMessage(error) };
  }
}

function invalidInviteError(text: string): Error {
  return usageError(`invalid invite: ${describeInvalidInvite(text)}`);
}

/** Writes the credential last, so that an interrupted call is repeated. */
async function saveMembership(joined: JoinResult, dir: string): Promise<Outcome> {
  const { member, node, welcome } = joined;
  const secretFile = join(dir, JOINED_SECRET_FILE);
  const { name, shortName } = (welcome.exposed && chooseName(node)) ?? {};
  if (welcome.secret !== undefined) await writeFileAtomic(secretFile, `${welcome.secret}\n`);
  await writeFileAtomic(join(dir, JOINED_FILE), renderJoinedConfig(joined, { name, secretFile }));
  await writeOrgFile(join(dir, ORG_FILES.credential), member);
  return { node, isNew: true, isAdmitted: welcome.secret !== undefined, shortName };
}

/** Pods have the same host name in every cluster. Cutting either name could make two nodes indistinguishable. */
function chooseName({ sub: peer, cluster }: NodeClaims): { name: string; shortName?: string } {
  const name = `${hostname()}.${cluster}`;
  if (name.length <= MAX_NAME_CHARS) return { name };
  const shortName = `${peer.slice(-PEER_SUFFIX_CHARS)}.${cluster}`.slice(0, MAX_NAME_CHARS);
  return { name: shortName, shortName };
}

/** The part of the configuration that the issuer provides. Any other source overrides it. */
function renderJoinedConfig(
  { url, node, welcome }: JoinResult,
  { name, secretFile }: { readonly name?: string; readonly secretFile: string },
): string {
  const { network, secret, exposed } = welcome;
  const roles = ROLES.filter((role) => node.roles.includes(role));
  // Custom generals need more than a name.
  const generals = node.generals.includes('*') ? [] : node.generals.filter((general) => findGeneralKind(general));
  // The issuers behind an exposed address may be replaced.
  const contacts = exposed ? { join: [`${exposed.host}:${exposed.port}`] } : { peers: groupByPeer(welcome.peers, url) };
  const config = {
    node: { name, org: node.iss, cluster: node.cluster, ...(roles.length > 0 && { roles }) },
    mesh: { network, ...contacts, ...(secret !== undefined && { secret: { file: secretFile } }) },
    ...(generals.length > 0 && { generals }),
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
