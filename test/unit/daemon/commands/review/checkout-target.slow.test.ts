import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { test } from 'node:test';
import { openCheckoutTarget } from '../../../../../daemon/commands/review/checkout/checkout-target.ts';
import type { ReviewRequest } from '../../../../../protocols/api/review.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { liteRuntime } from '../../../../fakes/runtime-lite.ts';
import { Checkout } from '../../../../support/checkout.ts';
import { configOf } from '../../node/config/loading.ts';

const { signal } = new AbortController();
const { config } = await configOf({});
const toText = (first: string, last: string) => `${first}\n${'same\n'.repeat(9)}${last}\n`;

function write({ dir }: Checkout, files: Readonly<Record<string, string | Buffer>>): void {
  for (const [path, content] of Object.entries(files)) {
    mkdirSync(dirname(join(dir, path)), { recursive: true });
    writeFileSync(join(dir, path), content);
  }
}

/** Returns the added lines by file, and the notes. */
async function readChange(repository: Checkout, request: Partial<ReviewRequest> = {}, variables = {}) {
  const env = { PATH: process.env.PATH, GIT_CONFIG_GLOBAL: '/dev/null', GIT_CONFIG_NOSYSTEM: '1', ...variables };
  const dir = mkdtempSync(join(repository.root, 'scratch-'));
  const { forge, pull, notes } = await openCheckoutTarget(
    { cwd: repository.dir, generals: [], post: false, ...request },
    { config, env, dir, runtime: liteRuntime(), redact: maskSecrets, learnSecret: String, signal },
  );
  const { items } = await forge.changedFiles(pull, signal);
  const added = items.map(({ path, patch }) => [path, patch?.match(/(?<=^\+).*/gm) ?? []]);
  return { added: Object.fromEntries(added), notes: notes.join('\n') };
}

test('review command / a base that is only a remote-tracking branch is named in the fix', async () => {
  using repository = new Checkout();
  repository.git(['commit', '--allow-empty', '--message', 'First']);
  repository.git(['update-ref', 'refs/remotes/origin/stable', 'HEAD']);
  await assert.rejects(readChange(repository, { base: 'stable' }), { fix: /Use origin\/stable\.$/ });
});

test('review command / --staged reads the index alone, also before the first commit', async () => {
  using repository = new Checkout();
  write(repository, { 'a.ts': 'staged\n', 'intended.ts': 'disk\n', 'untracked.ts': 'disk\n' });
  assert.match((await readChange(repository, { staged: true })).notes, /without --staged/);
  repository.git(['add', 'a.ts']);
  repository.git(['add', '--intent-to-add', 'intended.ts']);
  write(repository, { 'a.ts': 'disk\n' });
  assert.deepEqual(await readChange(repository, { staged: true }), { added: { 'a.ts': ['staged'] }, notes: '' });
});

test('review command / relative paths in the variables of a hook hold in a subdirectory', async () => {
  using repository = new Checkout();
  repository.commit({ 'src/a.ts': 'old\n' });
  write(repository, { 'src/a.ts': 'staged\n' });
  repository.git(['add', '.']);
  const request = { staged: true, cwd: join(repository.dir, 'src') };
  for (const variables of [{ GIT_INDEX_FILE: '.git/index' }, { GIT_DIR: '../.git', GIT_WORK_TREE: '..' }])
    assert.deepEqual((await readChange(repository, request, variables)).added, { 'src/a.ts': ['staged'] });
});

for (const [name, operand] of [
  ['merge', 'other'],
  ['rebase', 'other'],
  ['cherry-pick', 'other'],
  ['revert', 'main~'],
] as const) {
  test(`review command / during a ${name}, only the resolution and other edits are the change`, async () => {
    using repository = new Checkout();
    repository.commit({ 'a.ts': toText('first', 'last'), 'b.ts': 'old\n' });
    repository.git(['checkout', '-q', '-b', 'other']);
    repository.commit({ 'a.ts': toText('theirs', 'applied'), 'c.ts': 'applied\n' });
    repository.git(['checkout', '-q', 'main']);
    repository.commit({ 'a.ts': toText('ours', 'last'), 'b.ts': 'applied\n' });
    repository.commit({ 'a.ts': toText('newer', 'last') });
    assert.throws(() => repository.git([name, operand]), { stdout: /CONFLICT/ });
    await assert.rejects(readChange(repository, { staged: true }), /a\.ts has an unresolved conflict/);

    write(repository, { 'a.ts': toText('resolved', name === 'revert' ? 'last' : 'applied'), 'd.ts': 'edit\n' });
    const { added, notes } = await readChange(repository);
    assert.deepEqual(added, { 'a.ts': ['resolved'], 'd.ts': ['edit'] });
    assert.match(notes, new RegExp(`^A ${name} is in progress`));
    repository.git(['add', 'a.ts']);
    assert.deepEqual((await readChange(repository, { staged: true })).added, { 'a.ts': ['resolved'] });
    repository.commit({});
    assert.deepEqual(await readChange(repository), { added: {}, notes: '' });
  });
}

