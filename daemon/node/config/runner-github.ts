import type { Config } from './config.ts';
import type { LoadedConfig } from './load.ts';
import type { ProcessContext } from './section.ts';
import { webUrl } from './values.ts';

/** Runners of Gitea and Forgejo set the same variable to their own API. */
const GITEA_API = /\/api\/v1\/*$/;

/**
 * In a job of GitHub Actions, the token belongs to the server that runs the job, so that server replaces github.com.
 * A configuration file wins if it names a server, or credentials, which are then those of github.com.
 */
export function withRunnerGitHub({ config, sources }: LoadedConfig, env: ProcessContext['env']): Config {
  const baseUrl = webUrl.safeParse(env.GITHUB_API_URL).data;
  const isConfigured = sources
    .entries()
    .some(([key, { from }]) => /^github\.(?:baseUrl|token|app)\b/.test(key) && from === 'file');
  if (baseUrl === undefined || GITEA_API.test(baseUrl) || isConfigured) return config;
  return { ...config, github: { ...config.github, baseUrl } };
}
