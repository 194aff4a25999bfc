import { MeshError } from '#protocols/errors.ts';
import { fieldError, type User } from './entries.ts';

/** The values of kubectl's `--as` and `--as-group`. Each replaces its field of the kubeconfig. */
export interface Impersonation {
  readonly as?: string;
  readonly asGroups?: readonly string[];
}

/**
 * https://kubernetes.io/docs/reference/access-authn-authz/authentication/#user-impersonation
 * @throws MeshError `cluster-unknown`, because a request without the headers would have other rights than intended
 */
export function buildImpersonationHeaders(user: User, { as, asGroups = [] }: Impersonation): Record<string, string[]> {
  const name = as || user.as;
  const [uid, extra] = [user['as-uid'], Object.entries(user['as-user-extra'] ?? {})];
  if (name === undefined) {
    if (asGroups.length > 0)
      throw new MeshError('cluster-unknown', { problem: '--as-group requires a user' }, { fix: 'Add --as USER.' });
    const field = (uid && 'as-uid') || (user['as-groups'].length && 'as-groups') || (extra.length && 'as-user-extra');
    if (field) throw fieldError(user.entry, field, 'requires a user in `as`');
    return {};
  }
  const headers: (readonly [name: string, values: readonly string[]])[] = [
    ['impersonate-user', [name]],
    ['impersonate-uid', uid === undefined ? [] : [uid]],
    ['impersonate-group', asGroups.length > 0 ? asGroups : user['as-groups']],
    ...extra.map(([key, values]) => [`impersonate-extra-${encodeKey(key)}`, values] as const),
  ];
  return Object.fromEntries(headers.flatMap(([key, values]) => (values.length ? [[key, values.map(toBytes)]] : [])));
}

/** Parentheses are the only characters that a URL allows and the name of a header does not. */
function encodeKey(key: string): string {
  return encodeURIComponent(key).replaceAll('(', '%28').replaceAll(')', '%29');
}

/** Node sends each character of a header as one byte, and the API server expects UTF-8. */
function toBytes(value: string): string {
  return Buffer.from(value).toString('latin1');
}
