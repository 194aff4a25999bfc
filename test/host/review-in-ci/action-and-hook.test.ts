import assert from 'node:assert/strict';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { after, before, test } from 'node:test';
import { CACHE } from '../../../scripts/cached.ts';
import { installActionlint } from '../../../scripts/packages/programs.ts';
import { installPreCommit } from '../../../scripts/pre-commit/install.ts';
import { runProgram } from '../../../scripts/run-program.ts';
import {
  ACTION_TEXT,
  findStep,
  issueWorkflowToken,
  prepareAction,
  type Step,
  USES,
  WORKFLOWS,
} from '../../e2e/review-command/action-step.ts';
import { DEFECT, finding, LOGIN, STRICT_LOGIN } from '../../e2e/review-command/rig.ts';
import { fillIn, readExamples } from '../../journeys/manual.ts';
import { startGitHubLab } from '../../support/github-lab/lab.ts';
import { newcomer } from '../newcomer.ts';
import { startOfflineRig, type Variables } from './offline.ts';

const ROOT = resolve(import.meta.dirname, '../../..');
const PAGE = 'docs/review-in-ci.md';
/** Includes the installation of packages and a build. */
const INSTALL = { timeout: 420_000 };
const IDENTITY = ['-c', 'user.name=Alice', '-c', 'user.email=alice@example.com'];

type Rig = Awaited<ReturnType<typeof startOfflineRig>>;

const dir = mkdtempSync(join(tmpdir(), 'mm-action-'));
/** The last commit as a runner downloads an action: without `.git` and `node_modules`. */
const actionPath = join(dir, 'action');
/** The same files as a repository that this user owns. */
const repository = join(dir, 'mindmesh.git');

before(() => {
  mkdirSync(actionPath);
  const archive = join(dir, 'action.tar');
  runProgram('git', ['-c', `safe.directory=${ROOT}`, 'archive', '--output', archive, 'HEAD'], { cwd: ROOT });
  runProgram('tar', ['-xf', archive, '-C', actionPath]);
  const git = (...args: string[]) =>
    runProgram('git', [...IDENTITY, '--git-dir', repository, ...args], { cwd: actionPath });
  git('init', '--bare');
  git('--work-tree', '.', 'add', '--all', '--force');
  git('--work-tree', '.', 'commit', '--message', 'Release');
  // The only call with a network. It also fills npm's cache for the hook's clone.
  const env = { ...newcomer(dir).env, XDG_CACHE_HOME: dirname(CACHE) };
  assert.match(runProgram(join(actionPath, 'scripts/mindmesh.sh'), ['version'], { cwd: dir, env }), /^mindmesh \d/);
}, INSTALL);

after(() => rmSync(dir, { recursive: true, force: true }));

function runAction(rig: Rig, step: Step, context: Variables) {
  const { script, env } = prepareAction(step, context);
  return rig.shell(script, { ...env, GITHUB_ACTION_PATH: actionPath });
}

test('host / reviews in CI / actionlint accepts the examples with the inputs of the action', async (t) => {
  const rig = await startOfflineRig(t);
  const lint = async (workflow: string) => {
    rig.write({ 'action.yml': ACTION_TEXT, '.github/workflows/review.yml': fillIn(workflow, { [USES]: './' }) });
    return rig.shell(await installActionlint(), {});
  };
  for (const workflow of Object.values(WORKFLOWS))
    assert.deepEqual(await lint(workflow), { code: 0, out: '', err: '' });
  assert.match(
    (await lint(fillIn(WORKFLOWS.pullRequest, { 'fail-on': 'fails-on' }))).out,
    /input "fails-on" is not defined/,
  );
});

test('host / reviews in CI / the action posts on the pull request, and fails on a defect', async (t) => {
  const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'src/login.ts': STRICT_LOGIN } }] });
  t.after(() => lab.stop());
  const alice = lab.as('alice');
  const head = await alice.push({ branch: 'loose', files: { 'src/login.ts': LOGIN } });
  const number = await alice.openPull({ head: 'loose', title: 'Accept numbers' });
  const rig = await startOfflineRig(t, finding(DEFECT), [lab.url]);
  rig.write({ 'server.yaml': `github: {baseUrl: "${lab.url}", throttle: false}\n` });
  const step = findStep(WORKFLOWS.pullRequest);
  const { code, out, err } = await runAction(
    rig,
    { ...step, env: { ...step.env, MINDMESH_CONFIG: 'server.yaml' } },
    {
      'secrets.OPENAI_API_KEY': rig.key.OPENAI_API_KEY,
      'github.token': issueWorkflowToken(lab, WORKFLOWS.pullRequest),
      'github.event.pull_request.head.sha': head,
      'github.event.pull_request.html_url': `${lab.url}/acme/app/pull/${number}`,
    },
  );
  assert.equal(code, 1, err);
  assert.match(out, /Loose comparison/);
  const comments = await alice.all('GET /repos/{owner}/{repo}/pulls/{pull_number}/comments', { pull_number: number });
  assert.match(String(comments[0]?.body), /Loose comparison/);
});