test('review command / changes inside a submodule are named, whether or not they are committed', async () => {
  using repository = new Checkout();
  using library = new Checkout();
  library.commit({ 'a.ts': 'old\n' });
  repository.git(['-c', 'protocol.file.allow=always', 'submodule', '-q', 'add', library.dir, 'parts']);
  const base = repository.commit({});
  assert.equal((await readChange(repository)).notes, '');
  write(repository, { 'parts/a.ts': 'new\n' });
  assert.match((await readChange(repository)).notes, /inside submodules: parts\./);
  repository.git(['-C', 'parts', 'commit', '-qam', 'Change']);
  repository.commit({});
  assert.match((await readChange(repository, { base })).notes, /inside submodules: parts\./);
});

test('review command / untracked installed packages are named by their directory', async () => {
  using repository = new Checkout();
  repository.commit({ 'api/app.py': 'old\n' });
  const installed = ['py/pyvenv.cfg', 'py/bin/activate', 'py/lib/site-packages/six.py', 'web/node_modules/a/index.js'];
  write(repository, Object.fromEntries(installed.map((path) => [path, 'installed\n'])));
  write(repository, { 'api/pyvenv.cfg': '', 'api/lib/site-packages/six.py': 'installed\n', 'api/new.py': 'new\n' });
  const { added, notes } = await readChange(repository);
  assert.deepEqual(added, { 'api/new.py': ['new'], 'api/pyvenv.cfg': [] });
  assert.match(notes, /installed packages: api\/lib\/site-packages\/, py\/, web\/node_modules\/\./);
});

test('review command / a file in UTF-16 has a diff', async () => {
  using repository = new Checkout();
  repository.commit({ 'deploy.ps1': Buffer.from('\uFEFFold\r\n', 'utf16le') });
  write(repository, { 'deploy.ps1': Buffer.from('\uFEFFold\r\nGröße\r\n', 'utf16le') });
  assert.deepEqual((await readChange(repository)).added, { 'deploy.ps1': ['Größe'] });
});

test('review command / a local base that is behind is reported if that adds commits to the change', async () => {
  using repository = new Checkout();
  repository.commit({ 'a.ts': 'old\n' });
  repository.git(['checkout', '-q', '-b', 'topic']);
  repository.git(['update-ref', 'refs/remotes/origin/main', repository.commit({ 'b.ts': 'theirs\n' })]);
  repository.commit({ 'c.ts': 'ours\n' });
  assert.match((await readChange(repository, { base: 'main' })).notes, /1 commit that .* Use --base origin\/main\.$/);
  assert.deepEqual(await readChange(repository, { base: 'origin/main' }), { added: { 'c.ts': ['ours'] }, notes: '' });
  repository.git(['rebase', '-q', '--onto', 'main', 'origin/main']);
  assert.equal((await readChange(repository, { base: 'main' })).notes, '');
});

test('review command / unresolved conflicts are named, and staged markers are part of the change', async () => {
  using repository = new Checkout();
  repository.commit({ 'a.ts': 'old\n', 'b.ts': 'old\n' });
  repository.git(['checkout', '-q', '-b', 'other']);
  repository.git(['rm', '-q', 'b.ts']);
  repository.commit({ 'a.ts': 'theirs\n' });
  repository.git(['checkout', '-q', 'main']);
  repository.commit({ 'a.ts': 'ours\n', 'b.ts': 'ours\n' });
  assert.throws(() => repository.git(['merge', 'other']), { stdout: /CONFLICT/ });
  await assert.rejects(readChange(repository), { code: 'usage', message: /a\.ts, b\.ts have unresolved conflicts/ });
  repository.git(['add', 'a.ts']);
  await assert.rejects(readChange(repository), /b\.ts has an unresolved conflict/);
  repository.git(['add', 'b.ts']);
  const added = { 'a.ts': ['<<<<<<< HEAD', '=======', 'theirs', '>>>>>>> other'] };
  for (const staged of [false, true]) assert.deepEqual((await readChange(repository, { staged })).added, added);
});

test('review command / one fetch gives a shallow clone its base and the merge base', async () => {
  using repository = new Checkout();
  repository.commit({ 'a.ts': 'old\n' });
  repository.git(['checkout', '-q', '-b', 'topic']);
  repository.commit({ 'b.ts': 'first\n' });
  repository.commit({ 'c.ts': 'second\n' });
  const cwd = join(repository.root, 'shallow');
  repository.git(['clone', '-q', '--depth=1', '--branch=topic', `file://${repository.dir}`, cwd]);
  const request = { cwd, base: 'origin/main' };
  const { fix } = await readChange(repository, request).catch((error) => error);
  assert.match(fix, /fetch-depth: 0.*GIT_DEPTH: 0/);
  const command = /`git (fetch .+?)`/.exec(fix)?.[1] ?? '';
  repository.git(['-C', cwd, ...command.replaceAll('"', '').split(' '), '--quiet']);
  assert.deepEqual(await readChange(repository, request), {
    added: { 'b.ts': ['first'], 'c.ts': ['second'] },
    notes: '',
  });
});
