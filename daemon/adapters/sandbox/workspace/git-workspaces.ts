import { createHash } from 'node:crypto';
import { mkdir, readFile, rename, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as z from 'zod';
import { parseJson } from '#lib/json.ts';
import { withoutHost } from '#protocols/repositories/repository-name.ts';
import type { ModelAccess, WorkspaceSpec, Workspaces } from '#roles/ports/code/workspace.ts';
import { mayHoldKeys } from '#roles/text/secrets/mask-keys.ts';
import { Git, type GitCredential } from '../../git/git.ts';
import { CheckoutOrigin, type LocalCheckout } from '../../git/origin/checkout-origin.ts';
import type { GitCredentialProvider } from '../../git/origin/forge-origin.ts';
import { ForgeOrigin, type PrivateAccess } from '../../git/origin/forge-origin.ts';
import type { Origin } from '../../git/origin/origin.ts';
import { Supplements } from '../../git/origin/supplements.ts';
import { toBranchRef, toCloneUrl, validateSha } from '../../git/refs.ts';
import { checkOut, checkOutLocally, listWithinBounds, SHALLOW_FETCH } from '../../git/shallow-clone.ts';
import { Snapshots } from '../../git/snapshots.ts';
import { DEFAULT_WORKSPACE_BOUNDS, type WorkspaceBounds } from '../../git/workspace-bounds.ts';
import { removeAbandoned } from './abandoned.ts';
import { GitWorkspace } from './git-workspace.ts';
import type { PackageKinds } from './packages/ecosystems.ts';
import { Installer } from './packages/installer.ts';
import { selectOfficialImage } from './packages/official-image.ts';
import { PackageCache } from './packages/package-cache.ts';
import type { Sandboxes } from './sandbox.ts';

export interface WorkspacesOptions {
  /** Parent of the workspaces, readable only by this user. */
  readonly dir: string;
  /** Returns the git server of a repository's forge, e.g. `https://github.com`. */
  readonly siteUrlOf: (repository: string) => string;
  /** Has the commits, submodules, LFS content and tags, so that no server is contacted. Requires `baseSha`. */
  readonly checkout?: Required<LocalCheckout>;
  /** On the file system of `dir`. Default: `cache` there. */
  readonly cacheDir?: string;
  readonly bounds?: Partial<WorkspaceBounds>;
  /** Languages whose packages are installed for the tests of a repository. Default: `none`. */
  readonly packages?: PackageKinds;
  /** URLs from which installations and `setup` may also download. */
  readonly registries?: readonly string[];
}

export interface WorkspacesParts {
  readonly sandbox: Sandboxes;
  readonly credentials: GitCredentialProvider;
  /** Default: only public submodules are fetched, and the repository counts as the user's own for registry logins. */
  readonly privateAccess?: PrivateAccess;
}

const DEFAULT_ACCESS: ModelAccess = { isReadable: () => true, mayMask: mayHoldKeys };
const DEFAULT_REF = 'refs/default';
const VISIBILITY_TIMEOUT_MS = 30_000;
const StateSchema = z.object({ terms: z.string(), baseSha: z.string() });

/**
 * Keeps shallow clones in one directory: `<digest of the key>/{tree,git,installed,supplements,state.json}`. A repository's files
 * are kept apart from its git directory. The directory `cache` keeps packages between tasks.
 */
export class GitWorkspaces implements Workspaces {
  readonly #options: WorkspacesOptions;
  readonly #bounds: WorkspaceBounds;
  readonly #parts: WorkspacesParts;
  readonly #cache: PackageCache;

  constructor(options: WorkspacesOptions, parts: WorkspacesParts) {
    this.#options = options;
    this.#bounds = { ...DEFAULT_WORKSPACE_BOUNDS, ...options.bounds };
    this.#parts = parts;
    this.#cache = new PackageCache(options.cacheDir ?? join(options.dir, 'cache'));
  }

  async open(spec: WorkspaceSpec, signal: AbortSignal): Promise<GitWorkspace> {
    const url = toCloneUrl(this.#options.siteUrlOf(spec.repository), spec.repository);
    const ref = spec.baseSha === undefined ? toBranchRef(spec.base) : validateSha(spec.baseSha);
    const dir = join(this.#options.dir, createHash('sha256').update(spec.key).digest('hex').slice(0, 32));
    const state = await readState(dir);
    const git = await this.#createGit(dir, url);
    // A task that waits longer than a day clones again, as it would on another node.
    await utimes(dir, new Date(), new Date());
    if (state === undefined) await removeAbandoned(this.#options.dir, /^[0-9a-f]{32}$/);
    const isReusable = state?.terms === formatTerms(spec) && (spec.baseSha ?? state.baseSha) === state.baseSha;
    const baseSha = isReusable ? state.baseSha : await this.#clone({ spec, url, ref, dir, git }, signal);
    const { packages: kinds = 'none', registries = [] } = this.#options;
    const { target, exclusions, access = DEFAULT_ACCESS, image, services = [], focus } = spec;
    const findSharedCommit = async (callSignal: AbortSignal) =>
      target === undefined ? baseSha : this.#fetchTarget({ spec, url, ref: target.sha, dir, git }, callSignal);
    const findImage = async (callSignal: AbortSignal) => {
      if (image !== undefined) return image;
      // Without a target, the base may be the branch of a pull request, which must not choose its image.
      const sha = await (target ? findSharedCommit(callSignal) : this.#fetchDefault({ spec, url, git }, callSignal));
      return selectOfficialImage(sha === undefined ? undefined : await new Snapshots(dir, git).load(sha), focus);
    };
    const sandbox = this.#parts.sandbox.open({ key: dir, services, findImage });
    const origin = this.#createOrigin(spec, dir);
    // On the command line, the target may be any revision, such as HEAD~1.
    const isLocal = target !== undefined && origin instanceof CheckoutOrigin;
    const history = isLocal ? await origin.nameHistory(target, signal) : (target?.ref ?? spec.base);
    const installer = new Installer(
      {
        dir: join(dir, 'installed'),
        scope: JSON.stringify([url, history, exclusions?.id ?? []]),
        kinds,
        registries,
        setup: spec.setup ?? [],
        isPublic: () => this.#isPublic(spec.repository),
        focus,
        onProgress: spec.onProgress,
      },
      { sandbox, cache: this.#cache },
    );
    const supplements = new Supplements({
      dir: join(dir, 'supplements'),
      git,
      sha: baseSha,
      origin,
      exclusions,
    });
    const unsupported = this.#parts.sandbox.hasImages ? {} : { image, services };
    return new GitWorkspace(
      { dir, baseSha, repository: withoutHost(spec.repository), bounds: this.#bounds, unsupported },
      { git, installer, sandbox, supplements, exclusions, access, findSharedCommit },
    );
  }

  /** Returns the commit, or undefined if it cannot be used. That only costs time, because nothing is cached then. */
  async #fetchTarget({ spec: { repository }, url, ref, git }: CloneRequest, signal: AbortSignal) {
    try {
      const sha = validateSha(ref);
      const isPresent = (await git.attempt(['cat-file', '-e', `${sha}^{tree}`], { signal })).code === 0;
      if (!isPresent && this.#options.checkout === undefined) {
        const credential = await this.#credential(repository, url, signal);
        await git.run(['fetch', ...SHALLOW_FETCH, url, sha], { credential, signal });
      }
      await listWithinBounds(repository, { git, sha }, this.#bounds);
      return sha;
    } catch (error) {
      if (signal.aborted) throw error;
      return undefined;
    }
  }

  async #fetchDefault({ spec, url, git }: Pick<CloneRequest, 'spec' | 'url' | 'git'>, signal: AbortSignal) {
    const credential = await this.#credential(spec.repository, url, signal);
    await git.run(['fetch', ...SHALLOW_FETCH, url, `+HEAD:${DEFAULT_REF}`], { credential, signal });
    return (await git.run(['rev-parse', DEFAULT_REF], { signal })).trim();
  }

  async #isPublic(repository: string): Promise<boolean> {
    const { forge } = this.#parts.privateAccess ?? {};
    if (forge === undefined) return false;
    return (await forge.isPrivate?.({ repository }, AbortSignal.timeout(VISIBILITY_TIMEOUT_MS))) !== true;
  }

  #createOrigin({ repository, approver }: WorkspaceSpec, dir: string): Origin {
    const { checkout, siteUrlOf } = this.#options;
    const { credentials, privateAccess } = this.#parts;
    const bounds = this.#bounds;
    if (checkout !== undefined) return new CheckoutOrigin(checkout, join(dir, 'home'), bounds);
    const scratchDir = join(dir, 'scratch');
    return new ForgeOrigin({
      siteUrl: siteUrlOf(repository),
      repository,
      scratchDir,
      bounds,
      credentials,
      privateAccess,
      approver,
    });
  }

  async #createGit(dir: string, url: string): Promise<Git> {
    const home = join(dir, 'home');
    for (const each of [this.#options.dir, dir, home, join(dir, 'tree')])
      await mkdir(each, { recursive: true, mode: 0o700 });
    const protocol = url.startsWith('http://') ? 'http' : 'https';
    return new Git({ home, gitDir: join(dir, 'git'), workTree: join(dir, 'tree'), protocol });
  }

  async #clone(request: CloneRequest, signal: AbortSignal): Promise<string> {
    const { spec, dir } = request;
    // Left by a process that was killed during the clone, or by work on another base.
    for (const part of ['state.json', 'git', 'tree', 'installed', 'supplements'])
      await rm(join(dir, part), { recursive: true, force: true });
    await mkdir(join(dir, 'tree'), { mode: 0o700 });
    const baseSha = await this.#checkOut(request, signal);
    const state = join(dir, 'state.json');
    await writeFile(`${state}.new`, JSON.stringify({ terms: formatTerms(spec), baseSha }));
    await rename(`${state}.new`, state);
    return baseSha;
  }

  async #checkOut({ spec: { repository }, url, ref, dir, git }: CloneRequest, signal: AbortSignal): Promise<string> {
    const objectsDir = this.#options.checkout?.objectsDir;
    if (objectsDir === undefined) {
      await git.run(['init', '--quiet'], { signal });
      const credential = await this.#credential(repository, url, signal);
      return checkOut({ repository, url, ref, credential }, git, this.#bounds, signal);
    }
    await checkOutLocally(
      { repository, objectsDir, sha: ref },
      { git, gitDir: join(dir, 'git') },
      this.#bounds,
      signal,
    );
    return ref;
  }

  async #credential(repository: string, url: string, signal: AbortSignal): Promise<GitCredential | undefined> {
    const login = await this.#parts.credentials(repository, signal);
    return login === undefined ? undefined : { ...login, url };
  }
}

interface CloneRequest {
  readonly spec: WorkspaceSpec;
  readonly url: string;
  readonly ref: string;
  readonly dir: string;
  readonly git: Git;
}

/** Submodules and the results of `setup` in a directory depend on all of these. */
function formatTerms({ repository, base, exclusions, approver }: WorkspaceSpec): string {
  return JSON.stringify([repository, base, exclusions?.id, approver]);
}

async function readState(dir: string): Promise<z.infer<typeof StateSchema> | undefined> {
  // If the file is missing or unreadable, the repository is cloned again.
  return StateSchema.safeParse(parseJson(await readFile(join(dir, 'state.json'), 'utf8').catch(() => ''))).data;
}
