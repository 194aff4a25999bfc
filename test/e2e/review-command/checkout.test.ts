import assert from 'node:assert/strict';
import { readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { computeDigest } from '../../../protocols/ids.ts';
import { answerWith, DEFECT, finding, isAskedAs, isCheck, LOGIN, STRICT_LOGIN, startRig } from './rig.ts';

/** Returns every file below a folder, `.git` included, with a hash of its content. */
function listContents(folder: string): string[] {
  const files = readdirSync(folder, { recursive: true, withFileTypes: true }).filter((each) => each.isFile());
  const paths = files.map(({ parentPath, name }) => join(parentPath, name)).sort();
  return paths.map((path) => `${path} ${computeDigest([readFileSync(path, 'hex')])}`);
}

test('e2e / review command / reads staged, unstaged and untracked files, no ignored ones, and changes nothing', async (t) => {
  const rig = await startRig(t);
  rig.commit({ '.gitignore': 'ignored.ts\n', 'src/old.ts': 'export const old = 1;\n', 'src/gone.ts': 'goneLine();\n' });
  rig.git('update-index', '--split-index');
  rig.git('config', 'core.splitIndex', 'true');
  rig.write({ 'src/staged.ts': 'stagedLine();\n' });
  rig.git('add', 'src/staged.ts');
  rig.write({ 'src/old.ts': 'export const old = 2;\n', 'src/login.ts': LOGIN, 'ignored.ts': 'ignoredLine();\n' });
  rig.write({ 'dump.sql': 'x'.repeat(9 * 2 ** 20) });
  rig.git('init', '-q', 'nested');
  rig.write({ 'state/key': 'nodeLine\n' });
  const node = `node: {dataDir: ${rig.root}/state, keyFile: key}\ningest: {github: {secrets: [{env: NOT_SET}]}}\n`;
  rig.write({ 'node.yaml': node }, rig.home);
  rmSync(join(rig.root, 'src/gone.ts'));
  const before = listContents(rig.root);

  const view = await rig.json(['--config', '../../node.yaml'], { cwd: join(rig.root, 'src') });

  assert.deepEqual([view.code, view.state, view.change.files], [0, 'complete', 4]);
  assert.deepEqual(
    view.findings.map(({ path, line, code }) => [path, line, code?.lines[1]]),
    [['src/login.ts', 2, '  return a == b;']],
  );
  for (const line of ['stagedLine', 'old = 2', 'a == b']) assert.match(rig.prompts(), new RegExp(line));
  assert.doesNotMatch(rig.prompts(), /ignoredLine|nodeLine/);
  assert.match(view.notes.join(), /Skipped untracked paths .*dump\.sql, nested\/, state\/key/);
  assert.equal(view.usage.calls, rig.asked.length);
  assert.ok(view.usage.costUsd > 0);
  assert.deepEqual(listContents(rig.root), before);
  assert.deepEqual(rig.leftovers(), []);
});

test('e2e / review command / a repository without commits is reviewed, and a clean one has no changes', async (t) => {
  const rig = await startRig(t);
  rig.write({ 'src/login.ts': LOGIN });
  assert.equal((await rig.json([])).findings.length, 1);
  rig.commit({});
  const { length } = rig.asked;
  const { code, out } = await rig.review([]);
  assert.deepEqual([code, out.split('\n')[0], rig.asked.length], [0, 'No changes to review.', length]);
});

test('e2e / review command / --base reads what the branch added, with the settings and rules of the base', async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'README.md': '# App\n' });
  rig.git('checkout', '-q', '-b', 'login');
  const own = { '.mindmesh.yaml': 'reviews: {severity: critical}\n', 'private/plan.ts': 'privateLine();\n' };
  rig.commit({ 'src/login.ts': LOGIN, ...own }, 'Add a login\n\nIt returns Page<Session> now.');
  rig.git('checkout', '-q', 'main');
  const settings = 'reviews: {enabled: false, paths: "!private/**"}\n';
  rig.commit({ '.mindmesh.yaml': settings, 'src/later.ts': 'laterLine();\n' });

  const view = await rig.json(['--base', 'main', '--head', 'login', '--fail-on', 'high']);

  assert.deepEqual([view.code, view.findings.length], [1, 1]);
  assert.match(rig.prompts(), /Add a login.*It returns Page<Session> now/s);
  assert.doesNotMatch(rig.prompts(), /laterLine|privateLine/);
  assert.equal((await rig.json(['--base', 'main', '--head', 'login', '--fail-on', 'critical'])).code, 0);
});

