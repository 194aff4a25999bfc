import { exampleWebhooks } from '../../support/github.ts';
import { getAccount, isBot } from './accounts.ts';

export type Json = Readonly<Record<string, unknown>>;

/** `event action` → its first example payload. */
const EXAMPLES = new Map<string, Json>();
for (const { event, payload } of exampleWebhooks()) {
  const example = payload as Json;
  const key = `${event} ${example.action ?? ''}`.trim();
  if (!EXAMPLES.has(key)) EXAMPLES.set(key, example);
}

export const REPOSITORY = 'acme/shop';
export const BOT = 'mesh-bot';

export const WHERE = {
  id: 4_711,
  name: 'shop',
  full_name: REPOSITORY,
  default_branch: 'main',
  private: false,
  html_url: `https://github.com/${REPOSITORY}`,
  owner: { login: 'acme', id: 1, type: 'Organization' },
};

/** Returns a webhook in the shape of `@octokit/webhooks-examples`, about this repository. @param key `event action` */
export function payloadOf(key: string, by: string, own: Json, repository: Json = WHERE): Json {
  const example = EXAMPLES.get(key);
  if (example === undefined) throw new Error(`there is no example of ${key}`);
  const { installation: _installation, organization: _organization, ...rest } = example;
  return { ...rest, ...own, repository, sender: userOf(by) };
}

export function userOf(login: string): Json {
  return { login, id: login.length, type: isBot(login) ? 'Bot' : 'User' };
}

export interface PullFacts {
  readonly number: number;
  readonly title: string;
  readonly author: string;
  readonly branch: string;
  readonly sha: string;
  readonly base: { readonly ref: string; readonly sha: string };
  readonly commits: number;
  /** The full name of the fork that has the branch. */
  readonly fork?: string;
  readonly state: 'open' | 'closed';
  readonly merged: boolean;
  readonly labels: readonly string[];
  readonly at: string;
}

export function pullJson(pull: PullFacts): Json {
  const { pull_request: shape } = EXAMPLES.get('pull_request opened') as { pull_request: Json };
  const { number, title, author, branch, sha, base, commits, fork, state, merged, labels, at } = pull;
  return {
    ...shape,
    number,
    title,
    body: 'Customers asked for it.',
    state,
    merged,
    draft: false,
    updated_at: at,
    user: userOf(author),
    author_association: getAccount(author).association,
    requested_reviewers: [],
    requested_teams: [],
    labels: labels.map((name) => ({ name })),
    html_url: `https://github.com/${REPOSITORY}/pull/${number}`,
    commits,
    head: { ref: branch, sha, repo: fork ? { ...WHERE, id: WHERE.id + 1, full_name: fork, fork: true } : WHERE },
    base: { ...base, repo: WHERE },
  };
}

export interface IssueFacts {
  readonly number: number;
  readonly title: string;
  readonly body: string;
  readonly author: string;
  readonly state: 'open' | 'closed';
  readonly labels: readonly string[];
  readonly at: string;
  readonly isPull: boolean;
}

export function issueJson(issue: IssueFacts): Json {
  const { number, title, body, author, state, labels, at, isPull } = issue;
  const page = `https://github.com/${REPOSITORY}/${isPull ? 'pull' : 'issues'}/${number}`;
  return {
    number,
    title,
    body,
    state,
    user: userOf(author),
    author_association: getAccount(author).association,
    updated_at: at,
    comments: 0,
    labels: labels.map((name) => ({ name })),
    html_url: page,
    locked: false,
    ...(isPull && { pull_request: { html_url: page } }),
  };
}
