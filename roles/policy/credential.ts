import type { PeerId } from '../../protocols/ids.ts';
import {
  CREDENTIAL_TIMES,
  type CredentialRole,
  computeKeyId,
  type IssuerClaims,
  type NodeClaims,
  type RevocationClaims,
} from '../../protocols/orgs/credential.ts';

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

/** Returns why a node's credential is not accepted; undefined if it is. */
export function findCredentialProblem(
  { issuer, node }: CredentialClaims,
  expected: CredentialExpectations,
): string | undefined {
  const { peer, network, now, role, revoked } = expected;
  if (node.iss !== issuer.iss) return `it names the org ${node.iss}, but its issuer belongs to ${issuer.iss}`;
  if (node.sub !== peer) return `it was issued to another node, ${node.sub}`;
  if (node.aud !== network) return `it is for the network ${node.aud}, not for ${network}`;
  if (role !== undefined && !node.roles.includes(role)) return `it does not have the role ${role}`;
  const lifetimeProblem = findLifetimeProblem('it', node, CREDENTIAL_TIMES.node, now);
  return (
    lifetimeProblem ??
    findIssuerProblem(issuer, now, revoked) ??
    findValidityProblem(toValidity({ issuer, node }), now, revoked)
  );
}

/** Returns why nothing that this issuer signs is accepted; undefined if it is. */
export function findIssuerProblem(issuer: IssuerClaims, now: number, revoked: RevokedSet): string | undefined {
  if (computeKeyId(issuer.key) !== issuer.sub) return 'the certificate of its issuer names another key';
  if (revoked.issuers.has(issuer.sub)) return `its issuer ${issuer.sub} is revoked`;
  const what = 'the certificate of its issuer';
  const lifetimeProblem = findLifetimeProblem(what, issuer, CREDENTIAL_TIMES.issuer, now);
  return lifetimeProblem ?? (isExpired(issuer.exp, now) ? `${what} expired at ${formatTime(issuer.exp)}` : undefined);
}

/** What can invalidate a credential that was valid. */
export interface CredentialValidity {
  readonly peer: PeerId;
  readonly id: string;
  readonly issuer: string;
  /** Seconds since 1970. */
  readonly end: number;
}

export function toValidity({ issuer, node }: CredentialClaims): CredentialValidity {
  return { peer: node.sub, id: node.jti, issuer: issuer.sub, end: Math.min(node.exp, issuer.exp) };
}

export function findValidityProblem(
  { peer, id, issuer, end }: CredentialValidity,
  now: number,
  revoked: RevokedSet,
): string | undefined {
  if (revoked.peers.has(peer)) return `the node ${peer} is revoked`;
  if (revoked.credentials.has(id)) return `the credential ${id} is revoked`;
  if (revoked.issuers.has(issuer)) return `its issuer ${issuer} is revoked`;
  return isExpired(end, now) ? `it expired at ${formatTime(end)}` : undefined;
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
): string | undefined {
  if (exp - iat > maxLifetime) return `${what} is valid for longer than ${maxLifetime / 3_600} h`;
  const start = Math.max(iat, nbf);
  if (start <= now + CREDENTIAL_TIMES.tolerance) return undefined;
  return `${what} is not valid before ${formatTime(start)}; compare the clocks of both nodes`;
}

function isExpired(end: number, now: number): boolean {
  return now > end + CREDENTIAL_TIMES.tolerance;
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
}

/** Merges the lists of one org. Only the root revokes issuers, and lists of those issuers no longer count. */
export function mergeRevocations(lists: readonly RevocationList[]): RevokedSet {
  const issuers = new Set(lists.flatMap(({ isRoot, claims }) => (isRoot ? claims.issuers : [])));
  const valid = lists.filter(({ signer }) => !issuers.has(signer));
  return {
    issuers,
    peers: new Set(valid.flatMap(({ claims }) => claims.peers)),
    credentials: new Set(valid.flatMap(({ claims }) => claims.credentials)),
  };
}