test('host / reviews in CI / the action writes SARIF, fails without a key, and runs no input', async (t) => {
  const rig = await startOfflineRig(t);
  rig.commit({ 'src/login.ts': STRICT_LOGIN });
  const branch = '$(>ran)`>ran`";>ran;"';
  rig.git('update-ref', `refs/remotes/origin/${branch}`, 'HEAD');
  rig.commit({ 'src/login.ts': LOGIN, 'mindmesh.yaml': 'model: {enabled: "off"}\n' });
  const step = findStep(WORKFLOWS.codeScanning);
  const context = { 'github.base_ref': branch };
  const { code, err } = await runAction(rig, step, { ...context, 'secrets.OPENAI_API_KEY': rig.key.OPENAI_API_KEY });
  assert.equal(code, 0, err);
  const { runs } = JSON.parse(readFileSync(join(rig.root, 'review.sarif'), 'utf8'));
  assert.match(runs[0].results[0].message.text, /^Loose comparison/);
  assert.equal(existsSync(join(rig.root, 'ran')), false);

  const withoutModel = async (inputs: Step['with']) =>
    (await runAction(rig, { with: { ...step.with, ...inputs }, env: { ...step.env, OPENAI_BASE_URL: '' } }, context))
      .code;
  assert.equal(await withoutModel({}), 2);
  assert.equal(await withoutModel({ 'require-model': false }), 0);
  assert.equal(await withoutModel({ 'require-model': 'yes' }), 2);
  assert.equal(await withoutModel({ 'require-model': false, base: '' }), 2);
});

test('host / reviews in CI / pre-commit installs the hook, which stops a commit with a defect', INSTALL, async (t) => {
  let found: readonly object[] = [DEFECT];
  const rig = await startOfflineRig(t, (asked) => finding(...found)(asked));
  const commit = runProgram('git', ['--git-dir', repository, 'rev-parse', 'HEAD']).trim();
  const [example] = readExamples(PAGE, '## Before a commit').yaml;
  const config = fillIn(example, { 'https://HOST/OWNER/mindmesh.git': repository, COMMIT: commit });
  rig.commit({ '.pre-commit-config.yaml': config, 'src/login.ts': STRICT_LOGIN });
  const env = { ...rig.key, PYTHONPATH: await installPreCommit(), PRE_COMMIT_HOME: join(rig.home, 'pre-commit') };
  const gitCommit = `git ${IDENTITY.join(' ')} commit --message Change`;
  const countCommits = () => Number(rig.git('rev-list', '--count', 'HEAD'));

  rig.write({ 'src/login.ts': LOGIN });
  rig.git('add', 'src/login.ts');
  rig.write({ 'src/login.ts': STRICT_LOGIN, 'src/draft.ts': 'export const untracked = 1;\n' });
  const stopped = await rig.shell(`python3 -m pre_commit install && ${gitCommit}`, env);
  assert.match(stopped.err, /mindmesh review\.+Failed.*exit code: 1.*high {2}Loose comparison/s);
  assert.deepEqual([stopped.code, countCommits()], [1, 1]);
  assert.doesNotMatch(rig.prompts(), /untracked = 1/);

  // With --all, git passes a temporary index to the hook.
  found = [{ ...DEFECT, severity: 'low', title: 'Unclear names' }];
  rig.write({ 'src/login.ts': STRICT_LOGIN.replace('b;', 'b.trim();') });
  const passed = await rig.shell(`${gitCommit} --all`, env);
  assert.match(passed.err, /mindmesh review\.+Passed.*low {2}Unclear names.*b\.trim\(\)/s);
  assert.deepEqual([passed.code, countCommits()], [0, 2]);
});
