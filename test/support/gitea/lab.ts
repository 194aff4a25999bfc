import assert from 'node:assert/strict';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { GiteaClient } from '../../../daemon/adapters/forges/gitea/client.ts';
import { listThreads } from '../../../daemon/adapters/forges/gitea/reviews.ts';
import { Secret } from '../../../daemon/node/config/secret.ts';
import { connectNode, FIRST_FILES, type ForgePerson } from '../forge-lab.ts';
import { ACCOUNTS } from '../github-lab/accounts.ts';
import { BareRepository } from '../github-lab/bare-repository.ts';
import { personOf } from '../github-lab/git-objects.ts';
import { isJson } from '../github-lab/router.ts';
import { waitFor } from '../wait-for.ts';
import { startPagingProxy } from './paging-proxy.ts';
import { BOT_SCOPES, type GiteaAccount, startGitea } from './server.ts';

export type GiteaLab = Awaited<ReturnType<typeof startGiteaLab>>;

/** Small, so that a few items fill several pages. */
export const PAGE_SIZE = 4;
const NAME = 'acme/app';
const PATH = `/repos/${NAME}`;
const SMALL_PAGES = `[api]\nMAX_RESPONSE_ITEMS = ${PAGE_SIZE}\nDEFAULT_PAGING_NUM = ${PAGE_SIZE}\nDEFAULT_GIT_TREES_PER_PAGE = ${PAGE_SIZE}\n`;

interface LabOptions {
  /** Nodes reach the server through a proxy that paginates like this version. */
  readonly paginatesLike?: '1.26';
  readonly hasDefaultPageSizes?: boolean;
}

/** Starts a `ForgeLab` on a real Gitea. The mesh's account administers the repository. */
export async function startGiteaLab({ paginatesLike, hasDefaultPageSizes }: LabOptions = {}) {
  const server = await startGitea(hasDefaultPageSizes ? '' : SMALL_PAGES);
  const proxy = paginatesLike && (await startPagingProxy(server.url));
  const { url } = proxy ?? server;
  const dir = await mkdtemp(join(tmpdir(), 'gitea-lab-'));
  const accounts = {
    alice: await server.addAccount('alice'),
    bob: await server.addAccount('bob'),
    mallory: await server.addAccount('mallory'),
    bot: await server.addAccount('mesh-bot', BOT_SCOPES),
  };
  const { alice, bot } = accounts;
  await alice.request('POST /orgs', { username: 'acme' });
  await alice.request('POST /orgs/acme/repos', { name: 'app' });
  await alice.request(`PUT ${PATH}/collaborators/bob`, { permission: 'write' });
  await alice.request(`PUT ${PATH}/collaborators/mesh-bot`, { permission: 'admin' });

  const mirror = new BareRepository(dir, NAME);
  const remote = ({ login, token }: GiteaAccount) => `${server.url.replace('//', `//${login}:${token}@`)}/${NAME}.git`;
  await mirror.create(FIRST_FILES, personOf(ACCOUNTS.alice));
  await mirror.git(['push', remote(alice), 'main']);
  await waitFor('the first push', async () => !(await alice.request<{ empty: boolean }>(`GET ${PATH}`)).empty, 30_000);
  const bare = async () => {
    await mirror.git(['fetch', remote(alice), '+refs/heads/*:refs/heads/*']);
    return mirror;
  };
  const client = ({ token }: GiteaAccount) =>
    new GiteaClient({ url: server.url, token: new Secret(token, 'test') }, { version: '0.0.0' });
  const sections = `github: {baseUrl: "${server.url}/no-github"}\ngitea: {url: "${url}", token: {env: TOKEN}}`;
  const connect = ({ token }: GiteaAccount) => connectNode(dir, sections, token);
  const as = (login: 'alice' | 'bob' | 'mallory'): ForgePerson => ({
    forcePush: async ({ branch, to }) => {
      const sha = (await (await bare()).commitOf(to)) ?? assert.fail(`there is no ${to}`);
      await mirror.git(['push', '--force', remote(accounts[login]), `${sha}:refs/heads/${branch}`]);
      return sha;
    },
    ...createPerson(client(accounts[login]), async (commit) => {
      const sha = await (await bare()).commit({ message: 'A change', ...commit, person: personOf(ACCOUNTS[login]) });
      await mirror.git(['push', remote(accounts[login]), commit.branch]);
      return sha;
    }),
  });
  const stop = async () => {
    proxy?.stop();
    await server.stop();
    await rm(dir, { recursive: true, force: true });
  };
  const repository = `127.0.0.1/${NAME}`;
  return {
    ...(await connect(bot)),
    peer: await connect(bot),
    repository,
    url,
    as,
    bare,
    stop,
    server,
    accounts,
    client,
    connect,
    remote,
  };
}

function createPerson(api: GiteaClient, push: ForgePerson['push']): Omit<ForgePerson, 'forcePush'> {
  const request: ForgePerson['request'] = async (route, parameters) => {
    const { data } = await api.request(route.replace('{owner}/{repo}', NAME), parameters);
    return isJson(data) ? data : {};
  };
  const review: ForgePerson['review'] = async (number, { event = 'PENDING', body, comments = [] }) => {
    const onLines = comments.map(({ line, ...comment }) => ({ ...comment, new_position: line }));
    const fields = { event: event === 'APPROVE' ? 'APPROVED' : event, body, comments: onLines };
    return Number((await request(`POST ${PATH}/pulls/${number}/reviews`, fields)).id);
  };
  return {
    request,
    push,
    review,
    openIssue: async (issue) => Number((await request(`POST ${PATH}/issues`, issue)).number),
    comment: async (number, body) => Number((await request(`POST ${PATH}/issues/${number}/comments`, { body })).id),
    reply: async (number, first, body) => {
      const { items } = await listThreads(api, { repository: NAME, number }, new AbortController().signal);
      const { root } = items.find((thread) => thread.root.id === first) ?? assert.fail('no such thread');
      return review(number, { event: 'COMMENT', comments: [{ path: root.path, line: root.position, body }] });
    },
    openPull: async ({ draft, title = 'A change', ...pull }) =>
      Number(
        (await request(`POST ${PATH}/pulls`, { base: 'main', title: draft ? `WIP: ${title}` : title, ...pull })).number,
      ),
    editPull: async (number, change) => void (await request(`PATCH ${PATH}/pulls/${number}`, change)),
    merge: async (number, { merge_method: style = 'merge' } = {}) => {
      // Gitea refuses while it checks the pull request.
      await waitFor('the merge', () => request(`POST ${PATH}/pulls/${number}/merge`, { Do: style }), 100_000);
      return String((await request(`GET ${PATH}/pulls/${number}`)).merge_commit_sha);
    },
    status: async (sha, status) => void (await request(`POST ${PATH}/statuses/${sha}`, status)),
  };
}
