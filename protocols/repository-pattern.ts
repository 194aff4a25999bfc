import { mapPattern, tidyPattern } from './settings/pattern.ts';

/** What stands before `owner/name` in the address of a page or a clone. */
const HOST = /^(?:(?:https?|ssh):\/\/[^/]+\/|git@[^:/]+:|(?:www\.)?github\.com\/)/;

/** Returns the form in which names of repositories are compared: GitHub ignores their case and a closing `.git`. */
export function repositoryKey(name: string): string {
  return name.toLowerCase().replace(/\.git$/, '');
}

/**
 * Reads a repository as people write it in any file: `Acme/Shop`, `acme/shop.git`, its address, or a pattern. `*` alone
 * is every repository. A `!` at the beginning is kept.
 */
export function readRepositoryPattern(text: string): string {
  return mapPattern(tidyPattern(text).toLowerCase(), (rest) => {
    const path = HOST.test(rest) ? rest.replace(HOST, '').replace(/\/$/, '') : rest;
    return path === '*' ? '**' : repositoryKey(path);
  });
}

/** The only characters that GitHub allows in the names of owners and repositories. */
const OWNER_AND_NAME = /^[\w.*?-]+\/[\w.*?-]+$/;
const ANY_DEPTH = /^(?!\/)[\w.*?-]*\*\*[\w.*?-]*\/?[\w.*?-]*(?<!\/)$/;

/** Whether a repository at GitHub can match a pattern that was read. */
export function isOwnerAndName(pattern: string): boolean {
  return OWNER_AND_NAME.test(pattern) || ANY_DEPTH.test(pattern);
}

/** Whether the repository of any event can: scripts may name repositories that are not on GitHub. */
export function isEventRepository(pattern: string): boolean {
  return /^(?![/!])[^\s,:{}[\]]+(?<!\/)$/.test(pattern);
}

export const NO_REPOSITORY = 'is not a repository like owner/name, owner/* for all of an owner, or * for all';
