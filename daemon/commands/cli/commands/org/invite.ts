import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os';
import * as z from 'zod';
import { DEFAULT_ASKED_GENERAL } from '#protocols/api/ask.ts';
import type { PeerView } from '#protocols/api/operator.ts';
import { hasCode } from '#protocols/errors.ts';
import { computeKeyId } from '#protocols/orgs/credential.ts';
import { ENROLMENT_PATH, toEnrolmentPort } from '#protocols/orgs/enrolment.ts';
import { parseDuration } from '#protocols/settings/units.ts';
import { slug } from '#protocols/settings/values.ts';
import { createInvite, formatInvite } from '../../../../adapters/credentials/invites.ts';
import { loadValidIssuer } from '../../../../adapters/credentials/org-folder.ts';
import type { Settings } from '../../../../node/config/config.ts';
import { getList, getString, usageError } from '../../args.ts';
import { OperatorClient } from '../../client/client.ts';
import type { CommandHandler } from '../../command.ts';
import { EXIT } from '../../exit-codes.ts';
import { parseFormat, print } from '../../format.ts';
import { buildInstallCommands } from './install-commands.ts';
import { findInvitees } from './invite-limits.ts';
import { loadOrgContext, parseRights, warnOfOrgMismatch } from './location.ts';
import { inviteRendering } from './org-view.ts';

const AddressSchema = z.object({ host: z.string(), port: z.int() });

const UNLISTED_WARNING = `
warning: this mesh has no secret, so its nodes refuse the new node until they list it.
  fix: Add the peer id that \`mindmesh join\` prints to mesh.peers on every node, and restart them. Or set the same mesh.secret on all nodes, and restart them before you use the invite.
`;

const UNLIMITED_WARNING = `
warning: this invite limits nothing, because org.requireCredentials is false: the new node can claim any role.
  fix: Remove that setting on every issuer, and restart them. Then run \`mindmesh org nodes\`.
`;

/** What the issuer runs with. Its flags and variables may differ from those of this command. */
interface IssuerState {
  /** The port is 0 if there is no fixed one: the new node renews its credential there, also after a restart. */
  readonly address: z.infer<typeof AddressSchema>;
  readonly limitsNothing: boolean;
  /** Absent while the issuer is stopped. */
  readonly nodes?: readonly PeerView[];
}

/** Writes an invite where the running issuer finds it. */
export const run: CommandHandler = async (args, terminal) => {
  const given = parseRights(args);
  const [issue] = slug('cluster').safeParse(given.cluster).error?.issues ?? [];
  if (issue !== undefined) throw usageError(`${given.cluster} ${issue.message}`);
  const ttl = getString(args, 'ttl') ?? '1h';
  const ms = parseDuration(ttl);
  if (ms === undefined) throw usageError(`--ttl takes a duration like 30m or 1h, not ${ttl}`);
  const { dir, issuerFile, settings, now } = await loadOrgContext(args, terminal);
  const { org, keys } = await loadValidIssuer(dir, issuerFile, now);
  const issuer = await inspectIssuer(settings);
  const url = parseIssuerUrl(getString(args, 'url') ?? resolveIssuerUrl(settings, issuer.address));
  const named = getString(args, 'cluster') === undefined ? undefined : given;
  const onlyFor = issuer.nodes && !issuer.limitsNothing ? await findInvitees(named, settings, terminal) : undefined;
  const nodes = settings.mesh.expose && !onlyFor ? issuer.nodes : undefined;
  // Without mesh.expose, the default cluster is `local`.
  const cluster = getString(args, 'cluster') ?? (nodes ? settings.node.cluster : given.cluster);
  const isForGenerals = given.roles.every((role) => role === 'general');
  const addsCluster =
    isForGenerals && nodes?.every((node) => node.cluster !== cluster || !node.roles.includes('orchestrator'));
  // That cluster has no forge credential, and would still get its share of the reviews.
  const isLimited = addsCluster && getList(args, 'generals').length === 0;
  const rights = { ...given, cluster, ...(isLimited && { generals: [DEFAULT_ASKED_GENERAL] }) };
  const token = await createInvite(dir, rights, now + ms / 1_000);
  const invite = formatInvite({ url, token, root: computeKeyId(keys[0] ?? '') });
  const install = addsCluster && buildInstallCommands({ org, cluster, invite }, settings.jobs.image);
  const commands = { server: `mindmesh join ${invite}`, ...install };
  await print(
    { org, invite, ...rights, endsAt: terminal.now() + ms, onlyFor, commands },
    inviteRendering,
    args,
    terminal,
  );
  if (issuer.limitsNothing) terminal.stderr.write(UNLIMITED_WARNING);
  if (nodes && isForGenerals && !addsCluster)
    terminal.stderr.write(`\nThis adds a node to the home cluster ${cluster}. For another one, pass --cluster NAME.\n`);
  if (parseFormat(args) === 'table' && getString(args, 'cluster') === undefined && cluster !== settings.node.cluster)
    terminal.stderr.write(
      `\nThis adds a node to the cluster ${cluster}. For this node's cluster, pass --cluster ${settings.node.cluster}.\n`,
    );
  if (settings.mesh.secret === undefined && settings.mesh.peers.length > 0) terminal.stderr.write(UNLISTED_WARNING);
  warnOfOrgMismatch(org, issuerFile, settings, terminal);
  return EXIT.ok;
};

