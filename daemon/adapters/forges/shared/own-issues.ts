import * as z from 'zod';
import type { Forge, OwnIssue } from '#roles/ports/forge/forge.ts';
import { bindRepository, type RepositoryApi } from './activity.ts';
import { isSameLogin, type OwnAccount } from './own-account.ts';
import { splitRepository } from './rest.ts';

export const IssueSchema = z.object({
  number: z.int(),
  html_url: z.string().nullish(),
  title: z.string(),
  body: z.string().nullish(),
  state: z.string(),
  created_at: z.string().nullish(),
  user: z.object({ login: z.string() }).nullish(),
  pull_request: z.object({}).nullish(),
});

const RepositorySchema = z.object({
  size: z.number().nullish(),
  archived: z.boolean().nullish(),
  has_issues: z.boolean().nullish(),
  /** Only Gitea has these two. */
  empty: z.boolean().nullish(),
  external_tracker: z.object({}).nullish(),
});

const LIST = 'GET /repos/{owner}/{repo}/issues';

/** Returns the issues and pull requests of our own account, oldest first. Anybody else may have copied a marker. */
export async function listOwnIssues(
  { api, self }: OwnAccount,
  {
    repository,
    since,
    state = 'all',
  }: { readonly repository: string; readonly since?: string; readonly state?: string },
  signal: AbortSignal,
): Promise<readonly OwnIssue[]> {
  const login = await self();
  // GitHub knows only the first filter, and Gitea only the second.
  const filter = since === undefined ? { creator: login, created_by: login } : { since };
  const parameters = { ...splitRepository(repository), ...filter, state };
  const { items } = await api.fetchAll({ route: LIST, parameters, schema: IssueSchema }, signal);
  const own = items.filter(({ user }) => isSameLogin(user?.login, login));
  return sortByNumber(own.map(toOwnIssue));
}

/** An issue may be listed twice, because a new one shifts the pages. */
function sortByNumber(issues: readonly OwnIssue[]): OwnIssue[] {
  const byNumber = new Map(issues.map((issue) => [issue.number, issue]));
  return [...byNumber.values()].sort((a, b) => a.number - b.number);
}

export function toOwnIssue({
  number,
  title,
  body,
  state,
  html_url,
  created_at,
  pull_request,
}: z.infer<typeof IssueSchema>): OwnIssue {
  const texts = {
    title,
    body: body ?? '',
    url: html_url ?? '',
    ...(created_at && { createdAt: Date.parse(created_at) }),
  };
  return { number, ...texts, state: state === 'open' ? state : 'closed', isPullRequest: Boolean(pull_request) };
}

export function withOwnIssues(forge: Forge, account: OwnAccount): Forge {
  const ownIssues: Forge['ownIssues'] = async ({ repository, openSince }, signal) => {
    if (openSince === undefined) return listOwnIssues(account, { repository }, signal);
    const open = await listOwnIssues(account, { repository, state: 'open' }, signal);
    const since = new Date(openSince).toISOString();
    const closed = await listOwnIssues(account, { repository, state: 'closed', since }, signal);
    return sortByNumber([...open, ...closed]);
  };
  const limitation: Forge['limitation'] = ({ repository }, signal) =>
    readLimitation(bindRepository(account.api, repository, signal));
  return Object.assign(forge, { ownIssues, limitation });
}

async function readLimitation(api: RepositoryApi) {
  const { size, archived, has_issues, empty, external_tracker } = await api.get('', {}, RepositorySchema);
  if (empty ?? (size === 0 && (await hasNoCommit(api)))) return 'empty';
  if (archived) return 'archived';
  return has_issues === false || external_tracker ? 'no-issues' : undefined;
}

/** GitHub's size lags, so only its error proves this. Other errors recur when the branch is read. */
function hasNoCommit(api: RepositoryApi): Promise<boolean> {
  return api.get('/commits', { per_page: 1 }, z.unknown()).then(
    () => false,
    (error: unknown) => /repository is empty/i.test(String(error)),
  );
}
