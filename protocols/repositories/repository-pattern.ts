import { mapPattern, normalizePattern } from '../settings/pattern.ts';
import { toForgeHost, withoutHost } from './repository-name.ts';

/** The part before `owner/name` in a web or clone URL. */
const HOST_PREFIX = /^(?:(?:https?|ssh):\/\/[^/]+\/|git@[^:/]+:|(?:www\.)?github\.com\/)/;

/** Normalises a repository name for comparison: GitHub ignores case and a trailing `.git`. */
export function repositoryKey(name: string): string {
  return name.toLowerCase().replace(/\.git$/, '');
}

/**
 * Parses a repository as people write it in any file: `Acme/Shop`, `acme/shop.git`, its URL, or a pattern. `*` alone is
 * every repository. A leading `!` is kept.
 */
export function readRepositoryPattern(text: string): string {
  return mapPattern(normalizePattern(text).toLowerCase(), (body) => {
    const path = HOST_PREFIX.test(body) ? body.replace(HOST_PREFIX, '').replace(/\/$/, '') : body;
    return path === '*' ? '**' : repositoryKey(path);
  });
}

/** Like `readRepositoryPattern`, but the name keeps the host of a URL that is not on github.com. */
export function readRepositoryName(text: string): string {
  const name = readRepositoryPattern(text);
  const url = text.trim().replace(/^git@([^:/]+):/i, 'ssh://$1/');
  if (!/^(?:https?|ssh):\/\/[^/]/i.test(url) || !URL.canParse(url) || !isOwnerAndName(name)) return name;
  const host = toForgeHost(url).toLowerCase();
  return /^(?:www\.)?github\.com$/.test(host) ? name : `${host}/${name}`;
}

/** Whether a parsed name is that of one repository: it has no wildcard, and cannot lead to another path of a forge. */
export function isSingleRepository(name: string): boolean {
  return isOwnerAndName(name) && !/[*?]|(?:^|\/)\.+(?:\/|$)/.test(name);
}

/** The only characters that GitHub allows in the names of owners and repositories. */
const OWNER_AND_NAME = /^[\w.*?-]+\/[\w.*?-]+$/;
const ANY_DEPTH = /^(?!\/)[\w.*?-]*\*\*[\w.*?-]*\/?[\w.*?-]*(?<!\/)$/;

/** Whether a parsed pattern can match a repository of a forge. */
export function isOwnerAndName(pattern: string): boolean {
  return OWNER_AND_NAME.test(withoutHost(pattern)) || ANY_DEPTH.test(pattern);
}

/** Whether it can match the repository of any event: scripts may name repositories that are not on GitHub. */
export function isEventRepository(pattern: string): boolean {
  return /^(?![/!])[^\s,:{}[\]]+(?<!\/)$/.test(pattern);
}

export const INVALID_REPOSITORY_MESSAGE =
  'must be OWNER/NAME, OWNER/* for all repositories of an owner, or * for all (on Gitea: HOST/OWNER/NAME, without a port)';
