import { join } from 'node:path';
import { type GitOptions, git } from './git.ts';

/** Path → text; null deletes the file. */
export type Files = Readonly<Record<string, string | null | Buffer | SpecialFile>>;
type SpecialFile = { readonly linksTo: string } | { readonly executable: string } | { readonly submodule: string };

export interface Person {
  readonly name: string;
  readonly email: string;
}

/** A ref that moved. 40 zeros stand for a ref that does not exist. */
export interface Moved {
  readonly ref: string;
  readonly before: string;
  readonly after: string;
}

export const NO_SHA = '0'.repeat(40);
const DEFAULT_BRANCH = 'main';
/**
 * Commands whose results for full shas never change. They are cached, because one process each would dominate the
 * duration of a test.
 */
const LASTING: ReadonlySet<string> = new Set([
  'cat-file',
  'diff',
  'diff-tree',
  'log',
  'ls-tree',
  'merge-base',
  'rev-list',
]);
const WHOLE_SHA = /^\^?[0-9a-f]{40}(?:[~^:].*)?$/;
const MOVING: ReadonlySet<string> = new Set(['fast-import', 'update-ref']);

/**
 * The only place for a repository's git data: everything that the stand-in reports about commits, refs and files is
 * read here.
 */
export class BareRepository {
  /** `owner/name`. */
  readonly name: string;
  readonly isPrivate: boolean;
  readonly dir: string;
  readonly defaultBranch = DEFAULT_BRANCH;
  /** As if a ruleset restricted the creation of branches through the API. */
  areCreationsRestricted = false;
  /** Branches that the API does not move, as if they required a pull request. */
  readonly protectedBranches = new Set<string>();
  #turn: Promise<unknown> = Promise.resolve();
  readonly #said = new Map<string, Promise<Buffer>>();
  #refs: Promise<ReadonlyMap<string, string>> | undefined;

  constructor(root: string, name: string, isPrivate = false) {
    this.name = name;
    this.isPrivate = isPrivate;
    this.dir = join(root, `${name}.git`);
  }

  async create(files: Files, person: Person): Promise<void> {
    await git(this.dir, ['init', '--quiet', '--bare', `--initial-branch=${DEFAULT_BRANCH}`, this.dir]);
    await this.git(['config', 'http.receivepack', 'true']);
    // GitHub serves partial clones, and any commit by its sha, also one that no branch has any more.
    await this.git(['config', 'uploadpack.allowFilter', 'true']);
    await this.git(['config', 'uploadpack.allowAnySHA1InWant', 'true']);
    await this.commit({ branch: DEFAULT_BRANCH, files, message: 'Initial commit', person });
  }

  git(args: readonly string[], options?: GitOptions): Promise<Buffer> {
    if (options === undefined && isLasting(args)) return this.#remembered(args);
    const done = git(this.dir, args, options);
    return MOVING.has(args[0] ?? '') ? done.finally(() => this.moved()) : done;
  }

  #remembered(args: readonly string[]): Promise<Buffer> {
    const key = args.join('\0');
    const said = this.#said.get(key) ?? git(this.dir, args);
    this.#said.set(key, said);
    // An object that is missing now may be added later.
    said.catch(() => this.#said.delete(key));
    return said;
  }

  /** Call this after refs may have changed. */
  moved(): void {
    this.#refs = undefined;
  }

  async text(args: readonly string[], options?: GitOptions): Promise<string> {
    return (await this.git(args, options)).toString().trim();
  }

  /** Runs one task at a time, for those that read refs, decide, and write them. */
  exclusively<T>(work: () => Promise<T>): Promise<T> {
    const done = this.#turn.then(work);
    this.#turn = done.catch(() => {});
    return done;
  }

  /** Full name → sha. */
  refs(): Promise<ReadonlyMap<string, string>> {
    this.#refs ??= this.#readRefs();
    return this.#refs;
  }

