import type { ForgeAddresses } from '#roles/ports/forge/platform.ts';
import { parseFileUrl } from '../shared/file-url.ts';

/** GitHub redirects `tree` to `blob` for a file. */
const FILE_VIEW = /^\/(?:blob|tree|raw)\/(?:refs\/(?:heads|tags)\/)?(?=.+\/)/;

export function createGitHubAddresses(apiUrl: string): ForgeAddresses {
  const siteUrl = toSiteUrl(apiUrl);
  return {
    apiUrl,
    siteUrl,
    repositoryUrl: (repository) => `${siteUrl}/${repository}`,
    pullRequestUrl: ({ repository, number }) => `${siteUrl}/${repository}/pull/${number}`,
    commitEmail: (login) => `${login}@users.noreply.${new URL(siteUrl).hostname}`,
    parseFileUrl: (url) => parseFileUrl(url, siteUrl, FILE_VIEW),
  };
}

/**
 * Returns the URL of the site that belongs to a REST API: GitHub Enterprise Server uses the path `/api/v3`, the cloud
 * the subdomain `api.`. https://docs.github.com/enterprise-server/rest/quickstart
 */
export function toSiteUrl(apiUrl: string): string {
  const { protocol, host, pathname } = new URL(apiUrl);
  const path = pathname.replace(/\/$/, '');
  if (path.endsWith('/api/v3')) return `${protocol}//${host}${path.slice(0, -'/api/v3'.length)}`;
  return `${protocol}//${host.replace(/^api\./, '')}${path}`;
}
