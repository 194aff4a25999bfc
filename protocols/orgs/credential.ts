import { hash } from 'node:crypto';
import * as z from 'zod';
import { PeerIdSchema } from '../ids.ts';

/**
 * How a node proves its org membership: JSON Web Signatures (RFC 7515) with Ed25519 (RFC 8037). The org's root key,
 * which stays offline, signs issuer certificates, and an issuer signs node credentials and revocation lists.
 */
export const CREDENTIAL_TYPES = {
  issuer: 'mesh-issuer+jwt',
  node: 'mesh-cred+jwt',
  revocations: 'mesh-revoked+jwt',
} as const;

/** In seconds. */
export const CREDENTIAL_TIMES = {
  /** Default and maximum lifetime of an issuing key, which has consecutive certificates. */
  issuingKey: 3_650 * 24 * 60 * 60,
  /** Maximum lifetime of an issuer certificate. */
  issuer: 90 * 24 * 60 * 60,
  /** Maximum lifetime of a node credential. */
  node: 24 * 60 * 60,
  /**
   * Grace period in which a node with an expired credential stays in its own org, while no issuer is available to renew
   * it.
   */
  late: 7 * 24 * 60 * 60,
  /** How long after its expiry an issuer still renews a credential. No connection accepts one of that age. */
  absence: 180 * 24 * 60 * 60,
  /** Tolerated clock skew between nodes. */
  tolerance: 60,
} as const;

export const OrgNameSchema = z.string().regex(/^[a-z0-9][a-z0-9-]{0,62}$/, 'is not a valid org name');
/** JWK thumbprint of an Ed25519 key (RFC 7638), in base64url. */
export const KeyIdSchema = z.string().regex(/^[A-Za-z0-9_-]{43}$/, 'is not a key id');

/** Returns the id of a public key, which is 32 bytes in base64url. */
export function computeKeyId(key: string): string {
  return hash('sha256', `{"crv":"Ed25519","kty":"OKP","x":"${key}"}`, 'base64url');
}

/** Seconds since 1970 (RFC 7519). */
const seconds = z.int().nonnegative();

export const CREDENTIAL_ROLES = ['aggregator', 'orchestrator', 'general', 'issuer'] as const;
export type CredentialRole = (typeof CREDENTIAL_ROLES)[number];

/** Reasons for rejecting a credential that have a specific fix. They are never sent to the rejected node (T1). */
export const CREDENTIAL_REJECTIONS = ['wrong-network', 'missing-role', 'not-yet-valid', 'expired', 'revoked'] as const;
export type CredentialRejection = (typeof CREDENTIAL_REJECTIONS)[number];

/** Signed by the root. It is valid for 90 days at most. */
export const IssuerClaimsSchema = z.object({
  iss: OrgNameSchema,
  sub: KeyIdSchema,
  /** Public key of the issuer, 32 bytes in base64url. */
  key: KeyIdSchema,
  iat: seconds,
  exp: seconds,
});
export type IssuerClaims = z.infer<typeof IssuerClaimsSchema>;

/** Signed by an issuer. It is valid for 24 hours. */
export const NodeClaimsSchema = z.object({
  iss: OrgNameSchema,
  /** The connection proves that its holder has the key of this peer. */
  sub: PeerIdSchema,
  /** Identifies the credential in a revocation list. */
  jti: z.string().min(1).max(64),
  /** `mesh.network` of the org: a credential for a test mesh is valid in no other. */
  aud: z.string().min(1).max(64),
  roles: z.array(z.enum(CREDENTIAL_ROLES)),
  cluster: z.string().max(253),
  /** Generals whose results count; `*` for all. */
  generals: z.array(z.string().max(64)).max(64),
  iat: seconds,
  /** When the rights were granted, if that was before `iat`. compat: 0.2.0 omits this. */
  granted: seconds.optional(),
  /** A time floor that the node has reported, and that is ahead of the issuer's clock. */
  wrongFloor: seconds.optional(),
  nbf: seconds.optional(),
  exp: seconds,
});
export type NodeClaims = z.infer<typeof NodeClaimsSchema>;

/** Of each kind in one revocation list, which drops the oldest. */
export const MAX_SET_RULINGS = 256;

/** What revocations mean for applied sets, which outlive the logs that would show their order (T12). */
const SetRulingsSchema = z.object({
  /** Sets that were in effect when their writer or its issuer was revoked. They still count. */
  spared: z.array(z.object({ writer: PeerIdSchema, id: z.string().max(64) })).max(MAX_SET_RULINGS),
  /** Holders of revoked credentials. Their earlier credentials, however old, are revoked too. */
  holders: z.array(z.object({ peer: PeerIdSchema, issuedBefore: seconds })).max(MAX_SET_RULINGS),
});
export type SetRulings = z.infer<typeof SetRulingsSchema>;

/**
 * Signed by the root or an issuer. The newest list of each signer counts, and rollbacks are rejected. So a compromised
 * issuer cannot undo what others revoked.
 */
export const RevocationClaimsSchema = z.object({
  iss: OrgNameSchema,
  seq: z.int().positive(),
  iat: seconds,
  /** Peers whose credentials are all rejected. */
  peers: z.array(PeerIdSchema).max(4_096),
  /** Ids of individual credentials. */
  credentials: z.array(z.string().max(64)).max(4_096),
  /** Key ids of issuers. They count only in a list that the root signed. */
  issuers: z.array(KeyIdSchema).max(64),
  /** compat: 0.2.0 signed lists without this. */
  sets: SetRulingsSchema.optional(),
});
export type RevocationClaims = z.infer<typeof RevocationClaimsSchema>;

const certificate = z.string().max(2_048);

/** A revocation list and the certificate of the issuer that signed it; without a certificate, the root signed it. */
export const SignedRevocationsSchema = z.object({
  list: z.string().max(512 * 1_024),
  issuer: certificate.optional(),
});
export type SignedRevocations = z.infer<typeof SignedRevocationsSchema>;

/** A node's credential and the certificate of its issuer, as the node presents them. */
export const CredentialSchema = z.object({
  node: z.string().max(4_096),
  issuer: certificate,
});
export type Credential = z.infer<typeof CredentialSchema>;
