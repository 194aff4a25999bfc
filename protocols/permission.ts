import * as z from 'zod';

/** Permission of an account in a repository, in GitHub's terms. `maintain` counts as write, `triage` as read. */
export const PERMISSIONS = ['admin', 'write', 'read', 'none'] as const;
export type Permission = (typeof PERMISSIONS)[number];

/** Type of the actions that record permission lookups. */
export const PERMISSION_ASKED = 'permission-asked';

/** Result of looking up the GitHub permission of the account that caused an event. */
export const PermissionLookupSchema = z.object({
  login: z.string(),
  repository: z.string(),
  /** Absent: the lookup failed on every node, so only the event's own information about the account counts. */
  permission: z.enum(PERMISSIONS).optional(),
});
export type PermissionLookup = z.infer<typeof PermissionLookupSchema>;
