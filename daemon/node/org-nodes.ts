import { NODE_REVOKED, type PeerView } from '../../protocols/api/operator.ts';
import { MeshError, messageOf } from '../../protocols/errors.ts';
import { compareText, type LogId, type PeerId } from '../../protocols/ids.ts';
import { WIRE_VERSION } from '../../protocols/names.ts';
import type { NodeCard } from '../../protocols/presence.ts';
import type { LogLengths } from '../../protocols/records/record.ts';
import { timestamp } from '../../protocols/time.ts';
import type { RevocationFacts } from '../../roles/operator/concerns/concern.ts';
import { credentialGap } from '../../roles/policy/record-rights.ts';
import { getRow, type Row, rangeRows } from '../../roles/replica/tables/rows.ts';
import type { Requirement } from '../../roles/replica/tables/writers.ts';
import type { Config } from '../config/config.ts';
import { issuerIn } from '../credentials/signatures.ts';
import type { Core } from './core.ts';
import type { Step } from './lifecycle.ts';

/** How often the issuer looks whether every node has its credential. */
const CHECK_MS = 10_000;
/** Leaves room for the card, with which every issuer repeats it. */
const MOST_BYTES = 200 * 1_024;
/** They must fit into a record together with all others. Older ones are forgotten everywhere. */
const MOST_FORGOTTEN = 1_000;
/** All nodes have ended their connections with a revoked one by then, and have the same records of it. */
const SETTLED_MS = 2 * 60_000;

/** Returns what the log of a node says about its credential; undefined while this org has no keys. */
export function credentialOf(core: Core, card: Pick<NodeCard, 'peer' | 'roles' | 'generals'>): PeerView['credential'] {
  const { membership, replica, roster, runtime } = core;
  if (membership.keys().length === 0) return undefined;
  const rights = rightsOf(replica, card.peer);
  // A node that is away renews its credential when it returns.
  const isLive = roster.members().some(({ peer, live }) => live && peer === card.peer);
  const isOver = isLive && rights !== undefined && rights.expiresAt < runtime.wall();
  const problem = revocationProblem(core, card.peer) ?? (isOver ? 'it has expired' : credentialGap(card, rights));
  return {
    ...(rights && { id: rights.id, endsAt: rights.expiresAt }),
    ...(rights?.roles.includes('issuer') && { issues: true }),
    ...(replica.writers.requirement && { required: true }),
    ...(problem !== undefined && { problem }),
  };
}

function revocationProblem({ revoked, replica, record, card }: Core, peer: PeerId): string | undefined {
  if (revoked.listOf(peer) !== undefined) return NODE_REVOKED;
  if (revoked.hasRevokedCredential(peer)) return 'it is revoked';
  const { issuers } = record.revoked(card.org);
  const shown = issuers.size > 0 ? replica.writers.lastShownBy(peer) : undefined;
  return shown && issuers.has(issuerIn(shown.issuer) ?? '') ? 'its issuing key is revoked' : undefined;
}

export function revocationFacts({ revoked, replica }: Core): RevocationFacts {
  return { digest: revoked.digest(), isRequired: replica.writers.requirement !== undefined };
}

/** Whether a node may decide for the org. Until credentials are required, every node may. */
export function isDecider({ writers, tables }: Core['replica'], peer: PeerId): boolean {
  return (
    writers.requirement === undefined || rightsOf({ writers, tables }, peer)?.roles.includes('orchestrator') === true
  );
}

/** What the credential in the newest log of a node allows. */
function rightsOf({ writers, tables }: Pick<Core['replica'], 'writers' | 'tables'>, peer: PeerId) {
  const log: LogId | undefined = getRow(tables, 'cards', peer);
  return log && writers.rightsAt({ ...log, seq: Number.MAX_SAFE_INTEGER });
}

/** Returns what this node cannot do with its credential, where these are required. */
export function ownCredentialGap(core: Core): { readonly message: string; readonly fix: string } | undefined {
  const { replica, card } = core;
  const problem = replica.writers.requirement && credentialOf(core, card)?.problem;
  if (problem === undefined) return undefined;
  const fix = 'Get one that fits the roles and generals of this node: `mindmesh org nodes` says how.';
  return { message: `the credential of this node does not allow its work: ${problem}`, fix };
}

/** Returns why partners refuse this node, if it is an orchestrator that has no credential and waits for none. */
export function partnerCredentialGap({ card, orgPolicy, membership }: Core): ReturnType<typeof ownCredentialGap> {
  const partners = orgPolicy.orgs().map(({ name }) => name);
  if (partners.length === 0 || !card.roles.includes('orchestrator') || membership.facts()) return undefined;
  return {
    message: `this node has no credential, so it cannot work with ${partners.join(', ')} of orgs.yaml`,
    fix: `Give it the issuing key, or run \`mindmesh join\` with an invite. An org that never had keys begins with \`mindmesh org init ${card.org}\`; if they are lost, follow "A lost root key" in docs/organisations.md.`,
  };
}

/**
 * Lets an issuer say what applies to the records of all nodes: that credentials are required, once every node has one
 * (`org.requireCredentials`), and later which are revoked. What it writes into its log lasts after the setting is removed.
 */
