import { hasCode, MeshError } from '#protocols/errors.ts';
import type { PeerId } from '#protocols/ids.ts';
import { CREDENTIAL_TIMES, type Credential, type NodeClaims } from '#protocols/orgs/credential.ts';
import type { NodeHistory } from '#protocols/orgs/enrolment.ts';
import { type CredentialClaims, toValidity } from '#roles/policy/credential.ts';
import type { SignedCredentials } from './credentials.ts';
import { readUnverifiedCertificate, readUnverifiedClaims } from './signatures.ts';

export interface RenewalParts {
  readonly credentials: Pick<SignedCredentials, 'checkAsIssued'>;
  /** Returns what this node knows. */
  recall(peer: PeerId): Promise<NodeHistory>;
  /** Returns what its peers know, after their revocations are stored here. */
  recallAtPeers(peer: PeerId): Promise<readonly NodeHistory[]>;
}

const INVITE_FIX = 'Give the node a new invite (`mindmesh org invite`).';
const UNKNOWN_FIX = `Start another node that was running when this one left. Otherwise: ${INVITE_FIX}`;

/**
 * Returns the newest grant of a node that presents any of its credentials (T2). After the grace period, some node must
 * have known it since that credential was issued: a new or restored issuer may have missed its revocation.
 * @param now Unix time in seconds
 * @throws MeshError `credential-refused`
 */
export async function authorizeRenewal(
  credential: Credential,
  claims: CredentialClaims,
  now: number,
  parts: RenewalParts,
): Promise<NodeClaims> {
  const { peer, end } = toValidity(claims);
  const refuse = (why: string, fix = INVITE_FIX) => {
    const problem = `it expired at ${new Date(end * 1_000).toISOString()}, ${why}`;
    return new MeshError('credential-refused', { peer, problem }, { fix });
  };
  if (now > end + CREDENTIAL_TIMES.absence) throw refuse('which is too long ago');
  const own = await parts.recall(peer);
  if (now <= end + CREDENTIAL_TIMES.late)
    return (await findNewest([...own.credentials, credential], claims.node, now, parts)) ?? claims.node;

  const histories = [own, ...(await parts.recallAtPeers(peer))];
  // The peers may have known more revocations.
  await parts.credentials.checkAsIssued(credential, peer);
  if (histories.some(({ isForgotten }) => isForgotten)) throw refuse('and an operator has forgotten the node');
  // Without the presented one, which a stolen key could have backdated after its own expiry.
  const known = histories.flatMap(({ credentials }) => credentials);
  const newest = await findNewest(known, claims.node, now, parts);
  const isWitnessed = histories.some(({ since, credentials }) => credentials.length > 0 && since <= claims.node.iat);
  if (newest !== undefined && isWitnessed) return newest;
  throw refuse('and no running node can confirm that it was not revoked since', UNKNOWN_FIX);
}

/** Skips forgeries, and what a clock that was ahead has dated. @throws MeshError if the newest one is revoked */
async function findNewest(
  candidates: readonly Credential[],
  { iss, sub }: NodeClaims,
  now: number,
  { credentials }: RenewalParts,
): Promise<NodeClaims | undefined> {
  const dated = candidates.flatMap((credential) => {
    const claims = readUnverifiedClaims(credential.node);
    if (claims?.iss !== iss || claims.iat > now + CREDENTIAL_TIMES.node) return [];
    // A stolen key can claim any time before its own expiry, so such a claim never beats a later credential.
    const hasEnded = (readUnverifiedCertificate(credential.issuer)?.exp ?? 0) < now;
    return [{ credential, iat: claims.iat, granted: hasEnded ? 0 : (claims.granted ?? claims.iat) }];
  });
  for (const { credential } of dated.sort((a, b) => b.granted - a.granted || b.iat - a.iat)) {
    try {
      return (await credentials.checkAsIssued(credential, sub)).node;
    } catch (error) {
      if (!hasCode(error, 'credential-refused') || error.facts.reason === 'revoked') throw error;
    }
  }
  return undefined;
}