test('e2e / review command / a file that leaves an excluded path is read as a new one', async (t) => {
  const rig = await startRig(t);
  const kept = 'keptLine();\n'.repeat(10);
  rig.commit({ '.mindmesh.yaml': 'reviews: {paths: "!private/**"}\n', 'private/a.ts': `${kept}privateLine();\n` });
  rig.git('mv', 'private/a.ts', 'a.ts');
  rig.write({ 'a.ts': `${kept}newLine();\n` });

  assert.equal((await rig.json([])).state, 'complete');

  assert.match(rig.prompts(), /\+keptLine.*\+newLine/s);
  assert.doesNotMatch(rig.prompts(), /privateLine|private\/a/);
});

test('e2e / review command / works in a linked worktree, and in shallow, partial and sparse clones', async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'src/login.ts': 'export {};\n', 'web/page.ts': 'page();\n' });
  rig.git('checkout', '-q', '-b', 'login');
  rig.commit({ 'src/login.ts': LOGIN });
  rig.git('config', 'uploadpack.allowFilter', 'true');
  rig.git('worktree', 'add', '-q', '--detach', '../linked');
  const clone = (name: string, ...flags: string[]) =>
    rig.git('clone', '-q', ...flags, `file://${rig.root}`, `../${name}`);
  clone('shallow', '--depth=1', '--no-single-branch');
  clone('partial', '--filter=blob:none');
  clone('sparse', '--sparse');
  rig.write({ 'src/login.ts': `${LOGIN}// new\n`, 'lib/new.ts': 'fresh();\n' }, join(rig.home, 'sparse'));
  const partial = listContents(join(rig.home, 'partial'));
  const reviewIn = async (name: string, ...args: string[]) => {
    const view = await rig.json([...args, '--general', 'code-review'], { cwd: join(rig.home, name) });
    assert.deepEqual([name, view.state, view.findings.length], [name, 'complete', 1]);
    return view;
  };
  assert.equal((await reviewIn('linked', '--base', 'main')).change.files, 1);
  assert.equal((await reviewIn('shallow', '--base', 'origin/main')).change.base, rig.git('rev-parse', 'main').trim());
  assert.equal((await reviewIn('partial', '--base', 'origin/main')).change.deletions, 1);
  assert.deepEqual(listContents(join(rig.home, 'partial')), partial);
  assert.equal((await reviewIn('sparse')).change.files, 2);
});

test('e2e / review command / tools read the working tree and its history, and progress names them', async (t) => {
  const calls = [
    { name: 'read_file', arguments: '{"path":"src/other.ts"}' },
    { name: 'search_code', arguments: '{"query":"invoice total"}' },
    { name: 'grep', arguments: '{"pattern":"a == b"}' },
    { name: 'line_history', arguments: '{"path":"src/other.ts","line":1}' },
  ];
  const rig = await startRig(t, (asked) => (asked.isToldResults ? answerWith([]) : { calls }));
  rig.commit({ 'src/other.ts': 'otherLine();\n', 'src/login.ts': STRICT_LOGIN }, 'Keep the old order');
  rig.commit({ 'src/bill.ts': 'export const invoiceTotal = 4711;\n', 'src/use.ts': 'login(user, 815);\n' });
  rig.write({ 'src/login.ts': LOGIN });
  const { out, err } = await rig.review(['--general', 'architecture']);
  assert.match(out, /^No defects found\.\n/);
  assert.match(err, /^Architecture: read_file src\/other\.ts, search_code invoice total, grep a == b, line_h/m);
  assert.match(rig.prompts(), /otherLine[\s\S]*invoiceTotal = 4711[\s\S]*src\/login\.ts:2:[\s\S]*Keep the old order/);
  assert.match(rig.asked[0]?.text ?? '', /login\(user, 815\)/, 'callers are in the first prompt');
});

