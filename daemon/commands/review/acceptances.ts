import { errorMessage } from '#protocols/errors.ts';
import { type ApproverOptions, canCommentApprove, scopeApprovers } from '#roles/policy/approvers.ts';
import { parseCommands } from '#roles/policy/commands.ts';
import type { Forge, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import type { Config } from '../../node/config/config.ts';

/** What one `/mindmesh accept` of a person who may approve names. */
export interface Acceptance {
  readonly by: string;
  readonly codes: readonly string[];
}

interface Acceptances {
  readonly accepted: readonly Acceptance[];
  /** Why comments were ignored. */
  readonly notes: readonly string[];
}

/** Reads the acceptances of a fork's files from the comments, because the command has no records of them (W14). */
export async function loadAcceptances(
  pull: ForgePullRequest,
  forge: Pick<Forge, 'comments' | 'permission'>,
  { approvals }: Config,
  signal: AbortSignal,
): Promise<Acceptances> {
  const { repository, number } = pull;
  const accepted: Acceptance[] = [];
  const notes = new Set<string>();
  if (pull.head.repository === repository) return { accepted, notes: [] };
  const approvers = scopeApprovers(toApprovers(approvals), repository);
  try {
    for (const comment of (await forge.comments({ repository, number }, signal)).items) {
      const codes = parseCommands(comment.body).flatMap((each) => (each.name === 'accept' ? each.codes : []));
      if (codes.length === 0) continue;
      // Whoever has write permission can edit the comments of others.
      const problem = comment.editedAt ? 'its comment was edited' : 'the account may not approve';
      const permission = (await forge.permission({ repository, login: comment.author }, signal)) ?? 'none';
      if (!comment.editedAt && canCommentApprove(comment, approvers, permission))
        accepted.push({ by: comment.author, codes });
      else notes.add(`Ignored /mindmesh accept of ${comment.author}, because ${problem}.`);
    }
  } catch (error) {
    signal.throwIfAborted();
    notes.add(`Cannot read which files maintainers have accepted: ${errorMessage(error)}`);
  }
  return { accepted, notes: [...notes] };
}

function toApprovers({ by, always, never }: Config['approvals']): ApproverOptions {
  const lists = (logins: readonly string[], account: string) =>
    logins.some((login) => login.toLowerCase() === account.toLowerCase());
  return {
    by,
    isAlways: (account) => lists(always, account),
    // An entry without a host applies to every forge.
    isOwn: (account) => lists(never, account) || lists(never, account.slice(account.lastIndexOf('/') + 1)),
  };
}
