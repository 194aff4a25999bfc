import { toForgeHost, withoutHost } from '#protocols/repositories/repository-name.ts';
import type { ForgeAddresses } from '#roles/ports/forge/platform.ts';
import { parseFileUrl } from '../shared/file-url.ts';

const FILE_VIEW = /^\/(?:src|raw|media)\/(?:(?:branch|tag|commit)\/)?(?=.+\/)/;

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
    parseFileUrl: (text) => {
      const link = parseFileUrl(text, siteUrl, FILE_VIEW);
      return link && { ...link, repository: `${toForgeHost(siteUrl)}/${link.repository}` };
    },
  };
}
