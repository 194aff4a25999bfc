import assert from 'node:assert/strict';
import { join } from 'node:path';
import { before, test } from 'node:test';
import { GitSources } from '../../../daemon/adapters/git/git-sources.ts';
import { CloneCache } from '../../../daemon/adapters/git/reader/clone-cache.ts';
import { CommitReader } from '../../../daemon/adapters/git/reader/commit-reader.ts';
import { parseForgeHost } from '../../../protocols/repositories/repository-name.ts';
import { liteRuntime } from '../../fakes/runtime-lite.ts';
import { bindToolCalls, campaignEventOf, listNumbers } from '../../support/call-tool.ts';
import { type ForgeLab, openChange } from '../../support/forge-lab.ts';
import { drawBytes } from '../../support/seeded-data.ts';
import { waitFor } from '../../support/wait-for.ts';

const SIGNAL = new AbortController().signal;
const TOKEN = `ghp_${drawBytes('activity', 18).toString('hex')}`;
const REPO = '/repos/{owner}/{repo}';
const [OLD, NEW] = ['@shop/ui@1.9', '@shop/ui@1.10'];

export function activitySuite(lab: ForgeLab): void {
  const { repository, forge, platforms, dataDir } = lab;
  const alice = lab.as('alice');
  const clones = new CloneCache(
    { dir: join(dataDir, 'activity'), siteUrlOf: (name) => platforms.of(name).addresses.siteUrl },
    { credentials: async (name) => platforms.client?.git.credentials(name, 'read'), clock: liteRuntime() },
  );
  const parts = { forge, git: new CommitReader(clones), reviewedPaths: async () => ['!vault/**'] };
  const event = campaignEventOf(repository, new Date().toISOString());
  const call = bindToolCalls(event, parts);
  const push = (path: string, message: string) =>
    alice.push({ branch: 'main', files: { [path]: `${message}\n` }, message });
  const tag = (name: string, sha: string) =>
    parseForgeHost(repository)
      ? alice.request(`POST ${REPO}/tags`, { tag_name: name, target: sha, message: 'Annotated' })
      : alice.request(`POST ${REPO}/git/refs`, { ref: `refs/tags/${name}`, sha });
  const listSubjects = async (args: object) => {
    const result = await call('list_commits', args);
    assert.match(result, /^COMMITS: /);
    return [...result.matchAll(/^[0-9a-f]{12} .*?: (.*)/gm)].map(([, subject]) => subject);
  };
  let merged: Awaited<ReturnType<typeof openChange>>;
  let open: typeof merged;

  before(async () => {
    merged = await openChange(lab, { files: { 'ui/cart.txt': `cart ${TOKEN}\n`, 'vault/plan.txt': 'hush\n' } });
    await lab.as('bob').review(merged.number, {
      event: 'COMMENT',
      body: 'Read',
      comments: [{ path: 'vault/plan.txt', line: 1, body: 'hush' }],
    });
    await alice.merge(merged.number);
    await tag(OLD, await push('ui/version.txt', 'First'));
    await push('ui/other.txt', 'Second');
    await tag(NEW, await push('ui/version.txt', 'Third'));
    await push('ui/version.txt', 'Fourth');
    open = await openChange(lab);
  });

  test('finds issues at once by words, state, label and time, and reads one', async () => {
    const first = await lab
      .as('mallory')
      .openIssue({ title: 'Zebra export stumbles', body: `With ${TOKEN}<!-- hush -->` });
    const second = await alice.openIssue({ title: 'Slow', body: 'The zebra page' });
    await alice.comment(first, 'Confirmed');
    await alice.request(`POST ${REPO}/labels`, { name: 'zoo', color: 'ffffff' });
    await alice.request(`POST ${REPO}/issues/${second}/labels`, { labels: ['zoo'] });
    await alice.request(`PATCH ${REPO}/issues/${second}`, { state: 'closed' });
    for (const [args, expected] of [
      [{ query: 'zebra stumble okapi' }, [first, second]],
      [{ state: 'open' }, [first]],
      [{ state: 'closed', since: '7d' }, [second]],
      [{ label: 'zoo' }, [second]],
      [{ label: 'unknown' }, []],
      [{ before: '30d' }, []],
      [{ before: '2099-01-01' }, [first, second]],
      [{ since: '2099-01-01' }, []],
      [{ query: TOKEN.slice(0, 20) }, []],
    ] as const) {
      const result = await call('list_issues', { query: 'zebra', ...args });
      assert.deepEqual(listNumbers(result), expected, JSON.stringify(args));
      assert.ok(result.startsWith('ISSUES: ') && !result.includes(TOKEN) && !result.includes('hush'), result);
    }
    const whole = await call('list_issues', { number: first });
    assert.match(whole, /by mallory.*Zebra export.*Confirmed/s);
    assert.ok(!whole.includes(TOKEN) && !whole.includes('hush'), whole);
    assert.match(await call('list_issues', { number: 99_999 }), /^Refused: This repository has no/);
    assert.match(await call('list_issues', { number: open.number }), /^Refused: .* is a pull request/);
    const activity = (await forge.activity?.({ repository }, SIGNAL)) ?? assert.fail();
    const search = () => activity.search({ isPullRequest: false, state: 'open' }, ['zebra']);
    await waitFor('the search index', async () => (await search())[0]?.number === first, 30_000);
  });

  test('lists what was merged this week', async () => {
    const numbers = listNumbers(await call('list_pulls', { state: 'merged', since: '7d' }));
    assert.deepEqual([numbers.includes(merged.number), numbers.includes(open.number)], [true, false]);
    assert.ok(listNumbers(await call('list_pulls', { state: 'open' })).includes(open.number));
  });

  test('reads a pull request and a commit without excluded files and secrets', async () => {
    for (const diff of [undefined, 1]) {
      for (const result of [
        await call('list_pulls', { number: merged.number, diff }),
        await call('list_commits', { sha: merged.sha.slice(0, 12), diff }),
      ]) {
        assert.match(result, /exclude are omitted.*ui\/cart\.txt/s);
        assert.doesNotMatch(result, new RegExp(`vault|hush|${TOKEN}`));
      }
    }
    assert.match(await call('list_commits', { path: 'vault/plan.txt' }), /^Refused: .* excluded/);
    assert.deepEqual(await listSubjects({ path: 'vaul[t]/plan.txt' }), []);
  });

  test('lists tags, and commits by range, path, time and words', async () => {
    assert.ok((await call('list_commits', { tags: true })).includes(`\n${NEW}\n${OLD}\n`));
    await alice.request(`POST ${REPO}/releases`, { tag_name: OLD, name: 'Old' });
    assert.match(await call('list_commits', { tags: true }), /@1\.9 release 2\d{3}-/);
    for (const [args, expected] of [
      [{ from: OLD, to: NEW }, ['Third', 'Second']],
      [{ from: NEW, to: 'main' }, ['Fourth']],
      [{ from: NEW, to: OLD }, []],
      [{ from: OLD, path: 'ui/version.txt' }, ['Fourth', 'Third']],
      [{ from: OLD, query: 'second' }, ['Second']],
      [{ path: 'ui/version.txt', since: '2000-01-01' }, ['Fourth', 'Third', 'First']],
      [{ since: '2099-01-01' }, []],
    ] as const)
      assert.deepEqual(await listSubjects(args), expected, JSON.stringify(args));
  });

  test('no name leads to an unmerged commit', async () => {
    const pull = `pull/${open.number}/head`;
    const short = open.sha.slice(0, 10);
    for (const name of [
      open.sha,
      short,
      `v1-1-g${short}`,
      open.head,
      `acme:${open.head}`,
      pull,
      `refs/${pull}`,
      `../${pull}`,
      `%2e%2e/${pull}`,
      `main...${open.head}`,
      '--all',
    ])
      for (const key of ['from', 'to', 'sha'])
        assert.match(await call('list_commits', { [key]: name }), /^Refused: /, `${key} ${name}`);
  });

  test('file tools read the default branch in a campaign, and the tag for a release', async () => {
    assert.deepEqual(await forge.names?.({ repository }, SIGNAL), { repository, defaultBranch: 'main' });
    const bindRelease = (name: string) => {
      const release = { tag: name, name, draft: false, prerelease: false, url: '', body: '' };
      return bindToolCalls({ ...event, type: 'com.github.release.published', data: { release } }, parts);
    };
    const path = 'ui/version.txt';
    for (const [read, text] of [
      [call, 'Fourth'],
      [bindRelease(OLD), 'First'],
    ] as const) {
      for (const result of [
        await read('read_file', { path }),
        await read('grep', { pattern: 'F', path }),
        await read('line_history', { path }),
        await read('list_commits', { path }),
      ])
        assert.equal(/Fourth|Third|First/.exec(result)?.[0], text, result);
      assert.equal((await read('list_paths', { below: 'ui' })).includes('other.txt'), read === call);
    }
    assert.ok((await new GitSources(clones).files({ repository }, SIGNAL)).some((file) => file.path === path));
    assert.match(await bindRelease('deleted')('read_file', { path }), /^Refused: The tag/);
  });
}
