import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { IndexedCodeSearch } from '../../agents/runtime/tools/code-search.ts';
import { GitSources } from '../../daemon/adapters/git/git-sources.ts';
import { CloneCache } from '../../daemon/adapters/git/reader/clone-cache.ts';
import { CodeRetrieval } from '../../daemon/adapters/git/retrieval/code-retrieval.ts';
import { Grammars } from '../../daemon/adapters/git/retrieval/grammars.ts';
import { hasCode } from '../../protocols/errors.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { needTool } from './need.ts';

const PASSWORD = 'token-that-nobody-may-see';
const never = new AbortController().signal;
const FILES = {
  'src/retry.ts': 'export function retryLimit(tries: number) {\n  return tries < 8;\n}\n',
  'src/page.ts': 'export function pageOf(items: number[]) {\n  return items.slice(0, 10);\n}\n',
  'logo.png': 'a\0b',
};

async function withSources(
  body: (world: {
    bare: string;
    runtime: ReturnType<typeof manualRuntime>;
    sourcesWith(options?: object): GitSources;
  }) => Promise<void>,
): Promise<void> {
  needTool('git');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-sources-'));
  const bare = makeBareRepository(dir, 'acme/app', FILES, { 'src/link.ts': '/etc/passwd' });
  const { url, close } = await startGitServer(dir, PASSWORD);
  const login = { username: 'x-access-token', password: PASSWORD };
  const runtime = manualRuntime();
  const parts = { credentials: async () => login, clock: runtime };
  const sourcesWith = (options: object = {}) =>
    new GitSources(new CloneCache({ dir: join(dir, 'sources'), siteUrlOf: () => url, ...options }, parts));
  try {
    await body({ bare, runtime, sourcesWith });
  } finally {
    await close();
    await rm(dir, { recursive: true });
  }
}

/** Adds one file to `main` in a commit. */
function commit(bare: string, path: string, text: string): void {
  const git = (args: readonly string[], input = '') =>
    execFileSync('git', ['-C', bare, '-c', 'user.name=a', '-c', 'user.email=a@example.org', ...args], {
      input,
      encoding: 'utf8',
    }).trim();
  const blob = git(['hash-object', '-w', '--stdin'], text);
  git(['read-tree', 'main']);
  git(['update-index', '--add', '--cacheinfo', `100644,${blob},${path}`]);
  git(['update-ref', 'refs/heads/main', git(['commit-tree', git(['write-tree']), '-p', 'main', '-m', 'more'])]);
}

test('host / code search / a repository is indexed on the first search, and after a commit only changed files are read', async () => {
  await withSources(async ({ bare, runtime, sourcesWith }) => {
    const retrieval = new CodeRetrieval({}, { grammars: new Grammars() });
    const search = new IndexedCodeSearch({ sources: sourcesWith(), retrieval, runtime });
    const ask = async (query: string) => {
      const found = await search.search({ repository: 'acme/app', isReadable: () => true }, { query, limit: 1 }, never);
      assert.ok(!('refusal' in found), JSON.stringify(found));
      return found[0];
    };
    const hit = await ask('retry limit');
    assert.equal(hit?.path, 'src/retry.ts');
    assert.match(hit?.snippets[0]?.text ?? '', /tries < 8/);
    commit(bare, 'src/lease.ts', 'export const leaseMs = 90_000;\n');
    await runtime.advance(6 * 60_000);
    assert.equal((await ask('lease'))?.path, 'src/lease.ts');
    const indexed = runtime.lines.filter(({ phrase }) => phrase === 'repository indexed');
    const facts = { repository: 'acme/app' };
    assert.deepEqual(
      indexed.map((line) => line.facts),
      [
        { ...facts, read: 2, kept: 0 },
        { ...facts, read: 1, kept: 2 },
      ],
    );
  });
});

test('host / code search / a repository that is too large, missing or not accessible is an error, and the next call starts again', async () => {
  await withSources(async ({ sourcesWith }) => {
    const failsWith = (code: 'git-failed' | 'workspace-full') => (error: unknown) => hasCode(error, code);
    const small = sourcesWith({ bounds: { files: 1 } });
    await assert.rejects(small.files({ repository: 'acme/app' }, never), failsWith('workspace-full'));
    const sources = sourcesWith();
    await assert.rejects(sources.files({ repository: 'acme/none' }, never), failsWith('git-failed'));
    await assert.rejects(sources.files({ repository: '../../etc' }, never), failsWith('git-failed'));
    await assert.rejects(sources.files({ repository: 'acme/app', branch: '--all' }, never), failsWith('git-failed'));
    const files = await sources.files({ repository: 'acme/app', branch: 'main' }, never);
    assert.deepEqual(files.map(({ path }) => path).sort(), ['logo.png', 'src/page.ts', 'src/retry.ts']);
  });
});
