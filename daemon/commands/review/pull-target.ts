import { join } from 'node:path';
import { loadSettingsWithProblems } from '#agents/context/settings/repository-settings.ts';
import type { ReviewRequest } from '#protocols/api/review.ts';
import { formatAuthorPermission } from '#protocols/display/explain-text.ts';
import { errorMessage, hasCategory, MeshError } from '#protocols/errors.ts';
import type { AuthorPermission } from '#protocols/repositories/permission.ts';
import { NO_REVIEW_DEFAULTS } from '#protocols/repositories/review-defaults.ts';
import { canWrite, mayBePrivateMember, UNKNOWN_ACCOUNT, WRITER_ASSOCIATION } from '#roles/policy/trust.ts';
import type { Forge, ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { CloneCache } from '../../adapters/git/reader/clone-cache.ts';
import { loadAcceptances } from './acceptances.ts';
import { withCache } from './cached-forge.ts';
import { toExclusionLayers } from './exclusions.ts';
import { connectToPull, toReadCredentials } from './pull-forge.ts';
import type { ReviewTarget, TargetParts } from './target.ts';

const SET_TOKEN = 'Set GITHUB_TOKEN, for example to the output of `gh auth token`';

/** @throws MeshError `usage`, or a forge error */
export async function openPullTarget(request: ReviewRequest, parts: TargetParts): Promise<ReviewTarget> {
  const { url = '', post, head: expectedHead } = request;
  const { dir, runtime, signal } = parts;
  const { at, siteUrl, client, isAnonymous } = await connectToPull(url, parts);
  if (post && isAnonymous)
    throw new MeshError(
      'usage',
      { problem: '--post requires a token' },
      { fix: `${SET_TOKEN}. The token needs write permission for pull requests.` },
    );
  const current = await client.forge.pullRequest(at, signal).catch((error: unknown) => {
    throw isAnonymous ? suggestToken(error) : error;
  });
  if (post && (current.state !== 'open' || current.locked === true)) {
    const problem = `${url} is ${current.state === 'open' ? 'locked' : 'closed'}, so nothing can be posted`;
    throw new MeshError('usage', { problem }, { fix: 'Omit --post to print the review instead.' });
  }
  // Nothing can be posted with an unknown login, so fail before the first model call.
  if (post) await client.ownLogin();
  // GitHub does not return permissions to anonymous callers.
  const author: AuthorTrust = isAnonymous ? current : await resolveAuthorTrust(current, client.forge, signal);
  // Generals skip closed pull requests and follow new commits, so pin the state that they should review.
  const pull = { ...current, association: author.association, state: 'open', merged: false } as const;
  const forge: Forge = {
    ...withCache(client.forge),
    pullRequest: async (ref, signal) => (ref.number === at.number ? pull : client.forge.pullRequest(ref, signal)),
  };
  const { repository, number, base, head } = pull;
  const destination = post && {
    forge: client.forge,
    threads: await client.loadThreads(),
    adapters: await client.loadEffects(),
  };
  const credentials = toReadCredentials(client.git, isAnonymous);
  // A command is not resumed after an outage, so it continues without the clone.
  const clones = new CloneCache(
    { dir: join(dir, 'sources'), siteUrlOf: () => siteUrl, outageWaitMs: 0 },
    { credentials, clock: runtime },
  );
  const name = `${repository}#${number}`;
  const { accepted, notes } = await loadAcceptances(pull, forge, parts.config, signal);
  const target: ReviewTarget = {
    change: { kind: 'pull-request', name, repository, url: pull.url, base: base.sha, head: expectedHead ?? head.sha },
    pull,
    forge,
    exclusions: await loadDefaultExclusions(pull, forge, signal),
    directories: clones,
    source: { siteUrl, credentials, privateAccess: { forge: client.forge, credentials } },
    ...(destination && { destination }),
    accepted,
    notes: [...(post && author.note !== undefined ? [author.note] : []), ...notes],
  };
  if (expectedHead === undefined || expectedHead === head.sha) return target;
  const note = `The head of ${name} is ${head.sha}, not ${expectedHead}. Use the review of the newer commit, or omit --head.`;
  return { ...target, isUnknown: true, notes: [note] };
}

/** The base branch may be older than an exclusion. @throws MeshError `exclusions-unknown` */
async function loadDefaultExclusions({ repository, base }: ForgePullRequest, forge: Forge, signal: AbortSignal) {
  const branch = (await forge.names?.({ repository }, signal))?.defaultBranch;
  if (branch === base.ref) return [];
  const read = await loadSettingsWithProblems({
    repository,
    branch,
    forge,
    reviewDefaults: NO_REVIEW_DEFAULTS,
    signal,
  });
  return toExclusionLayers(read, `the default branch of ${repository}`);
}

function suggestToken(error: unknown): unknown {
  const isForToken = (['not-found', 'rate-limited', 'unauthorized'] as const).some((each) => hasCategory(error, each));
  if (!isForToken || !(error instanceof MeshError)) return error;
  const fix = `${SET_TOKEN}. Without one, GitHub shows only public repositories and allows 60 requests per hour.`;
  return new MeshError(error.code, error.facts, { cause: error, fix });
}

interface AuthorTrust {
  readonly association: string;
  /** Why the author is untrusted. */
  readonly note?: string;
}

/** Decides like a node: if the association is untrusted, the repository permission counts (T6). */
async function resolveAuthorTrust(
  pull: ForgePullRequest,
  forge: Pick<Forge, 'permission'>,
  signal: AbortSignal,
): Promise<AuthorTrust> {
  const { repository, author: login, association } = pull;
  if (!mayBePrivateMember(pull)) return { association };
  const author = await forge.permission({ repository, login }, signal).then(
    (permission): AuthorPermission => (permission ? { login, permission } : { login, problem: UNKNOWN_ACCOUNT }),
    (error: unknown): AuthorPermission => ({ login, problem: errorMessage(error) }),
  );
  signal.throwIfAborted();
  if (canWrite(author.permission)) return { association: WRITER_ASSOCIATION };
  return {
    association,
    note: `No inline comments are posted, because the author is untrusted: ${formatAuthorPermission(author)}.`,
  };
}
