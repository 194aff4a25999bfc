import * as z from 'zod';
import { AccessRoleSchema } from '../api/access.ts';
import { TokenNameSchema } from '../api/token.ts';
import { PeerIdSchema } from '../ids.ts';
import { createFrameDecoder, type FrameDecoder } from './frames.ts';

/** This many fit into one frame. */
export const MAX_BROWSER_TOKENS = 1_500;

const HashSchema = z.string().regex(/^[0-9a-f]{64}$/);

/** The metadata of a browser token that orchestrators share. */
export const BrowserTokenSchema = z.object({
  sha256: HashSchema,
  name: TokenNameSchema,
  /** The user who signed in. */
  user: z.string().regex(/^[\w.@-]{1,64}$/),
  role: AccessRoleSchema,
  /** Wall-clock milliseconds. */
  createdAt: z.int(),
  expiresAt: z.int(),
  issuer: PeerIdSchema,
  /** Hash of the issuer's token that was entered, or that created the link. This token is revoked together with it. */
  parent: HashSchema.optional(),
  /** The issuer's signature over the fields above. */
  signature: z.base64url().max(86),
  /** Day in UTC. */
  lastUsed: z.iso.date().optional(),
  /** Final. The entry is kept until it expires, so that a node that was offline cannot restore the token. */
  isRevoked: z.literal(true).optional(),
});
export type BrowserToken = z.infer<typeof BrowserTokenSchema>;

const RedemptionSchema = z.object({
  /** What the browser presented: the code of a link, or a named token. */
  kind: z.enum(['link', 'token']),
  secretHash: HashSchema,
  /** Hash of the token that the browser will get. */
  sha256: HashSchema,
});
export type Redemption = z.infer<typeof RedemptionSchema>;

/**
 * Frames on `/mindmesh/sign-in/1`, between orchestrators of one org. A stream carries one request and its reply, which
 * is always `tokens`: all that the node knows, or the one that it issued for `redeem`, if any.
 */
const SignInFrameSchema = z.discriminatedUnion('type', [
  z.object({ type: z.literal('tokens'), tokens: z.array(BrowserTokenSchema).max(MAX_BROWSER_TOKENS) }),
  RedemptionSchema.extend({ type: z.literal('redeem') }),
]);
export type SignInFrame = z.infer<typeof SignInFrameSchema>;

export const decodeSignInFrame: FrameDecoder<SignInFrame> = createFrameDecoder(SignInFrameSchema);
