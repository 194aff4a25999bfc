import * as z from 'zod';
import { AccessRoleSchema } from './access.ts';

/** How a browser gets the rights of a token: through an HttpOnly cookie. */
export const SIGN_IN_PATHS = {
  /** GET: who the caller is · POST: sign in · DELETE: sign out. */
  session: '/v1/session',
  /** A single-use sign-in link. */
  link: '/v1/session/link',
} as const;

export const SessionSchema = z.object({
  /** The authenticated caller. */
  name: z.string(),
  role: AccessRoleSchema,
  /** True if the browser has a cookie, so that signing out makes sense. */
  isSignedIn: z.boolean(),
});
export type SignInSession = z.infer<typeof SessionSchema>;

/** A token, or the code of a link. */
export const SignInRequestSchema = z.union([
  z.strictObject({ token: z.string().min(1).max(1_000) }),
  z.strictObject({ code: z.string().min(1).max(100) }),
]);

export const SessionQuerySchema = z.object({
  /** Path prefix under which a reverse proxy serves the node. The cookie is scoped to it. */
  prefix: z
    .string()
    .max(200)
    .regex(/^(\/[\w.~%@:+,=-]+)+$/, 'expected a path such as /mesh')
    .optional(),
});

export const LinkRequestSchema = z.strictObject({
  /** Rights of the browser. Default: those of the caller. */
  role: AccessRoleSchema.optional(),
});

export const LinkSchema = z.object({
  /** URL of the dashboard, with the code. */
  url: z.string(),
  /** Wall-clock milliseconds. */
  expiresAt: z.int(),
});
export type SignInLink = z.infer<typeof LinkSchema>;
