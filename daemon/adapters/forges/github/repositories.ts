import * as z from 'zod';
import type { ListedRepository } from '#roles/ports/forge/platform.ts';
import { REPOSITORY_LIST } from '../shared/repository-list.ts';
import { ifFound } from '../shared/rest.ts';
import { type GitHub, INSTALLATION_REPOSITORIES } from './client.ts';
import { fetchAllPages } from './pages.ts';

const InstallationSchema = z.object({
  id: z.int(),
  account: z.object({ login: z.string().optional() }).nullable(),
  suspended_at: z.string().nullish(),
});

/** `/users/{name}/repos` has no private repositories, so those of a person come from the token's own list. */
export async function listTokenRepositories(
  github: GitHub,
  owner: string | undefined,
  signal: AbortSignal,
): Promise<readonly ListedRepository[]> {
  const list = (route: string, parameters = {}) =>
    fetchAllPages(github, { ...REPOSITORY_LIST, route, parameters: { ...parameters, sort: 'pushed' } }, signal);
  const ofOrg = owner === undefined ? undefined : await ifFound(list('GET /orgs/{org}/repos', { org: owner }));
  return (ofOrg ?? (await list('GET /user/repos'))).items;
}

/** https://docs.github.com/rest/apps/installations#list-repositories-accessible-to-the-app-installation */
export async function listAppRepositories(
  github: GitHub,
  owner: string | undefined,
  signal: AbortSignal,
): Promise<readonly ListedRepository[]> {
  const { limit } = REPOSITORY_LIST;
  const installations = { route: 'GET /app/installations', parameters: {}, schema: InstallationSchema, limit };
  const listed: ListedRepository[] = [];
  for (const { id, account, suspended_at: suspendedAt } of (await fetchAllPages(github, installations, signal)).items) {
    if (suspendedAt || listed.length >= limit || (owner && account?.login?.toLowerCase() !== owner)) continue;
    const list = { route: INSTALLATION_REPOSITORIES, parameters: { installation_id: id }, listField: 'repositories' };
    listed.push(...(await fetchAllPages(github, { ...REPOSITORY_LIST, ...list }, signal)).items);
  }
  return listed;
}
