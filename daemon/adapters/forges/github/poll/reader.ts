import * as z from 'zod';
import type { JsonObject } from '#lib/json.ts';
import { HOUR_MS } from '#protocols/time.ts';
import type { DatedListing } from '#roles/ports/forge/feed.ts';
import { parseForgeTime } from '../../shared/polled-thread.ts';
import { type PaginationOptions, splitRepository } from '../../shared/rest.ts';
import type { GitHub, GitHubParameters, GitHubResponse } from '../client.ts';
import { decodeResponse } from '../decode-response.ts';
import { fetchOne } from '../fetch-one.ts';
import { requestGraphql } from '../graphql.ts';
import { fetchAllPages } from '../pages.ts';

const ROUTE = 'GET /repos/{owner}/{repo}';

type ListOptions = Pick<PaginationOptions<unknown>, 'listField'> & { readonly limit: number } & GitHubParameters;

/** Reads paths below one repository. The client makes each repeated request conditional. */
export class RepositoryReader {
  readonly #github: GitHub;
  readonly #where: ReturnType<typeof splitRepository>;
  readonly #signal: AbortSignal;

  constructor(github: GitHub, repository: string, signal: AbortSignal) {
    this.#github = github;
    this.#where = splitRepository(repository);
    this.#signal = signal;
  }

  get<T>(path: string, schema: z.ZodType<T>, query: GitHubParameters = {}): Promise<T> {
    return fetchOne(this.#github, ROUTE + path, { ...this.#where, ...query }, schema, this.#signal);
  }

  /** Reads fields of the repository with GraphQL, which has no conditional requests. */
  async query<T>(name: string, fields: string, schema: z.ZodType<T>): Promise<T> {
    const query = `query($owner: String!, $name: String!) { repository(owner: $owner, name: $name) { ${fields} } }`;
    const variables = { owner: this.#where.owner, name: this.#where.repo };
    const reply = await requestGraphql(this.#github, this.#where, { name, query, variables }, this.#signal);
    return decodeResponse(z.object({ data: z.object({ repository: schema }) }), reply, name).data.repository;
  }

  getRepository(): Promise<JsonObject> {
    return this.get('', z.looseObject({ full_name: z.string() }));
  }

  async list<T>(path: string, schema: z.ZodType<T>, options: ListOptions): Promise<DatedListing<T>> {
    const { limit, listField, ...query } = options;
    let headers: GitHubResponse['headers'] | undefined;
    const request: GitHub['request'] = async (...args) => {
      const reply = await this.#github.request(...args);
      headers ??= reply.headers;
      return reply;
    };
    const parameters = { ...this.#where, ...query };
    const pages = { route: ROUTE + path, parameters, schema, limit, listField };
    const listing = await fetchAllPages({ request }, pages, this.#signal);
    // https://docs.github.com/rest/using-the-rest-api/best-practices-for-using-the-rest-api#avoid-polling
    const pauseMs = Math.min(Number(headers?.['x-poll-interval']) * 1_000 || 0, HOUR_MS);
    return { ...listing, now: parseForgeTime(headers?.date), pauseMs };
  }
}

/** GitHub accepts whole seconds, and documents `since` as exclusive. */
export function formatSince(since: number): string {
  return `${new Date(since - 1_000).toISOString().slice(0, 19)}Z`;
}
