import { posix } from 'node:path';
import { ignoreError } from '#lib/ignore-error.ts';
import { hasCode, MeshError } from '#protocols/errors.ts';
import { parseRepositoryName, withHostOf, withoutHost } from '#protocols/repositories/repository-name.ts';
import { isUnavailable } from '#roles/policy/failure.ts';
import type { Forge } from '#roles/ports/forge/forge.ts';
import type { GitLogin } from '#roles/ports/forge/platform.ts';
import { SYSTEM_TIMERS } from '../../network/timers.ts';
import { type ScratchClone, withScratchClone } from '../diffs/scratch-clone.ts';
import type { GitCredential } from '../git.ts';
import { toCloneUrl } from '../refs.ts';
import { checkOut } from '../shallow-clone.ts';
import type { WorkspaceBounds } from '../workspace-bounds.ts';
import { requestLfsObjects } from './lfs-api.ts';
import type { LfsObject, OpenLfsObject, Origin, Skipped, Submodule, SubmoduleTarget } from './origin.ts';
import { parseSubmoduleUrls, readGitmodulesArgs } from './submodules.ts';

/**
 * Called before each command that contacts the server, so that credentials can be short-lived. Undefined: no
 * credentials.
 */
export type GitCredentialProvider = (repository: string, signal: AbortSignal) => Promise<GitLogin | undefined>;

/** Gives a private repository its private submodules. */
export interface PrivateAccess {
  readonly forge: Pick<Forge, 'isPrivate' | 'permission'>;
  readonly credentials: GitCredentialProvider;
  /** The credentials are those of the person who asks for the work, so a fetch itself shows what they may read. */
  readonly isPersonal?: true;
}

export interface ForgeOriginOptions {
  readonly siteUrl: string;
  readonly repository: string;
  /** Directory for temporary clones. */
  readonly scratchDir: string;
  readonly bounds: WorkspaceBounds;
  /** For this repository. Default: none. */
  readonly credentials?: GitCredentialProvider;
  /** Default: only public submodules are fetched. */
  readonly privateAccess?: PrivateAccess;
  /** Login of the person who approved the work. */
  readonly approver?: string;
}

/** Without a server that supports partial clones, the history would come with all its files. */
const SCRATCH_BOUNDS = { diskBytes: 32 * 2 ** 20, timeMs: 30_000 };

/** Reads from the configured forge, whatever server the repository's files name. */
export class ForgeOrigin implements Origin {
  readonly lfsFix = 'Upload the content to the forge with `git lfs push --all`.';
  readonly #options: ForgeOriginOptions;
  readonly #url: string;
  #listed: Promise<readonly (string | undefined)[]> | undefined;

  constructor(options: ForgeOriginOptions) {
    this.#options = options;
    this.#url = toCloneUrl(options.siteUrl, options.repository);
  }

