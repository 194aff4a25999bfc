import type { RevocationFacts } from '#operator/health/concerns/concern.ts';
import { NODE_REVOKED, type PeerView } from '#protocols/api/operator.ts';
import type { LogId, PeerId } from '#protocols/ids.ts';
import type { NodeCard } from '#protocols/presence.ts';
import { coversGeneral, findCredentialGap } from '#roles/policy/record-rights.ts';
import { getRow, type Row, rangeRows } from '#roles/replica/tables/rows.ts';
import { readUnverifiedCertificate } from '../../adapters/credentials/signatures.ts';
import type { Core } from '../core.ts';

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

/** Returns the nodes whose logs are stored here, including offline ones. */
export async function listLoggedNodes({ replica, card }: Core): Promise<readonly Row<'cards'>[]> {
  const writers = new Set<string>(replica.have().map(([peer]) => peer));
  const rows = (await rangeRows(replica.tables, 'cards')).map(([, row]) => row);
  return rows.filter(({ card: { peer, org } }) => org === card.org && writers.has(peer));
}
