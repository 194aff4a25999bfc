import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { BubblewrapSandbox } from '../../daemon/adapters/sandbox/workspace/bubblewrap/bubblewrap-sandbox.ts';
import { GitWorkspaces } from '../../daemon/adapters/sandbox/workspace/git-workspaces.ts';
import { MAX_KEY_COPIES } from '../../daemon/adapters/sandbox/workspace/packages/masked-files.ts';
import { KEY_MASK } from '../../protocols/secrets/replace-secrets.ts';
import type { Workspace, WorkspaceSpec } from '../../roles/ports/code/workspace.ts';
import { Checkout } from '../support/checkout.ts';
import { startGitServer } from '../support/git-server.ts';
import { findKeyParts, KEY_FILES, KEYS, PRINT_KEY_FILES } from '../support/key-files.ts';
import { LFS_ATTRIBUTES, toLfsObject, toLfsPointer } from '../support/lfs.ts';
import { never } from './build-world.ts';
import { needTool } from './need.ts';

const SUBMODULE = ['-c', 'protocol.file.allow=always', 'submodule', '--quiet'];

/** Opens a workspace at the last commit of a local checkout. Fails the test if the forge gets a request. */
async function open(t: TestContext, checkout: Checkout, spec: Partial<WorkspaceSpec> = {}): Promise<Workspace> {
  needTool('bwrap');
  const forge = await startGitServer(checkout.root);
  t.after(async () => {
    await forge.close();
    assert.deepEqual(forge.credentials, []);
  });
  const { dir: root, gitDir } = checkout;
  const options = {
    dir: join(checkout.root, 'workspaces'),
    siteUrlOf: () => forge.url,
    checkout: { root, gitDir, objectsDir: join(gitDir, 'objects') },
  };
  const parts = { sandbox: new BubblewrapSandbox({ hidden: [] }), credentials: async () => undefined };
  const baseSha = checkout.git(['rev-parse', 'HEAD']).trim();
  return new GitWorkspaces(options, parts).open(
    { key: 'a', repository: 'acme/app', base: 'main', baseSha, ...spec },
    never,
  );
}

function sh(workspace: Workspace, script: string, returnsChanges = false) {
  return workspace.run({ argv: ['sh', '-ec', script], returnsChanges }, never);
}

function storeLfsObject(gitDir: string, content: string, stored = content): void {
  const { oid } = toLfsObject(content);
  const dir = join(gitDir, 'lfs/objects', oid.slice(0, 2), oid.slice(2, 4));
  mkdirSync(dir, { recursive: true });
  writeFileSync(join(dir, oid), stored);
}

test('host / checkout / tests have its submodules at the recorded commit, and the missing ones are named', async (t) => {
  using app = new Checkout();
  using library = new Checkout();
  using inner = new Checkout();
  inner.commit({ 'inner.txt': 'nested\n' });
  library.git([...SUBMODULE, 'add', inner.dir, 'inner']);
  library.commit({ 'a.txt': 'recorded\n', '.gitattributes': LFS_ATTRIBUTES, 'a.dat': toLfsPointer('large\n') });
  for (const path of ['vendor/lib', 'unused']) app.git([...SUBMODULE, 'add', library.dir, path]);
  app.git([...SUBMODULE, 'update', '--init', '--recursive', 'vendor/lib']);
  app.commit({});
  app.git([...SUBMODULE, 'deinit', '--force', 'unused']);
  storeLfsObject(join(app.gitDir, 'modules/vendor/lib'), 'large\n');
  writeFileSync(join(app.dir, 'vendor/lib/a.txt'), 'later\n');
  app.git(['-C', 'vendor/lib', 'commit', '--quiet', '--all', '--message', 'Later']);

  const result = await sh(await open(t, app), 'git status --short; cd vendor/lib; cat a.txt a.dat inner/inner.txt');
  assert.deepEqual(result, {
    exitCode: 0,
    timedOut: false,
    output: 'recorded\nlarge\nnested\n',
    notes: [
      'The submodule unused was skipped: it is not initialised in the checkout. Run `git submodule update --init --recursive`.',
    ],
  });
});

