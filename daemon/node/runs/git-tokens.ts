import { askingOrgOf } from '../../../protocols/lent-work.ts';
import type { RunTask } from '../../../protocols/run.ts';
import { repositoryOfUrl } from '../../../roles/policy/run-branch.ts';
import { openRowOf } from '../../../roles/replica/queries/open-runs.ts';
import { requestOf } from '../../../roles/runs/begin-job.ts';
import { grantFor, isHostedAt, type RepositoryGrant } from '../../../roles/runs/repository-grants.ts';
import type { Config } from '../../config/config.ts';
import type { GitTokens } from '../../github/client.ts';
import { gitUrlOf } from '../../github/git-url.ts';
import type { Core } from '../core.ts';
import type { LentRuns } from './lent-runs.ts';

/**
 * Gives the job with a token access to one of the repositories that its task names, while its run is open. The function
 * returns undefined if no App covers the repository's host: the job then signs in with the Secrets of its GitHub user.
 * @throws MeshError `run-token-refused`, `repository-refused`, and GitHub's own errors
 */
export function composeGitTokens(
  config: Pick<Config, 'github'>,
  { github, replica: journal, store }: Pick<Core, 'github' | 'replica' | 'store'>,
  lent?: Pick<LentRuns, 'tokenFor'>,
) {
  return async (runToken: string, url: string, hasWorkflows = false): Promise<string | undefined> => {
    const row = await openRowOf(runToken, store.tables);
    if (askingOrgOf(row.eventId) !== undefined) return lent?.tokenFor(row.eventId, url);
    const { task } = await requestOf(row, { journal });
    return gitTokenFor(grantFor(task, url, hasWorkflows), config, github);
  };
}

/**
 * Returns the token that a job starts with: it opens the repository that the run writes to, so that work can be pushed
 * while no daemon answers.
 */
export async function firstGitToken({ spec }: RunTask, config: Pick<Config, 'github'>, github: GitTokens | undefined) {
  return gitTokenFor({ url: spec.repositoryUrl, access: 'write' }, config, github);
}

/** Returns where a repository is, and a token that only reads it; without an App there is no token. */
export async function readableRepository(
  repository: string,
  config: Pick<Config, 'github'>,
  github: GitTokens | undefined,
): Promise<{ readonly url: string; readonly token?: string }> {
  const url = `${gitUrlOf(config.github.baseUrl)}/${repository}.git`;
  const token = await gitTokenFor({ url, access: 'read' }, config, github);
  return { url, ...(token !== undefined && { token }) };
}

/** Only an App can issue tokens for one repository and one hour, and only for its own host. */
async function gitTokenFor(
  { url, access }: RepositoryGrant,
  { github: { app, baseUrl } }: Pick<Config, 'github'>,
  github: GitTokens | undefined,
): Promise<string | undefined> {
  if (app === undefined || !isHostedAt(url, gitUrlOf(baseUrl))) return undefined;
  return github?.gitToken(repositoryOfUrl(url), access);
}
