import { askingOrgOf } from '../../../protocols/lent-work.ts';
import type { RunTask } from '../../../protocols/run.ts';
import { repositoryOfUrl } from '../../../roles/policy/run-branch.ts';
import type { Platform } from '../../../roles/ports/platform.ts';
import { openRowOf } from '../../../roles/replica/queries/open-runs.ts';
import { requestOf } from '../../../roles/runs/begin-job.ts';
import { grantFor, isHostedAt, type RepositoryGrant } from '../../../roles/runs/repository-grants.ts';
import type { Core } from '../core.ts';
import type { LentRuns } from './lent-runs.ts';

/**
 * Gives the job with a token access to one of the repositories that its task names, while its run is open. The function
 * returns undefined if no App covers the repository's host: the job then signs in with the Secrets of its GitHub user.
 * @throws MeshError `run-token-refused`, `repository-refused`, and the errors of the forge
 */
export function composeGitTokens(
  { platform, replica: journal, store }: Pick<Core, 'platform' | 'replica' | 'store'>,
  lent?: Pick<LentRuns, 'tokenFor'>,
) {
  return async (runToken: string, url: string, hasWorkflows = false): Promise<string | undefined> => {
    const row = await openRowOf(runToken, store.tables);
    if (askingOrgOf(row.eventId) !== undefined) return lent?.tokenFor(row.eventId, url);
    const { task } = await requestOf(row, { journal });
    return gitTokenFor(grantFor(task, url, hasWorkflows), platform);
  };
}

/**
 * Returns the token that a job starts with: it opens the repository that the run writes to, so that work can be pushed
 * while no daemon answers.
 */
export async function firstGitToken({ spec }: RunTask, platform: Platform) {
  return gitTokenFor({ url: spec.repositoryUrl, access: 'write' }, platform);
}

/** Returns where a repository is, and a token that only reads it; without an App there is no token. */
export async function readableRepository(
  repository: string,
  platform: Platform,
): Promise<{ readonly url: string; readonly token?: string }> {
  const url = `${platform.addresses.repositoryUrl(repository)}.git`;
  const token = await gitTokenFor({ url, access: 'read' }, platform);
  return { url, ...(token !== undefined && { token }) };
}

/** A forge issues tokens only for its own host. */
async function gitTokenFor(
  { url, access }: RepositoryGrant,
  { addresses, client }: Platform,
): Promise<string | undefined> {
  return isHostedAt(url, addresses.siteUrl) ? client?.git.issueToken(repositoryOfUrl(url), access) : undefined;
}
