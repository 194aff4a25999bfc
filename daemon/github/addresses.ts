import type { ForgeAddresses } from '../../roles/ports/forge/platform.ts';

export function createGitHubAddresses(apiUrl: string): ForgeAddresses {
  const siteUrl = toSiteUrl(apiUrl);
  return {
    apiUrl,
    siteUrl,
    repositoryUrl: (repository) => `${siteUrl}/${repository}`,
    pullRequestUrl: ({ repository, number }) => `${siteUrl}/${repository}/pull/${number}`,
    commitEmail: (login) => `${login}@users.noreply.${new URL(siteUrl).hostname}`,
  };
}

/**
 * Returns the address of the site that belongs to a REST API: `/api/v3` is GitHub Enterprise Server's, `api.` the
 * cloud's. https://docs.github.com/enterprise-server/rest/quickstart
 */
export function toSiteUrl(apiUrl: string): string {
  const { protocol, host, pathname } = new URL(apiUrl);
  const folder = pathname.replace(/\/$/, '');
  if (folder.endsWith('/api/v3')) return `${protocol}//${host}${folder.slice(0, -'/api/v3'.length)}`;
  return `${protocol}//${host.replace(/^api\./, '')}${folder}`;
}
