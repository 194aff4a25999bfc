import { mkdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { LRUCache } from 'lru-cache';
import { decodeText } from '#protocols/settings/text.ts';
import type { Git, GitCall } from './git.ts';
import { readBlobs } from './reader/blobs.ts';
import { listCommitFiles, type TreeFile } from './shallow-clone.ts';

/** The files of a workspace, at its base or with its changes. */
export interface Snapshot {
  /** Hash of the git tree. */
  readonly id: string;
  readonly files: readonly TreeFile[];
  /** Returns the texts by path. */
  read(files: readonly TreeFile[]): Promise<ReadonlyMap<string, string>>;
  /** Returns a directory with these files. */
  checkOut(): Promise<string>;
}

/** Without a hash, the file is removed. */
type TreeEntry = Pick<TreeFile, 'path'> & Partial<Pick<TreeFile, 'hash'>>;

/** The base, the target and the working files, each also without hidden files. */
const KEPT_LISTS = 6;

/** Takes snapshots without touching the index of the workspace. Calls must not overlap. */
export class Snapshots {
  readonly #dir: string;
  readonly #git: Git;
  readonly #texts = new Map<string, string>();
  /** By tree. */
  readonly #lists = new LRUCache<string, readonly TreeFile[]>({ max: KEPT_LISTS });
  /**
   * The `.gitattributes` files of the last checkout, which decide how its other files were written. Undefined unless
   * that checkout is known to be complete.
   */
  #attributes: string | undefined;

  constructor(dir: string, git: Git) {
    this.#dir = dir;
    this.#git = git;
  }

  /** Returns the files of the working tree. */
  async take(baseSha: string): Promise<Snapshot> {
    const call = await this.#resetIndex(baseSha);
    // Commands never write to the working tree, so a file there that .gitignore covers is part of the change too.
    await this.#git.run(['add', '--all', '--force'], call);
    return this.#load(await this.#git.run(['write-tree'], call), async () => join(this.#dir, 'tree'));
  }

  /** Returns the files of a commit or a tree. */
  async load(sha: string): Promise<Snapshot> {
    return this.#load(await this.#git.run(['rev-parse', `${sha}^{tree}`]), (snapshot) => this.#checkOut(snapshot));
  }

  async haveSameSubmodules(a: string, b: string): Promise<boolean> {
    return !/^:(?:\d+ )?160000 /m.test(await this.#git.run(['diff-tree', '-r', a, b]));
  }

  /** Returns a snapshot without some files. */
  async derive(snapshot: Snapshot, removed: readonly TreeFile[]): Promise<Snapshot> {
    if (removed.length === 0) return snapshot;
    const entries = removed.map(({ path }) => ({ path }));
    return this.load(await this.#updateTree(snapshot.id, entries));
  }

  /** Returns the hash of a commit's tree in which these files are replaced, or removed if they are null. */
  async writeTree(sha: string, texts: ReadonlyMap<string, string | null>): Promise<string> {
    const entries: TreeEntry[] = [];
    for (const [path, input] of texts) {
      const hash = input === null ? undefined : await this.#git.run(['hash-object', '-w', '--stdin'], { input });
      entries.push({ path, hash: hash?.trim() });
    }
    return this.#updateTree(sha, entries);
  }

  async #updateTree(sha: string, entries: readonly TreeEntry[]): Promise<string> {
    const call = await this.#resetIndex(sha);
    const lines = entries.map(({ path, hash }) =>
      hash === undefined ? `0 ${'0'.repeat(sha.length)}\t${path}\0` : `100644 ${hash}\t${path}\0`,
    );
    await this.#git.run(['update-index', '-z', '--index-info'], { ...call, input: lines.join('') });
    return (await this.#git.run(['write-tree'], call)).trim();
  }

  /** All snapshots share one directory, in which only the files that differ from the last one are written. */
  async #checkOut({ id, files }: Snapshot): Promise<string> {
    const [folder, index] = [join(this.#dir, 'base'), join(this.#dir, 'git/base-index')];
    const attributes = JSON.stringify(files.filter(({ path }) => /(?:^|\/)\.gitattributes$/i.test(path)));
    if (attributes !== this.#attributes) {
      for (const each of [folder, index, `${index}.lock`]) await rm(each, { recursive: true, force: true });
      await mkdir(folder, { mode: 0o700 });
    }
    this.#attributes = undefined;
    const git = this.#git.at({ gitDir: join(this.#dir, 'git'), workTree: folder });
    await git.run(['read-tree', '--reset', '-u', id], { env: { GIT_INDEX_FILE: index } });
    this.#attributes = attributes;
    return folder;
  }

  /** Returns the options that make git use the index of snapshots. */
  async #resetIndex(sha: string): Promise<GitCall> {
    const index = join(this.#dir, 'git/snapshot-index');
    const call = { env: { GIT_INDEX_FILE: index } };
    // Left by a process that was killed.
    await rm(`${index}.lock`, { force: true });
    // With --reset, git keeps the times of the files, and does not read the unchanged ones again.
    await this.#git.run(['read-tree', '--reset', sha], call);
    return call;
  }

  async #load(line: string, checkOut: (snapshot: Snapshot) => Promise<string>): Promise<Snapshot> {
    const id = line.trim();
    const files = this.#lists.get(id) ?? (await listCommitFiles(id, this.#git));
    this.#lists.set(id, files);
    const snapshot: Snapshot = { id, files, read: (wanted) => this.#read(wanted), checkOut: () => checkOut(snapshot) };
    return snapshot;
  }

  async #read(files: readonly TreeFile[]): Promise<ReadonlyMap<string, string>> {
    const unknown = files.filter(({ hash }) => !this.#texts.has(hash));
    const blobs = unknown.length === 0 ? undefined : await readBlobs(this.#git, unknown);
    for (const { path, hash } of unknown) this.#texts.set(hash, decodeText(blobs?.get(path) ?? Buffer.alloc(0)));
    return new Map(files.map(({ path, hash }) => [path, this.#texts.get(hash) ?? '']));
  }
}