test('e2e / review command / routes and generals of mindmesh.yaml apply only if it is named', async (t) => {
  const rig = await startRig(t, (asked) =>
    isAskedAs(asked, 'security') && !isCheck(asked) ? answerWith([DEFECT]) : finding()(asked),
  );
  rig.commit({ 'README.md': '# App\n' });
  rig.git('checkout', '-q', '-b', 'login');
  rig.commit({
    'src/login.ts': LOGIN,
    'mindmesh.yaml': `node: {generalsDir: generals}
routing: {defaults: false}
routes: [{match: {kind: pr_created, branch: main}, generals: [security]}]
`,
    'generals/security-general/system.hbs': 'You are security-general, of our house.\n',
  });
  for (const args of [['--base', 'main'], [], [`${rig.server.url}/acme/app/pull/1`]]) {
    const refused = await rig.review(args);
    assert.deepEqual([refused.code, rig.asked.length], [2, 0]);
    assert.match(refused.err, /only if you pass it explicitly\nfix: .*--config/);
  }
  const below = await rig.review(['--base', 'main'], { cwd: join(rig.root, 'src') });
  assert.deepEqual([below.code, rig.asked.length], [2, 0]);
  assert.match(below.err, /--config \.\.\/mindmesh\.yaml/);

  const view = await rig.json(['--base', 'main', '--config', 'mindmesh.yaml']);
  assert.deepEqual(
    view.generals.map(({ name }) => name),
    ['security-general'],
  );
  assert.match(rig.prompts(), /of our house/);
  assert.equal(rig.git('status', '--porcelain', '--ignored'), '');
  assert.equal((await rig.json(['--base', 'main', '--config', '/dev/null'])).generals.length, 5);
});

test('e2e / review command / the data directory in a checkout configures nothing, and its keys are not shown', async (t) => {
  const rig = await startRig(t);
  rig.commit({ '.mindmesh/org/joined.yaml': 'routes: [{match: {kind: pr_created}, generals: [triage]}]\n' });
  rig.write({ 'src/login.ts': LOGIN, '.mindmesh/node.key': 'nodeLine\n' });
  const { generals, notes } = await rig.json([]);
  assert.equal(generals.length, 5);
  assert.match(notes.join(), /Skipped untracked paths .*\.mindmesh\/node\.key/);
  assert.doesNotMatch(rig.prompts(), /nodeLine/);
});

test('e2e / review command / house rules are read behind a link and in UTF-16, and excluded ones are named', async (t) => {
  const rig = await startRig(t);
  writeFileSync(join(rig.root, 'rules.txt'), '\uFEFFUse <script setup>.\r\nwideLine\r\n', 'utf16le');
  symlinkSync('rules.txt', join(rig.root, 'AGENTS.md'));
  rig.commit({ '.mindmesh.yaml': 'reviews: {paths: "!src/*.md"}\n', 'src/AGENTS.md': 'excludedLine\n' });
  rig.write({ 'src/login.ts': LOGIN });
  const { notes } = await rig.json([]);
  assert.match(rig.prompts(), /<script setup>\.\s+wideLine/);
  assert.doesNotMatch(rig.prompts(), /excludedLine/);
  assert.match(notes.join(), /reviews\.paths.*src\/AGENTS\.md/);
});

test('e2e / review command / wrong input is named, with its fix', async (t) => {
  const rig = await startRig(t);
  rig.commit({ 'README.md': '# App\n' });
  rig.write({ 'src/login.ts': LOGIN });
  const cases = [
    [['--base', 'nowhere'], 3, /no branch, tag or commit nowhere\nfix: List the branches with `git branch/],
    [['--base=--output=x'], 3, /no branch, tag or commit/],
    [['--head', 'main'], 2, /--head requires --base/],
    [['http://127.0.0.1/acme/app/pull/1', '--head', 'main'], 2, /--head must be a full commit hash/],
    [['--post'], 2, /--post requires the URL/],
    [['main'], 2, /not a pull request URL\nfix: .*--base/],
    [['--general', 'nobody'], 3, /no general nobody\nfix: .*security-general/],
  ] as const;
  for (const [args, code, message] of cases) {
    const ended = await rig.review(args);
    assert.match(ended.err, message);
    assert.equal(ended.code, code);
  }
  assert.match(
    (await rig.review([], { cwd: rig.home })).err,
    /not a git repository.*\nfix: Run the command in a git checkout/,
  );
  assert.deepEqual([rig.asked, rig.leftovers()], [[], []]);
});

test('e2e / review command / untracked files for secrets are left out and named, until they are staged', async (t) => {
  const rig = await startRig(t);
  rig.commit({ '.gitignore': '.env\n' });
  rig.write({ 'src/login.ts': LOGIN, '.env.prod': 'SALT=prodLine\n', '.env.test': 'SALT=testLine\n' });
  rig.git('add', '.env.test');
  const { change, notes } = await rig.json([]);
  assert.equal(change.files, 2);
  assert.match(notes.join(), /secrets: \.env\.prod\./);
  assert.match(rig.prompts(), /SALT=\[a value of a key file\]/);
  assert.doesNotMatch(rig.prompts(), /prodLine/);
});
