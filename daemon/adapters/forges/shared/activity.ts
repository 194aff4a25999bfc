import * as z from 'zod';
import { withHostOf, withoutHost } from '#protocols/repositories/repository-name.ts';
import {
  type CommitFilter,
  type DatedCommit,
  MAX_ACTIVITY_ITEMS,
  type Tag,
  type Thread,
} from '#roles/ports/forge/activity.ts';
import type { CommitRange, Listing, RepositoryActivity, RepositoryNames } from '#roles/ports/forge/forge.ts';
import { NamedSchema, ReleaseSchema, ThreadSchema } from './activity-shapes.ts';
import { ifFound, type PaginationOptions, type RestApi, type RestParameters, splitRepository } from './rest.ts';

/** The requests in which forges differ. */
export interface ActivityDialect extends Pick<RepositoryActivity, 'threads' | 'search'> {
  tip(branch: string): Promise<string | undefined>;
  tag(name: string): Promise<string | undefined>;
  /** Both return the newest commit first, and request no further page after `limit`. */
  log(filter: Omit<CommitFilter, 'base'>, limit?: number): Promise<Listing<DatedCommit>>;
  range(range: CommitRange, limit?: number): Promise<Listing<DatedCommit>>;
}

const AboutSchema = z.object({ full_name: z.string(), default_branch: z.string() });
/** What `git check-ref-format` rejects, because it has another meaning in a revision or a path. */
const INVALID_TAG = /[\p{Cc} ~^:?*[\\]|\.\.|@\{|(?:^|\/)(?:[./]|$)/u;

export type RepositoryApi = ReturnType<typeof bindRepository>;

/** Returns reads of the paths below one repository. */
export function bindRepository(api: RestApi, repository: string, signal: AbortSignal) {
  const place = splitRepository(repository);
  const route = 'GET /repos/{owner}/{repo}';
  return {
    name: withoutHost(repository),
    get: <T>(path: string, query: RestParameters, schema: z.ZodType<T>): Promise<T> =>
      api.fetchOne(route + path, { ...query, ...place }, schema, signal),
    list: <T>(
      path: string,
      query: RestParameters,
      schema: z.ZodType<T>,
      { limit = MAX_ACTIVITY_ITEMS, listField }: Pick<PaginationOptions<T>, 'limit' | 'listField'> = {},
    ): Promise<Listing<T>> =>
      api.fetchAll({ route: route + path, parameters: { ...query, ...place }, schema, limit, listField }, signal),
  };
}

/** Forges redirect the old name of a renamed or transferred repository. */
export async function readNames(
  api: RestApi,
  repository: string,
  signal: AbortSignal,
): Promise<RepositoryNames | undefined> {
  const about = await ifFound(bindRepository(api, repository, signal).get('', {}, AboutSchema));
  return about && { repository: withHostOf(repository, about.full_name), defaultBranch: about.default_branch };
}

/** Returns undefined if the name is redirected to a repository with another name. */
export async function openActivity(
  api: RepositoryApi,
  dialect: ActivityDialect,
): Promise<RepositoryActivity | undefined> {
  const name = api.name.toLowerCase();
  const about = await api.get('', {}, AboutSchema);
  if (about.full_name.toLowerCase() !== name) return undefined;
  // The URL ends with OWNER/NAME/issues/NUMBER.
  const isOwn = ({ url }: Thread) => url.toLowerCase().split('/').slice(-4, -2).join('/') === name;
  return {
    threads: async (filter) => {
      // A comma would separate two labels.
      const { items, cut } = await dialect.threads(
        filter.label?.includes(',') ? { ...filter, label: undefined } : filter,
      );
      return { items: items.filter(isOwn), cut };
    },
    // Qualifiers and operators require punctuation or capitals.
    search: async (filter, words) =>
      (
        await dialect.search(
          filter,
          words
            .join(' ')
            .toLowerCase()
            .match(/[\p{L}\p{M}\p{N}_]+/gu) ?? [],
        )
      ).filter(isOwn),
    thread: async (number) => {
      const thread = await ifFound(api.get('/issues/{issue_number}', { issue_number: number }, ThreadSchema));
      return thread && isOwn(thread) ? thread : undefined;
    },
    tags: () => listTags(api),
    resolve: async (tag) => {
      const tagged = tag === undefined || INVALID_TAG.test(tag) ? undefined : await ifFound(dialect.tag(tag));
      const isDefault = [undefined, 'HEAD', about.default_branch].includes(tag);
      return tagged ?? (isDefault ? dialect.tip(about.default_branch) : undefined);
    },
    commits: async (filter) => {
      const { items, cut } = await listCommits(filter, dialect);
      return { items: items.filter(({ committedAt }) => committedAt >= (filter.since ?? committedAt)), cut };
    },
    commit: async (hash, head) => {
      if (!/^[0-9a-f]{7,64}$/.test(hash)) return undefined;
      const commit = (await ifFound(dialect.log({ head: hash }, 1)))?.items[0];
      if (!commit?.sha.startsWith(hash)) return undefined;
      const unmerged = await ifFound(dialect.range({ base: head, head: commit.sha }, 1));
      return unmerged?.items.length === 0 ? commit : undefined;
    },
  };
}

async function listTags(api: RepositoryApi): Promise<Listing<Tag>> {
  const tags = await api.list('/tags', {}, NamedSchema);
  const releases = await api.list('/releases', {}, ReleaseSchema);
  const byName = new Map<string, Tag>(tags.items.map((tag) => [tag.name, tag]));
  for (const { tag_name: name, draft, prerelease: isPrerelease, published_at: publishedAt } of releases.items)
    if (!draft && publishedAt) byName.set(name, { name, release: { publishedAt, isPrerelease } });
  return { items: [...byName.values()], cut: tags.cut || releases.cut };
}

async function listCommits({ base, ...filter }: CommitFilter, dialect: ActivityDialect): Promise<Listing<DatedCommit>> {
  if (base === undefined) return dialect.log(filter);
  const range = await dialect.range({ base, head: filter.head });
  if (filter.path === undefined || range.items.length === 0) return range;
  // GitHub cannot filter a range by path.
  const since = Math.min(...range.items.map(({ committedAt }) => committedAt)) - 1_000;
  const ofPath = await dialect.log({ ...filter, since });
  const shas = new Set(ofPath.items.map(({ sha }) => sha));
  return { items: range.items.filter(({ sha }) => shas.has(sha)), cut: range.cut || ofPath.cut };
}
