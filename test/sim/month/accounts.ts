import type { Permission } from '../../../protocols/repositories/permission.ts';

export interface Account {
  /** What webhooks report. It does not imply a permission. */
  readonly association: string;
  readonly permission: Permission;
}

/** An external contributor, whose pull requests come from a fork. */
export const OUTSIDER = 'sam';
/** A member of the organisation who may only read. */
export const READER = 'rita';
/** Has write permission, but webhooks do not show the membership. */
export const PRIVATE_MEMBER = 'pat';
/** An App with write permission. */
export const APP = 'renovate[bot]';

const ACCOUNTS: Readonly<Record<string, Account>> = {
  [OUTSIDER]: { association: 'NONE', permission: 'read' },
  [READER]: { association: 'MEMBER', permission: 'read' },
  [PRIVATE_MEMBER]: { association: 'CONTRIBUTOR', permission: 'write' },
};

/** Every other login is a member with write permission. */
export function getAccount(login: string): Account {
  return ACCOUNTS[login] ?? { association: 'MEMBER', permission: 'write' };
}

export function isBot(login: string): boolean {
  return login.endsWith('[bot]');
}
