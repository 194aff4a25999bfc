import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile, mkdir, writeFile } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { MeshError } from '#protocols/errors.ts';
import { Git, type GitOptions } from '../../../adapters/git/git.ts';

type GitArgs = readonly [what: string, ...string[]];
type Environment = Readonly<Record<string, string | undefined>>;

export interface CheckoutOptions {
  readonly cwd: string;
  readonly env: Environment;
  /** An empty directory for everything that git writes. */
  readonly dir: string;
  readonly signal: AbortSignal;
}

export interface CheckoutCall {
  readonly input?: string;
  readonly env?: Environment;
}

/** Disables settings that would run programs or write next to the user's index. */
const READ_ONLY_CONFIG = [
  'core.hooksPath=/dev/null',
  'core.fsmonitor=false',
  'core.splitIndex=false',
  'core.safecrlf=false',
  'gc.auto=0',
  'maintenance.auto=false',
].flatMap((each) => ['-c', each]);
const MAX_OUTPUT_BYTES = 256 * 2 ** 20;

/**
 * Read-only access to a user's git checkout. New objects go into a scratch repository that uses the checkout's objects
 * as alternates.
 */
export class Checkout {
  readonly root: string;
  /** Of a linked worktree, its own directory. */
  readonly gitDir: string;
  /** In a hook, the index that git is about to commit, such as the temporary one of `git commit -a`. */
  readonly indexFile: string;
  readonly isShallow: boolean;
  /** Location of the scratch repository. Neither the user's git config nor `.gitattributes` applies there. */
  readonly scratch: GitOptions;
  readonly #options: CheckoutOptions;

  /** @throws MeshError `usage` outside a checkout, `git-failed` */
  static async open(options: CheckoutOptions): Promise<Checkout> {
    const { cwd, dir, signal } = options;
    if (!existsSync(cwd))
      throw new MeshError(
        'usage',
        { problem: `the directory ${cwd} does not exist` },
        { fix: 'Run the command in a git checkout.' },
      );
    const paths = ['objects', 'index', 'shallow'].flatMap((name) => ['--git-path', name]);
    const found = await runGit(
      ['rev-parse', '--show-toplevel', '--absolute-git-dir', '--show-object-format', ...paths],
      options,
    );
    if (found.code !== 0) {
      const fix = 'Run the command in a git checkout, or pass the URL of a pull request.';
      throw new MeshError('usage', { problem: `cannot review ${cwd}: ${found.problem}` }, { fix });
    }
    const [root = '', ownDir = '', format = '', ...relative] = found.stdout.toString().split('\n');
    const [objects = '', indexFile = '', shallow = ''] = relative.map((path) => resolve(cwd, path));
    // Git may pass these to a hook as relative paths, and all further commands run in the root.
    const located = options.env.GIT_DIR === undefined ? {} : { GIT_DIR: ownDir, GIT_WORK_TREE: root };
    const env = { ...options.env, ...located, GIT_INDEX_FILE: indexFile };
    const checkout = new Checkout({ ...options, cwd: root, env }, ownDir, indexFile, existsSync(shallow));
    const { home, workTree, gitDir } = checkout.scratch;
    for (const each of [dir, home, workTree]) await mkdir(each, { recursive: true });
    await new Git(checkout.scratch).run(['init', '--quiet', '--template=', `--object-format=${format}`], { signal });
    await writeFile(join(gitDir, 'objects', 'info', 'alternates'), `${objects}\n`);
    if (checkout.isShallow) await copyFile(shallow, join(gitDir, 'shallow'));
    return checkout;
  }

  private constructor(options: CheckoutOptions, gitDir: string, indexFile: string, isShallow: boolean) {
    const { cwd, dir } = options;
    this.root = cwd;
    this.gitDir = gitDir;
    this.indexFile = indexFile;
    this.isShallow = isShallow;
    this.scratch = {
      home: join(dir, 'home'),
      gitDir: join(dir, 'git'),
      workTree: join(dir, 'tree'),
      protocol: 'https',
    };
    this.#options = options;
  }

  /** Runs git with the user's config, which defines ignores and line endings. @throws MeshError `git-failed` */
  async run(args: GitArgs, call: CheckoutCall = {}): Promise<string> {
    return (await this.runForBytes(args, call)).toString();
  }

  async runForBytes(args: GitArgs, call: CheckoutCall = {}): Promise<Buffer> {
    return (await this.runForOutcome(args, call)).stdout;
  }

  /** Also returns the warnings of a command that succeeds. */
  async runForOutcome(args: GitArgs, call: CheckoutCall = {}): Promise<GitOutcome> {
    const outcome = await this.attempt(args, call);
    if (outcome.code === 0) return outcome;
    const facts = { what: args[0], problem: outcome.problem };
    throw new MeshError('git-failed', facts, { fix: `Check \`git status\` in ${this.root}.` });
  }

  /** Returns the trimmed output; undefined if git exits with an error. */
  async query(args: GitArgs): Promise<string | undefined> {
    const { code, stdout } = await this.attempt(args);
    return code === 0 ? stdout.toString().trim() : undefined;
  }

  /** Whether git fetches the contents of files only when it needs them. */
  async isPartial(): Promise<boolean> {
    const keys = String.raw`^(remote\..*\.promisor|extensions\.partialclone)$`;
    return Boolean(await this.query(['config', '--get-regexp', keys]));
  }

  /** Returns the sha of the commit that a revision names, if any. */
  async findCommit(revision: string): Promise<string | undefined> {
    const sha = await this.query(['rev-parse', '--verify', '--quiet', '--end-of-options', `${revision}^{commit}`]);
    return sha !== undefined && /^[0-9a-f]+$/.test(sha) ? sha : undefined;
  }

  /** Returns the exit code instead of throwing for a command that fails. */
  attempt(args: GitArgs, { input, env }: CheckoutCall = {}): Promise<GitOutcome> {
    const objects = { GIT_OBJECT_DIRECTORY: join(this.scratch.gitDir, 'objects') };
    return runGit(args, { ...this.#options, env: { ...this.#options.env, ...objects, ...env } }, input);
  }
}

type GitContext = Pick<CheckoutOptions, 'cwd' | 'env'> & { readonly signal?: AbortSignal };

interface GitOutcome {
  readonly code: number;
  readonly stdout: Buffer;
  readonly stderr: string;
  readonly problem: string;
}

function runGit(args: GitArgs, { cwd, env, signal }: GitContext, input = ''): Promise<GitOutcome> {
  const fixed = { LC_ALL: 'C', GIT_OPTIONAL_LOCKS: '0', GIT_NO_REPLACE_OBJECTS: '1', GIT_TERMINAL_PROMPT: '0' };
  const options = { cwd, env: { ...env, ...fixed }, signal, maxBuffer: MAX_OUTPUT_BYTES, encoding: 'buffer' as const };
  return new Promise((done, reject) => {
    const child = execFile('git', [...READ_ONLY_CONFIG, ...args], options, (error, stdout, stderr) => {
      const code = error === null ? 0 : error.code;
      const problem = stderr
        .toString()
        .trim()
        .replace(/^fatal: /, '')
        .replaceAll(/\s+/g, ' ')
        .slice(0, 500);
      if (typeof code === 'number') return done({ code, stdout, stderr: stderr.toString(), problem });
      const facts = { what: args[0], problem: error?.message ?? '' };
      reject(new MeshError('git-failed', facts, { fix: 'Check that git is installed and on the PATH.' }));
    });
    child.stdin?.on('error', () => {});
    child.stdin?.end(input);
  });
}
