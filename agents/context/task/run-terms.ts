import { withoutHost } from '#protocols/repositories/repository-name.ts';
import type { CodeRunSpec, RunSource } from '#protocols/work/run.ts';
import { matchesRepository } from '#roles/text/patterns/glob.ts';

/** How coding agents access a repository, whom their commits are attributed to, and which model they use. */
export type RunTerms = Pick<CodeRunSpec, 'repositoryUrl' | 'githubUser' | 'model'>;

/** One entry of `runs` in the configuration. */
export interface RunRule extends Pick<RunTerms, 'githubUser' | 'model'> {
  /** `owner/name` with `*` and `**`. */
  readonly repository: string;
  /** What triggers runs: issues, merged pull requests. */
  readonly from: readonly RunSource[];
  readonly signIn: 'token' | 'key';
}

/**
 * Returns the terms under which coding agents take on work of a repository; undefined if generals do it themselves.
 * Only the first rule that matches the repository counts, even if it does not name the source.
 * @param source undefined for a task that a person scheduled
 * @param gitUrl URL of the git server
 */
export function resolveRunTerms(
  repository: string,
  source: RunSource | undefined,
  { rules, gitUrl }: { readonly rules: readonly RunRule[]; readonly gitUrl: string },
): RunTerms | undefined {
  const rule = rules.find((each) => matchesRepository(each.repository, repository));
  if (rule === undefined || (source !== undefined && !rule.from.includes(source))) return undefined;
  const { githubUser, signIn, model } = rule;
  const path = withoutHost(repository);
  const repositoryUrl = signIn === 'key' ? `git@${new URL(gitUrl).hostname}:${path}.git` : `${gitUrl}/${path}.git`;
  return { repositoryUrl, githubUser, model };
}
