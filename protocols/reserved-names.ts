import { isBorrowedName } from './orgs/lent-work.ts';

/** The general that requests approval for offers of other orgs. */
export const APPROVAL_GENERAL = 'approval-general';

/** Slots of work that belongs to no general, such as notices and replies to commands. */
export const SHARED_SLOTS: ReadonlySet<string> = new Set([
  'commands',
  'notice',
  'people',
  'permissions',
  'pull-request-summary',
  'settings',
]);

/** Whether the mesh itself uses this name. */
export function isReservedName(general: string): boolean {
  return general === APPROVAL_GENERAL || SHARED_SLOTS.has(general);
}

/** Whether a custom general of this name must be marked as `own` in the card of its node. */
export function isAmbiguousName(general: string): boolean {
  return isBorrowedName(general) || isReservedName(general);
}
