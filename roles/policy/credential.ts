import type { PeerId } from '#protocols/ids.ts';
import type { CredentialRejection } from '#protocols/orgs/credential.ts';
import {
  CREDENTIAL_TIMES,
  type CredentialRole,
  computeKeyId,
  type IssuerClaims,
  type NodeClaims,
  type RevocationClaims,
} from '#protocols/orgs/credential.ts';

/** Claims whose signatures are valid. Times are seconds since 1970. */
export interface CredentialClaims {
  readonly issuer: IssuerClaims;
  readonly node: NodeClaims;
}

export interface CredentialExpectations {
  /** The peer at the other end of the connection. */
  readonly peer: PeerId;
  readonly network: string;
  readonly now: number;
  readonly revoked: RevokedSet;
  readonly role?: CredentialRole;
}

/** Why a credential is rejected. */
export interface CredentialProblem {
  readonly message: string;
  /** Absent if there is no specific fix. */
  readonly reason?: CredentialRejection;
  /** With `wrong-network`: the network that the credential is for. */
  readonly network?: string;
}

/** Returns why a node's credential is rejected; undefined if it is accepted. */
export function findCredentialProblem(
  { issuer, node }: CredentialClaims,
  expected: CredentialExpectations,
): CredentialProblem | undefined {
  const { peer, network, now, role, revoked } = expected;
  if (node.iss !== issuer.iss)
    return { message: `it names the org ${node.iss}, but its issuer belongs to ${issuer.iss}` };
  if (node.sub !== peer) return { message: `it was issued to another node, ${node.sub}` };
  if (node.aud !== network) {
    const message = `it is for the network ${node.aud}, not for ${network}`;
    return { message, reason: 'wrong-network', network: node.aud };
  }
  if (role !== undefined && !node.roles.includes(role))
    return { message: `it does not have the role ${role}`, reason: 'missing-role' };
  const lifetimeProblem = findLifetimeProblem('it', node, CREDENTIAL_TIMES.node, now);
  return (
    lifetimeProblem ??
    findIssuerProblem(issuer, now, revoked) ??
    findValidityProblem(toValidity({ issuer, node }), now, revoked)
  );
}

/** Returns why everything that this issuer signs is rejected; undefined if the issuer is valid. */
export function findIssuerProblem(
  issuer: IssuerClaims,
  now: number,
  revoked: RevokedSet,
): CredentialProblem | undefined {
  if (computeKeyId(issuer.key) !== issuer.sub) return { message: 'the certificate of its issuer names another key' };
  if (revoked.issuers.has(issuer.sub)) return revokedProblem(`its issuer ${issuer.sub}`);
  const what = 'the certificate of its issuer';
  return findLifetimeProblem(what, issuer, CREDENTIAL_TIMES.issuer, now) ?? findExpiryProblem(what, issuer.exp, now);
}

/** What can invalidate a credential that was valid. */
export interface CredentialValidity {
  readonly peer: PeerId;
  readonly id: string;
  readonly issuer: string;
  /** Seconds since 1970. */
  readonly end: number;
  /** When its rights were granted. A renewal keeps this time, so it cannot escape a revocation. */
  readonly granted?: number;
}

export function toValidity({ issuer, node }: CredentialClaims): CredentialValidity {
  return {
    peer: node.sub,
    id: node.jti,
    issuer: issuer.sub,
    end: Math.min(node.exp, issuer.exp),
    granted: node.granted ?? node.iat,
  };
}

export function findValidityProblem(
  { peer, id, issuer, end, granted = end }: CredentialValidity,
  now: number,
  revoked: RevokedSet,
): CredentialProblem | undefined {
  if (revoked.peers.has(peer)) return revokedProblem(`the node ${peer}`);
  if (revoked.credentials.has(id)) return revokedProblem(`the credential ${id}`);
  if (granted < (revoked.holders.get(peer) ?? 0)) return revokedProblem('a later credential of the node');
  if (revoked.issuers.has(issuer)) return revokedProblem(`its issuer ${issuer}`);
  return findExpiryProblem('it', end, now);
}

interface Lifetime {
  readonly iat: number;
  readonly nbf?: number;
  readonly exp: number;
}

function findLifetimeProblem(
  what: string,
  { iat, nbf = iat, exp }: Lifetime,
  maxLifetime: number,
  now: number,
): CredentialProblem | undefined {
  if (exp - iat > maxLifetime) return { message: `${what} is valid for longer than ${maxLifetime / 3_600} h` };
  const start = Math.max(iat, nbf);
  if (start <= now + CREDENTIAL_TIMES.tolerance) return undefined;
  const message = `${what} is not valid before ${formatTime(start)}; compare the clocks of both nodes`;
  return { message, reason: 'not-yet-valid' };
}

function findExpiryProblem(what: string, end: number, now: number): CredentialProblem | undefined {
  if (now <= end + CREDENTIAL_TIMES.tolerance) return undefined;
  return { message: `${what} expired at ${formatTime(end)}`, reason: 'expired' };
}

function revokedProblem(what: string): CredentialProblem {
  return { message: `${what} is revoked`, reason: 'revoked' };
}

/** Claims may hold any integer, but a date cannot. */
function formatTime(seconds: number): string {
  const date = new Date(seconds * 1_000);
  return Number.isNaN(date.getTime()) ? `second ${seconds}` : date.toISOString();
}

/** A revocation list and the key that signed it. */
export interface RevocationList {
  readonly signer: string;
  readonly isRoot: boolean;
  readonly claims: RevocationClaims;
}

/** Everything that an org has revoked. */
export interface RevokedSet {
  readonly peers: ReadonlySet<string>;
  readonly credentials: ReadonlySet<string>;
  readonly issuers: ReadonlySet<string>;
  /** Peer → the time before which all its credentials are revoked. */
  readonly holders: ReadonlyMap<string, number>;
}

/** Merges the lists of one org. Only the root revokes issuers, and lists of those issuers no longer count. */
export function mergeRevocations(lists: readonly RevocationList[]): RevokedSet {
  const issuers = new Set(lists.flatMap(({ isRoot, claims }) => (isRoot ? claims.issuers : [])));
  const valid = lists.filter(({ signer }) => !issuers.has(signer));
  const holders = valid
    .flatMap(({ claims }) => claims.sets?.holders ?? [])
    .sort((a, b) => a.issuedBefore - b.issuedBefore);
  return {
    issuers,
    holders: new Map(holders.map(({ peer, issuedBefore }) => [peer, issuedBefore])),
    peers: new Set(valid.flatMap(({ claims }) => claims.peers)),
    credentials: new Set(valid.flatMap(({ claims }) => claims.credentials)),
  };
}
