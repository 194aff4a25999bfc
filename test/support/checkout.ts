import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import type { ToolContext } from '../../agents/context/task/tool-context.ts';
import { CommitReader } from '../../daemon/adapters/git/reader/commit-reader.ts';
import { LocalDirectory } from '../../daemon/adapters/git/reader/local-directory.ts';
import { NO_REVIEW_DEFAULTS } from '../../protocols/repositories/review-defaults.ts';
import type { ChangedFile } from '../../roles/ports/forge/forge.ts';
import { maskSecrets } from '../../roles/text/secrets/redact.ts';
import { type ContextFields, gatePorts } from './gate-ports.ts';

const STATUSES = { A: 'added', D: 'removed', R: 'renamed' } as const;

/** A real repository `acme/app` with files, below the folder `root` that a git server can serve. */
export class Checkout implements Disposable {
  readonly root = mkdtempSync(join(tmpdir(), 'mindmesh-checkout-'));
  readonly dir = join(this.root, 'acme/app.git');
  readonly gitDir = join(this.dir, '.git');

  constructor() {
    mkdirSync(this.dir, { recursive: true });
    this.git(['init', '--quiet', '--initial-branch=main']);
  }

  git(args: readonly string[], input = ''): string {
    const env = { PATH: process.env.PATH, LC_ALL: 'C.UTF-8', GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1' };
    const identity = ['-c', 'user.name=a', '-c', 'user.email=a@example.org'];
    return execFileSync('git', [...identity, ...args], {
      cwd: this.dir,
      env,
      input,
      encoding: 'utf8',
      stdio: 'pipe',
      maxBuffer: 2 ** 26,
    });
  }

  /** Writes files, removes those that are null, and returns the sha. */
  commit(files: Readonly<Record<string, string | Buffer | null>>, message = 'Change files'): string {
    for (const [path, content] of Object.entries(files)) {
      const file = join(this.dir, path);
      mkdirSync(dirname(file), { recursive: true });
      if (content === null) rmSync(file);
      else writeFileSync(file, content);
    }
    this.git(['add', '--all']);
    this.git(['commit', '--quiet', '--date=2026-03-01T12:00:00Z', '--message', message]);
    return this.git(['rev-parse', 'HEAD']).trim();
  }

  /** Returns the files of the last commit as a forge lists them. */
  listChanges(): ChangedFile[] {
    const rows = this.git(['diff', '--name-status', 'HEAD~', 'HEAD']).trim().split('\n');
    return rows.map((row) => {
      const [code = '', ...paths] = row.split('\t');
      const diff = this.git(['diff', 'HEAD~', 'HEAD', '--', ...paths]);
      const patch = /\n(@@ .*)\n$/s.exec(diff)?.[1];
      return {
        path: paths.at(-1) ?? '',
        status: STATUSES[code[0] as keyof typeof STATUSES] ?? 'modified',
        additions: patch?.match(/^\+/gm)?.length ?? 0,
        deletions: patch?.match(/^-/gm)?.length ?? 0,
        ...(patch !== undefined && { patch }),
        ...(paths[0] !== undefined && paths.length > 1 && { previousPath: paths[0] }),
      };
    });
  }

  /** Returns the context of a pull request whose head is the last commit. */
  toToolContext(over: ContextFields = {}): ToolContext {
    const sha = this.git(['rev-parse', 'HEAD']).trim();
    return {
      repository: 'acme/app',
      number: 7,
      isPullRequest: true,
      reviewDefaults: NO_REVIEW_DEFAULTS,
      ref: sha,
      sha,
      since: '2026-01-01T00:00:00Z',
      labels: [],
      by: { general: 'any-general', cluster: 'test' },
      redact: maskSecrets,
      signal: new AbortController().signal,
      ...gatePorts({ git: new CommitReader(new LocalDirectory({ gitDir: this.gitDir })), ...over }),
    };
  }

  [Symbol.dispose](): void {
    rmSync(this.root, { recursive: true, force: true });
  }
}
