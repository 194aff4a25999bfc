import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { queryObjects } from 'node:v8';
import { Git } from '../../../../../daemon/adapters/git/git.ts';
import { GitSources } from '../../../../../daemon/adapters/git/git-sources.ts';
import { CloneCache, type CloneCacheOptions } from '../../../../../daemon/adapters/git/reader/clone-cache.ts';
import { CommitReader } from '../../../../../daemon/adapters/git/reader/commit-reader.ts';
import { SharedFetch } from '../../../../../daemon/adapters/git/reader/shared-fetch.ts';
import { hasCode, MeshError } from '../../../../../protocols/errors.ts';
import { isUnavailable } from '../../../../../roles/policy/failure.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { Checkout } from '../../../../support/checkout.ts';
import { startGitServer } from '../../../../support/git-server.ts';
import { drawBytes } from '../../../../support/seeded-data.ts';
import { waitFor } from '../../../../support/wait-for.ts';

const never = new AbortController().signal;
const repository = 'acme/app';

async function startWorld(context: TestContext, options: Partial<CloneCacheOptions> = {}) {
  const checkout = new Checkout();
  const server = await startGitServer(checkout.root, 'made-up');
  context.after(() => server.close().then(() => checkout[Symbol.dispose]()));
  const clock = manualRuntime();
  const fetches = { count: 0, gate: Promise.resolve() };
  const credentials = async () => {
    fetches.count += 1;
    await fetches.gate;
    return { username: 'x-access-token', password: 'made-up' };
  };
  const dir = join(checkout.root, 'clones');
  const cache = new CloneCache({ dir, siteUrlOf: () => server.url, ...options }, { credentials, clock });
  const reader = new CommitReader(cache);
  const read = async (ref: string, signal = never, name = repository) =>
    (await reader.readFiles({ repository: name, ref, paths: ['a.txt'] }, signal)).get('a.txt');
  return { checkout, clock, fetches, dir, cache, reader, read };
}

test('workspace / clone cache / readers share one fetch of a fork’s head, and one clone with the index', async (context) => {
  const { checkout, clock, fetches, dir, cache, read } = await startWorld(context);
  checkout.commit({ 'a.txt': 'main\n' });
  const head = checkout.commit({ 'a.txt': 'fork\n' });
  checkout.git(['update-ref', 'refs/pull/7/head', head]);
  checkout.git(['reset', '--quiet', '--hard', 'HEAD~']);
  assert.deepEqual(await Promise.all([read(head), read(head), read(head)]), Array(3).fill('fork\n'));
  assert.equal(fetches.count, 1);
  const [file] = await new GitSources(cache).files({ repository, branch: 'main' }, never);
  assert.deepEqual([await file?.read(), await read('main'), fetches.count], ['main\n', 'main\n', 2]);
  assert.equal(readdirSync(dir).length, 1);
  checkout.commit({ 'a.txt': 'later\n' });
  await clock.advance(61_000);
  assert.deepEqual([await read('main'), await read(head), fetches.count], ['later\n', 'fork\n', 3]);
});

test('workspace / clone cache / a commit is listed once', async (context) => {
  const { checkout, cache, reader, read } = await startWorld(context);
  const [old = '', next = '', ref = ''] = ['1', '2', '3'].map((text) => checkout.commit({ 'a.txt': `${text}\n` }));
  for (const sha of [old, next]) await read(sha);
  const run = context.mock.method(Git.prototype, 'run');
  const commands = () => run.mock.calls.map(({ arguments: [args] }) => args?.[0]);
  const query = {
    repository,
    ref,
    pattern: '3',
    syntax: 'fixed',
    select: (paths: readonly string[]) => paths,
  } as const;
  assert.deepEqual((await reader.grep(query, never)).items, [{ path: 'a.txt', line: 1, text: '3' }]);
  assert.deepEqual([await read(ref), await read(next), commands()], ['3\n', '2\n', ['fetch', 'ls-tree']]);
  assert.equal((await cache.tree({ repository, ref }, never))?.entries.has('a.txt'), true);
  assert.deepEqual([await read(old), commands()], ['1\n', ['fetch', 'ls-tree']]);
});

test('workspace / clone cache / a tree needs a clone, and a commit that can be fetched within the bounds', async (context) => {
  const { checkout, cache, fetches, read } = await startWorld(context, { bounds: { files: 2 } });
  const [first = '', second = '', large = ''] = ['a.txt', 'b\t\n.txt', 'c'].map((path) =>
    checkout.commit({ [path]: '' }),
  );
  const list = async (ref: string) => (await cache.tree({ repository, ref }, never))?.entries.keys().toArray();
  assert.deepEqual([await list(first), fetches.count], [undefined, 0]);
  await read(first);
  assert.deepEqual(await list(second), ['a.txt', 'b\t\n.txt']);
  for (const ref of ['main', large, 'f'.repeat(40)]) assert.equal(await list(ref), undefined, ref);
});

