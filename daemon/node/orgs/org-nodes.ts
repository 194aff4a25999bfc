import type { RevocationFacts } from '#operator/health/concerns/concern.ts';
import { NODE_REVOKED, type PeerView } from '#protocols/api/operator.ts';
import { errorMessage, MeshError } from '#protocols/errors.ts';
import { compareText, type LogId, type PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import type { LogLengths } from '#protocols/records/record.ts';
import { timestamp } from '#protocols/time.ts';
import { coversGeneral, findCredentialGap } from '#roles/policy/record-rights.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import type { CredentialRequirement } from '#roles/replica/tables/writers.ts';
import { readUnverifiedCertificate } from '../../adapters/credentials/signatures.ts';
import type { Config } from '../config/config.ts';
import type { Core } from '../core.ts';
import type { LifecycleStep } from '../lifecycle.ts';

/** Interval at which the issuer checks whether every node has its credential. */
const CHECK_INTERVAL_MS = 10_000;
/** Leaves space for the card, which is part of the same record. */
const MAX_REQUIREMENT_BYTES = 200 * 1_024;
/** Limited so that they fit into one record with the current logs. Older ones have expired on every node. */
const MAX_FORGOTTEN_LOGS = 1_000;
/** By then all nodes have disconnected from a revoked node and hold the same records of it. */
const REVOCATION_SETTLE_MS = 2 * 60_000;

/** Returns the credential status in a node's log, or undefined while this org has no keys. */
export function describeCredential(
  core: Core,
  card: Pick<NodeCard, 'peer' | 'roles' | 'generals'>,
): PeerView['credential'] {
  const { membership, replica, roster, runtime } = core;
  if (membership.keys().length === 0) return undefined;
  const rights = findRights(replica, card.peer);
  // An offline node renews its credential when it returns.
  const isLive = roster.members().some(({ peer, live }) => live && peer === card.peer);
  const isExpired = isLive && rights !== undefined && rights.expiresAt < runtime.wall();
  const problem =
    findRevocationProblem(core, card.peer) ??
    (isExpired ? 'the credential has expired' : findCredentialGap(card, rights));
  return {
    ...(rights && { id: rights.id, endsAt: rights.expiresAt }),
    ...(rights?.roles.includes('issuer') && { issues: true }),
    ...(replica.writers.requirement && { required: true }),
    problem,
  };
}

function findRevocationProblem({ revoked, replica, record, card }: Core, peer: PeerId): string | undefined {
  if (revoked.findList(peer) !== undefined) return NODE_REVOKED;
  if (revoked.hasRevokedCredential(peer)) return 'the credential is revoked';
  const { issuers } = record.revoked(card.org);
  const lastCredential = issuers.size > 0 ? replica.writers.findLastCredential(peer) : undefined;
  return lastCredential && issuers.has(readUnverifiedCertificate(lastCredential.issuer)?.sub ?? '')
    ? 'the issuing key of the credential is revoked'
    : undefined;
}

export function collectRevocationFacts({ revoked, replica }: Core): RevocationFacts {
  return { digest: revoked.digest(), isRequired: replica.writers.requirement !== undefined };
}

/** Whether a node may decide for the org. Until credentials are required, every node may. */
export function isDecider({ writers, tables }: Core['replica'], peer: PeerId): boolean {
  return (
    writers.requirement === undefined || findRights({ writers, tables }, peer)?.roles.includes('orchestrator') === true
  );
}

/** Whether the log of a node, which may be offline, shows an orchestrator of this org that is not revoked. */
export function isOrgOrchestrator(core: Core, peer: PeerId): boolean {
  const card = getRow(core.replica.tables, 'cards', peer)?.card;
  if (card === undefined || card.org !== core.card.org || !card.roles.includes('orchestrator')) return false;
  return isDecider(core.replica, peer) && findRevocationProblem(core, peer) === undefined;
}

/** What the credential in the newest log of a node allows. */
export function findRights({ writers, tables }: Pick<Core['replica'], 'writers' | 'tables'>, peer: PeerId) {
  const log: LogId | undefined = getRow(tables, 'cards', peer);
  return log && writers.rightsAt({ ...log, seq: Number.MAX_SAFE_INTEGER });
}

/** Whether the results that this node records for a general count (T2). */
export function isGeneralPermitted({ replica, card }: Pick<Core, 'replica' | 'card'>, general: string): boolean {
  const rights = replica.writers.requirement && findRights(replica, card.peer);
  // A missing credential is reported on its own.
  return rights === undefined || coversGeneral(general, rights);
}

/** If credentials are required, returns why this node's credential is insufficient. */
export function findOwnCredentialGap(core: Core): { readonly message: string; readonly fix: string } | undefined {
  const { replica, card } = core;
  const problem = replica.writers.requirement && describeCredential(core, card)?.problem;
  if (problem === undefined) return undefined;
  const fix =
    'Get a credential that covers the roles and generals of this node. Run `mindmesh org nodes` for the steps.';
  return { message: `this node has no valid credential for its work: ${problem}`, fix };
}

/** Returns why partners reject this node, if it is an orchestrator with neither a credential nor a pending one. */
export function findPartnerCredentialGap({
  card,
  orgPolicy,
  membership,
}: Core): ReturnType<typeof findOwnCredentialGap> {
  const partners = orgPolicy.orgs().map(({ name }) => name);
  if (partners.length === 0 || !card.roles.includes('orchestrator') || membership.facts()) return undefined;
  return {
    message: `this node has no credential, so it cannot work with the partners in orgs.yaml (${partners.join(', ')})`,
    fix: `Copy the issuing key to this node, or run \`mindmesh join\` with an invite. If the org has no keys yet, run \`mindmesh org init ${card.org}\`. If its keys are lost, follow docs/credentials.md#replace-a-lost-root-key.`,
  };
}

/**
 * Lets an issuer record the rules for the records of all nodes: that credentials are required, once every node has one
 * (`org.requireCredentials`), and later which are revoked. These records remain in force after the setting is removed.
 */
export function createRequireCredentialsStep({ org }: Config, core: Core): LifecycleStep {
  const { runtime, replica } = core;
  const firstSeenAt = new Map<string, number>();
  let cancel = () => {};
  let lastProblem = '';
  const check = async (): Promise<void> => {
    const isRequired = replica.writers.requirement !== undefined;
    const problem = await (isRequired
      ? markRevoked(core, firstSeenAt)
      : org.requireCredentials && tryRequireCredentials(core));
    if (typeof problem === 'string' && problem !== lastProblem) {
      const fix = 'Run `mindmesh org nodes`, and revoke the nodes that have been removed permanently.';
      runtime.log.warn({ problem, fix }, 'org.requireCredentials is not in effect yet');
    }
    lastProblem = typeof problem === 'string' ? problem : '';
  };
  const watch = () => {
    check()
      .catch((error: unknown) =>
        runtime.log.warn(
          { problem: errorMessage(error), retryMs: CHECK_INTERVAL_MS },
          'cannot apply org.requireCredentials; will retry',
        ),
      )
      .finally(() => {
        cancel = runtime.after(CHECK_INTERVAL_MS, watch, 'poll');
      });
  };
  return { name: 'required credentials', start: watch, stop: () => cancel() };
}

/**
 * Freezes the logs of revoked nodes and credentials at their current length, once all nodes have refused them for a
 * while. Earlier records thus stay valid, and no peer can add later ones.
 */
async function markRevoked(core: Core, firstSeenAt: Map<string, number>): Promise<void> {
  const { replica, record, card, runtime } = core;
  const { requirement } = replica.writers;
  if (requirement === undefined || !isIssuer(core)) return;
  const { peers, credentials } = record.revoked(card.org);
  const now = runtime.monotonic();
  const unmarked = [...peers, ...credentials].filter((id) => requirement.revoked[id] === undefined);
  for (const id of unmarked) if (!firstSeenAt.has(id)) firstSeenAt.set(id, now);
  const due = unmarked.filter((id) => now - (firstSeenAt.get(id) ?? now) >= REVOCATION_SETTLE_MS);
  if (due.length === 0) return;
  const lengths = toLogLengths(replica.have());
  // The credentials that it replaced may still be valid, and give the same rights.
  const ended = due.flatMap((id) => [id, ...replica.writers.listEarlierCredentials(id)]);
  const ends = ended.map((id) => {
    const logs = [id, ...replica.writers.findHolders(id)].map((peer) => lengths[peer as PeerId] ?? {});
    return [id, Object.assign({}, ...logs)] as const;
  });
  await recordRequirement(core, { ...requirement, revoked: { ...requirement.revoked, ...Object.fromEntries(ends) } });
}

function isIssuer({ replica, card }: Core): boolean {
  const own = getRow(replica.tables, 'cards', card.peer);
  const rights = own && replica.writers.rightsAt({ ...own, seq: Number.MAX_SAFE_INTEGER });
  return rights?.roles.includes('issuer') === true;
}

async function recordRequirement({ replica, card, runtime }: Core, requirement: CredentialRequirement): Promise<void> {
  const bytes = JSON.stringify(requirement).length;
  if (bytes > MAX_REQUIREMENT_BYTES) throw new MeshError('record-too-large', { bytes, limit: MAX_REQUIREMENT_BYTES });
  const at = timestamp(runtime);
  await replica.append({ type: 'card', at, card, ...requirement });
}

/** Returns the unmet precondition, if any. */
async function tryRequireCredentials(core: Core): Promise<string | undefined> {
  const { replica, runtime, isReady } = core;
  if (!isReady()) return 'this node has not finished replicating';
  const nodes = (await listLoggedNodes(core)).flatMap(({ card }) => (core.revoked.findList(card.peer) ? [] : [card]));
  const lacking = nodes.flatMap((node) => {
    const problem = describeCredential(core, node)?.problem;
    return problem === undefined ? [] : [`${node.name}: ${problem}`];
  });
  if (!isIssuer(core)) return 'this node has no issuing key';
  if (lacking.length > 0) return `nodes without a valid credential: ${lacking.join(', ')}`;
  // Other nodes may still hold logs that have expired here.
  const floors = await core.store.disk.floors();
  const past = floors.filter((log) => replica.pastLengthOf(log) > 0).sort((a, b) => compareText(b.epoch, a.epoch));
  const forgotten = past
    .slice(0, MAX_FORGOTTEN_LOGS)
    .map(({ origin, epoch, length }) => [origin, epoch, length] as const);
  await recordRequirement(core, { required: toLogLengths([...forgotten, ...replica.have()]), revoked: {} });
  runtime.log.info({ nodes: nodes.length }, 'the org now requires credentials');
  return undefined;
}

/**
 * Returns the nodes whose logs are stored here, including offline ones, which would otherwise be locked out when they
 * return. Permanently removed nodes can be revoked, and expire after the retention period.
 */
export async function listLoggedNodes({ replica, card }: Core): Promise<readonly Row<'cards'>[]> {
  const writers = new Set<string>(replica.have().map(([peer]) => peer));
  const rows = (await rangeRows(replica.tables, 'cards')).map(([, row]) => row);
  return rows.filter(({ card: { peer, org } }) => org === card.org && writers.has(peer));
}

function toLogLengths(logs: readonly (readonly [PeerId, LogId['epoch'], number, ...unknown[]])[]): LogLengths {
  const lengths: LogLengths = {};
  for (const [peer, epoch, length] of logs) lengths[peer] = { ...lengths[peer], [epoch]: length };
  return lengths;
}