  async #readRefs(): Promise<ReadonlyMap<string, string>> {
    const lines = (await this.text(['for-each-ref', '--format=%(refname) %(objectname)'])).split('\n');
    return new Map(lines.filter((line) => line !== '').map((line) => [line.slice(0, -41), line.slice(-40)]));
  }

  /** Returns the commit that a branch, tag or (short) sha refers to. */
  async commitOf(name: string): Promise<string | undefined> {
    for (const rev of [`refs/heads/${name}`, `refs/tags/${name}`, name]) {
      const sha = await this.text(['rev-parse', '--verify', '--quiet', '--end-of-options', `${rev}^{commit}`]).catch(
        () => undefined,
      );
      if (sha !== undefined) return sha;
    }
    return undefined;
  }

  async tip(branch: string): Promise<string | undefined> {
    return (await this.refs()).get(`refs/heads/${branch}`);
  }

  /** Returns the contents of a file; undefined if it does not exist. */
  async show(ref: string, path: string): Promise<Buffer | undefined> {
    return this.git(['cat-file', 'blob', `${ref}:${path}`]).catch(() => undefined);
  }

  async textOf(ref: string, path: string): Promise<string | undefined> {
    return (await this.show(ref, path))?.toString();
  }

  async type(object: string): Promise<string | undefined> {
    return this.text(['cat-file', '-t', object]).catch(() => undefined);
  }

  async mergeBase(a: string, b: string): Promise<string | undefined> {
    return this.text(['merge-base', a, b]).catch(() => undefined);
  }

  /** Returns the commits of `head` that `base` lacks, oldest first. */
  async commitsBetween(base: string, head: string): Promise<string[]> {
    const text = await this.text(['rev-list', '--reverse', '--topo-order', head, `^${base}`]);
    return text === '' ? [] : text.split('\n');
  }

  async isAncestor(old: string, young: string): Promise<boolean> {
    return this.git(['merge-base', '--is-ancestor', old, young]).then(
      () => true,
      () => false,
    );
  }

  /** Moves a ref if it still has the expected old sha; returns false otherwise. */
  async moveRef(ref: string, after: string, before: string): Promise<boolean> {
    return this.git(['update-ref', ref, after, before]).then(
      () => true,
      () => false,
    );
  }

  /** Adds one commit to a branch. A new branch starts from `from` (default: the default branch). */
  async commit(of: {
    branch: string;
    files: Files;
    message: string;
    person: Person;
    from?: string;
    /** The parent in place of the branch's tip, as for a forced push. */
    onto?: string;
    at?: number;
    /** A commit whose author and date are kept, as by a cherry-pick. */
    picks?: string;
  }): Promise<string> {
    const { branch, files, message, person, from = DEFAULT_BRANCH, at = Date.now() } = of;
    const parent = of.onto ?? (await this.tip(branch)) ?? (await this.commitOf(from));
    const who = `${person.name} <${person.email}> ${Math.floor(at / 1000)} +0000`;
    const author = of.picks ? await this.text(['log', '-1', '--date=raw', '--format=%an <%ae> %ad', of.picks]) : who;
    const parts = [`commit refs/heads/${branch}\n`, `author ${author}\ncommitter ${who}\n`, data(message)];
    if (parent !== undefined) parts.push(`from ${parent}\n`);
    for (const [path, file] of Object.entries(files)) {
      if (file === null) parts.push(`D ${path}\n`);
      else if (typeof file === 'string') parts.push(`M 100644 inline ${path}\n${data(file)}`);
      else if ('linksTo' in file) parts.push(`M 120000 inline ${path}\n${data(file.linksTo)}`);
      else if ('executable' in file) parts.push(`M 100755 inline ${path}\n${data(file.executable)}`);
      else if ('submodule' in file) parts.push(`M 160000 ${file.submodule} ${path}\n`);
      else parts.push(`M 100644 ${await this.text(['hash-object', '-w', '--stdin'], { input: file })} ${path}\n`);
    }
    await this.git(['fast-import', '--quiet', '--force', '--date-format=raw'], { input: parts.join('') });
    return this.text(['rev-parse', `refs/heads/${branch}`]);
  }
}

function isLasting([command = '', ...args]: readonly string[]): boolean {
  const named = args.filter((arg) => !arg.startsWith('-') && arg !== 'blob');
  return LASTING.has(command) && named.length > 0 && named.every((arg) => WHOLE_SHA.test(arg));
}

function data(text: string): string {
  return `data ${Buffer.byteLength(text)}\n${text}\n`;
}