test('host / checkout / tests have its LFS content, which is verified and never returned as a change', async (t) => {
  using app = new Checkout();
  const contents = { 'rates.dat': 'rates\n', 'absent.dat': 'absent\n', 'damaged.dat': 'whole\n' };
  const pointers = Object.fromEntries(Object.entries(contents).map(([path, text]) => [path, toLfsPointer(text)]));
  app.commit({ '.gitattributes': LFS_ATTRIBUTES, ...pointers, 'fixture.txt': toLfsPointer('rates\n') });
  storeLfsObject(app.gitDir, 'rates\n');
  storeLfsObject(app.gitDir, 'whole\n', 'wrong\n');
  const workspace = await open(t, app);

  const { output, notes } = await sh(workspace, 'git status --short; cat rates.dat damaged.dat fixture.txt');
  assert.equal(output, `rates\n${toLfsPointer('whole\n')}${toLfsPointer('rates\n')}`);
  assert.deepEqual(notes, [
    'Git LFS content is missing for absent.dat: the object was not found. Run `git lfs pull`.',
    'Git LFS content is missing for damaged.dat: the object does not match its pointer.',
  ]);

  const { changes } = await sh(
    workspace,
    'echo more >> rates.dat; cp rates.dat copy.dat; rm absent.dat; echo a > a',
    true,
  );
  assert.deepEqual(changes, {
    files: [
      { path: 'absent.dat', text: null },
      { path: 'a', text: 'a\n' },
    ],
    dropped: ['copy.dat', 'rates.dat'].map((path) => ({ path, reason: 'it is stored in Git LFS' })),
  });
  assert.equal(await workspace.diff(), '');
});

test('host / checkout / a command gets no key of a submodule, of a large file, or of a changed Secret (T17)', async (t) => {
  using app = new Checkout();
  using library = new Checkout();
  library.commit(KEY_FILES);
  app.git([...SUBMODULE, 'add', library.dir, 'lib']);
  app.commit({ 'a.tfstate': KEY_FILES['.env'] + ' '.repeat(9 * 2 ** 20) });
  for (const setup of [[], ['true']]) {
    const workspace = await open(t, app, { setup });
    await workspace.write('new.yaml', `${KEY_FILES['k8s/db.yaml']}type: Opaque\n`);
    const { output, exitCode } = await sh(workspace, PRINT_KEY_FILES);
    assert.deepEqual([exitCode, findKeyParts(output)], [0, []], output);
    assert.equal((await sh(workspace, 'cat a.tfstate; grep PORT lib/.env')).output, `${KEY_MASK}PORT=8080\n`);
  }
});

test('host / checkout / a command gets no key from many copies that setup made, and npm accepts a masked .npmrc', async (t) => {
  using app = new Checkout();
  app.commit({
    ...KEY_FILES,
    '.npmrc': `//127.0.0.1/:_authToken=${KEYS[0]}\n`,
    'package.json': '{"scripts":{"a":"echo ran"}}',
  });
  const setup = [`for n in $(seq ${MAX_KEY_COPIES + 1}); do cp .env copy-$n; done`];
  const { output } = await sh(await open(t, app, { setup }), 'npm run --silent a; cut -c1-30 copy-*');
  assert.match(output, /^ran\n/);
  assert.deepEqual([findKeyParts(output), output.match(/^PORT=8080$/gm)?.length], [[], MAX_KEY_COPIES]);
});

test('host / checkout / no change of a command has a key or a mask, or replaces a key', async (t) => {
  using app = new Checkout();
  app.commit(KEY_FILES);
  const workspace = await open(t, app, { setup: ['echo "key: $(tail -1 .env)" > built'] });
  const [masked, mask] = [
    'it holds keys, and the command saw only a masked copy',
    'it has gained a mask in place of a key',
  ];
  const cases = {
    'touch .env k8s/db.yaml': {},
    'sed -i s/db/other/ k8s/db.yaml': { 'k8s/db.yaml': masked },
    'echo "kind: Secret" > k8s/db.yaml': { 'k8s/db.yaml': masked },
    'mv k8s/db.yaml moved.yaml': { 'k8s/db.yaml': masked, 'moved.yaml': mask },
    'tr -d "[]" < k8s/db.yaml | fold -sw 20 > formatted.yaml': { 'formatted.yaml': mask },
    'base64 -w0 .env > encoded': { encoded: mask },
    'cp built copy': { copy: 'it has gained a value from a key file' },
    'printf "\\377" > binary; head -c 3000000 /dev/zero > large': {
      binary: 'it is not UTF-8 text',
      large: 'it is too large or cannot be read',
    },
  };
  for (const [script, reasons] of Object.entries(cases)) {
    const dropped = Object.entries(reasons).map(([path, reason]) => ({ path, reason }));
    assert.deepEqual((await sh(workspace, script, true)).changes, { files: [], dropped }, script);
  }
});

