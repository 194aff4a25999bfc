import * as z from 'zod';
import { AskResultSchema } from '../api/ask.ts';
import { PeerIdSchema } from '../ids.ts';
import { CredentialSchema, KeyIdSchema, OrgNameSchema, SignedRevocationsSchema } from './credential.ts';

/** Path at which an issuer issues credentials to nodes of its org. */
export const ENROLMENT_PATH = '/enrol';
export const ENROLMENT_TYPE = 'mesh-enrol+jwt';

/** Returns the port on which an exposed issuer serves `ENROLMENT_PATH`, given that of `mesh.expose`. */
export function toEnrolmentPort(exposedPort: number): number {
  return exposedPort + 1;
}

export const EnrolmentRequestSchema = z.object({
  peer: PeerIdSchema,
  /** A JWS of `ENROLMENT_TYPE` with the claims below, signed by the node. Replaying it benefits only that node. */
  signed: z.string().max(64 * 1_024),
});
export type EnrolmentRequest = z.infer<typeof EnrolmentRequestSchema>;

/** The invite of a new node, the token of a Pod, or the credential of a node that belongs to the org. */
export const EnrolmentClaimsSchema = z.object({
  invite: z
    .object({
      /** Identifies the invite. */
      id: z.string().regex(/^[0-9a-f]{32}$/),
      /** HMAC of the peer id. It proves that the node has the token, which is never transmitted. */
      proof: KeyIdSchema,
      /** Id of the root key that the invite names. */
      root: KeyIdSchema.optional(),
    })
    .optional(),
  /** A JWE (RFC 7516) with the token of the Pod's service account, for issuers that know `mesh.secret`. */
  pod: z.string().optional(),
  /** With an invite, it only shows that the node is already a member. */
  credential: CredentialSchema.optional(),
  /** Requests a test question to the credential's cluster instead of a renewal. Unix time in seconds, against replays. */
  verifyAt: z.number().optional(),
  /** The node's time floor, if it is ahead of its clock. Only an issuer can say which of the two is wrong. */
  floor: z.int().nonnegative().optional(),
});
export type EnrolmentClaims = z.infer<typeof EnrolmentClaimsSchema>;

/** Why an issuer refuses an invite that it has created. */
export const JoinRefusalReasonSchema = z.enum(['expired', 'used', 'revoked']);
export type JoinRefusalReason = z.infer<typeof JoinRefusalReasonSchema>;

export const MembershipSchema = z.object({
  org: OrgNameSchema,
  /** Public root keys of the org. */
  keys: z.array(KeyIdSchema).min(1),
  credential: CredentialSchema,
});

export const EnrolmentReplySchema = z.object({
  /** Absent until the presented credential is past half of its lifetime. */
  membership: MembershipSchema.optional(),
  revocations: z.array(SignedRevocationsSchema),
  /** Only for an invite: `WelcomeSchema` as a JWE (RFC 7516) that only the invite's token can decrypt. */
  welcome: z.string().optional(),
  /** Only for `verifyAt`. */
  asked: AskResultSchema.optional(),
});
export type EnrolmentReply = z.infer<typeof EnrolmentReplySchema>;

export const MAX_RECALLED_CREDENTIALS = 32;

/** What one node knows about another that asks for a renewal. */
export const NodeHistorySchema = z.object({
  /** Unix time in seconds since which this node has kept all that it learnt. A restore resets it. */
  since: z.number(),
  isForgotten: z.boolean(),
  /** Not verified. */
  credentials: z.array(CredentialSchema).max(MAX_RECALLED_CREDENTIALS),
});
export type NodeHistory = z.infer<typeof NodeHistorySchema>;

/** What a new node must know about the mesh of its org. */
export const WelcomeSchema = z.object({
  network: z.string(),
  /** Addresses of the issuer, with its peer id. */
  peers: z.array(z.string()),
  /** `mesh.expose` of the issuer. It replaces `peers`, because the nodes behind it may change. */
  exposed: z.object({ host: z.string(), port: z.int() }).optional(),
  /** `mesh.secret`, if the mesh has one. */
  secret: z.string().optional(),
});
export type Welcome = z.infer<typeof WelcomeSchema>;