function parseIssuerUrl(text: string): string {
  const url = /^https?:\/\/[^#]+$/.test(text) ? URL.parse(text) : null;
  if (url === null)
    throw usageError(`${text} is not a valid issuer URL: expected a URL like http://10.0.0.5:8090${ENROLMENT_PATH}`);
  if (url.pathname === '/') url.pathname = ENROLMENT_PATH;
  return url.href;
}

/** Returns the URL at which other machines reach this issuer. */
function resolveIssuerUrl({ mesh, overlay }: Settings, { host: bound, port }: IssuerState['address']): string {
  if (mesh.expose !== undefined) return `http://${mesh.expose.host}:${toEnrolmentPort(mesh.expose.port)}`;
  if (port === 0) {
    throw usageError(
      'cannot determine the issuer URL, because this node is not an orchestrator with a fixed port: pass --url',
    );
  }
  const isWildcard = bound === '0.0.0.0' || bound === '::';
  const host = isWildcard ? (findOwnAddress(overlay) ?? '127.0.0.1') : bound;
  return `http://${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Asks the running node, and otherwise reads its configuration. */
async function inspectIssuer({ node, http, mesh, org }: Settings): Promise<IssuerState> {
  try {
    const client = new OperatorClient(node.socket);
    const [rows, nodes] = await Promise.all([client.config(), client.peers({ all: true })]);
    const read = (key: string) => rows.find((row) => row.key === key)?.value;
    const isOrchestrator = z.array(z.string()).parse(read('node.roles')).includes('orchestrator');
    const port = isOrchestrator ? read('http.orchestrator.port') : 0;
    // A requirement that is in effect outlasts the setting.
    const isRequired = nodes.some(({ credential }) => credential?.required);
    const limitsNothing = !isRequired && read('org.requireCredentials') === false;
    return { address: AddressSchema.parse({ host: read('http.host'), port }), limitsNothing, nodes };
  } catch (error) {
    // The commands for another cluster depend on the nodes.
    if (!hasCode(error, 'daemon-down') || mesh.expose !== undefined) throw error;
    const port = node.roles.includes('orchestrator') ? http.orchestrator.port : 0;
    return { address: { host: http.host, port }, limitsNothing: org.requireCredentials === false };
  }
}

/** Nodes that meet on a tailnet may share no other network, so its address is preferred. */
function findOwnAddress({ tailscaled, headscale }: Settings['overlay']): string | undefined {
  const all = Object.entries(networkInterfaces());
  const usesTailnet = tailscaled !== undefined || headscale !== undefined;
  const preferred = usesTailnet ? all.filter(([name, addresses = []]) => isTailnetInterface(name, addresses)) : [];
  return [...preferred, ...all]
    .flatMap(([, addresses = []]) => addresses)
    .find(({ internal, family }) => !internal && family === 'IPv4')?.address;
}

/** The IPv4 range is not conclusive: providers and Pod networks use it too. The name covers machines without IPv6. */
function isTailnetInterface(name: string, addresses: readonly NetworkInterfaceInfo[]): boolean {
  return name.startsWith('tailscale') || addresses.some(({ address }) => address.startsWith('fd7a:115c:a1e0:'));
}
