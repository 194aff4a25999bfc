import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { GitOwnCommits, MAX_RANGE_COMMITS } from '../../../../../daemon/adapters/git/diffs/git-own-commits.ts';
import { liteRuntime } from '../../../../fakes/runtime-lite.ts';
import { makeBareRepository, startGitServer } from '../../../../support/git-server.ts';

const SIGNAL = new AbortController().signal;
const NAME = 'acme/app';
const BY = 'Ada <ada@example.org> 1700000000 +0000';

const root = await mkdtemp(join(tmpdir(), 'own-commits-'));
const bare = makeBareRepository(root, NAME, { 'a.txt': 'a\n' });
const git = (args: readonly string[], input = '') =>
  execFileSync('git', ['-C', bare, ...args], { input, encoding: 'utf8' }).trim();
const shaOf = (name: string) => git(['rev-parse', `${name}^{commit}`]);
const first = shaOf('main');
const commit = (ref: string, from = '') =>
  `commit ${ref}\ncommitter ${BY}\ndata 4\nstep\n${from && `from ${from}\n`}\n`;
const history = [
  commit('refs/heads/main', first),
  commit('refs/heads/main').repeat(MAX_RANGE_COMMITS),
  commit('refs/pull/1/head', 'refs/heads/main'),
  `tag v2.0\nfrom refs/heads/main\ntagger ${BY}\ndata 0\n`,
];
git(['fast-import', '--quiet'], history.join(''));
// As forges do.
for (const key of ['allowFilter', 'allowAnySHA1InWant']) git(['config', `uploadpack.${key}`, 'true']);
const server = await startGitServer(root);
after(() => Promise.all([server.close(), rm(root, { recursive: true, force: true })]));

const clock = liteRuntime();
const commits = new GitOwnCommits(
  { dir: join(root, 'clones'), siteUrlOf: () => server.url },
  { credentials: async () => undefined, clock },
);

test('own commits / hashes, tags and branches are resolved, but no commit of a pull request', async () => {
  const [tip, outside] = [shaOf('main'), shaOf('refs/pull/1/head')];
  const own = [first.slice(0, 7).toUpperCase(), 'v2.0', '2.0', 'main', 'HEAD'];
  const others = [outside, outside.slice(0, 8), 'refs/pull/1/head', '../../pull/1/head', first.slice(0, 6), 'v3'];
  assert.deepEqual(await commits.resolve(NAME, [...own, ...others], SIGNAL), [
    ...[first, tip, tip, tip, tip],
    ...others.map(() => undefined),
  ]);
});

test('own commits / the tags of a monorepo are listed and resolved, but not by their version alone', async () => {
  const tags = ['@acme/billing@1.5.0', 'billing/v1.5.0'];
  for (const tag of tags) git(['update-ref', `refs/tags/${tag}`, first]);
  assert.deepEqual(await commits.listTags(NAME, SIGNAL), [...tags, 'v2.0']);
  assert.deepEqual(await commits.resolve(NAME, [...tags, '1.5.0'], SIGNAL), [first, first, undefined]);
});

test('own commits / a long range is truncated, and its hashes are known for a while', async () => {
  const { added, removed } = await commits.between(NAME, { from: first, to: shaOf('main') }, SIGNAL);
  assert.deepEqual([added.items.length, added.cut, removed], [MAX_RANGE_COMMITS, true, { items: [], cut: false }]);
  const parent = shaOf('main~1');
  assert.deepEqual(added.items[0], { sha: shaOf('main'), parents: [parent], author: 'Ada', message: 'step' });
  const requests = server.credentials.length;
  assert.deepEqual(await commits.resolve(NAME, [parent.slice(0, 12)], SIGNAL), [parent]);
  assert.equal(server.credentials.length, requests);
  git(['update-ref', 'refs/heads/main', first]);
  git(['tag', '--delete', 'v2.0']);
  await assert.rejects(commits.between(NAME, { from: first, to: parent }, SIGNAL), /no longer on a branch or tag/);
  await clock.advance(10 * 60_000);
  assert.deepEqual(await commits.resolve(NAME, [parent], SIGNAL), [undefined]);
});
