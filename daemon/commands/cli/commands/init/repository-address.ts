import { usageError } from '../../args.ts';

export interface Repositories {
  readonly siteUrl: string;
  /** `owner/name`. Empty if only webhooks name them. */
  readonly repositories: readonly string[];
}

export const GITHUB_SITE = 'https://github.com';
const MAX_REPOSITORIES = 100;
const REPOSITORY_PATH = /^(.*)\/(\w[\w.-]{0,99}\/[\w.-]{1,100}?)(?:\.git)?\/?$/;
/** What follows the repository in the URL of a pull request, an issue or a file. */
const PAGE_PATH = /(?<=\/[^/]+\/[^/]+)\/(?:(?:pulls?|issues)\/\d+(?:\/|$)|src\/(?:branch|commit|tag)\/).*/;

/** @param defaultSite the site of a bare `owner/name`. @throws MeshError `usage` */
export function parseRepositories(answer: string, defaultSite: string | undefined): Repositories {
  const found = answer.split(/[\s,]+/).map((text) => {
    const site = text.split('/').length === 2 ? (defaultSite ?? '') : 'https:/';
    const url = parseWebUrl(text.includes('://') ? text : `${site}/${text}`);
    const [, folder, name] = REPOSITORY_PATH.exec(url === undefined ? '' : withoutPage(url)) ?? [];
    if (url === undefined || name === undefined)
      throw usageError('expected OWNER/NAME for GitHub, or a repository URL like https://git.example.com/acme/app');
    return { siteUrl: `${url.origin}${folder}`, name };
  });
  const [siteUrl = '', other] = new Set(found.map((each) => each.siteUrl));
  if (other !== undefined)
    throw usageError(`all repositories must be on one server: run init separately for ${siteUrl} and ${other}`);
  if (found.length > MAX_REPOSITORIES)
    throw usageError(`init takes at most ${MAX_REPOSITORIES} repositories at a time`);
  return { siteUrl, repositories: [...new Set(found.map(({ name }) => name))] };
}

/** Rejects credentials, which would be printed and stored. */
export function parseWebUrl(text: string): URL | undefined {
  const url = URL.parse(text);
  return url !== null && /^https?:$/.test(url.protocol) && url.username + url.password === '' ? url : undefined;
}

/** Other servers may be installed under a subpath, so only known page paths are stripped from their URLs. */
function withoutPage({ origin, pathname }: URL): string {
  return origin === GITHUB_SITE ? pathname.split('/', 3).join('/') : pathname.replace(PAGE_PATH, '');
}
