import type { Attestation, ExpectedSigner } from '#protocols/orgs/proof.ts';
import { findCredentialProblem, mergeRevocations, type RevokedSet } from '#roles/policy/credential.ts';
import type { Identity } from '#roles/ports/runtime.ts';
import { readJws } from './jws.ts';
import { type RootKeyLookup, verifyCertificate, verifyCredential } from './signatures.ts';

export interface StoredAttestationParts {
  readonly keysOf: RootKeyLookup;
  /** Returns the `mesh.network` of an org. */
  readonly networkOf: (org: string) => string;
  readonly verify: Identity['verify'];
}

/** Today's revocations do not apply: the text was checked against the lists of its time when it arrived. */
const NOTHING_REVOKED: RevokedSet = mergeRevocations([]);

/**
 * Verifies what a node of another org signed in the past. Returns the claims or the reason for rejection. The org's
 * current root keys must chain to a credential that the node held and that was valid at the time.
 */
export async function verifyStoredAttestation(
  { signed, credential }: Attestation,
  { type, org, peer, at }: ExpectedSigner,
  { keysOf, networkOf, verify }: StoredAttestationParts,
): Promise<{ readonly claims: unknown } | string> {
  const certified = await verifyCertificate(credential.issuer, keysOf);
  if (typeof certified === 'string') return certified;
  const node = await verifyCredential(credential.node, certified.claims);
  if (typeof node === 'string') return `the credential of the node is invalid: ${node}`;
  if (node.iss !== org) return `the node belongs to ${node.iss}`;
  const expected = { peer, network: networkOf(org), now: at / 1_000, revoked: NOTHING_REVOKED };
  const problem = findCredentialProblem({ issuer: certified.claims, node }, expected);
  if (problem !== undefined) return `the credential of the node was not valid at that time: ${problem.message}`;
  const read = readJws(signed, type);
  if (typeof read === 'string') return read;
  return verify(peer, read.input, read.signature) ? read : 'it was signed with another key, or modified';
}