export function requiringCredentials({ org }: Config, core: Core): Step {
  const { runtime, replica } = core;
  const seen = new Map<string, number>();
  let cancel = () => {};
  let known = '';
  const check = async (): Promise<void> => {
    const isRequired = replica.writers.requirement !== undefined;
    const problem = await (isRequired ? markRevoked(core, seen) : org.requireCredentials && requireNow(core));
    if (typeof problem === 'string' && problem !== known) {
      const fix = 'See `mindmesh org nodes`. Revoke nodes that are gone for good.';
      runtime.log.warn({ problem, fix }, 'credentials are not required yet');
    }
    known = typeof problem === 'string' ? problem : '';
  };
  const watch = () => {
    check()
      .catch((error: unknown) => runtime.log.warn({ problem: messageOf(error) }, 'credentials cannot be required'))
      .finally(() => {
        cancel = runtime.after(CHECK_MS, watch, 'poll');
      });
  };
  return { name: 'required credentials', start: watch, stop: () => cancel() };
}

/**
 * Ends the logs of revoked nodes, and of revoked credentials, where they are once everybody has refused them for a while.
 * So nobody takes back what had been done before, and nothing can be added, whoever brings it.
 */
async function markRevoked(core: Core, seen: Map<string, number>): Promise<void> {
  const { replica, record, card, runtime } = core;
  const { requirement } = replica.writers;
  if (requirement === undefined || !isIssuer(core)) return;
  const { peers, credentials } = record.revoked(card.org);
  const now = runtime.monotonic();
  const fresh = [...peers, ...credentials].filter((id) => requirement.revoked[id] === undefined);
  for (const id of fresh) if (!seen.has(id)) seen.set(id, now);
  const due = fresh.filter((id) => now - (seen.get(id) ?? now) >= SETTLED_MS);
  if (due.length === 0) return;
  const lengths = lengthsOf(replica.have());
  // The credentials that it replaced may still be valid, and give the same rights.
  const ended = due.flatMap((id) => [id, ...replica.writers.earlierThan(id)]);
  const ends = ended.map((id) => {
    const logs = [id, ...replica.writers.holdersOf(id)].map((peer) => lengths[peer as PeerId] ?? {});
    return [id, Object.assign({}, ...logs)] as const;
  });
  await say(core, { ...requirement, revoked: { ...requirement.revoked, ...Object.fromEntries(ends) } });
}

function isIssuer({ replica, card }: Core): boolean {
  const own = getRow(replica.tables, 'cards', card.peer);
  const rights = own && replica.writers.rightsAt({ ...own, seq: Number.MAX_SAFE_INTEGER });
  return rights?.roles.includes('issuer') === true;
}

async function say({ replica, card, runtime }: Core, requirement: Requirement): Promise<void> {
  const bytes = JSON.stringify(requirement).length;
  if (bytes > MOST_BYTES) throw new MeshError('record-too-large', { bytes, limit: MOST_BYTES });
  const at = timestamp(runtime);
  await replica.append({ v: WIRE_VERSION, type: 'card', at, card, ...requirement });
}

/** Returns what is still missing. */
async function requireNow(core: Core): Promise<string | undefined> {
  const { replica, runtime, isReady } = core;
  if (!isReady()) return 'this node does not have all records yet';
  const nodes = (await nodesOf(core)).flatMap(({ card }) => (core.revoked.listOf(card.peer) ? [] : [card]));
  const lacking = nodes.flatMap((node) => {
    const problem = credentialOf(core, node)?.problem;
    return problem === undefined ? [] : [`${node.name}: ${problem}`];
  });
  if (!isIssuer(core)) return 'this node has no issuing key';
  if (lacking.length > 0) return `nodes without a credential that fits: ${lacking.join(', ')}`;
  // Others may still hold logs that this node has forgotten.
  const floors = await core.store.disk.floors();
  const past = floors.filter((log) => replica.pastLengthOf(log) > 0).sort((a, b) => compareText(b.epoch, a.epoch));
  const forgotten = past.slice(0, MOST_FORGOTTEN).map(({ origin, epoch, length }) => [origin, epoch, length] as const);
  await say(core, { required: lengthsOf([...forgotten, ...replica.have()]), revoked: {} });
  runtime.log.info({ nodes: nodes.length }, 'the org requires credentials from now on');
  return undefined;
}

/**
 * Returns the nodes whose logs are here, also those that are away: they would be locked out when they return. Nodes that
 * are gone for good can be revoked, and are forgotten after the retention.
 */
export async function nodesOf({ replica, card }: Core): Promise<readonly Row<'cards'>[]> {
  const writers = new Set<string>(replica.have().map(([peer]) => peer));
  const rows = (await rangeRows(replica.tables, 'cards')).map(([, row]) => row);
  return rows.filter(({ card: { peer, org } }) => org === card.org && writers.has(peer));
}

function lengthsOf(logs: readonly (readonly [PeerId, LogId['epoch'], number, ...unknown[]])[]): LogLengths {
  const lengths: LogLengths = {};
  for (const [peer, epoch, length] of logs) lengths[peer] = { ...lengths[peer], [epoch]: length };
  return lengths;
}
