import { createPrivateKey } from 'node:crypto';
import type { Octokit } from '@octokit/core';
import * as z from 'zod';
import { hasCode, MeshError } from '#protocols/errors.ts';
import type { GitAccess } from '#roles/ports/forge/platform.ts';
import type { KeyState } from '../../../node/config/secret.ts';
import { formatRequest, splitRepository } from '../shared/rest.ts';
import { ConditionalFetch } from './conditional-fetch.ts';
import { decodeResponse } from './decode-response.ts';
import { toGitHubError } from './github-error.ts';
import type { GitHubOptions } from './github-options.ts';
import { createOctokit, type LimitedOctokit, type OctokitParts } from './octokit.ts';
import { SEARCH_ISSUES } from './rate-limit.ts';
import { workflowsPermissionError } from './workflows.ts';

export interface GitHubParts extends Omit<OctokitParts, 'clock' | 'etags'> {
  /** Default: the system clock. */
  readonly clock?: OctokitParts['clock'];
}

/** Values for the placeholders in the route. The others become the query of a GET or the body. */
export type GitHubParameters = Readonly<Record<string, unknown>>;

export interface GitHubResponse {
  readonly status: number;
  /** Header names are in lower case. */
  readonly headers: Readonly<Record<string, string | number | undefined>>;
  /** Decoded JSON. Integers beyond 2⁵³ are BigInts; ids of deliveries are that large. */
  readonly data: unknown;
}

/** The REST API of GitHub, used by all adapters. */
export interface GitHub {
  /**
   * Sends a request. Reads are retried after 5xx and broken connections. Writes never are, because they may have been
   * applied; the caller knows how to find out. While rate limited, nothing is sent and every request fails at once with
   * the reset time.
   * @param route as in GitHub's documentation, e.g. `GET /repos/{owner}/{repo}/issues/{issue_number}/comments`
   * @throws MeshError `github-unauthorized` (401), `-forbidden` (403), `-not-found` (404), `-rate-limited` with
   * `retryAt`, `-refused` (other 4xx, with `status` in the facts), `-unavailable` (5xx, no response)
   */
  request(route: string, parameters?: GitHubParameters, signal?: AbortSignal): Promise<GitHubResponse>;
}

/** Names no owner, so the parameter `installation_id` selects the installation. */
export const INSTALLATION_REPOSITORIES = 'GET /installation/repositories';
const GRAPHQL = 'POST /graphql';
const ACCESS_TOKENS = 'POST /app/installations/{installation_id}/access_tokens';
const PERMISSIONS: Readonly<Record<GitAccess, Readonly<Record<string, string>>>> = {
  read: { contents: 'read' },
  write: { contents: 'write' },
  workflows: { contents: 'write', workflows: 'write' },
};
const InstallationSchema = z.object({ id: z.int() });
const TokenSchema = z.object({ token: z.string().min(1), expiresAt: z.string() });
/** The App's installation no longer exists, or its token was revoked with it. */
const InstallationGoneSchema = z.union([
  z.object({ status: z.literal(401) }),
  z.object({ status: z.literal(404), request: z.object({ url: z.string().endsWith('/access_tokens') }) }),
]);
/**
 * Minimum remaining lifetime of a git token. Tokens are valid for an hour, and cloning or pushing a large repository
 * takes minutes.
 */
const MIN_TOKEN_LIFETIME_MS = 1_800_000;

/** Timers do not keep the process alive; a pending request does. */
const SYSTEM_CLOCK: OctokitParts['clock'] = {
  monotonic: () => performance.now(),
  wall: () => Date.now(),
  after: (ms, run) => {
    const timer = setTimeout(run, ms).unref();
    return () => clearTimeout(timer);
  },
};

