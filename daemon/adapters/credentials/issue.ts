import { randomUUID } from 'node:crypto';
import {
  CREDENTIAL_TIMES,
  CREDENTIAL_TYPES,
  type NodeClaims,
  type RevocationClaims,
} from '#protocols/orgs/credential.ts';
import { signJws } from './jws.ts';
import type { OrgKey } from './org-key.ts';

/** What an issuer decides about a node. */
export type CredentialGrant = Pick<
  NodeClaims,
  'iss' | 'sub' | 'aud' | 'roles' | 'cluster' | 'generals' | 'granted' | 'wrongFloor'
>;

/** Signs a credential for one node, with a unique id. `now` is in seconds. */
export function issueCredential(grant: CredentialGrant, issuer: OrgKey, now: number): Promise<string> {
  const iat = Math.floor(now);
  const claims: NodeClaims = { ...grant, jti: randomUUID(), iat, exp: iat + CREDENTIAL_TIMES.node };
  return signJws(CREDENTIAL_TYPES.node, claims, issuer);
}

/**
 * Whether a credential must be renewed: after half of its lifetime, or if it is dated in the future. In that case its
 * issuer's clock was ahead, and other orgs would reject it until then. `now` is in seconds.
 */
export function isRenewalDue({ iat, exp }: Pick<NodeClaims, 'iat' | 'exp'>, now: number): boolean {
  return now > (iat + exp) / 2 || iat > now + CREDENTIAL_TIMES.tolerance;
}

export function signRevocations(claims: RevocationClaims, signer: OrgKey): Promise<string> {
  return signJws(CREDENTIAL_TYPES.revocations, claims, signer);
}
