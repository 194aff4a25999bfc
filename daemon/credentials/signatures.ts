import type * as z from 'zod';
import {
  CREDENTIAL_TYPES,
  type IssuerClaims,
  IssuerClaimsSchema,
  keyIdOf,
  type NodeClaims,
  NodeClaimsSchema,
  type RevocationClaims,
  RevocationClaimsSchema,
  type SignedRevocations,
} from '../../protocols/credential.ts';
import { isSignedBy, readJws } from './jws.ts';

/** Returns the public root keys of an org; none if the org is unknown. */
export type KeysOf = (org: string) => readonly string[];

export interface Certified {
  readonly claims: IssuerClaims;
  /** Key id of the root key. */
  readonly root: string;
}

/** Returns what a root key of its org says about an issuer, or what is wrong. Times are not checked. */
export async function openCertificate(text: string, keysOf: KeysOf): Promise<Certified | string> {
  const read = readClaims(text, CREDENTIAL_TYPES.issuer, IssuerClaimsSchema);
  if (typeof read === 'string') return `the certificate of its issuer is wrong: ${read}`;
  const key = rootKey(read.claims.iss, read.kid, keysOf);
  if (typeof key === 'string') return key;
  const isSigned = await isSignedBy(text, key.key);
  return isSigned ? { claims: read.claims, root: key.id } : 'the certificate of its issuer has a wrong signature';
}

/** Returns what the issuer says about a node, or what is wrong. Times are not checked. */
export async function openCredential(text: string, issuer: IssuerClaims): Promise<NodeClaims | string> {
  const read = readClaims(text, CREDENTIAL_TYPES.node, NodeClaimsSchema);
  if (typeof read === 'string') return read;
  return (await isSignedBy(text, issuer.key)) ? read.claims : 'it is not signed by its issuer';
}

/** Returns what is written in a credential, whoever signed it. */
export function claimsIn(text: string): NodeClaims | undefined {
  const read = readClaims(text, CREDENTIAL_TYPES.node, NodeClaimsSchema);
  return typeof read === 'string' ? undefined : read.claims;
}

/** Returns the key id that a certificate names, whoever signed it. */
export function issuerIn(certificate: string): string | undefined {
  const read = readClaims(certificate, CREDENTIAL_TYPES.issuer, IssuerClaimsSchema);
  return typeof read === 'string' ? undefined : read.claims.sub;
}

/** Returns what is written in a list of revocations, whoever signed it. */
export function revocationsIn({ list }: SignedRevocations): RevocationClaims | undefined {
  const read = readClaims(list, CREDENTIAL_TYPES.revocations, RevocationClaimsSchema);
  return typeof read === 'string' ? undefined : read.claims;
}

export interface OpenedList {
  readonly claims: RevocationClaims;
  readonly signer: string;
  /** Undefined if the root itself signed. */
  readonly issuer: IssuerClaims | undefined;
}

/** Returns a list of revocations that an org signed, or what is wrong with it. */
export async function openRevocations(
  { list, issuer }: SignedRevocations,
  keysOf: KeysOf,
): Promise<OpenedList | string> {
  const read = readClaims(list, CREDENTIAL_TYPES.revocations, RevocationClaimsSchema);
  if (typeof read === 'string') return read;
  const certified = issuer === undefined ? undefined : await openCertificate(issuer, keysOf);
  if (typeof certified === 'string') return certified;
  const root = certified ?? rootKey(read.claims.iss, read.kid, keysOf);
  if (typeof root === 'string') return root;
  const signer = 'claims' in root ? { id: root.claims.sub, key: root.claims.key } : root;
  if (certified !== undefined && certified.claims.iss !== read.claims.iss) return 'its issuer belongs to another org';
  if (!(await isSignedBy(list, signer.key))) return 'it has a wrong signature';
  return { claims: read.claims, signer: signer.id, issuer: certified?.claims };
}

function rootKey(org: string, kid: string | undefined, keysOf: KeysOf): { id: string; key: string } | string {
  const keys = keysOf(org);
  if (keys.length === 0) return `the org ${org} is not known here`;
  const key = keys.find((each) => keyIdOf(each) === kid);
  return key === undefined ? `no known root key of ${org} signed for it` : { id: keyIdOf(key), key };
}

function readClaims<T extends z.ZodType>(text: string, type: string, schema: T) {
  const read = readJws(text, type);
  if (typeof read === 'string') return read;
  const claims = schema.safeParse(read.claims);
  return claims.success ? { kid: read.kid, claims: claims.data } : 'its claims are incomplete or malformed';
}
