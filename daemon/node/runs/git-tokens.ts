import { isHostedAt, type RepositoryGrant, resolveGrant } from '#agents/runs/controller/repository-grants.ts';
import { loadRunRequest } from '#agents/runs/queries/run-request.ts';
import { parseRepositoryUrl } from '#agents/runs/run-branch.ts';
import { parseRequestingOrg } from '#protocols/orgs/lent-work.ts';
import type { RunTask } from '#protocols/work/run.ts';
import type { Platforms } from '#roles/ports/forge/platform.ts';
import { findRunByToken } from '#roles/replica/queries/open-runs.ts';
import type { Core } from '../core.ts';
import type { LentRuns } from './lent-runs.ts';

/**
 * Issues a job a git token for one of the repositories in its task, while its run is open. The function returns
 * undefined if no App covers the repository's host. The job then authenticates with the Secrets of its GitHub user.
 * @throws MeshError `run-token-refused`, `repository-refused`, and the errors of the forge
 */
export function composeGitTokens(
  { platform, replica: journal, store }: Pick<Core, 'platform' | 'replica' | 'store'>,
  lent?: Pick<LentRuns, 'fetchToken'>,
) {
  return async (runToken: string, url: string, hasWorkflows = false): Promise<string | undefined> => {
    const row = await findRunByToken(runToken, store.tables);
    if (parseRequestingOrg(row.eventId) !== undefined) return lent?.fetchToken(row.eventId, url);
    const { task } = await loadRunRequest(row, { journal });
    return issueGitToken(resolveGrant(task, url, hasWorkflows), platform);
  };
}

/**
 * Returns the token that a job starts with. It covers the repository that the run writes to, so that work can be pushed
 * while no daemon is reachable.
 */
export async function issueInitialGitToken({ spec }: RunTask, platform: Platforms) {
  return issueGitToken({ url: spec.repositoryUrl, access: 'write' }, platform);
}

/** Returns the URL of a repository and a read-only token; without an App there is no token. */
export async function grantRepositoryRead(
  repository: string,
  platform: Platforms,
): Promise<{ readonly url: string; readonly token?: string }> {
  const url = `${platform.addresses.repositoryUrl(repository)}.git`;
  const token = await issueGitToken({ url, access: 'read' }, platform);
  return { url, token };
}

/** Only GitHub issues tokens, and only for its own host. */
async function issueGitToken(
  { url, access }: RepositoryGrant,
  { github: { addresses, client } }: Platforms,
): Promise<string | undefined> {
  return isHostedAt(url, addresses.siteUrl) ? client?.git.issueToken(parseRepositoryUrl(url), access) : undefined;
}
