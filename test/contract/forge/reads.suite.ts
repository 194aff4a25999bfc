import assert from 'node:assert/strict';
import { test } from 'node:test';
import { hasCategory } from '../../../protocols/errors.ts';
import { type ForgeLab, openChange } from '../../support/forge-lab.ts';
import { waitFor } from '../../support/wait-for.ts';

const SIGNAL = new AbortController().signal;

export function readsSuite(lab: ForgeLab): void {
  const { repository, forge } = lab;

  test('a pull request, its commits and its files', async () => {
    const { at, sha, head } = await openChange(lab, {
      files: {
        'src/a.ts': 'one\n2\nthree\n',
        'blob.bin': 'c\0d',
        'n.txt': 'n\n',
      },
    });
    const pull = await forge.pullRequest(at, SIGNAL);
    assert.deepEqual(
      [pull.title, pull.author, pull.state, pull.draft, pull.merged, pull.mergeSha],
      [`Of ${head}`, 'alice', 'open', false, false, undefined],
    );
    assert.deepEqual(pull.head, { ref: head, sha, repository });
    const { items, cut } = await forge.changedFiles(at, SIGNAL);
    assert.deepEqual(items, [
      {
        path: 'blob.bin',
        status: 'modified',
        additions: 0,
        deletions: 0,
        isBinary: true,
        blobId: '97cc663ca01800f83407f765dbdcd4736efa86bc',
      },
      {
        path: 'n.txt',
        status: 'added',
        additions: 1,
        deletions: 0,
        patch: '@@ -0,0 +1 @@\n+n',
        blobId: '8ba3a16384aacc37d01564b28401755ce8053f51',
      },
      {
        path: 'src/a.ts',
        status: 'modified',
        additions: 1,
        deletions: 1,
        patch: '@@ -1,3 +1,3 @@\n one\n-two\n+2\n three',
        blobId: 'f04eb265ebd74fba2cddf0a6adf2a6a7f81c87aa',
      },
    ]);
    assert.equal(cut, false);
    const commits = await forge.commits(at, SIGNAL);
    assert.deepEqual(commits.items, [{ sha, message: `On ${head}`, author: 'alice' }]);
  });

  test('the pull request that is open from one branch to another', async () => {
    const { at, head } = await openChange(lab, { files: { 'open.txt': 'o\n' } });
    const way = { repository, head, base: 'main' };
    assert.equal((await forge.openPullRequest(way, SIGNAL))?.number, at.number);
    assert.equal(await forge.openPullRequest({ ...way, head: 'feature' }, SIGNAL), undefined);
  });

  test('files beyond the first hundred are listed, renamed ones with where they were', async () => {
    const many = Object.fromEntries(Array.from({ length: 230 }, (_, i) => [`many/${i}.txt`, `${i}\n`]));
    const moved = { 'README.md': null, 'docs/README.md': '# App\n' };
    const { at } = await openChange(lab, { files: { ...many, ...moved } });
    const { items, cut } = await forge.changedFiles(at, SIGNAL);
    assert.equal(items.length, 231);
    assert.equal(cut, false);
    const renamed = items.find(({ status }) => status === 'renamed');
    assert.deepEqual([renamed?.path, renamed?.previousPath], ['docs/README.md', 'README.md']);
  });

  test('files, paths and tips at a ref; what is not there is undefined', async () => {
    await lab.as('alice').push({ branch: 'other/x', files: { 'only/here.md': 'ä\n' } });
    const at = { repository, ref: 'other/x' };
    assert.deepEqual(await forge.file({ ...at, path: 'only/here.md' }, SIGNAL), { text: 'ä\n', cut: false });
    assert.deepEqual(await forge.file({ ...at, path: 'blob.bin' }, SIGNAL), { text: '', cut: true });
    assert.equal(await forge.file({ ...at, path: 'only' }, SIGNAL), undefined);
    assert.equal(await forge.file({ ...at, ref: 'main', path: 'only/here.md' }, SIGNAL), undefined);
    const paths = await forge.paths(at, SIGNAL);
    const listed = await (await lab.bare()).text(['ls-tree', '-r', '--name-only', at.ref]);
    assert.deepEqual(paths, { items: listed.split('\n'), cut: false });
    assert.equal(await forge.tip({ repository, branch: 'other/x' }, SIGNAL), await (await lab.bare()).tip('other/x'));
    assert.equal(await forge.tip({ repository, branch: 'none' }, SIGNAL), undefined);
  });

  test('says whether a repository is private at the moment', async () => {
    const setPrivate = (isPrivate: boolean) =>
      lab.as('alice').request('PATCH /repos/{owner}/{repo}', { private: isPrivate });
    await setPrivate(true);
    assert.equal(await forge.isPrivate?.({ repository }, SIGNAL), true);
    await setPrivate(false);
    assert.equal(await forge.isPrivate?.({ repository }, SIGNAL), false);
    assert.equal(await forge.isPrivate?.({ repository: `${repository}-none` }, SIGNAL), false);
  });

  test('an issue and its comments, the oldest first, with who may be believed', async () => {
    const number = await lab.as('mallory').openIssue({ title: 'A wish', body: 'Please' });
    await lab.as('bob').comment(number, 'First');
    await lab.as('mallory').comment(number, 'Second');
    const issue = await forge.issue({ repository, number }, SIGNAL);
    assert.deepEqual([issue.author, issue.association, issue.isPullRequest], ['mallory', 'NONE', false]);
    const { items } = await forge.comments({ repository, number }, SIGNAL);
    assert.deepEqual(
      items.map(({ author, association, body, isBot }) => [author, association === 'NONE', body, isBot]),
      [
        ['bob', false, 'First', false],
        ['mallory', true, 'Second', false],
      ],
    );
  });

  test('reviews and their comments on lines, none that is not submitted', async () => {
    const { at, sha } = await openChange(lab, { files: { 'src/a.ts': 'one\n2\nthree\n' } });
    await lab.as('bob').review(at.number, { body: 'Not yet' });
    await lab.as('alice').review(at.number, {
      event: 'COMMENT',
      body: 'Hm',
      comments: [{ path: 'src/a.ts', line: 2, body: 'Why?' }],
    });
    const reviews = await forge.reviews(at, SIGNAL);
    assert.deepEqual(
      reviews.items.map(({ author, state, body, sha: about }) => [author, state, body, about]),
      [['alice', 'commented', 'Hm', sha]],
    );
    const { items } = await forge.reviewComments(at, SIGNAL);
    assert.deepEqual(
      items.map(({ author, body, path, line }) => [author, body, path, line]),
      [['alice', 'Why?', 'src/a.ts', 2]],
    );
    assert.equal((await forge.issue(at, SIGNAL)).isPullRequest, true);
  });

  test('what was merged is found by its commit, and what lies between two commits', async () => {
    const base = (await (await lab.bare()).tip('main')) ?? '';
    const { at, sha } = await openChange(lab, { files: { 'm.txt': 'm\n' } });
    const mergeSha = await lab.as('bob').merge(at.number);
    const pull = await forge.pullRequest(at, SIGNAL);
    assert.deepEqual([pull.state, pull.merged, pull.mergeSha], ['closed', true, mergeSha]);
    const { items } = await forge.pullRequestsOf({ repository, sha: mergeSha }, SIGNAL);
    assert.deepEqual(
      items.map(({ number, mergeSha: as }) => [number, as]),
      [[at.number, mergeSha]],
    );
    const { commits, files } = await forge.compare({ repository, base, head: 'main' }, SIGNAL);
    assert.deepEqual(
      commits.items.map((commit) => commit.sha),
      [sha, mergeSha],
    );
    assert.deepEqual(
      files.items.map(({ path }) => path),
      ['m.txt'],
    );
  });

  test('what nobody has is a mistake of who asks', async () => {
    const nobody = { repository, number: 99_999 };
    await assert.rejects(forge.issue(nobody, SIGNAL), (error) => hasCategory(error, 'not-found'));
    await assert.rejects(forge.pullRequest({ ...nobody, repository: `${repository}-none` }, SIGNAL), (error) =>
      hasCategory(error, 'not-found'),
    );
  });

  test('a diff is that of the commits asked for, whatever was pushed to either branch since', async () => {
    const { at, head, sha } = await openChange(lab, { files: { 'exact.txt': 'first\n' } });
    const readLag = async () => forge.baseLag?.(at, SIGNAL);
    await waitFor('no lag', async () => (await readLag()) === undefined, 30_000);
    const mergeBase = await forge.tip({ repository, branch: 'main' }, SIGNAL);
    const later = await lab.as('alice').push({ branch: head, files: { 'exact.txt': 'second\n' } });
    const base = await lab.as('bob').push({ branch: 'main', files: { 'exact.txt': 'theirs\n' } });
    const { items } = await forge.changedFiles({ ...at, commits: { base, head: sha } }, SIGNAL);
    assert.deepEqual(
      items.map(({ patch }) => patch),
      ['@@ -0,0 +1 @@\n+first'],
    );
    assert.equal((await forge.compare({ repository, base, head: sha }, SIGNAL)).hasDiverged, true);
    const last = await forge.compare({ repository, base: `${later}~1`, head: later }, SIGNAL);
    assert.equal(last.files.items[0]?.patch, '@@ -1 +1 @@\n-first\n+second');

    await waitFor('both commits', async () => (await forge.commits(at, SIGNAL)).items.length === 2, 30_000);
    assert.deepEqual(
      (await forge.commits(at, SIGNAL)).items.map((commit) => commit.sha),
      [sha, later],
    );
    const history = await forge.history?.({ repository, branch: head, limit: 2 }, SIGNAL);
    assert.deepEqual(
      history?.map((commit) => commit.sha),
      [later, sha],
    );
    assert.equal((await forge.pullRequestsOf({ repository, sha: later }, SIGNAL)).items[0]?.number, at.number);
    await waitFor('the conflict', async () => typeof (await readLag()) === 'object', 30_000);
    assert.deepEqual(await readLag(), { isConflict: true, tip: base, mergeBase });
  });

  test('a stranger may only read a public repository', async () => {
    assert.equal(await forge.permission({ repository, login: 'bob' }, SIGNAL), 'write');
    assert.equal(await forge.permission({ repository, login: 'mallory' }, SIGNAL), 'read');
    assert.equal(await forge.permission({ repository: `${repository}-none`, login: 'bob' }, SIGNAL), undefined);
  });
}