test('host / checkout / git shows one commit with the files of the sandbox and the version, and nothing else', async (t) => {
  using app = new Checkout();
  app.commit({ 'old.txt': 'history\n' });
  app.git(['tag', 'v1.2.3-rc.1']);
  app.git(['remote', 'add', 'origin', 'http://user:password@127.0.0.1/acme/app.git']);
  app.commit({ 'old.txt': null, 'a.txt': 'head\n', 'src/b.txt': 'b\n' });
  const workspace = await open(t, app);
  const script = `git describe --dirty; git status --short --branch; git ls-files; git rev-list --count --all; git fsck
    git cat-file --batch-all-objects --batch | grep -aE '^(head|base|history)$'; cat .git/config; ls .git`;
  const expect = (text: string) =>
    `v1.2.3\n## main\na.txt\nsrc/b.txt\n1\n${text}\n[core]\n\trepositoryformatversion = 0\n\tsymlinks = false\nHEAD\nconfig\nindex\nobjects\nrefs\n`;
  assert.equal((await sh(workspace, script)).output, expect('head'));
  await workspace.write('a.txt', 'base\n');
  assert.equal((await sh(workspace, script)).output, expect('base'));

  // The same files give the same repository, whether they were committed or written.
  const digest = 'find .git -type f | sort | xargs sha256sum';
  const written = await sh(workspace, digest);
  app.commit({ 'a.txt': 'base\n' });
  assert.equal((await sh(await open(t, app, { key: 'b' }), digest)).output, written.output);

  const { changes } = await sh(workspace, 'echo c > c.txt; git add c.txt; git stash list; git tag other', true);
  assert.deepEqual(changes, { files: [{ path: 'c.txt', text: 'c\n' }], dropped: [] });
});

for (const hidden of [[], ['private/key.txt']])
  test(`host / checkout / a large repository with ${hidden.length} hidden files keeps nothing of earlier states`, async (t) => {
    using app = new Checkout();
    const large = Array.from({ length: 12 }, (_, at) => [`data/${at}.txt`, `${at}\n`.repeat(300_000)]);
    app.commit({ ...Object.fromEntries(large), 'a.txt': 'a\n', 'old/b.txt': 'b\n', 'private/key.txt': 'key\n' });
    const exclusions = { id: 'private', selectHidden: async () => hidden };
    const script = `git fsck --unreachable; git --no-optional-locks status --short; find . -type d | sort
      find . -type f | sort | xargs sha256sum; stat -c %Y .git/objects/pack/* | uniq`;
    const workspace = await open(t, app, { exclusions });
    const states: Record<string, string | null>[] = [
      {},
      { 'a.txt': 'b\n', 'new/c.txt': 'c\n', 'old/b.txt': null, 'data/3.txt': 'three\n' },
      { 'a.txt': 'c\n', 'data/3.txt': null },
      { '.gitattributes': 'a.txt eol=crlf\n' },
      {},
    ];
    for (const [at, files] of states.entries()) {
      const fresh = await open(t, app, { exclusions, key: `fresh-${at}` });
      await workspace.reset();
      for (const each of [workspace, fresh])
        for (const [path, text] of Object.entries(files))
          await (text === null ? each.remove(path) : each.write(path, text));
      const { exitCode, output } = await sh(workspace, script);
      assert.equal(exitCode, 0, output);
      assert.match(output, /^\.\n/, 'git reports no missing, unreachable or modified object');
      assert.equal(output, (await sh(fresh, script)).output);
    }
  });

test('host / checkout / excluded files are in no submodule, LFS file or git object, also during setup', async (t) => {
  using app = new Checkout();
  using library = new Checkout();
  library.commit({ 'a.txt': 'a\n', 'private/key.txt': 'excluded\n' });
  app.git([...SUBMODULE, 'add', library.dir, 'lib']);
  const files = { 'private/key.txt': 'excluded\n', 'private/key.dat': toLfsPointer('excluded\n') };
  app.commit({ '.gitattributes': LFS_ATTRIBUTES, ...files });
  storeLfsObject(app.gitDir, 'excluded\n');
  const search = '{ grep -r excluded .; git cat-file --batch-all-objects --batch | grep -aE "excluded|key"; } || true';
  const workspace = await open(t, app, {
    exclusions: { id: 'private', selectHidden: async ({ paths }) => paths.filter((path) => path.includes('private/')) },
    setup: [`found=$(${search}); echo "$found" > setup.log`],
  });
  assert.equal((await sh(workspace, `cat setup.log lib/a.txt; ${search}`)).output, '\na\n');
});