export class GitHubClient implements GitHub {
  readonly #options: GitHubOptions;
  readonly #parts: OctokitParts;
  /** Owner of repositories → the App's installation for that owner. */
  readonly #installations = new Map<string, Promise<number>>();
  /** The finished lookups, by owner in lower case. */
  readonly #installationIds = new Map<string, number>();
  /** Keyed by installation id; undefined for a token or the App itself. */
  readonly #octokits = new Map<number | undefined, LimitedOctokit & { readonly secret: string }>();

  constructor(options: GitHubOptions, parts: GitHubParts) {
    this.#options = options;
    this.#parts = { clock: SYSTEM_CLOCK, etags: new ConditionalFetch(), ...parts };
  }

  async request(route: string, parameters: GitHubParameters = {}, signal?: AbortSignal): Promise<GitHubResponse> {
    const request = signal ? { signal } : {};
    const requestParameters = this.#toSentParameters(route, parameters);
    const key = this.#keyState();
    return this.#translateErrors(formatRequest(route, parameters), async () => {
      const send = (octokit: Octokit) => octokit.request(route, { ...requestParameters, request });
      const { status, headers, data } = await this.#asInstallation(route, parameters, send);
      // The tokens of an App are renewed every hour.
      if (this.#options.app === undefined) key.expiresAt = parseTokenExpiry(headers) ?? key.expiresAt;
      return { status, headers, data };
    });
  }

  /**
   * Returns a token for git. An App's token is limited to the contents of this repository and is valid for at least
   * half an hour (T7). A configured token is returned unchanged, because it cannot be restricted.
   * @param repository `owner/name`
   * @throws MeshError as `request`, and `github-permission-missing`
   */
  async gitToken(repository: string, access: GitAccess = 'write'): Promise<string> {
    const { app, token } = this.#options;
    if (app === undefined) return token?.reveal() ?? '';
    const { owner, repo } = splitRepository(repository);
    const authOptions = { type: 'installation', repositoryNames: [repo], permissions: PERMISSIONS[access] };
    const createToken = async (octokit: Octokit) => {
      const cached = decodeResponse(TokenSchema, { data: await octokit.auth(authOptions) }, ACCESS_TOKENS);
      if (Date.parse(cached.expiresAt) - Date.now() >= MIN_TOKEN_LIFETIME_MS) return cached.token;
      return decodeResponse(TokenSchema, { data: await octokit.auth({ ...authOptions, refresh: true }) }, ACCESS_TOKENS)
        .token;
    };
    try {
      const request = `the App’s access token for ${repository}`;
      return await this.#translateErrors(request, () => this.#asInstallation('', { owner, repo }, createToken));
    } catch (error) {
      // https://docs.github.com/rest/apps/apps#create-an-installation-access-token-for-an-app
      if (access !== 'workflows' || !hasCode(error, 'github-refused') || error.facts.status !== 422) throw error;
      throw workflowsPermissionError(repository, error);
    }
  }

  /** Each installation of an App has its own limits. They are unknown, and count as spare, until its first response. */
  hasSpareQuota(repository: string): boolean {
    const id = this.#installationIds.get(splitRepository(repository).owner.toLowerCase());
    return this.#octokits.get(id ?? this.#options.app?.installation)?.limit.hasSpareQuota() ?? true;
  }

  async #translateErrors<T>(request: string, send: () => Promise<T>): Promise<T> {
    const key = this.#keyState();
    try {
      const result = await send();
      key.refusal = undefined;
      return result;
    } catch (error) {
      const context = { wall: this.#parts.clock.wall(), hasKey: this.#hasKey() };
      const failure = error instanceof MeshError ? error : toGitHubError(error, request, context);
      if (hasCode(failure, 'github-unauthorized')) key.refusal = String(failure.facts.problem);
      throw failure;
    }
  }

  #keyState(): KeyState {
    const { app, token } = this.#options;
    return (app?.privateKey ?? token)?.state ?? {};
  }

  /** An App needs a private key to sign its requests. */
  #hasKey(): boolean {
    try {
      const key = this.#options.app?.privateKey.reveal();
      return key === undefined || createPrivateKey(key).type === 'private';
    } catch {
      return false;
    }
  }

  /**
   * Removes owner and repo where they only select the installation, and corrects the base URL: on an Enterprise Server, the
   * GraphQL endpoint is outside the REST prefix.
   */
  #toSentParameters(route: string, all: GitHubParameters): GitHubParameters {
    const { owner: _owner, repo: _repo, ...parameters } = all;
    if (route !== GRAPHQL) return route === SEARCH_ISSUES ? parameters : all;
    const baseUrl = this.#options.baseUrl?.replace(/\/api\/v3\/*$/, '/api');
    return { ...parameters, ...(baseUrl !== undefined && { baseUrl: baseUrl.replace(/\/+$/, '') }) };
  }

  /**
   * Sends requests for a repository or organisation as the App's installation there, and all others as the App itself.
   * An App that was reinstalled has a new installation, which is looked up once.
   */
  async #asInstallation<T>(
    route: string,
    parameters: GitHubParameters,
    send: (octokit: Octokit) => Promise<T>,
  ): Promise<T> {
    if (route === INSTALLATION_REPOSITORIES) return send(this.#getOctokit(Number(parameters.installation_id)));
    const owner = findOwner(parameters);
    const { app } = this.#options;
    if (app === undefined || route.includes(' /app') || (owner === '' && app.installation === undefined)) {
      return send(this.#getOctokit());
    }
    const id = await (this.#installations.get(owner) ??
      app.installation ??
      this.#refreshInstallation(owner, parameters));
    try {
      return await send(this.#getOctokit(id));
    } catch (error) {
      if (owner === '' || !InstallationGoneSchema.safeParse(error).success) throw error;
      const currentId = await this.#refreshInstallation(owner, parameters);
      if (currentId === id) throw error;
      return send(this.#getOctokit(currentId));
    }
  }

  #refreshInstallation(owner: string, parameters: GitHubParameters): Promise<number> {
    const lookup = this.#fetchInstallationId(owner, parameters);
    this.#installations.set(owner, lookup);
    // Do not cache a failure: the App may be installed later.
    lookup.then(
      (id) => this.#installationIds.set(owner.toLowerCase(), id),
      () => this.#installations.delete(owner),
    );
    return lookup;
  }

  async #fetchInstallationId(owner: string, { repo }: GitHubParameters): Promise<number> {
    const [route, parameters] =
      typeof repo === 'string'
        ? (['GET /repos/{owner}/{repo}/installation', { owner, repo }] as const)
        : (['GET /orgs/{org}/installation', { org: owner }] as const);
    return decodeResponse(InstallationSchema, await this.#getOctokit().request<string>(route, parameters), route).id;
  }

  /** A changed token or key gets a new client. @param installationId default: the token, or the App itself */
  #getOctokit(installationId?: number): Octokit {
    const { app, token } = this.#options;
    const secret = (app?.privateKey ?? token)?.reveal() ?? '';
    const cached = this.#octokits.get(installationId);
    if (cached?.secret === secret) return cached.octokit;
    const installation = installationId === undefined ? {} : { installationId };
    const credential = app ? { appId: app.id, privateKey: secret, ...installation } : { token: secret };
    const { octokit, limit } = createOctokit(credential, this.#options, this.#parts);
    this.#octokits.set(installationId, { secret, octokit, limit });
    return octokit;
  }
}

/**
 * Returns the owner whose installation must be used, or an empty string for requests without a repository or
 * organisation.
 */
function findOwner({ owner, repo, org }: GitHubParameters): string {
  if (typeof owner === 'string' && typeof repo === 'string') return owner;
  return typeof org === 'string' ? org : '';
}

/** Reads `2027-01-31 12:00:00 UTC` or `2027-01-31 13:00:00 +0100`, which GitHub sends for tokens that expire. */
function parseTokenExpiry(headers: GitHubResponse['headers']): number | undefined {
  const at = Date.parse(String(headers['github-authentication-token-expiration']));
  return Number.isNaN(at) ? undefined : at;
}