  async checkOutSubmodule(
    { sha, url }: Submodule,
    target: SubmoduleTarget,
    signal: AbortSignal,
  ): Promise<Origin | Skipped> {
    const { siteUrl, privateAccess } = this.#options;
    const repository = this.#resolve(url);
    if (repository === undefined)
      return { skipped: `it is not hosted on ${new URL(siteUrl).host}. Mirror it there, and update .gitmodules.` };
    const fetchWith = async (access: PrivateAccess | undefined) => {
      const options = { ...this.#options, repository, credentials: access?.credentials, privateAccess: access };
      const origin = new ForgeOrigin(options);
      const source = { repository, url: origin.#url, ref: sha, credential: await origin.#credential(signal) };
      await checkOut(source, target.git, options.bounds, signal);
      return origin;
    };
    await target.git.run(['init', '--quiet', '--template='], { signal });
    try {
      // Others may control a public submodule, so it gets no access to private ones.
      return await fetchWith(undefined);
    } catch (error) {
      if (signal.aborted || isUnavailable(error) || !hasCode(error, 'git-failed')) throw error;
    }
    const denial = await this.#denyPrivateSubmodule(repository, signal);
    if (denial === undefined) return fetchWith(privateAccess);
    return { skipped: `${withoutHost(repository)} is not public or has no commit ${sha.slice(0, 7)}. ${denial}` };
  }

  async locateLfsObjects(
    objects: readonly LfsObject[],
    signal: AbortSignal,
  ): Promise<ReadonlyMap<string, OpenLfsObject>> {
    return requestLfsObjects({ url: this.#url, credential: await this.#credential(signal) }, objects, signal);
  }

  listTags(signal: AbortSignal): Promise<string> {
    return this.#withClone(signal, ({ run }) => run(['ls-remote', '--tags', this.#url]));
  }

  listAncestors(sha: string, limit: number, signal: AbortSignal): Promise<readonly string[]> {
    return this.#withClone(signal, async ({ fetch, run }) => {
      await fetch([sha], '--filter=tree:0', `--depth=${limit}`);
      return (await run(['rev-list', `--max-count=${limit}`, sha])).split('\n');
    });
  }

  /**
   * Returns the rule that a private submodule breaks. Tests can print its files, so the author of a branch must not be
   * able to choose among all repositories that the node can read.
   */
  async #denyPrivateSubmodule(submodule: string, signal: AbortSignal): Promise<string | undefined> {
    const { repository, privateAccess } = this.#options;
    if ((await privateAccess?.forge.isPrivate?.({ repository }, signal)) !== true)
      return 'Private submodules are fetched only for private repositories.';
    const { owner } = parseRepositoryName(repository);
    if (parseRepositoryName(submodule).owner.toLowerCase() !== owner.toLowerCase())
      return `Private submodules are fetched only if they belong to ${owner}.`;
    this.#listed ??= this.#withClone(signal, async ({ fetch, run }) => {
      await fetch(['HEAD:refs/default'], '--filter=blob:none', '--depth=1');
      if ((await run(['ls-tree', 'refs/default', '--', '.gitmodules'])) === '') return [];
      const urls = parseSubmoduleUrls(await run(readGitmodulesArgs('refs/default')));
      return [...urls.values()].map((url) => this.#resolve(url));
    });
    if (!(await this.#listed).includes(submodule))
      return 'To allow a private submodule, add it to .gitmodules on the default branch.';
    return privateAccess?.isPersonal ? undefined : this.#denyApprover(submodule, signal);
  }

  /** Whoever can push to the default branch can also edit `.gitmodules` there. */
  async #denyApprover(submodule: string, signal: AbortSignal): Promise<string | undefined> {
    const { approver: login, privateAccess } = this.#options;
    if (login === undefined)
      return 'A private submodule is fetched only for work that a person approved on the forge. Approve it in a comment.';
    const permission = await ignoreError(
      Promise.resolve(privateAccess?.forge.permission({ repository: submodule, login }, signal)),
      (error) => !signal.aborted && error instanceof MeshError && !isUnavailable(error),
    );
    if (permission !== undefined && permission !== 'none') return undefined;
    return `The forge does not confirm that ${login} may read it. Ask somebody who may to approve the work.`;
  }

  /** Returns the repository that a relative, HTTP or SSH URL names; undefined if it is not on the forge. */
  #resolve(address: string): string | undefined {
    const { siteUrl, repository } = this.#options;
    const url = URL.parse(address.replace(/^([\w.-]+@[\w.-]+):\/?/, 'ssh://$1/'));
    const { hostname, pathname } = new URL(siteUrl);
    const absolute = url?.hostname === hostname ? url.pathname.replace(pathname, '') : '';
    const path = /^\.\.?\//.test(address) ? posix.join(withoutHost(repository), address) : absolute;
    const name = path.replace(/^\/|(?:\.git)?\/?$/g, '');
    const isValid = /^[A-Za-z0-9][\w.-]*\/(?!\.$)[\w.-]+$/.test(name) && !name.includes('..');
    return isValid ? withHostOf(repository, name) : undefined;
  }

  async #withClone<T>(signal: AbortSignal, work: (clone: ScratchClone) => Promise<T>): Promise<T> {
    const { scratchDir: dir, repository } = this.#options;
    const options = { ...SCRATCH_BOUNDS, dir, repository, url: this.#url, credential: await this.#credential(signal) };
    return withScratchClone(options, SYSTEM_TIMERS, signal, work);
  }

  async #credential(signal: AbortSignal): Promise<GitCredential | undefined> {
    const login = await this.#options.credentials?.(this.#options.repository, signal);
    return login && { ...login, url: this.#url };
  }
}
