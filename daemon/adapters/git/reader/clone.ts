import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { gitTimeoutError } from '#roles/policy/failure.ts';
import type { Runtime } from '#roles/ports/runtime.ts';
import { Git, type GitCredential } from '../git.ts';
import { measureBytes } from '../measure-bytes.ts';
import { isSha } from '../refs.ts';
import { withWatchdog } from '../watchdog.ts';

export interface CloneOptions {
  readonly dir: string;
  readonly repository: string;
  readonly url: string;
  /** Maximum size that one fetch may add. */
  readonly fetchBytes: number;
}

export interface CloneFetch {
  /** A sha, `refs/heads/…` or `HEAD`. */
  readonly source: string;
  readonly depth: number;
  readonly credential: GitCredential | undefined;
}

const FETCH_TIME_MS = 10 * 60_000;
const ENV = {
  // A small pack can hold a huge file; git exits rather than unpack it.
  GIT_ALLOC_LIMIT: '512m',
};

/** A shallow clone without files and index. It can be read while a fetch runs, but allows one fetch at a time. */
export class Clone {
  readonly git: Git;
  /** Size after the last fetch. */
  bytes = 0;
  fetchCount = 0;
  readonly #options: CloneOptions;
  readonly #clock: Pick<Runtime, 'after'>;
  #isCreated = false;

  constructor(options: CloneOptions, clock: Pick<Runtime, 'after'>) {
    const { dir, url } = options;
    const protocol = url.startsWith('http://') ? 'http' : 'https';
    this.git = new Git({
      home: join(dir, 'home'),
      workTree: join(dir, 'tree'),
      gitDir: join(dir, 'git'),
      protocol,
      env: ENV,
    });
    this.#options = options;
    this.#clock = clock;
  }

  /** Returns the sha of the commit. @throws MeshError `git-failed`, `workspace-full` */
  async fetch({ source, depth, credential }: CloneFetch, signal: AbortSignal): Promise<string> {
    await this.#create();
    this.fetchCount += 1;
    // With a ref for each fetch, the server sends only what is new.
    const ref = `refs/mindmesh/${this.fetchCount}`;
    const flags = [
      '--quiet',
      '--keep',
      '--no-tags',
      '--no-write-fetch-head',
      '--no-recurse-submodules',
      `--depth=${depth}`,
    ];
    const bytesBefore = this.bytes;
    const checkSize = async () => this.#checkGrowth((await this.#measure()) - bytesBefore);
    const limits = { timeMs: FETCH_TIME_MS, late: () => gitTimeoutError('fetch', FETCH_TIME_MS), checkSize };
    try {
      await withWatchdog(limits, this.#clock, signal, (limited) =>
        this.git.run(['fetch', ...flags, this.#options.url, `+${source}:${ref}`], { credential, signal: limited }),
      );
    } finally {
      await this.#removeLeftovers();
      this.bytes = await this.#measure();
    }
    this.#checkGrowth(this.bytes - bytesBefore);
    return isSha(source) ? source : (await this.git.run(['rev-parse', '--verify', `${ref}^{commit}`])).trim();
  }

  remove(): Promise<void> {
    return rm(this.#options.dir, { recursive: true, force: true, maxRetries: 3 });
  }

  async #create(): Promise<void> {
    if (this.#isCreated) return;
    for (const name of ['home', 'tree']) await mkdir(join(this.#options.dir, name), { recursive: true, mode: 0o700 });
    await this.git.run(['init', '--quiet', '--template=']);
    this.#isCreated = true;
  }

  #checkGrowth(bytes: number): void {
    const { repository, fetchBytes } = this.#options;
    if (bytes <= fetchBytes) return;
    throw new MeshError(
      'workspace-full',
      { repository, problem: `a fetch needs more than ${fetchBytes} bytes` },
      { fix: 'The repository is too large to be searched. This limit is not configurable.' },
    );
  }

  /** A fetch that is killed leaves half a pack, and a lock that would fail the next one. */
  async #removeLeftovers(): Promise<void> {
    const gitDir = join(this.#options.dir, 'git');
    const packs = join(gitDir, 'objects', 'pack');
    const partial = (await readdir(packs)).filter((name) => name.startsWith('tmp_')).map((name) => join(packs, name));
    for (const path of [join(gitDir, 'shallow.lock'), ...partial]) await rm(path, { force: true });
  }

  #measure(): Promise<number> {
    return measureBytes(join(this.#options.dir, 'git', 'objects'));
  }
}
