import assert from 'node:assert/strict';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, afterEach, before, describe, test } from 'node:test';
import { GitHubForge } from '../../daemon/adapters/forges/github/forge.ts';
import { GitDiffs, type GitDiffsOptions } from '../../daemon/adapters/git/diffs/git-diffs.ts';
import { isUnavailable } from '../../roles/policy/failure.ts';
import type { ChangedFile } from '../../roles/ports/forge/forge.ts';
import { liteRuntime } from '../fakes/runtime-lite.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import type { Files } from '../support/github-lab/bare-repository.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { createPlatform } from '../support/platform.ts';
import { drawBytes } from '../support/seeded-data.ts';
import { configOf } from '../unit/daemon/node/config/loading.ts';

const SIGNAL = new AbortController().signal;
const repository = 'acme/app';
const lines = (count: number, name = 'v') =>
  Array.from({ length: count }, (_, i) => `export const ${name}${i} = ${i};\n`).join('');
const manyFiles = (count: number) =>
  Object.fromEntries(Array.from({ length: count }, (_, i) => [`many/${1_000 + i}.ts`, `// ${i}\n`]));

/** Returns path → `api`, `git`, `binary`, `omitted` or `unchanged`. */
function sourcesOf(files: readonly ChangedFile[]): Record<string, string> {
  const sourceOf = ({ patch, isFromGit, isBinary, isOmitted }: ChangedFile) =>
    [patch !== undefined && (isFromGit ? 'git' : 'api'), isBinary && 'binary', isOmitted && 'omitted']
      .filter(Boolean)
      .join() || 'unchanged';
  return Object.fromEntries(files.map((file) => [file.path, sourceOf(file)]));
}

