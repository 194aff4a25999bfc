import * as z from 'zod';
import { DAY_MS } from '../time.ts';

/** Permission of an account in a repository, in GitHub's terms. `maintain` counts as write, `triage` as read. */
export const PERMISSIONS = ['admin', 'write', 'read', 'none'] as const;
export type Permission = (typeof PERMISSIONS)[number];

/** How long a command waits for the forge to report its author's permission. Nothing replaces that answer. */
export const PERMISSION_WAIT_MS = DAY_MS;

/** Type of the actions that record permission lookups. */
export const PERMISSION_ASKED = 'permission-asked';

/** Result of looking up the GitHub permission of the person behind an event. */
export const PermissionLookupSchema = z.object({
  login: z.string(),
  repository: z.string(),
  /** Absent if the lookup failed on every node, or timed out. */
  permission: z.enum(PERMISSIONS).optional(),
  /** Why it failed. */
  problem: z.string().optional(),
});
export type PermissionLookup = z.infer<typeof PermissionLookupSchema>;

/** What was known at routing time about an author whose association alone makes them untrusted (T6). */
export const AuthorPermissionSchema = PermissionLookupSchema.omit({ repository: true });
export type AuthorPermission = z.infer<typeof AuthorPermissionSchema>;
