import { hasCategory } from '#protocols/errors.ts';
import type { RepositoryAccess, TokenCheck, TokenGaps } from '#roles/ports/forge/forge-setup.ts';
import { probe } from '../../shared/probe.ts';
import { splitRepository } from '../../shared/rest.ts';
import type { GitHub } from '../client.ts';
import { derivePermissions } from './permissions.ts';

/**
 * GitHub does not report a fine-grained token's permissions, but checks them before the body. The writes omit required
 * fields, so they create nothing: 403 means that the permission is missing, 422 that it is granted.
 */
const PROBES: Readonly<Record<string, string>> = {
  'contents: read': 'GET /repos/{owner}/{repo}/commits',
  'contents: write': 'POST /repos/{owner}/{repo}/git/refs',
  'issues: read': 'GET /repos/{owner}/{repo}/issues',
  'issues: write': 'POST /repos/{owner}/{repo}/issues',
  'pull_requests: read': 'GET /repos/{owner}/{repo}/pulls',
  'pull_requests: write': 'POST /repos/{owner}/{repo}/pulls',
  'statuses: read': 'GET /repos/{owner}/{repo}/commits/HEAD/statuses',
  'statuses: write': 'POST /repos/{owner}/{repo}/statuses/HEAD',
};

/** Checks the scopes of a classic token, and the permissions of a fine-grained one. */
export function createGitHubTokenCheck(github: GitHub, signal: AbortSignal): TokenCheck {
  let scopes: Promise<string | number | undefined> | undefined;
  const granted = new Set<string>();
  return async (repository, effects) => {
    scopes ??= github.request('GET /user', {}, signal).then(({ headers }) => headers['x-oauth-scopes']);
    const classic = await scopes;
    if (classic !== undefined) return checkScopes(String(classic).split(/,\s*/), repository, effects);

    const needed = listTokenPermissions(effects);
    // Permissions are the same in all repositories of a token, and writes have a low rate limit. But every token reads
    // a public repository, so there only a write proves that the repository was selected for the token.
    const selection = repository.isPrivate ? undefined : needed.find((each) => each.endsWith('write'));
    const [missing, unknown]: [string[], string[]] = [[], []];
    for (const permission of needed.filter((each) => !granted.has(each) || each === selection)) {
      const refusal = await probe(github.request(PROBES[permission] ?? '', splitRepository(repository.name), signal));
      if (hasCategory(refusal, 'forbidden')) missing.push(permission);
      else if (hasCategory(refusal, 'not-found') && permission.endsWith('write')) unknown.push(permission);
      else granted.add(permission);
    }
    return { missing, warnings: unknown.map((each) => `Cannot verify that the token has the permission ${each}`) };
  };
}

/** https://docs.github.com/apps/oauth-apps/building-oauth-apps/scopes-for-oauth-apps */
function checkScopes(
  scopes: readonly string[],
  { isPrivate }: RepositoryAccess,
  effects: readonly string[],
): TokenGaps {
  const suffices =
    scopes.includes('public_repo') || effects.every((each) => each === 'checks' && scopes.includes('repo:status'));
  return { missing: scopes.includes('repo') || (!isPrivate && suffices) ? [] : ['the scope repo'], warnings: [] };
}

/** A token writes commit statuses where an App writes check runs. */
function listTokenPermissions(effects: readonly string[]): string[] {
  const { checks, ...permissions } = derivePermissions(Object.fromEntries(effects.map((name) => [name, 'on'])));
  return Object.entries({ ...permissions, statuses: checks })
    .map(([name, level]) => `${name}: ${level}`)
    .filter((permission) => permission in PROBES);
}
