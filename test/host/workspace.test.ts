import assert from 'node:assert/strict';
import { lstat, mkdir, mkdtemp, readdir, readFile, rm, symlink, utimes, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, test } from 'node:test';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import { hasCode } from '../../protocols/errors.ts';
import { makeBareRepository, startGitServer } from '../support/git-server.ts';
import { needTool } from './need.ts';

const PASSWORD = 'token-that-nobody-may-see';
const FILES = { 'src/a.ts': 'export const a = 1;\n', 'README.md': '# A\n', '.gitignore': 'ignored/\n' };
const OF = { key: 'mm-1', repository: 'acme/app', base: 'main' };
const never = new AbortController().signal;
const fails = (code: Parameters<typeof hasCode>[1]) => (error: unknown) => hasCode(error, code);

async function withForge(
  body: (forge: {
    dir: string;
    url: string;
    credentials: (string | undefined)[];
    open: (key?: string) => ReturnType<GitWorkspaces['open']>;
  }) => Promise<void>,
  { password = PASSWORD, bounds = {} } = {},
): Promise<void> {
  needTool('git');
  const dir = await mkdtemp(join(tmpdir(), 'mindmesh-workspace-'));
  makeBareRepository(dir, OF.repository, FILES, { 'link.txt': '/etc/passwd', 'src/out': '/etc' });
  const { url, credentials, close } = await startGitServer(dir, PASSWORD);
  try {
    const options = { dir: join(dir, 'workspaces'), siteUrlOf: () => url, bounds };
    const workspaces = new GitWorkspaces(options, {
      sandbox: new BubblewrapSandbox({ hidden: [] }),
      credentials: async () => ({ username: 'x-access-token', password }),
    });
    await body({ dir, url, credentials, open: (key = OF.key) => workspaces.open({ ...OF, key }, never) });
  } finally {
    await close();
    await rm(dir, { recursive: true });
  }
}

