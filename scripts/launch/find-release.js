import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isModified, readGit } from '../build/bundle/git.js';

/**
 * @typedef {object} Release
 * @property {string} tag
 * @property {string} asset file name of the package for this platform
 * @property {string | undefined} repository its URL for HTTP, if it has one
 */

/**
 * Returns the release whose tag the user named. A commit or a branch has none, even if the tag points to it: a release's
 * files can be replaced, and a pinned commit must not depend on them.
 * @param {string} root
 * @returns {Release | undefined}
 */
export function findRelease(root) {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const tag = `v${version}`;
  const origin = findActionOrigin(root, tag) ?? findCloneOrigin(root, tag);
  if (origin === undefined) return undefined;
  return { tag, asset: `mindmesh-${version}-${process.platform}-${process.arch}`, repository: toWebUrl(origin) };
}

/**
 * A runner's copy has no .git, and in a nested action `github.action_ref` describes the outer one. So the directory
 * decides: `_actions/OWNER/NAME/REF`, or `OWNER-NAME@REF` with act.
 * @param {string} root
 * @param {string} tag
 */
function findActionOrigin(root, tag) {
  const { GITHUB_ACTION_PATH: given, GITHUB_SERVER_URL: server, MINDMESH_ACTION_REPOSITORY: named } = process.env;
  if (!given || !server || !existsSync(given) || realpathSync(given) !== root) return undefined;
  const path = resolve(given);
  const [, repository, ref] = /\/_actions\/([^/]+\/[^/]+)\/(.+)$/.exec(path) ?? [];
  if (ref === tag) return `${server}/${repository}`;
  return named && path.endsWith(`/${named.replace('/', '-')}@${tag}`) ? `${server}/${named}` : undefined;
}

/**
 * Only the reflog records under which name a commit was checked out.
 * @param {string} root
 * @param {string} tag
 */
function findCloneOrigin(root, tag) {
  const [, head, action = ''] = /^(\w+) (.*)/.exec(readGit(root, 'reflog', '-1', '--format=%H %gs') ?? '') ?? [];
  const target = /^checkout: moving from \S+ to (?:(?:refs\/)?tags\/)?(\S+)$/.exec(action)?.[1];
  const isFetched = target === 'FETCH_HEAD';
  if (!isFetched && target !== tag && !action.startsWith('clone: ')) return undefined;
  if (readGit(root, 'symbolic-ref', '--quiet', 'HEAD') !== undefined || isModified(root)) return undefined;
  if (readGit(root, 'rev-parse', `${isFetched ? 'FETCH_HEAD' : `refs/tags/${tag}`}^{commit}`) !== head)
    return undefined;
  return isFetched ? findFetchedOrigin(root, tag) : readGit(root, 'config', 'remote.origin.url');
}

/**
 * pre-commit fetches one revision without storing its tag. FETCH_HEAD then reads `HASH\t\ttag 'v1.2.3' of URL`.
 * @param {string} root
 * @param {string} tag
 */
function findFetchedOrigin(root, tag) {
  const file = resolve(root, readGit(root, 'rev-parse', '--git-path', 'FETCH_HEAD') ?? '');
  const [, fetched, url] = /^\w+\t\ttag '(.+?)' of (.+)/.exec(readFileSync(file, 'utf8')) ?? [];
  return fetched === tag ? url : undefined;
}

/**
 * Converts a remote, also one for SSH, and omits its credentials.
 * @param {string} remote
 */
function toWebUrl(remote) {
  const text = remote.replace(/^(?:[^@/]+@)?([^:/]+):(?!\/\/)\/?/, 'ssh://$1/');
  if (!URL.canParse(text)) return undefined;
  const { protocol, origin, hostname, pathname } = new URL(text);
  const path = pathname.replace(/(\.git)?\/*$/, '');
  if (protocol === 'ssh:') return `https://${hostname}${path}`;
  return protocol === 'https:' || protocol === 'http:' ? `${origin}${path}` : undefined;
}
