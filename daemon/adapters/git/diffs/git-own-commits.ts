import { join } from 'node:path';
import { BoundedMap } from '#lib/bounded-map.ts';
import { MeshError } from '#protocols/errors.ts';
import { MINUTE_MS } from '#protocols/time.ts';
import {
  type CommitDifference,
  type LinkedCommit,
  type OwnCommits,
  SHORT_HASH_CHARS,
} from '#roles/ports/code/own-commits.ts';
import type { Listing } from '#roles/ports/forge/forge.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { validateSha } from '../refs.ts';
import { GitClones, type GitClonesParts } from './git-clones.ts';
import { isRangeShallow } from './history.ts';
import type { ScratchClone } from './scratch-clone.ts';

export interface GitOwnCommitsOptions {
  /** Parent of the scratch clones, readable only by this user. */
  readonly dir: string;
  /** Git server of the forge, e.g. `https://github.com`. */
  readonly siteUrlOf: (repository: string) => string;
}

interface GitOwnCommitsParts extends GitClonesParts {
  readonly clock: Pick<Runtime, 'after' | 'monotonic'>;
}

/** How far below the tip of a branch or tag a commit is found. */
const MAX_OWN_DEPTH = 16_384;
const FETCH_DEPTHS = [128, 2_048, MAX_OWN_DEPTH];
export const MAX_RANGE_COMMITS = 1_000;
/** A commit that was removed from its branch stays readable for this long. */
const KNOWN_TTL_MS = 10 * MINUTE_MS;
const MAX_KNOWN_HASHES = 10_000;

const REFSPECS = ['+HEAD:refs/own/HEAD', '+refs/heads/*:refs/own/heads/*', '+refs/tags/*:refs/own/tags/*'];
const HASH = /^[0-9a-f]{7,64}$/i;

/** Fetches the commits of all branches and tags, without their files, into short-lived clones. */
export class GitOwnCommits implements OwnCommits {
  readonly #options: GitOwnCommitsOptions;
  readonly #parts: GitOwnCommitsParts;
  /** By git server. */
  readonly #clones = new Map<string, GitClones>();
  /** By repository and hash, whole or abbreviated: an investigation reads the same commits many times. */
  readonly #known = new BoundedMap<string, { readonly sha: string; readonly until: number }>(MAX_KNOWN_HASHES);

  constructor(options: GitOwnCommitsOptions, parts: GitOwnCommitsParts) {
    this.#options = options;
    this.#parts = parts;
  }

  async resolve(repository: string, names: readonly string[], signal: AbortSignal) {
    const known = names.map((name) => this.#recall(repository, name));
    if (!known.includes(undefined)) return known;
    return this.#withClone(repository, signal, async (clone) => {
      let shas = known;
      await deepenUntil(clone, async () => {
        shas = await resolveNames(clone, names);
        return !shas.includes(undefined);
      });
      for (const [index, sha] of shas.entries()) if (sha !== undefined) this.#remember(repository, sha, names[index]);
      return shas;
    });
  }

  listTags(repository: string, signal: AbortSignal): Promise<readonly string[]> {
    return this.#withClone(repository, signal, async (clone) => {
      await clone.fetch(REFSPECS, '--depth=1', '--filter=tree:0');
      return (await clone.run(['for-each-ref', '--format=%(refname:lstrip=3)', 'refs/own/tags']))
        .split('\n')
        .filter(Boolean);
    });
  }

  between(repository: string, range: { from: string; to: string }, signal: AbortSignal): Promise<CommitDifference> {
    const [from, to] = [validateSha(range.from, 'log'), validateSha(range.to, 'log')];
    return this.#withClone(repository, signal, async (clone) => {
      let areOwn = false;
      const isWhole = await deepenUntil(clone, async () => {
        areOwn = !(await resolveNames(clone, [from, to])).includes(undefined);
        return areOwn && !(await isRangeShallow(clone, { base: from, head: to }));
      });
      if (!areOwn) {
        const problem = `${from} or ${to} is no longer on a branch or tag`;
        throw new MeshError('git-failed', { what: 'log', problem }, { fix: 'Tag the commits that you deploy.' });
      }
      // Unlike `from..to`, the merge bases are right even if the dates of the commits are not in order.
      const bases = (await clone.run(['rev-parse', `${from}...${to}`])).split('\n').filter((line) => line[0] === '^');
      const [added, removed] = [await listCommits(clone, [to, ...bases]), await listCommits(clone, [from, ...bases])];
      for (const { sha, parents } of [...added.items, ...removed.items])
        for (const each of [sha, ...parents]) this.#remember(repository, each);
      return { added: { ...added, cut: added.cut || !isWhole }, removed };
    });
  }

  #recall(repository: string, name: string): string | undefined {
    const known = this.#known.get(`${repository} ${name}`);
    return known !== undefined && known.until > this.#parts.clock.monotonic() ? known.sha : undefined;
  }

  /** Tags and branches can move, so a name is kept only if it is a prefix of the hash. */
  #remember(repository: string, sha: string, name = sha): void {
    const until = this.#parts.clock.monotonic() + KNOWN_TTL_MS;
    for (const hash of [sha, sha.slice(0, SHORT_HASH_CHARS), name])
      if (HASH.test(hash) && sha.startsWith(hash)) this.#known.set(`${repository} ${hash}`, { sha, until });
  }

  #withClone<T>(repository: string, signal: AbortSignal, work: (clone: ScratchClone) => Promise<T>): Promise<T> {
    const baseUrl = this.#options.siteUrlOf(repository);
    const dir = join(this.#options.dir, String(this.#clones.size));
    const clones = this.#clones.get(baseUrl) ?? new GitClones({ dir, baseUrl }, this.#parts);
    this.#clones.set(baseUrl, clones);
    return clones.withClone(repository, signal, work);
  }
}