describe('a workspace', () => {
  test('host / workspace / a new one removes those that nobody has opened for a day, but not the cache', async () => {
    await withForge(async ({ dir, open }) => {
      const parent = join(dir, 'workspaces');
      await open('abandoned');
      await (await open('resumed')).write('kept.txt', 'kept');
      await mkdir(join(parent, 'cache'));
      for (const name of await readdir(parent)) await utimes(join(parent, name), 0, 0);
      const resumed = await open('resumed');
      await (await open('new')).close();
      assert.match(await resumed.diff(), /^\+kept$/m);
      await resumed.close();
      assert.deepEqual(await readdir(parent), ['cache']);
    });
  });

  test('host / workspace / a change shows in the files and in the diff, also after a restart', async () => {
    await withForge(async ({ open }) => {
      const workspace = await open();
      assert.deepEqual(await workspace.files(), ['.gitignore', 'README.md', 'link.txt', 'src/a.ts', 'src/out']);
      await workspace.write('src/a.ts', 'export const a = 2;\n');
      await workspace.write('test/new/a.test.ts', 'test();\n');
      await workspace.write('ignored/x', 'no\n');
      await workspace.remove('README.md');
      assert.deepEqual(await workspace.files(), [
        '.gitignore',
        'link.txt',
        'src/a.ts',
        'src/out',
        'test/new/a.test.ts',
      ]);
      assert.match(await workspace.diff(), /^-export const a = 1;\n\+export const a = 2;$/m);
      const diff = await (await open()).diff();
      assert.equal(diff.match(/^diff --git/gm)?.length, 3, 'links and what is ignored are as they were');
      await workspace.close();
    });
  });

  test('host / workspace / the credential is only in requests, never on the disk or in an error', async () => {
    await withForge(async ({ dir, credentials, open }) => {
      await open();
      assert.ok(credentials.length > 0 && credentials.every((each) => each?.startsWith('Basic ')));
      const secrets = [PASSWORD, Buffer.from(`x-access-token:${PASSWORD}`).toString('base64')];
      const entries = await readdir(join(dir, 'workspaces'), { recursive: true, withFileTypes: true });
      for (const entry of entries.filter((each) => each.isFile())) {
        const text = await readFile(join(entry.parentPath, entry.name), 'latin1');
        assert.ok(!secrets.some((secret) => text.includes(secret)), entry.name);
      }
    });
    const wrong = 'wrong-password';
    await withForge(
      async ({ open }) => {
        await assert.rejects(open(), (error) => fails('git-failed')(error) && !String(error).includes(wrong));
      },
      { password: wrong },
    );
  });

  test('host / workspace / links are never created or followed', async () => {
    await withForge(async ({ dir, open }) => {
      const workspace = await open();
      const [name = ''] = await readdir(join(dir, 'workspaces'));
      const tree = join(dir, 'workspaces', name, 'tree');
      assert.ok((await lstat(join(tree, 'link.txt'))).isFile());
      assert.equal(await readFile(join(tree, 'link.txt'), 'utf8'), '/etc/passwd');
      await assert.rejects(workspace.write('src/out/x', 'x'), fails('path-outside'));
      // Includes links made by others.
      await symlink(dir, join(tree, 'elsewhere'));
      await symlink(join(dir, 'new'), join(tree, 'dangling'));
      for (const path of ['elsewhere/x', 'dangling', 'elsewhere']) {
        await assert.rejects(workspace.write(path, 'x'), fails('path-outside'), path);
      }
      assert.deepEqual((await readdir(dir)).sort(), ['acme', 'workspaces']);
    });
  });

  const OUTSIDE = [
    '../x',
    '/etc/x',
    'a/../../x',
    '.git/config',
    'src/.GIT/hooks/pre-commit',
    '.git ',
    'git~1/x',
    '.g\u200cit/x',
    'a\\b',
    'a\0b',
    '',
    'a//b',
    './a',
  ];
  test('host / workspace / paths that lead outside or into .git are neither written nor removed', async () => {
    await withForge(async ({ open }) => {
      const workspace = await open();
      for (const path of OUTSIDE) {
        await assert.rejects(workspace.write(path, 'x'), fails('path-outside'), JSON.stringify(path));
        await assert.rejects(workspace.remove(path), fails('path-outside'), JSON.stringify(path));
      }
    });
  });

  test('host / workspace / names that git would interpret are refused', async () => {
    await withForge(async ({ dir, url }) => {
      const parts = { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials: async () => undefined };
      const workspaces = new GitWorkspaces({ dir: join(dir, 'w'), siteUrlOf: () => url }, parts);
      for (const repository of ['--upload-pack=id/x', 'a/b/c', '../x', 'a/..', 'a']) {
        await assert.rejects(workspaces.open({ ...OF, repository }, never), fails('git-failed'), repository);
      }
      await assert.rejects(workspaces.open({ ...OF, base: '--upload-pack=id' }, never), fails('git-failed'));
    });
  });

  test('host / workspace / leftover hooks and settings in a folder have no effect', async () => {
    await withForge(async ({ dir, open }) => {
      await open();
      const [name = ''] = await readdir(join(dir, 'workspaces'));
      const [git, proof] = [join(dir, 'workspaces', name, 'git'), join(dir, 'proof')];
      await writeFile(join(git, 'hooks', 'post-index-change'), `#!/bin/sh\ntouch ${proof}\n`, { mode: 0o755 });
      await writeFile(join(git, 'hooks', 'reference-transaction'), `#!/bin/sh\ntouch ${proof}\n`, { mode: 0o755 });
      const workspace = await open();
      await workspace.write('a', '1\n');
      await workspace.diff();
      await workspace.reset();
      await assert.rejects(lstat(proof));
    });
  });

  test('host / workspace / anything over a limit is refused', async () => {
    await withForge(async ({ open }) => assert.rejects(open(), fails('workspace-full')), { bounds: { files: 2 } });
    await withForge(async ({ open }) => assert.rejects(open(), fails('workspace-full')), { bounds: { treeBytes: 10 } });
    await withForge(
      async ({ open }) => {
        const workspace = await open();
        await assert.rejects(workspace.write('a', 'x'.repeat(11)), fails('workspace-full'));
      },
      { bounds: { fileBytes: 10 } },
    );
  });
});
