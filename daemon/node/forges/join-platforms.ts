import type { EffectTarget } from '#protocols/effects/effects.ts';
import { MeshError } from '#protocols/errors.ts';
import { parseForgeHost } from '#protocols/repositories/repository-name.ts';
import type { ConvergingAdapter, EffectAdapter, EffectAdapters, ExactAdapter } from '#roles/ports/effects.ts';
import type { Forge } from '#roles/ports/forge/forge.ts';
import type { Platform, PlatformClient, Platforms } from '#roles/ports/forge/platform.ts';
import type { ReviewThreads } from '#roles/ports/forge/review-threads.ts';

/** Returns the part of the forge that hosts a repository. @throws MeshError `forge-unconfigured` */
type Select<T> = (repository: string) => T;
/** By host; GitHub has none. */
type ByHost<T> = ReadonlyMap<string | undefined, T>;

/** Joins forges, so that each call goes to the forge that hosts its repository. */
export function joinPlatforms(github: Platform, others: ReadonlyMap<string, Platform> = new Map()): Platforms {
  const byHost: ByHost<Platform> = new Map([[undefined, github], ...others]);
  const of = (repository: string) => byHost.get(parseForgeHost(repository)) ?? github;
  const clients = new Map([...byHost].flatMap(([host, { client }]) => (client ? [[host, client] as const] : [])));
  return {
    github,
    others,
    of,
    addresses: {
      repositoryUrl: (repository) => of(repository).addresses.repositoryUrl(repository),
      pullRequestUrl: (at) => of(at.repository).addresses.pullRequestUrl(at),
    },
    parseFileUrl: (url) => [...byHost.values()].flatMap(({ addresses }) => addresses.parseFileUrl(url) ?? [])[0],
    ...(clients.size > 0 && { client: joinClients(clients) }),
  };
}

/** Returns the forges for which this node has credentials. */
export function listConnected({ github, others }: Platforms): readonly Required<Platform>[] {
  return [github, ...others.values()].flatMap(({ client, ...rest }) => (client ? [{ ...rest, client }] : []));
}

function joinClients(clients: ByHost<PlatformClient>): NonNullable<Platforms['client']> {
  const of = createSelector(clients);
  const loadAll = async <T>(load: (client: PlatformClient) => Promise<T>): Promise<ByHost<T>> =>
    new Map(await Promise.all([...clients].map(async ([host, client]) => [host, await load(client)] as const)));
  return {
    forge: joinForges((repository) => of(repository).forge),
    git: {
      credentials: async (repository, access) => of(repository).git.credentials(repository, access),
      issueToken: async (repository, access) => of(repository).git.issueToken(repository, access),
    },
    webhooks: [...clients.values()].flatMap(({ webhooks }) => webhooks),
    loadThreads: async () => joinThreads(createSelector(await loadAll((client) => client.loadThreads()))),
    loadEffects: async () => joinEffects(await loadAll((client) => client.loadEffects())),
  };
}

function createSelector<T>(parts: ByHost<T>): Select<T> {
  return (repository) => {
    const part = parts.get(parseForgeHost(repository));
    if (part === undefined) throw new MeshError('forge-unconfigured', { repository });
    return part;
  };
}

function joinForges(of: Select<Forge>): Required<Omit<Forge, 'isGated'>> {
  return {
    pullRequest: async (at, signal) => of(at.repository).pullRequest(at, signal),
    changedFiles: async (at, signal) => of(at.repository).changedFiles(at, signal),
    commits: async (at, signal) => of(at.repository).commits(at, signal),
    history: async (at, signal) => of(at.repository).history?.(at, signal) ?? [],
    compare: async (at, signal) => of(at.repository).compare(at, signal),
    pullRequestsOf: async (at, signal) => of(at.repository).pullRequestsOf(at, signal),
    baseBeforeMerge: async (at, signal) => of(at.repository).baseBeforeMerge?.(at, signal),
    openPullRequest: async (at, signal) => of(at.repository).openPullRequest(at, signal),
    file: async (at, signal) => of(at.repository).file(at, signal),
    paths: async (at, signal) => of(at.repository).paths(at, signal),
    issue: async (at, signal) => of(at.repository).issue(at, signal),
    limitation: async (at, signal) => of(at.repository).limitation?.(at, signal),
    ownIssues: async (at, signal) => of(at.repository).ownIssues?.(at, signal) ?? [],
    comments: async (at, signal) => of(at.repository).comments(at, signal),
    reviewComments: async (at, signal) => of(at.repository).reviewComments(at, signal),
    reviews: async (at, signal) => of(at.repository).reviews(at, signal),
    checks: async (at, signal) => of(at.repository).checks(at, signal),
    checkOutput: async (at, signal) => of(at.repository).checkOutput?.(at, signal) ?? { text: '', annotations: [] },
    baseLag: async (at, signal) => of(at.repository).baseLag?.(at, signal),
    rewrites: async (at, signal) => of(at.repository).rewrites?.(at, signal),
    pushers: async (at, signal) => of(at.repository).pushers?.(at, signal) ?? { items: [], cut: true },
    permission: async (at, signal) => of(at.repository).permission(at, signal),
    isPrivate: async (at, signal) => of(at.repository).isPrivate?.(at, signal) ?? false,
    names: async (at, signal) => of(at.repository).names?.(at, signal),
    activity: async (at, signal) => of(at.repository).activity?.(at, signal),
    tip: async (at, signal) => of(at.repository).tip(at, signal),
  };
}

function joinThreads(of: Select<ReviewThreads>): Required<ReviewThreads> {
  return {
    ownLogin: async (repository) => of(repository).ownLogin?.(repository),
    ours: async (at, signal) => of(at.repository).ours(at, signal),
    summary: async (at, key, signal) => of(at.repository).summary(at, key, signal),
    requestsForChanges: async (at, signal) => of(at.repository).requestsForChanges(at, signal),
  };
}

function joinEffects(byHost: ByHost<Readonly<Record<string, EffectAdapter>>>): EffectAdapters {
  const of = createSelector(byHost);
  const samples = new Map([...byHost.values()].flatMap((adapters) => Object.entries(adapters)));
  const joined = [...samples].map(([kind, sample]) => {
    // A kind has the same class on every forge.
    const select = <A extends EffectAdapter>({ repository = '' }: EffectTarget): A => {
      const adapter = of(String(repository))[kind];
      if (adapter === undefined) throw new MeshError('effect-unserved', { kind });
      return adapter as A;
    };
    return [kind, sample.class === 'exact' ? joinExact(select) : joinConverging(select, sample)];
  });
  return Object.fromEntries(joined);
}

function joinExact(of: (target: EffectTarget) => ExactAdapter): ExactAdapter {
  return { class: 'exact', create: async (target, ...rest) => of(target).create(target, ...rest) };
}

/** @param sample shows whether items of this kind can be rewritten, which is the same on every forge */
function joinConverging(of: (target: EffectTarget) => ConvergingAdapter, sample: ConvergingAdapter): ConvergingAdapter {
  return {
    class: 'converging',
    list: async (target, ...rest) => of(target).list(target, ...rest),
    write: async (target, ...rest) => of(target).write(target, ...rest),
    remove: async (target, ...rest) => of(target).remove(target, ...rest),
    ...(sample.rewrite && { rewrite: async (target, ...rest) => of(target).rewrite?.(target, ...rest) }),
  };
}