/** Returns false if the history ends, or the deepest fetch is reached, before `isEnough` holds. */
async function deepenUntil(clone: ScratchClone, isEnough: () => Promise<boolean>): Promise<boolean> {
  for (const depth of FETCH_DEPTHS) {
    await clone.fetch(REFSPECS, `--depth=${depth}`, '--filter=tree:0');
    if (await isEnough()) return true;
    if ((await clone.run(['rev-parse', '--is-shallow-repository'])).trim() === 'false') break;
  }
  return false;
}

/** Git never sees a name that is not in these lists: a partial clone would fetch an unknown hash, also from a fork. */
async function resolveNames(clone: ScratchClone, names: readonly string[]): Promise<(string | undefined)[]> {
  const commits = (await clone.run(['rev-list', '--all'])).split('\n');
  const refs = new Set((await clone.run(['for-each-ref', '--format=%(refname)'])).split('\n'));
  const shas: (string | undefined)[] = [];
  for (const name of names) {
    const matches = HASH.test(name) ? commits.filter((sha) => sha.startsWith(name.toLowerCase())) : [];
    const ref = listRefs(name).find((each) => refs.has(each));
    if (matches.length === 1) shas.push(matches[0]);
    else shas.push(ref && (await clone.run(['rev-parse', '--verify', `${ref}^{commit}`])).trim());
  }
  return shas;
}

/** The tag of an image often differs from that in git by a leading `v`. */
function listRefs(name: string): string[] {
  if (name === 'HEAD') return ['refs/own/HEAD'];
  const otherSpelling = /^v\d/.test(name) ? name.slice(1) : `v${name}`;
  return [`refs/own/tags/${name}`, `refs/own/heads/${name}`, `refs/own/tags/${otherSpelling}`];
}

async function listCommits(clone: ScratchClone, revisions: readonly string[]): Promise<Listing<LinkedCommit>> {
  const flags = ['-z', '--topo-order', '--no-mailmap', `--max-count=${MAX_RANGE_COMMITS + 1}`];
  const log = await clone.run(['log', ...flags, '--format=%H%n%P%n%an%n%B', ...revisions]);
  const items = log
    .split('\0')
    .slice(0, -1)
    .map((entry) => {
      const [sha = '', parents = '', author = '', message = ''] = entry.split('\n', 4);
      return { sha, parents: parents.split(' ').filter(Boolean), author, message };
    });
  return { items: items.slice(0, MAX_RANGE_COMMITS), cut: items.length > MAX_RANGE_COMMITS };
}
