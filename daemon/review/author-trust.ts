import { formatAuthorPermission } from '../../protocols/display/explain-text.ts';
import { errorMessage } from '../../protocols/errors.ts';
import type { AuthorPermission } from '../../protocols/repositories/permission.ts';
import { canWrite, mayBePrivateMember, UNKNOWN_ACCOUNT, WRITER_ASSOCIATION } from '../../roles/policy/trust.ts';
import type { Forge, ForgePullRequest } from '../../roles/ports/forge/forge.ts';

export interface AuthorTrust {
  readonly association: string;
  /** Why the author counts as a stranger. */
  readonly note?: string;
}

/** Decides like a node: if the association says stranger, the repository permission counts (T6). */
export async function resolveAuthorTrust(
  pull: ForgePullRequest,
  forge: Pick<Forge, 'permission'>,
  signal: AbortSignal,
): Promise<AuthorTrust> {
  const { repository, author: login, association } = pull;
  if (!mayBePrivateMember(pull)) return { association };
  const author = await forge.permission({ repository, login }, signal).then(
    (permission): AuthorPermission => (permission ? { login, permission } : { login, problem: UNKNOWN_ACCOUNT }),
    (error: unknown): AuthorPermission => ({ login, problem: errorMessage(error) }),
  );
  signal.throwIfAborted();
  if (canWrite(author.permission)) return { association: WRITER_ASSOCIATION };
  return {
    association,
    note: `A stranger’s pull request gets no remarks on lines: ${formatAuthorPermission(author)}.`,
  };
}
