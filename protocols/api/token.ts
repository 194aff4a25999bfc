import * as z from 'zod';
import { TokenRoleSchema } from './access.ts';
import type { Endpoints } from './endpoint.ts';

/** Bearer tokens of people and programs. Each node has its own; browser tokens are valid on every orchestrator. */

/** Records identify the actor by token name, so a name must not be able to pass for other text. */
export const TokenNameSchema = z
  .string()
  .regex(/^\w[\w.@-]{0,63}$/, 'a token name must have 1 to 64 letters, digits or . _ @ -, such as ada or ci');

const TokenLineSchema = z.object({
  name: TokenNameSchema,
  role: TokenRoleSchema,
  /** Wall-clock milliseconds. */
  createdAt: z.int(),
  /** Absent: valid until it is revoked. */
  expiresAt: z.int().optional(),
  /** Day in UTC, like `2026-11-05`; absent if it was never used. */
  lastUsed: z.string().optional(),
});
export type TokenLine = z.infer<typeof TokenLineSchema>;

const NewTokenRequestSchema = z.strictObject({
  name: TokenNameSchema,
  role: TokenRoleSchema,
  /** Milliseconds until it expires. Default: never. */
  expiresIn: z.int().positive().optional(),
});
export type NewTokenRequest = z.infer<typeof NewTokenRequestSchema>;

/** The only response that ever contains the token. */
const NewTokenSchema = TokenLineSchema.extend({ token: z.string() });
export type NewToken = z.infer<typeof NewTokenSchema>;

const RevokedTokenSchema = TokenLineSchema.extend({
  /** Unreachable orchestrators, which still accept the token's sign-ins until they learn of the revocation. */
  unreached: z.array(z.string()).optional(),
});
export type RevokedToken = z.infer<typeof RevokedTokenSchema>;

export const TOKEN_ENDPOINTS = {
  /** Sorted by name. */
  tokens: {
    method: 'GET',
    path: '/v1/tokens',
    summary: 'Bearer tokens of this node, without the tokens themselves',
    access: 'admin',
    response: z.array(TokenLineSchema),
  },
  /** Resolves once the token is on disk. @throws MeshError `token-exists` */
  createToken: {
    method: 'POST',
    path: '/v1/tokens',
    summary: 'Create a bearer token, which is returned only once',
    access: 'admin',
    request: NewTokenRequestSchema,
    response: NewTokenSchema,
    reveals: true,
  },
  /** The token is refused from now on. @throws MeshError `not-found` */
  revokeToken: {
    method: 'POST',
    path: '/v1/tokens/revoke',
    summary: 'Revoke a bearer token',
    access: 'admin',
    request: z.strictObject({ name: z.string() }),
    argument: 'name',
    response: RevokedTokenSchema,
  },
} as const satisfies Endpoints;
