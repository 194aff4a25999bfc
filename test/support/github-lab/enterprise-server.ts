import { createHmac } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { HOUR_MS } from '../../../protocols/time.ts';
import { drawBytes, nextUuid } from '../seeded-data.ts';
import { ACCOUNTS, APP } from './accounts.ts';
import { grants, type Manifest, mayRequest, type Permissions, parseManifest } from './app-rules.ts';
import type { LabHook } from './deliveries.ts';
import type { GitHubLab } from './lab.ts';
import { type Json, LabProblem } from './router.ts';

interface RegisteredApp {
  readonly manifest: Manifest;
  readonly owner: { readonly login: string; readonly type: string };
  permissions: Permissions;
  /** What its installation has accepted; undefined until it is installed. */
  accepted?: Permissions;
  hook: LabHook | undefined;
}

interface Call {
  readonly method: string;
  /** Without the prefix of the API. */
  readonly path: string;
  readonly body: string;
  /** Hands the request to the lab. */
  pass(): Promise<Response>;
}

/** A classic token, or a fine-grained one. Without `repositories` it has all. */
type TokenGrant =
  { readonly scopes: string } | { readonly permissions: Permissions; readonly repositories?: readonly string[] };

const RELAY_PATH = '/_lab/app-hook';
const CONNECTION_HEADERS = /^(host|connection|keep-alive|content-length|transfer-encoding)$/;

/**
 * Gap: the lab's App exists from the start, and may do everything. In front of the lab, this is an Enterprise Server at
 * which `alice` must first register it from a manifest and install it, and where it gets only the permissions and
 * events that it asked for.
 */
