import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import type { ForgePullRequest } from '#roles/ports/forge/forge.ts';
import { Git } from '../../../adapters/git/git.ts';
import { toBranchRef, toCloneUrl } from '../../../adapters/git/refs.ts';
import { withCache } from '../cached-forge.ts';
import { connectToRepository, toReadCredentials } from '../pull-forge.ts';
import type { ReviewTarget, TargetParts } from '../target.ts';

/** Enough of a target to run its tests. */
export type TestTarget = Pick<ReviewTarget, 'pull' | 'forge' | 'source'>;

/**
 * Presents a branch on a forge as a pull request without changes.
 * @param branch default: the default branch
 * @throws MeshError `usage`, `not-found`, `git-failed`
 */
export async function openRepositoryTarget(
  url: string,
  branch: string | undefined,
  parts: TargetParts,
): Promise<TestTarget> {
  const { dir, signal } = parts;
  const { at, siteUrl, client, isAnonymous } = await connectToRepository(url, parts);
  const { repository } = at;
  const credentials = toReadCredentials(client.git, isAnonymous);
  const cloneUrl = toCloneUrl(siteUrl, repository);
  const home = join(dir, 'remote');
  await mkdir(home);
  const git = new Git({
    home,
    gitDir: join(home, 'git'),
    workTree: home,
    protocol: url.startsWith('http:') ? 'http' : 'https',
  });
  await git.run(['init', '--quiet'], { signal });
  const login = await credentials(repository, signal);
  const call = { credential: login && { ...login, url: cloneUrl }, signal };
  const listed = await git.run(
    ['ls-remote', '--symref', cloneUrl, branch === undefined ? 'HEAD' : toBranchRef(branch)],
    call,
  );
  const ref = branch ?? /^ref: refs\/heads\/(\S+)\tHEAD$/m.exec(listed)?.[1];
  const sha = /^([0-9a-f]+)\t/m.exec(listed)?.[1];
  if (ref === undefined || sha === undefined) {
    const fix = 'Name a branch of that repository with --head.';
    throw new MeshError('not-found', { what: 'branch', id: branch ?? 'HEAD' }, { fix });
  }
  const pull: ForgePullRequest = {
    repository,
    number: 1,
    title: ref,
    body: '',
    url,
    labels: [],
    author: 'author',
    association: 'OWNER',
    state: 'open',
    draft: false,
    merged: false,
    base: { ref, sha },
    head: { ref, sha },
  };
  const forge = {
    ...withCache(client.forge),
    pullRequest: async () => pull,
    changedFiles: async () => ({ items: [], cut: false }),
  };
  return { pull, forge, source: { siteUrl, credentials, privateAccess: { forge: client.forge, credentials } } };
}
