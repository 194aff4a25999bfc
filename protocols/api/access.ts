import * as z from 'zod';

/**
 * What a caller may do on a node; each role includes those before it.
 * viewer: read · operator: act on work · admin: manage tokens, backups and configuration, and open editors
 */
export const ACCESS_ROLES = ['viewer', 'operator', 'admin'] as const;
export const AccessRoleSchema = z.enum(ACCESS_ROLES);
export type AccessRole = z.infer<typeof AccessRoleSchema>;

export function includesRole(role: AccessRole, needed: AccessRole): boolean {
  return ACCESS_ROLES.indexOf(role) >= ACCESS_ROLES.indexOf(needed);
}
