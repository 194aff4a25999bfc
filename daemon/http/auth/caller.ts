import { type AccessRole, includesRole } from '../../../protocols/api/access.ts';
import { MeshError } from '../../../protocols/errors.ts';

/** Who sent a request, as far as the node can prove it. */
export interface Caller {
  readonly role: AccessRole;
  /** For the record. */
  readonly name: string;
  /** How the node knows the caller, like `token ci`. */
  readonly proof: string;
}

/** @throws TypeError on an open route, whose callers are not known */
export function callerOf({ caller }: { readonly caller?: Caller }): Caller {
  if (caller === undefined) throw new TypeError('the route is open');
  return caller;
}

/**
 * Returns the name for the record. If the request names somebody else, the name says both: `ada, by token ci`. Only the
 * end is proved.
 */
export function recordedName({ name, proof }: Caller, claimed?: string): string {
  return claimed === undefined || claimed === name ? name : `${claimed}, by ${proof}`;
}

/** @throws MeshError `role-missing` */
export function assertRole({ role, proof }: Caller, needed: AccessRole): void {
  if (!includesRole(role, needed)) throw new MeshError('role-missing', { caller: proof, role, needed });
}
