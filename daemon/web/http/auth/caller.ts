import { type AccessRole, includesRole, type TokenRole } from '#protocols/api/access.ts';
import { MeshError } from '#protocols/errors.ts';

/** The authenticated sender of a request. */
export interface Caller {
  readonly role: TokenRole;
  /** The name that is recorded for its actions. */
  readonly name: string;
  /** How the caller was authenticated, like `token ci`. */
  readonly proof: string;
  /** Authenticated with a browser token, which any orchestrator of the org may revoke. */
  readonly isBrowser?: true;
  /** Authenticated by its address, without a token. */
  readonly isByAddress?: true;
  /** Hash of the named token with which the caller was authenticated. */
  readonly tokenHash?: string;
}

/** @throws TypeError on an open route, whose callers are not known */
export function requireCaller({ caller }: { readonly caller?: Caller }): Caller {
  if (caller === undefined) throw new TypeError('the route is open');
  return caller;
}

/**
 * Returns the name to record. If the request claims another name, both appear: `ada, by token ci`. Only the last part
 * is authenticated.
 */
export function formatActorName({ name, proof }: Caller, claimed?: string): string {
  return claimed === undefined || claimed === name ? name : `${claimed}, by ${proof}`;
}

/** @throws MeshError `role-missing` */
export function assertRole({ role, proof }: Caller, needed: TokenRole): void {
  if (!includesRole(role, needed)) throw new MeshError('role-missing', { caller: proof, role, needed });
}

/** Returns the role for a browser. @throws MeshError `role-missing` for an applier, which cannot read the dashboard */
export function requireAccessRole({ role, proof }: Caller): AccessRole {
  if (role === 'applier') throw new MeshError('role-missing', { caller: proof, role, needed: 'viewer' });
  return role;
}
