import type * as z from 'zod';
import {
  CREDENTIAL_TYPES,
  computeKeyId,
  type IssuerClaims,
  IssuerClaimsSchema,
  type NodeClaims,
  NodeClaimsSchema,
  type RevocationClaims,
  RevocationClaimsSchema,
  type SignedRevocations,
} from '#protocols/orgs/credential.ts';
import { isSignedBy, readJws } from './jws.ts';

/** Returns the public root keys of an org; none if the org is unknown. */
export type RootKeyLookup = (org: string) => readonly string[];

export interface VerifiedCertificate {
  readonly claims: IssuerClaims;
  /** Key id of the root key. */
  readonly root: string;
}

/** Verifies an issuer certificate. Returns its claims or the reason for rejection. Times are not checked. */
export async function verifyCertificate(text: string, keysOf: RootKeyLookup): Promise<VerifiedCertificate | string> {
  const read = readClaims(text, CREDENTIAL_TYPES.issuer, IssuerClaimsSchema);
  if (typeof read === 'string') return `the certificate of its issuer is invalid: ${read}`;
  const key = findRootKey(read.claims.iss, read.kid, keysOf);
  if (typeof key === 'string') return key;
  const isSigned = await isSignedBy(text, key.key);
  return isSigned ? { claims: read.claims, root: key.id } : 'the certificate of its issuer has an invalid signature';
}

/**
 * Verifies a node credential against its issuer. Returns its claims or the reason for rejection. Times are not checked.
 */
export async function verifyCredential(text: string, issuer: IssuerClaims): Promise<NodeClaims | string> {
  const read = readClaims(text, CREDENTIAL_TYPES.node, NodeClaimsSchema);
  if (typeof read === 'string') return read;
  return (await isSignedBy(text, issuer.key)) ? read.claims : 'it is not signed by its issuer';
}

/** Returns the claims of a credential without verifying its signature. */
export function readUnverifiedClaims(text: string): NodeClaims | undefined {
  const read = readClaims(text, CREDENTIAL_TYPES.node, NodeClaimsSchema);
  return typeof read === 'string' ? undefined : read.claims;
}

/** Returns the claims of a certificate without verifying its signature. */
export function readUnverifiedCertificate(certificate: string): IssuerClaims | undefined {
  const read = readClaims(certificate, CREDENTIAL_TYPES.issuer, IssuerClaimsSchema);
  return typeof read === 'string' ? undefined : read.claims;
}

/** Returns the claims of a revocation list without verifying its signature. */
export function readUnverifiedRevocations({ list }: SignedRevocations): RevocationClaims | undefined {
  const read = readClaims(list, CREDENTIAL_TYPES.revocations, RevocationClaimsSchema);
  return typeof read === 'string' ? undefined : read.claims;
}

export interface VerifiedRevocations {
  readonly claims: RevocationClaims;
  readonly signer: string;
  /** Undefined if the root itself signed. */
  readonly issuer: IssuerClaims | undefined;
}

/** Verifies a revocation list. Returns its claims and signer, or the reason for rejection. */
export async function verifyRevocations(
  { list, issuer }: SignedRevocations,
  keysOf: RootKeyLookup,
): Promise<VerifiedRevocations | string> {
  const read = readClaims(list, CREDENTIAL_TYPES.revocations, RevocationClaimsSchema);
  if (typeof read === 'string') return read;
  const certified = issuer === undefined ? undefined : await verifyCertificate(issuer, keysOf);
  if (typeof certified === 'string') return certified;
  const root = certified ?? findRootKey(read.claims.iss, read.kid, keysOf);
  if (typeof root === 'string') return root;
  const signer = 'claims' in root ? { id: root.claims.sub, key: root.claims.key } : root;
  if (certified !== undefined && certified.claims.iss !== read.claims.iss) return 'its issuer belongs to another org';
  if (!(await isSignedBy(list, signer.key))) return 'it has an invalid signature';
  return { claims: read.claims, signer: signer.id, issuer: certified?.claims };
}

function findRootKey(
  org: string,
  kid: string | undefined,
  keysOf: RootKeyLookup,
): { id: string; key: string } | string {
  const keys = keysOf(org);
  if (keys.length === 0) return `the org ${org} is unknown to this node`;
  const key = keys.find((each) => computeKeyId(each) === kid);
  return key === undefined ? `it is not signed by a known root key of ${org}` : { id: computeKeyId(key), key };
}

function readClaims<T extends z.ZodType>(text: string, type: string, schema: T) {
  const read = readJws(text, type);
  if (typeof read === 'string') return read;
  const claims = schema.safeParse(read.claims);
  return claims.success ? { kid: read.kid, claims: claims.data } : 'its claims are incomplete or malformed';
}