export class EnterpriseServer {
  /** The newest one is the lab's App. */
  readonly apps: RegisteredApp[] = [];
  /** Requests that the App had no permission for. */
  readonly refused: string[] = [];
  /** Runs before a code is redeemed, and may delay that or throw. */
  beforeConversion: () => unknown = () => undefined;
  /** Former names of repositories, with the present ones. */
  readonly renames = new Map<string, string>();
  /** How long the API and the pages do not know a new App. */
  newAppLagMs = { api: 0, pages: 0 };
  /** Without rate limits, `GET /rate_limit` does not exist. */
  hasRateLimits = true;
  #convertedAt = 0;
  readonly #lab: GitHubLab;
  readonly #grants = new Map<string, TokenGrant>();
  readonly #codeExpiries = new Map<string, number>();
  readonly #tokens = new Set<string>();
  readonly #server = createServer(async (request, response) => {
    const answer = await this.#answer(request).catch((error: Error) =>
      Response.json({ message: error.message }, { status: error instanceof LabProblem ? error.status : 500 }),
    );
    const body = Buffer.from(await answer.arrayBuffer());
    response
      .writeHead(answer.status, copyHeaders([...answer.headers, ['x-github-enterprise-version', '3.19.0']]))
      .end(body);
  });

  private constructor(lab: GitHubLab) {
    this.#lab = lab;
  }

  static async start(lab: GitHubLab): Promise<EnterpriseServer> {
    const server = new EnterpriseServer(lab);
    await once(server.#server.listen(0, '127.0.0.1'), 'listening');
    lab.hook({ url: `${server.url}${RELAY_PATH}`, secret: 'replaced by that of the App' });
    return server;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  get app(): RegisteredApp {
    const app = this.apps.at(-1);
    if (app === undefined) throw new LabProblem(404, 'Integration not found');
    return app;
  }

  /** Installs the App, or accepts its new permissions. */
  install(): void {
    this.app.accepted = this.app.permissions;
  }

  /** Returns a limited token of `mesh-bot`. */
  issueToken(grant: TokenGrant): string {
    const token = drawBytes(nextUuid(), 20).toString('hex');
    this.#grants.set(token, grant);
    return token;
  }

  stop(): void {
    this.#server.close().closeAllConnections();
  }

  async #answer(request: IncomingMessage): Promise<Response> {
    const [at, raw, method] = [new URL(request.url ?? '', this.url), await buffer(request), request.method ?? ''];
    const headers = copyHeaders(Object.entries(request.headers));
    const [path, body] = [at.pathname.replace(/^\/api(\/v3|(?=\/graphql))/, ''), raw.toString()];
    const pass = () =>
      fetch(`${this.#lab.url}${path}${at.search}`, { method, headers, ...(raw.length > 0 && { body: raw }) });
    if (path === RELAY_PATH) return this.#deliver(headers, body);
    if (path === at.pathname) return path.includes('.git/') ? pass() : this.#answerBrowser(method, at, body);
    if (path === '/rate_limit' && !this.hasRateLimits) throw new LabProblem(404, 'Rate limiting is not enabled.');
    const [, token = ''] = headers.authorization?.split(' ') ?? [];
    const [, repository = '', below] = /^\/repos\/([^/]+\/[^/]+)(.*)/.exec(path) ?? [];
    const renamed = this.renames.get(repository);
    if (renamed !== undefined)
      return Response.redirect(`${this.url}/api/v3/repos/${renamed}${below}${at.search}`, method === 'GET' ? 301 : 307);
    const grant = this.#grants.get(token);
    if (grant !== undefined) {
      headers.authorization = `token ${ACCOUNTS['mesh-bot'].token}`;
      return answerToken(grant, repository, { method, path, body, pass });
    }
    if (token.startsWith('ey')) return this.#answerApp({ method, path, body, pass });
    if (this.#tokens.has(token) && !mayRequest(this.app.accepted ?? {}, method, path, body))
      throw this.#refuse(403, `${method} ${path}`);
    const code = /^POST \/app-manifests\/(\w+)\/conversions$/.exec(`${method} ${path}`)?.[1];
    if (code !== undefined) return this.#convert(code);
    const login = /^\/users\/([^/]+)$/.exec(path)?.[1];
    if (login === undefined || login in ACCOUNTS) return pass();
    return extend(await fetch(`${this.#lab.url}/orgs/${login}`), { type: 'Organization' });
  }

  /** Answers as if the person had pressed the button of the page. */
  #answerBrowser(method: string, { pathname, searchParams }: URL, form: string): Response {
    if (pathname === `/github-apps/${APP.slug}/installations/new`) {
      this.#requireKnownApp('pages');
      this.install();
      return new Response('Installed');
    }
    const [page, org] = /^POST (?:\/organizations\/([^/]+))?\/settings\/apps\/new$/.exec(`${method} ${pathname}`) ?? [];
    if (page === undefined || (org ?? '') in ACCOUNTS) throw new LabProblem(404, 'Not Found');
    const manifest = parseManifest(new URLSearchParams(form).get('manifest') ?? '{}');
    this.apps.push({
      manifest,
      owner: org === undefined ? { login: 'alice', type: 'User' } : { login: org, type: 'Organization' },
      permissions: { metadata: 'read', ...manifest.default_permissions },
      hook: manifest.hook_attributes && {
        url: manifest.hook_attributes.url,
        secret: drawBytes(nextUuid(), 20).toString('hex'),
      },
    });
    const code = drawBytes(nextUuid(), 20).toString('hex');
    this.#codeExpiries.set(code, Date.now() + HOUR_MS);
    return Response.redirect(`${manifest.redirect_url}?code=${code}&${searchParams}`);
  }

  async #convert(code: string): Promise<Response> {
    await this.beforeConversion();
    if ((this.#codeExpiries.get(code) ?? 0) < Date.now()) throw new LabProblem(404, 'Not Found');
    this.#codeExpiries.delete(code);
    this.#convertedAt = Date.now();
    const secrets = { pem: this.#lab.privateKey, webhook_secret: this.app.hook?.secret ?? null };
    return Response.json({ ...this.#describeApp(), ...secrets }, { status: 201 });
  }

  async #answerApp({ method, path, body, pass }: Call): Promise<Response> {
    this.#requireKnownApp('api');
    const { app } = this;
    const { accepted } = app;
    if (path === '/app') return extend(await pass(), this.#describeApp());
    if (path.startsWith('/app/hook/')) {
      if (app.hook === undefined) throw new LabProblem(404, 'Not Found');
      if (method === 'PATCH') Object.assign(app.hook, JSON.parse(body));
      return path.endsWith('/config') ? Response.json({ url: app.hook.url, secret: '********' }) : pass();
    }
    const installation = { permissions: accepted, html_url: `${this.url}/settings/installations/${APP.installation}` };
    if (path === '/app/installations')
      return Response.json(accepted ? [{ ...installation, id: APP.installation, account: app.owner }] : []);
    if (accepted === undefined) throw new LabProblem(404, 'Not Found');
    if (!path.endsWith('/access_tokens')) return extend(await pass(), installation);
    const asked = Object.entries(JSON.parse(body || '{}').permissions ?? {});
    if (!asked.every(([name, level]) => grants(accepted, name, level)))
      throw this.#refuse(422, `a token with ${asked}`);
    const answer = await pass();
    this.#tokens.add(JSON.parse(await answer.clone().text()).token);
    return answer;
  }

  async #deliver(headers: Record<string, string>, body: string): Promise<Response> {
    const app = this.apps.at(-1);
    if (!app?.hook || !app.accepted || !app.manifest.default_events.includes(headers['x-github-event'] ?? ''))
      return new Response(null, { status: 204 });
    const signature = `sha256=${createHmac('sha256', app.hook.secret).update(body).digest('hex')}`;
    return fetch(app.hook.url, { method: 'POST', body, headers: { ...headers, 'x-hub-signature-256': signature } });
  }

  #requireKnownApp(by: 'api' | 'pages'): void {
    if (Date.now() < this.#convertedAt + this.newAppLagMs[by]) throw new LabProblem(404, 'Integration not found');
  }

  #describeApp(): Json {
    const { owner, permissions, manifest } = this.app;
    const { id, slug } = APP;
    return {
      id,
      slug,
      owner,
      permissions,
      events: manifest.default_events,
      html_url: `${this.url}/github-apps/${slug}`,
    };
  }

  #refuse(status: number, request: string): LabProblem {
    this.refused.push(request);
    return new LabProblem(status, 'Resource not accessible by integration');
  }
}

/** The lab's repositories are public, so every token reads them. */
async function answerToken(
  grant: TokenGrant,
  repository: string,
  { method, path, body, pass }: Call,
): Promise<Response> {
  if ('permissions' in grant) {
    const permissions = grant.repositories?.includes(repository) === false ? {} : grant.permissions;
    if (method === 'GET' || mayRequest(permissions, method, path, body)) return pass();
    throw new LabProblem(403, 'Resource not accessible by personal access token');
  }
  if (method !== 'GET' && !/\b(public_)?repo(,|$)/.test(grant.scopes)) throw new LabProblem(404, 'Not Found');
  const answer = await pass();
  if (answer.status === 304) return answer;
  return new Response(answer.body, {
    status: answer.status,
    headers: [...answer.headers, ['x-oauth-scopes', grant.scopes]],
  });
}

async function extend(answer: Response, fields: Json): Promise<Response> {
  return answer.ok ? Response.json({ ...JSON.parse(await answer.text()), ...fields }) : answer;
}

function copyHeaders(headers: readonly (readonly [string, unknown])[]): Record<string, string> {
  return Object.fromEntries(
    headers.flatMap(([name, value]) => (CONNECTION_HEADERS.test(name) ? [] : [[name, String(value)]])),
  );
}
