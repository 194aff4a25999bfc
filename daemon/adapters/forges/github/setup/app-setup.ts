import * as z from 'zod';
import { errorMessage, hasCode, MeshError } from '#protocols/errors.ts';
import type { WebhookTarget } from '#roles/ports/forge/forge-setup.ts';
import { ifFound, splitRepository } from '../../shared/rest.ts';
import type { GitHub, GitHubParameters } from '../client.ts';
import { decodeResponse } from '../decode-response.ts';
import { fetchOne } from '../fetch-one.ts';

// https://docs.github.com/rest/apps/apps

const PermissionsSchema = z.record(z.string(), z.string());
const OwnerSchema = z
  .object({ login: z.string(), type: z.string() })
  .transform(({ login, type }) => ({ login, isOrganisation: type === 'Organization' }));
const AppSchema = z.object({
  slug: z.string(),
  html_url: z.string(),
  /** Undefined if an enterprise owns the App. */
  owner: OwnerSchema.optional().catch(undefined),
  permissions: PermissionsSchema,
  events: z.array(z.string()),
});
const NewAppSchema = z.object({
  id: z.int(),
  html_url: z.string(),
  pem: z.string(),
  webhook_secret: z.string().nullish(),
});
const InstallationSchema = z.object({
  html_url: z.string(),
  permissions: PermissionsSchema,
  suspended_at: z.string().nullish(),
});

export type App = z.infer<typeof AppSchema>;
export type NewApp = z.infer<typeof NewAppSchema>;
export type Installation = z.infer<typeof InstallationSchema>;

/** Creates and inspects an App. `isOrganisation` and `redeem` need no credential; the rest need the App's. */
export class AppSetup {
  readonly #github: GitHub;
  readonly #signal: AbortSignal;

  constructor(github: GitHub, signal: AbortSignal) {
    this.#github = github;
    this.#signal = signal;
  }

  /** Undefined if GitHub rejects the anonymous request: in private mode, for managed users, or when rate limited. */
  async isOrganisation(username: string): Promise<boolean | undefined> {
    try {
      return (await this.#read(OwnerSchema, 'GET /users/{username}', { username })).isOrganisation;
    } catch (error) {
      if (hasCode(error, 'github-unavailable')) throw error;
      return undefined;
    }
  }

  /** Ignores the signal, because the response holds the only copy of the key. */
  async redeem(code: string): Promise<NewApp> {
    const route = 'POST /app-manifests/{code}/conversions';
    try {
      return decodeResponse(NewAppSchema, await this.#github.request(route, { code }), route);
    } catch (error) {
      // An unused code is as sensitive as the key.
      const problem = errorMessage(error).replaceAll(code, 'CODE');
      throw new MeshError('setup-failed', { problem, fix: 'Reload the page in the browser.' });
    }
  }

  app(): Promise<App> {
    return this.#read(AppSchema, 'GET /app');
  }

  /** @param repository default: any installation */
  async findInstallation(repository?: string): Promise<Installation | undefined> {
    if (repository === undefined) return (await this.#read(z.array(InstallationSchema), 'GET /app/installations'))[0];
    // With `owner` and `repo`, the client would send this as the installation, which GitHub rejects.
    const { owner: account, repo: name } = splitRepository(repository);
    return ifFound(this.#read(InstallationSchema, 'GET /repos/{account}/{name}/installation', { account, name }));
  }

  /** Returns the current name of a repository on which the App is installed. */
  async fetchName(repository: string): Promise<string> {
    const schema = z.object({ full_name: z.string() });
    return (await this.#read(schema, 'GET /repos/{owner}/{repo}', splitRepository(repository))).full_name;
  }

  /** Undefined if the App has no webhook. Only a person can enable one. */
  async webhookUrl(): Promise<string | undefined> {
    return (
      (await ifFound(this.#read(z.object({ url: z.string().nullish() }), 'GET /app/hook/config')))?.url || undefined
    );
  }

  async setWebhook(target: WebhookTarget): Promise<void> {
    // Outside `data`, Octokit would use `url` as the URL of the request.
    await this.#github.request('PATCH /app/hook/config', { data: { ...target, content_type: 'json' } }, this.#signal);
  }

  async #read<T>(schema: z.ZodType<T>, route: string, parameters: GitHubParameters = {}): Promise<T> {
    return fetchOne(this.#github, route, parameters, schema, this.#signal);
  }
}
