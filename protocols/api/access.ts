import * as z from 'zod';

/**
 * What a person may do on a node; each role includes those before it.
 * viewer: read · operator: act on work · admin: manage tokens, backups and configuration, and open editors
 */
export const ACCESS_ROLES = ['viewer', 'operator', 'admin'] as const;
export const AccessRoleSchema = z.enum(ACCESS_ROLES);
export type AccessRole = z.infer<typeof AccessRoleSchema>;

/** An applier, usually a CI job, reads and applies definitions. It has no other role, and only an admin has its role. */
export const TOKEN_ROLES = [...ACCESS_ROLES, 'applier'] as const;
export const TokenRoleSchema = z.enum(TOKEN_ROLES);
export type TokenRole = z.infer<typeof TokenRoleSchema>;

export function includesRole(role: TokenRole, needed: TokenRole): boolean {
  if (role === needed || role === 'admin') return true;
  return role === 'operator' && needed === 'viewer';
}