test('workspace / clone cache / history is fetched when it is asked for, also after a shallow fetch within it', async (context) => {
  const { checkout, reader, read } = await startWorld(context);
  const [, middle = '', ref = ''] = ['1', '2', '3'].map((text) => checkout.commit({ 'a.txt': `${text}\n` }, text));
  const ask = async () => {
    const { items, cut } = await reader.lineHistory(
      { repository, ref, path: 'a.txt', lines: { from: 1, to: 1 }, limit: 5 },
      never,
    );
    return [items.map(({ message }) => message).join(), cut];
  };
  assert.deepEqual(await ask(), ['3,2,1', false]);
  await read(middle);
  assert.deepEqual(await ask(), ['3,2,1', false]);
});

test('workspace / clone cache / a slow fetch outlasts a reader that is cancelled and one that gives up', async (context) => {
  const { checkout, clock, fetches, read } = await startWorld(context);
  const sha = checkout.commit({ 'a.txt': 'one\n' });
  const gate = Promise.withResolvers<void>();
  fetches.gate = gate.promise;
  const task = new AbortController();
  const refusals = [
    assert.rejects(read(sha, task.signal), /cancelled/),
    assert.rejects(read(sha), /still in progress/),
  ];
  task.abort();
  await clock.advance(30_000);
  await Promise.all(refusals);
  gate.resolve();
  assert.deepEqual([await read(sha), fetches.count], ['one\n', 1]);
});

test('workspace / clone cache / a missing commit harms no other, and a large one is downloaded once', async (context) => {
  const { checkout, fetches, read } = await startWorld(context, { bounds: { treeBytes: 50_000 } });
  const small = checkout.commit({ 'a.txt': 'one\n' });
  const large = checkout.commit({ 'b.bin': drawBytes('large', 100_000) });
  await assert.rejects(read('b'.repeat(40)), (error) => hasCode(error, 'git-failed'));
  for (const _ of [1, 2]) await assert.rejects(read(large), (error) => hasCode(error, 'workspace-full'));
  assert.deepEqual([await read(small), fetches.count], ['one\n', 3]);
});

test('workspace / clone cache / an evicted clone is deleted once its last reader has ended', async (context) => {
  const { checkout, dir, cache, read } = await startWorld(context, { clones: 1 });
  const ref = checkout.commit({ 'a.txt': 'one\n' });
  checkout.git(['clone', '--quiet', '--bare', '.', '../other.git']);
  await cache.use({ repository, ref }, never, async ({ git }) => {
    assert.equal(await read(ref, never, 'acme/other'), 'one\n');
    assert.equal(await git.run(['show', `${ref}:a.txt`]), 'one\n');
  });
  await waitFor('one clone', () => readdirSync(dir).length === 1);
});

test('workspace / clone cache / fetches that fail for lack of a credential are not kept', async (context) => {
  const { fetches, read } = await startWorld(context);
  fetches.gate = Promise.reject(new Error('no credential'));
  fetches.gate.catch(() => undefined);
  const before = queryObjects(SharedFetch, { format: 'count' });
  for (let count = 0; count < 300; count += 1) {
    await assert.rejects(read(drawBytes(`commit ${count}`, 20).toString('hex')), (error) =>
      hasCode(error, 'git-failed'),
    );
  }
  const kept = queryObjects(SharedFetch, { format: 'count' }) - before;
  assert.equal(fetches.count, 300);
  assert.ok(kept < 10, `${kept} fetches are kept`);
});

test('workspace / clone cache / an outage is waited for ten minutes, and not again before a fetch has succeeded', async (context) => {
  const { checkout, clock, fetches, read } = await startWorld(context);
  const failAfter = async (minutes: number) => {
    await clock.advance(minutes * 60_000);
    fetches.gate = Promise.reject(new MeshError('git-failed', { what: 'fetch', problem: 'Connection refused' }));
    fetches.gate.catch(() => {});
    return read('b'.repeat(40)).then(assert.fail, isUnavailable);
  };
  const waits = [await failAfter(0), await failAfter(9), await failAfter(1), await failAfter(600)];
  assert.deepEqual(waits, [true, true, false, false]);
  fetches.gate = Promise.resolve();
  assert.equal(await read(checkout.commit({ 'a.txt': 'back\n' })), 'back\n');
  assert.equal(await failAfter(1), true);
});
