import { toForgeHost, withoutHost } from '../../protocols/repositories/repository-name.ts';
import type { ForgeAddresses } from '../../roles/ports/forge/platform.ts';

export function createGiteaAddresses(url: string): ForgeAddresses {
  const siteUrl = url.replace(/\/+$/, '');
  const repositoryUrl = (repository: string) => `${siteUrl}/${withoutHost(repository)}`;
  return {
    apiUrl: `${siteUrl}/api/v1`,
    siteUrl,
    repositoryUrl,
    pullRequestUrl: ({ repository, number }) => `${repositoryUrl(repository)}/pulls/${number}`,
    // The default of `NO_REPLY_ADDRESS`.
    commitEmail: (login) => `${login}@noreply.${toForgeHost(siteUrl)}`,
  };
}