describe('forge / diffs', () => {
  let lab: GitHubLab;
  let dir: string;
  let count = 0;

  before(async () => {
    const files = { 'src/a.ts': lines(20, 'a'), 'src/b.ts': lines(20, 'b'), 'src/c.ts': lines(20, 'c'), tool: 'x\n' };
    lab = await startGitHubLab({ repositories: [{ name: repository, files, isPrivate: true }] });
    dir = await mkdtemp(join(tmpdir(), 'diffs-'));
  });
  afterEach(() => {
    lab.diffs.reset();
    Object.assign(lab.gitServer, { status: undefined, requests: 0 });
  });
  after(() => Promise.all([lab.stop(), rm(dir, { recursive: true, force: true })]));

  /** A forge as an App, whose git token may only read. */
  const forgeWith = (bounds: GitDiffsOptions['bounds'] = {}) => {
    const github = lab.client('app');
    const runtime = liteRuntime();
    const clone = join(dir, String(++count));
    const logins: string[] = [];
    const credentials = async (name: string) => {
      logins.push(name);
      return { username: 'x-access-token', password: await github.gitToken(name, 'read') };
    };
    const diffs = new GitDiffs({ dir: clone, baseUrl: lab.url, bounds }, { credentials, clock: runtime });
    return { forge: new GitHubForge({ github, git: { diffs, runtime } }), runtime, clone, logins };
  };
  const opened = async (files: Files, baseBranch = 'main') => {
    const branch = `topic-${++count}`;
    const base = (await lab.bare().tip(baseBranch)) ?? '';
    const head = await lab.as('alice').push({ branch, files, from: baseBranch });
    const number = await lab.as('alice').openPull({ head: branch, base: baseBranch });
    return { branch, repository, number, commits: { base, head } };
  };

  test('forge / diffs / a whole diff, renames, empty, binary and generated files need no git', async () => {
    const at = await opened({
      'src/a.ts': `${lines(20, 'a')}// more\n`,
      'src/b.ts': null,
      'lib/b.ts': lines(20, 'b'),
      '__init__.py': '',
      'logo.png': 'PNG\0',
      'package-lock.json': lines(21_000),
    });
    const expected = {
      'src/a.ts': 'api',
      'lib/b.ts': 'unchanged',
      '__init__.py': 'unchanged',
      'logo.png': 'binary',
      'package-lock.json': 'omitted',
    };
    const { forge } = forgeWith();
    assert.deepEqual(sourcesOf((await forge.changedFiles(at, SIGNAL)).items), expected);
    assert.deepEqual(sourcesOf((await forge.changedFiles({ repository, number: at.number }, SIGNAL)).items), expected);
    assert.equal(lab.gitServer.requests, 0);
    const named = await forge.changedFiles({ ...at, named: ['package-lock.json'] }, SIGNAL);
    assert.deepEqual(sourcesOf(named.items), { ...expected, 'package-lock.json': 'git' });
  });

  test('forge / diffs / git gives the patches that GitHub omits, cuts or does not count, whatever .gitattributes say', async () => {
    const at = await opened({
      '.gitattributes': '* -diff\n*.ts binary\n',
      'src/a.ts': lines(40, 'changed'),
      'src/b.ts': null,
      'lib/b.ts': `${lines(20, 'b')}// hidden in a rename\n`,
      'large.ts': lines(21_000),
      'huge.ts': lines(40_000),
      'data.unknown': 'a\0b',
      'nul.js': '// \0\nrun();\n',
    });
    lab.diffs.patches.set('src/a.ts', 'cut').set('lib/b.ts', 'uncounted');
    const { forge, clone } = forgeWith();
    const { items, cut } = await forge.changedFiles(at, SIGNAL);
    const gaps = { 'src/a.ts': 'git', 'lib/b.ts': 'git', 'large.ts': 'git', 'huge.ts': 'git' };
    assert.deepEqual(sourcesOf(items), {
      ...gaps,
      '.gitattributes': 'api',
      'data.unknown': 'binary',
      'nul.js': 'omitted',
    });
    const huge = items.find(({ path }) => path === 'huge.ts');
    assert.deepEqual(
      [huge?.additions, huge?.patch?.endsWith('\n+export const v39999 = 39999;'), cut],
      [40_000, true, false],
    );
    assert.equal(items.find(({ path }) => path === 'lib/b.ts')?.previousPath, 'src/b.ts');
    assert.equal(existsSync(clone), false);
    const shown = sourcesOf((await forge.changedFiles({ repository, number: at.number }, SIGNAL)).items);
    for (const path of Object.keys(gaps)) assert.equal(shown[path], 'omitted', `${path} without commits`);
  });

  test('forge / diffs / git gives the modes that a truncated tree omits; without git they are unknown', async () => {
    const at = await opened({ tool: { executable: 'y\n' } });
    lab.diffs.areTreesTruncated = true;
    const readModes = async () =>
      (await forgeWith().forge.changedFiles(at, SIGNAL)).items.flatMap((file) => [file.previousMode, file.mode]);
    assert.deepEqual(await readModes(), [undefined, 'executable']);
    lab.gitServer.status = 403;
    assert.deepEqual(await readModes(), ['unknown', 'unknown']);
  });

  test('forge / diffs / files in UTF-16 are compared as text', async () => {
    const encode = (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le');
    const at = await opened({
      'deploy.ps1': encode('Größe\r\n'),
      'strings.rc': encode('価格\n').swap16(),
      tool: encode('x\ny\n'),
      'wide.sql': encode('a\0b\n'),
    });
    const { items } = await forgeWith().forge.changedFiles(at, SIGNAL);
    assert.deepEqual(sourcesOf(items), {
      'deploy.ps1': 'git',
      'strings.rc': 'git',
      tool: 'git',
      'wide.sql': 'omitted',
    });
    assert.deepEqual(
      items.map(({ patch }) => patch),
      ['@@ -0,0 +1 @@\n+Größe\r', '@@ -0,0 +1 @@\n+価格', '@@ -1 +1,2 @@\n x\n+y', undefined],
    );
  });

  test('forge / diffs / where GitHub takes too long, git gives what GitHub would have given', async () => {
    const at = await opened({
      'src/my "größe" 価格.ts': 'a\r\nb\rdiff --git a/0 b/0\r\n',
      ':(glob)*': '-- a\n++ b\n@@ c\nBinary files a and b differ\ndiff --git a/1 b/1\nno newline',
      'src/a.ts': null,
      'src/b.ts': null,
      'lib/b.ts': `// moved\n${lines(20, 'b')}`,
      'src/c.ts': null,
      'lib/c.ts': lines(20, 'c'),
      'logo.png': 'PNG\0',
      empty: '',
    });
    const bare = lab.bare();
    const link = `M 120000 inline tool\ndata 8\nsrc/a.ts\nM 160000 ${at.commits.base} theme\n`;
    const input = `commit refs/heads/${at.branch}\ncommitter a <a@x> 1 +0000\ndata 9\nTwo\n\nmore\nfrom ${at.commits.head}\n${link}`;
    await bare.git(['fast-import', '--quiet'], { input });
    const range = {
      repository,
      base: at.commits.base,
      head: (await bare.tip(at.branch)) ?? '',
      needsModes: true as const,
    };
    const fromApi = await forgeWith().forge.compare(range, SIGNAL);
    assert.deepEqual([fromApi.files.items.length, lab.gitServer.requests], [9, 0]);
    lab.diffs.isTooSlow = true;
    const { forge } = forgeWith();
    const { files, commits, hasDiverged } = await forge.compare(range, SIGNAL);
    assert.deepEqual(
      files.items.map(({ isFromGit: _isFromGit, ...file }) => file),
      fromApi.files.items,
    );
    assert.deepEqual([commits, hasDiverged], [fromApi.commits, undefined]);
    assert.deepEqual(await forge.changedFiles({ ...at, commits: range }, SIGNAL), files);
  });

  test('forge / diffs / the diff is of the commits asked for, whether the pull request lags or is ahead', async () => {
    const at = await opened({ 'first.ts': '1\n' });
    const pathsOf = async (head: string) => {
      const commits = { base: at.commits.base, head };
      return (await forgeWith().forge.changedFiles({ ...at, commits }, SIGNAL)).items.map(({ path }) => path);
    };
    const release = await lab.lag(at.number, { only: 'files' });
    const head = await lab.as('alice').forcePush({ branch: at.branch, to: 'main', files: { 'second.ts': '2\n' } });
    for (const isMissing of [false, true]) {
      lab.diffs.isComparisonMissing = isMissing;
      assert.deepEqual([await pathsOf(head), await pathsOf(at.commits.head)], [['second.ts'], ['first.ts']]);
    }
    await assert.rejects(pathsOf('f'.repeat(40)), { code: 'github-not-found' });
    lab.gitServer.status = 403;
    await assert.rejects(pathsOf(head), { code: 'github-not-found' }, 'its list is of the head before');
    release();
    assert.deepEqual(await pathsOf(head), ['second.ts']);
    await assert.rejects(pathsOf(at.commits.head), { code: 'github-not-found' }, 'its list is of the head after');
  });

  test('forge / diffs / beyond 300 files the pull request lists them, and git does for a comparison', async () => {
    const at = await opened(manyFiles(350));
    const { forge } = forgeWith();
    const { items, cut } = await forge.changedFiles(at, SIGNAL);
    assert.deepEqual(
      [items.length, cut, sourcesOf(items)['many/1349.ts'], lab.gitServer.requests],
      [350, false, 'api', 0],
    );
    const { files } = await forge.compare({ repository, ...at.commits }, SIGNAL);
    assert.deepEqual([files.items.length, files.cut, sourcesOf(files.items)['many/1349.ts']], [350, false, 'git']);
  });

  test('forge / diffs / beyond 3 000 files git lists them; without git the list says that it is cut', async () => {
    const at = await opened(manyFiles(3_010));
    const { items, cut } = await forgeWith().forge.changedFiles(at, SIGNAL);
    assert.deepEqual([items.length, cut, items.at(-1)?.patch], [3_010, false, '@@ -0,0 +1 @@\n+// 3009']);
    const alone = await new GitHubForge({ github: lab.client('app') }).changedFiles(at, SIGNAL);
    assert.deepEqual([alone.items.length, alone.cut], [3_000, true]);
  });

  test('forge / diffs / a head that is behind or beside its base is parted, one that is the same or ahead is not', async () => {
    const [{ commits }, other] = [await opened({ 'x.ts': 'x\n' }), await opened({ 'y.ts': 'y\n' })];
    const { base, head } = commits;
    for (const isTooSlow of [false, true]) {
      lab.diffs.isTooSlow = isTooSlow;
      const compared = async (from: string, to: string) => {
        const { hasDiverged, files } = await forgeWith().forge.compare({ repository, base: from, head: to }, SIGNAL);
        return [hasDiverged === true, ...files.items.map(({ path }) => path)];
      };
      assert.deepEqual(await compared(base, head), [false, 'x.ts']);
      assert.deepEqual(await compared(head, head), [false]);
      assert.deepEqual(await compared(head, base), [true]);
      assert.deepEqual(await compared(head, other.commits.head), [true, 'y.ts']);
    }
  });

  test('forge / diffs / finds the nearest merge base when a farther one is met first', async () => {
    const bare = lab.bare();
    const commit = (branch: string, parents = '') =>
      `commit refs/heads/${branch}\ncommitter a <a@x> 1 +0000\ndata 1\nx\n${parents}`;
    const file = (path: string) => `M 100644 inline ${path}\ndata 2\nx\n\n`;
    // The head has `near` below 40 commits of its own, and reaches the older `main` in one step.
    const input = [
      commit('near', 'from refs/heads/main^0\n') + file('colleague.ts'),
      commit('far', 'from refs/heads/near\n') + file('own.ts'),
      commit('far').repeat(40),
      commit('far', 'merge refs/heads/main^0\n'),
    ];
    await bare.git(['fast-import', '--quiet'], { input: input.join('') });
    lab.diffs.isTooSlow = true;
    const range = { repository, base: (await bare.tip('near')) ?? '', head: (await bare.tip('far')) ?? '' };
    const { files, commits } = await forgeWith().forge.compare(range, SIGNAL);
    assert.deepEqual([sourcesOf(files.items), commits.items.length], [{ 'own.ts': 'git' }, 42]);
  });

  test('forge / diffs / fetches neither history nor files that the diff does not need, and stops at its disk limit', async () => {
    const noise = (name: string) => drawBytes(name, 60_000).toString('base64');
    const alice = lab.as('alice');
    await alice.push({
      branch: 'heavy',
      files: { 'old.txt': noise('old'), 'kept.txt': noise('kept') },
      message: noise('message'),
    });
    await alice.push({ branch: 'heavy', files: { 'old.txt': null } });
    for (let i = 0; i < 35; i++) await alice.emptyCommit('heavy');
    const at = await opened({ 'small.ts': '1\n', 'photo.jpg': `\0${noise('photo')}` }, 'heavy');
    lab.diffs.isTooSlow = true;
    const { forge, clone } = forgeWith({ diskBytes: 40_000 });
    assert.deepEqual(sourcesOf((await forge.changedFiles(at, SIGNAL)).items), {
      'small.ts': 'git',
      'photo.jpg': 'binary',
    });
    lab.diffs.reset();
    lab.diffs.patches.set('noise.txt', 'omitted');
    const large = await opened({ 'noise.txt': noise('large') });
    assert.deepEqual(sourcesOf((await forge.changedFiles(large, SIGNAL)).items), { 'noise.txt': 'omitted' });
    assert.equal(existsSync(clone), false);
  });

  test('forge / diffs / a node finds git beside the configured API', async () => {
    const at = await opened({ 'wired.ts': '1\n' });
    lab.diffs.patches.set('wired.ts', 'omitted');
    const yaml = `node: {dataDir: ${dir}}\ngithub: {baseUrl: "${lab.url}"}\n`;
    const { config } = await configOf({ yaml, env: { GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token } });
    const { forge } = (await createPlatform(config)).client ?? assert.fail('no client');
    assert.deepEqual(sourcesOf((await forge.changedFiles(at, SIGNAL)).items), { 'wired.ts': 'git' });
  });

  test('forge / diffs / works with a server that has no partial clones', async (t) => {
    const allowFilter = (value: string) => lab.bare().git(['config', 'uploadpack.allowFilter', value]);
    await allowFilter('false');
    t.after(() => allowFilter('true'));
    const at = await opened({ 'plain.ts': '1\n' });
    lab.diffs.isTooSlow = true;
    assert.deepEqual(sourcesOf((await forgeWith().forge.changedFiles(at, SIGNAL)).items), { 'plain.ts': 'git' });
  });

  test('forge / diffs / beyond the bounds of files and bytes, source comes before prose and the rest is flagged', async () => {
    const at = await opened({ 'a.md': lines(30), 'b.json': lines(30), 'c.ts': lines(30), 'd.ts': lines(300) });
    lab.diffs.isTooSlow = true;
    const { forge } = forgeWith({ files: 3, fileBytes: 2_000, patchBytes: 1_000 });
    const { items, cut } = await forge.changedFiles(at, SIGNAL);
    assert.deepEqual([sourcesOf(items), cut], [{ 'b.json': 'omitted', 'c.ts': 'git', 'd.ts': 'omitted' }, true]);
  });

  test('forge / diffs / a git that takes too long is ended, and counts as an outage', async (t) => {
    const at = await opened({ 'slow.ts': '1\n' });
    lab.diffs.patches.set('slow.ts', 'omitted');
    const { forge, runtime, clone } = forgeWith();
    const stalled = Promise.withResolvers<void>();
    void lab.bare().exclusively(() => stalled.promise);
    t.after(() => stalled.resolve());
    const failing = assert.rejects(forge.changedFiles(at, SIGNAL), isUnavailable);
    while (lab.gitServer.requests === 0) await runtime.advance(0);
    await runtime.advance(120_000);
    await failing;
    assert.deepEqual([existsSync(clone), runtime.timers()], [false, 0]);
  });

  test('forge / diffs / five callers cost one fetch, also if the first gives up, and later ones cost nothing', async () => {
    const at = await opened({ 'once.ts': '1\n' });
    lab.diffs.patches.set('once.ts', 'omitted');
    const { forge, logins } = forgeWith();
    const first = new AbortController();
    const leaving = assert.rejects(forge.changedFiles(at, first.signal), { name: 'AbortError' });
    const staying = Promise.all([1, 2, 3, 4].map(() => forge.changedFiles(at, SIGNAL)));
    first.abort();
    await leaving;
    for (const { items } of await staying) assert.deepEqual(sourcesOf(items), { 'once.ts': 'git' });
    lab.diffs.isTooSlow = true;
    assert.deepEqual(sourcesOf((await forge.changedFiles(at, SIGNAL)).items), { 'once.ts': 'git' });
    assert.equal(logins.length, 1);
  });

  test('forge / diffs / a refusal of git leaves the gap at once, an outage after ten minutes, and neither for good', async () => {
    const at = await opened({ 'gap.ts': '1\n', 'shown.ts': '2\n' });
    lab.diffs.patches.set('gap.ts', 'omitted');
    const { forge, runtime } = forgeWith();
    const read = async () => sourcesOf((await forge.changedFiles(at, SIGNAL)).items);
    const withGap = { 'gap.ts': 'omitted', 'shown.ts': 'api' };
    lab.gitServer.status = 403;
    assert.deepEqual(await read(), withGap);
    lab.gitServer.status = 503;
    for (const ms of [60_000, 599_000]) {
      await runtime.advance(ms);
      await assert.rejects(read(), isUnavailable);
    }
    await runtime.advance(1_000);
    assert.deepEqual(await read(), withGap);
    lab.gitServer.status = undefined;
    await runtime.advance(60_000);
    assert.deepEqual(await read(), { ...withGap, 'gap.ts': 'git' });
  });
});
