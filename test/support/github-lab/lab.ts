import { createHmac } from 'node:crypto';
import { mkdtemp, rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { GitHubOptions } from '../../../daemon/adapters/forges/github/github-options.ts';
import { Secret } from '../../../daemon/node/config/secret.ts';
import { githubClient } from '../emulated-github.ts';
import { ACCOUNTS, type AccountName, Accounts, APP } from './accounts.ts';
import { BareRepository, type Files } from './bare-repository.ts';
import { CheckRuns } from './check-runs.ts';
import { commitRoutes } from './commits.ts';
import { Deliveries, type LabHook } from './deliveries.ts';
import { deploymentRoutes } from './deployments.ts';
import { DiffFaults } from './diffs.ts';
import { startEmulated } from './emulated.ts';
import { corrected, sendMoved } from './events.ts';
import { gitPathOf, serveGit } from './git-http.ts';
import { objectRoutes, personOf } from './git-objects.ts';
import { graphqlRoutes } from './graphql.ts';
import { JobLogs } from './job-logs.ts';
import { Memberships } from './memberships.ts';
import { mergeRoutes } from './merge.ts';
import { Mergeability } from './mergeability.ts';
import { LabPermissions } from './permissions.ts';
import { Person } from './person.ts';
import { Emulated, type LabParts } from './proxy.ts';
import { Pulls } from './pulls.ts';
import { Quota } from './quota.ts';
import { LabReactions } from './reactions.ts';
import { refRoutes } from './refs.ts';
import { Reviews } from './reviews.ts';
import { type Answer, findRoute, isJson, type Json, LabProblem, readRoutes } from './router.ts';
import { statusRoutes } from './statuses.ts';
import { subIssueRoutes } from './sub-issues.ts';
import { refuseLongTexts } from './text-limits.ts';
import { Timelines } from './timelines.ts';

export interface GitHubLabOptions {
  /**
   * Each `owner/name`, with the files of its first commit on `main`. Without files it has no git data, which is
   * much faster to set up. Git hides private ones from accounts without access.
   */
  readonly repositories: readonly { readonly name: string; readonly files?: Files; readonly isPrivate?: boolean }[];
  /** Receives all events, signed; `hook()` adds more later. */
  readonly webhook?: LabHook;
  /** Host name to listen on. Default: 127.0.0.1. */
  readonly host?: string;
  /** Called before each API request is processed, e.g. to kill its sender; `login` is empty for anonymous requests. */
  readonly observe?: (request: {
    readonly login: string;
    readonly method: string;
    readonly path: string;
    readonly query: URLSearchParams;
  }) => void;
}

/**
 * GitHub for tests: `emulate` (users, Apps, issues, comments, labels, checks) and git's own HTTP server over bare
 * repositories, behind one address. Each other file in this folder fills a gap of `emulate`.
 *
 *     const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
 *     lab.hook({ url: `${mesh}/webhook/github`, secret });
 *     const alice = lab.as('alice');                       // a private member; `mallory` is a stranger
 *     const number = await alice.openIssue({ title: 'Broken', body: '…' });
 *     await alice.push({ branch: 'feature/x', files: { 'x.ts': '…' }, message: 'Add x' });
 *     await alice.openPull({ head: 'feature/x', title: 'X', body: 'Closes #1' });
 *     git clone ${lab.gitUrl('acme/app', 'mesh-bot')}      // pushes appear at once in REST and webhooks
 *     await lab.stop();
 *
 * A mesh gets `github: {baseUrl: lab.url, token: {env: …}}` with `ACCOUNTS['mesh-bot'].token` in that variable, or
 * `app: {id: lab.app.id, privateKey: {env: …}}` with `lab.privateKey`; only an App may write check runs.
 * `lab.deliveries.again()` redelivers what a stopped mesh missed. There are no forks: a stranger's `push` goes to the
 * repository itself. GitHub's limits on diffs and texts always apply; `lab.diffs`, `lab.quota`, `lab.gitServer` and
 * `lab.lag()` switch on what it does only now and then. Requests that would write git objects elsewhere return 501.
 */
export type GitHubLab = Awaited<ReturnType<typeof startGitHubLab>>;

interface GitServer {
  /** If set, the answer to every request of git, e.g. 403 or 503. */
  status: number | undefined;
  requests: number;
  /** For so many requests with a new token of the App, git hides the repository. */
  tokenLag: number;
}

/** Secret with which `emulate` signs its webhooks for the lab, which forwards them. */
const INNER_SECRET = 'between emulate and the lab';
const INNER_PATH = '/_lab/hook';
/** Paths that `emulate` would answer from its own git data. */
const OTHER_GIT =
  /^\/repos\/[^/]+\/[^/]+\/(git|contents|commits|compare|branches|merges|readme|tags|tarball|zipball)(\/|$)/;
/** In API version 2022-11-28, GitHub marks reads of files and writes to issues as deprecated. */
const DEPRECATED = /^GET \/repos\/.+\/contents\/|^(POST|PATCH) \/repos\/.+\/issues/;
const DEPRECATION = new Map([
  ['deprecation', 'Tue, 10 Mar 2026 00:00:00 GMT'],
  ['sunset', 'Fri, 10 Mar 2028 00:00:00 GMT'],
]);

export async function startGitHubLab({ repositories, webhook, observe, host = '127.0.0.1' }: GitHubLabOptions) {
  const names = repositories.map(({ name }) => name);
  const root = await mkdtemp(join(tmpdir(), 'github-lab-'));
  const emulated = await startEmulated(names);
  const bare = new Map(
    repositories.map(({ name, isPrivate }) => [name.toLowerCase(), new BareRepository(root, name, isPrivate)]),
  );
  for (const { name, files } of repositories)
    if (files) await bare.get(name.toLowerCase())?.create(files, personOf(ACCOUNTS.alice));

  const server = createServer((request, response) => void serve(request, response));
  await new Promise<void>((resolve) => server.listen(0, host, resolve));
  const address = server.address();
  const url = `http://${host}:${typeof address === 'object' && address !== null ? address.port : 0}`;

  const accounts = new Accounts();
  const memberships = new Memberships();
  const deliveries = new Deliveries((payload) => memberships.stringify(payload));
  const diffs = new DiffFaults();
  const quota = new Quota();
  /** Personal tokens that expire, which GitHub says in each answer. */
  const expiries = new Map<string, Date>();
  const gitServer: GitServer = { status: undefined, requests: 0, tokenLag: 0 };
  const gitRequestsByToken = new Map<string, number>();
  const inner = new Emulated(emulated.url, () => url);
  const lab: LabParts = {
    url,
    deliveries,
    diffs,
    repository: (name) => {
      const found = bare.get(name.toLowerCase());
      if (found === undefined) throw new LabProblem(404, 'Not Found');
      return found;
    },
    emulate: ({ token }, method, path, body) =>
      inner.ask(
        method,
        path,
        { authorization: `token ${token}` },
        body === undefined ? undefined : JSON.stringify(body),
      ),
    moved: async (of, by, refs) => {
      for (const ref of refs) {
        await sendMoved(lab, of, by, ref);
        await pulls.synchronize(of, by, ref);
      }
    },
  };
  const pulls = new Pulls(lab);
  const reviews = new Reviews(lab, pulls);
  const permissions = new LabPermissions();
  const reactions = new LabReactions();
  const mergeability = new Mergeability(lab, pulls);
  const jobLogs = new JobLogs();
  // `emulate` lists no repositories of organisations or installations.
  const listRepositories = async (prefix: string) => ({
    status: 200,
    json: names.filter((name) => name.startsWith(prefix)).map((name) => ({ full_name: name })),
  });
  const routes = readRoutes({
    'GET /orgs/{org}/repos': ({ params }) => listRepositories(`${params.org}/`),
    'GET /user/repos': () => listRepositories(''),
    'GET /installation/repositories': async () => ({
      status: 200,
      json: { total_count: names.length, repositories: (await listRepositories('')).json },
    }),
    ...permissions.routes(),
    ...reactions.routes(),
    ...new CheckRuns(lab, pulls).routes(),
    ...new Timelines(lab, pulls).routes(),
    ...statusRoutes(lab),
    ...mergeRoutes(lab, pulls, mergeability),
    ...jobLogs.routes(url),
    ...subIssueRoutes(lab),
    ...reviews.routes(),
    ...pulls.routes((ask, answer) => mergeability.complete(ask, answer)),
    ...refRoutes(lab),
    ...objectRoutes(lab),
    ...commitRoutes(lab),
    ...deploymentRoutes(lab),
    ...graphqlRoutes(lab, pulls, reviews, reactions, mergeability),
    ...deliveries.routes(),
  });

  async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    try {
      const chunks: Buffer[] = [];
      for await (const chunk of request) chunks.push(chunk);
      await answer(request, response, Buffer.concat(chunks));
    } catch (error) {
      const { status, errors } = error instanceof LabProblem ? error : { status: 500 };
      const message = error instanceof Error ? error.message : String(error);
      send(response, {
        status,
        json: { message, ...(errors && { errors }), documentation_url: 'https://docs.github.com/rest' },
      });
    }
  }

  async function answer(request: IncomingMessage, response: ServerResponse, raw: Buffer): Promise<void> {
    const at = new URL(request.url ?? '/', url);
    const account = accounts.of(request.headers);
    const git = gitPathOf(at.pathname);
    if (git !== undefined) {
      gitServer.requests++;
      if (gitServer.status !== undefined) return void response.writeHead(gitServer.status).end();
      if (account?.login === APP.login) {
        const earlier = gitRequestsByToken.get(account.token) ?? 0;
        gitRequestsByToken.set(account.token, earlier + 1);
        if (earlier < gitServer.tokenLag)
          return void response.writeHead(404, { 'content-type': 'text/plain' }).end('Repository not found.\n');
      }
      const repository = lab.repository(git.repository);
      const moved = await serveGit({ request, response, raw }, { repository, rest: git.rest, account });
      if (account !== undefined) await lab.moved(repository, account, moved);
      return;
    }
    if (at.pathname === INNER_PATH) return told(request, response, raw);
    const isOfApp = /^bearer ey/i.test(request.headers.authorization ?? '');
    // `emulate` treats an unknown token as that of the first user.
    if (account === undefined && request.headers.authorization !== undefined && !isOfApp)
      throw new LabProblem(401, 'Bad credentials');
    observe?.({ login: account?.login ?? '', method: request.method ?? '', path: at.pathname, query: at.searchParams });
    const expiry = expiries
      .get(account?.token ?? '')
      ?.toISOString()
      .slice(0, 19);
    if (expiry) response.setHeader('github-authentication-token-expiration', `${expiry.replace('T', ' ')} UTC`);
    if (DEPRECATED.test(`${request.method} ${at.pathname}`)) response.setHeaders(DEPRECATION);
    const metered = { login: account?.login ?? '', path: at.pathname, request };
    const { json, ...reply } = await quota.serve(metered, () => rest(request, at, raw));
    send(response, json === undefined ? reply : { ...reply, text: memberships.stringify(json, account) });
  }

  async function rest(request: IncomingMessage, at: URL, raw: Buffer): Promise<Answer> {
    const { method = 'GET', headers } = request;
    const authorization: Record<string, string> =
      headers.authorization === undefined ? {} : { authorization: headers.authorization };
    const pass = (body?: Json) =>
      inner.ask(method, `${at.pathname}${at.search}`, authorization, body === undefined ? raw : JSON.stringify(body));
    const body: unknown = raw.length === 0 ? {} : JSON.parse(raw.toString());
    if (isJson(body)) refuseLongTexts(at.pathname, body);
    // Only the App itself reads its deliveries, with a JWT.
    const isOfHook = at.pathname.startsWith('/app/hook/');
    if (isOfHook && (await inner.ask('GET', '/app', authorization, undefined)).status !== 200)
      throw new LabProblem(401, 'A JSON web token could not be decoded');
    const refusal = permissions.refuseApp(accounts.of(headers), method, at.pathname, raw.toString());
    if (refusal !== undefined) return refusal;
    const found = findRoute(routes, method, at.pathname);
    if (found === undefined) {
      if (OTHER_GIT.test(at.pathname)) throw new LabProblem(501, `The lab does not answer ${method} ${at.pathname}`);
      const passed = await pass();
      const isToken = /^\/app\/installations\/\d+\/access_tokens$/.test(at.pathname) && passed.status === 201;
      if (isToken) accounts.learnInstallation(passed.json);
      return passed;
    }
    const { params } = found;
    const repository = params.repo === undefined ? '' : lab.repository(`${params.owner}/${params.repo}`).name;
    const ask = {
      method,
      url: at,
      headers,
      raw,
      params,
      repository,
      body: isJson(body) ? body : {},
      account: accounts.of(headers),
      pass,
    };
    permissions.refuseChecks(ask, repository !== '' && lab.repository(repository).isPrivate);
    return found.route.handler(ask);
  }

  /**
   * Corrects and forwards an event of `emulate`. Answers at once, because what the event reports may still be in
   * progress.
   */
  function told(request: IncomingMessage, response: ServerResponse, raw: Buffer): void {
    const signature = `sha256=${createHmac('sha256', INNER_SECRET).update(raw).digest('hex')}`;
    const event = String(request.headers['x-github-event']);
    response.writeHead(request.headers['x-hub-signature-256'] === signature ? 202 : 403).end();
    const payload: unknown = JSON.parse(inner.readdressed(raw.toString()));
    if (!isJson(payload) || event === 'ping') return;
    const right = () => corrected(pulls, event, payload);
    deliveries.sendAs(right);
  }

  for (const name of names) {
    const config = { url: `${url}${INNER_PATH}`, secret: INNER_SECRET, content_type: 'json' };
    await lab.emulate(ACCOUNTS.alice, 'POST', `/repos/${name}/hooks`, { name: 'web', events: ['*'], config });
  }
  if (webhook !== undefined) deliveries.hook(webhook);

  const app = { id: APP.id, privateKey: new Secret(emulated.privateKey, 'test') };
  const client = (credential: Pick<GitHubOptions, 'token' | 'app'>) => githubClient(url, credential);
  const tokenOf = (name: AccountName) => new Secret(ACCOUNTS[name].token, 'test');
  return {
    /** Base URL of the REST API; git is at `${url}/owner/name.git`. */
    url,
    /** URL with the token of the account, if one is named; reading needs none. */
    gitUrl: (repository: string, as?: AccountName) =>
      as === undefined
        ? `${url}/${repository}.git`
        : `${url.replace('://', `://x-access-token:${ACCOUNTS[as].token}@`)}/${repository}.git`,
    /** Settings for an adapter; what it writes is shown as written by `APP.login`. */
    app,
    /** PEM: for a configuration with `github: {app: {id: lab.app.id, privateKey: {env: 'NAME'}}}`. */
    privateKey: emulated.privateKey,
    /** The mesh's own client, as an account or as the App. */
    client: (as: AccountName | 'app') => client(as === 'app' ? { app } : { token: tokenOf(as) }),
    /** Acts as a person in one repository, by default the first. */
    as: (name: AccountName, repository: string = names[0] ?? '') =>
      new Person({ account: ACCOUNTS[name], repository }, { github: client({ token: tokenOf(name) }), lab }),
    /** The bare repository on disk. */
    bare: (repository: string = names[0] ?? '') => lab.repository(repository),
    hook: (hook: LabHook) => deliveries.hook(hook),
    /** Everything sent to the webhooks, with their answers. */
    deliveries,
    /** Switches for patches that are omitted or cut, and diffs that fail. */
    diffs,
    /** Counts requests, and has the switches for rate limits. */
    quota,
    gitServer,
    expiries,
    /** `const release = await lab.lag(7)`: until then, the API shows that pull request as it is now. */
    lag: (number: number, { only, repository = names[0] ?? '' }: { only?: 'files'; repository?: string } = {}) =>
      pulls.lag(repository, number, only),
    /** Permissions of people in the repositories. */
    permissions,
    memberships,
    reactions,
    /** Rules of base branches, and the merge queue. */
    mergeability,
    jobLogs,
    /** Reviews and their comments, including pending ones. */
    reviews,
    stop: async () => {
      await deliveries.stop();
      server.closeAllConnections();
      await new Promise((resolve) => server.close(resolve));
      await emulated.close();
      await rm(root, { recursive: true, force: true });
    },
  };
}

function send(response: ServerResponse, { status, json, text = '', headers }: Answer): void {
  const body = json === undefined ? text : JSON.stringify(json);
  response.writeHead(status, { 'content-type': 'application/json; charset=utf-8', ...headers }).end(body);
}
