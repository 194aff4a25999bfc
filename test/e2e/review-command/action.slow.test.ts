import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, it, type TestContext } from 'node:test';
import { answerCheck } from '../../fakes/findings-check.ts';
import { flaw, flawReview } from '../../fakes/flaw-finder.ts';
import { type GitHubLab, startGitHubLab } from '../../support/github-lab/lab.ts';
import type { Mind } from '../../support/model-servers/model-server.ts';
import { findStep, issueWorkflowToken, prepareAction, WORKFLOWS } from './action-step.ts';
import { answerWith, isAskedAs, isCheck, startRig } from './rig.ts';

type Context = Readonly<Record<string, string>>;

const FLAWED = { 'src/first.ts': flaw('first') };
const FIXED = { 'src/first.ts': 'export const first = (items) => items[0];\n' };

const findFlaws: Mind = (asked) => {
  if (isCheck(asked)) return { value: answerCheck(asked.text) };
  return isAskedAs(asked, 'code-review') ? { value: flawReview(asked.text) } : answerWith([]);
};

describe('the GitHub Action, with the workflows of the manual and their token', () => {
  let lab: GitHubLab;
  before(async () => {
    lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
  });
  after(() => lab.stop());

  /** A runner whose copy of the action starts the bundled program, instead of building it. */
  async function startRunner(t: TestContext) {
    const rig = await startRig(t, findFlaws);
    const program = [rig.daemon.command, ...rig.daemon.args].map((word) => `'${word}'`).join(' ');
    const config = `github: {baseUrl: "${lab.url}", throttle: false}\n`;
    rig.write({ 'scripts/mindmesh.sh': `#!/bin/sh\nexec ${program} "$@"\n`, 'server.yaml': config }, rig.home);
    chmodSync(join(rig.home, 'scripts/mindmesh.sh'), 0o755);
    const runJob = async (event: Context, workflow = WORKFLOWS.pullRequest) => {
      const { script, env } = prepareAction(findStep(workflow), {
        'secrets.OPENAI_API_KEY': rig.env.OPENAI_API_KEY,
        'github.token': issueWorkflowToken(lab, workflow),
        'github.server_url': lab.url,
        'github.repository': 'acme/app',
        ...event,
      });
      const child = spawn('bash', ['--noprofile', '--norc', '-eo', 'pipefail', '-c', script], {
        cwd: rig.root,
        env: { ...rig.env, ...env, GITHUB_ACTION_PATH: rig.home, MINDMESH_CONFIG: join(rig.home, 'server.yaml') },
        stdio: ['ignore', 'pipe', 'pipe'],
        signal: t.signal,
      });
      const [out, err, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'exit')]);
      return { code: Number(code), log: `${err} ${out}`.replaceAll(/\s+/g, ' ') };
    };
    return { rig, runJob };
  }

  async function openFlawedPull(branch: string, author = lab.as('alice')) {
    const head = await author.push({ branch, files: FLAWED, message: `Start ${branch}` });
    const number = await author.openPull({ head: branch });
    const url = `${lab.url}/acme/app/pull/${number}`;
    const eventOf = (sha: string) => ({
      'github.event_name': 'pull_request',
      'github.event.pull_request.html_url': url,
      'github.event.pull_request.head.sha': sha,
    });
    const push = async (files: Context) => eventOf(await author.push({ branch, files }));
    const readComments = async () => {
      const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
      return (await author.all(route, { issue_number: number })).map(({ body }) => String(body));
    };
    return { head, number, url, opened: eventOf(head), push, readComments };
  }

  it('e2e / action / the input reviewers brings back the specialists', async (t) => {
    const { rig, runJob } = await startRunner(t);
    const { opened } = await openFlawedPull('all-five');
    const { log } = await runJob(opened, WORKFLOWS.pullRequest.replace('post: true', 'reviewers: all'));
    assert.ok(
      rig.asked.some((asked) => isAskedAs(asked, 'security')),
      log,
    );
  });

  it('e2e / action / exits with 2 without a model unless that is allowed, and for unusable inputs', async (t) => {
    const { runJob } = await startRunner(t);
    const { opened } = await openFlawedPull('no-model');
    const withoutModel = async (input: string, event: Context = opened) => {
      const workflow = WORKFLOWS.pullRequest
        .replace('post: true, fail-on: high', input)
        .replace(/OPENAI_API_KEY: .*/, '{ OPENAI_API_KEY: "", OPENAI_BASE_URL: "" }');
      const { code, log } = await runJob(event, workflow);
      return `${code} ${log}`;
    };
    assert.match(await withoutModel(''), /^2 .*no model is configured/);
    assert.match(await withoutModel('require-model: false'), /^0 /);
    assert.match(await withoutModel('require-model: false, fail-on: critical'), /^0 .*Fixed rules/s);
    assert.match(await withoutModel('require-model: yes'), /^2 .*require-model must be true or false/);
    assert.match(await withoutModel('require-model: false', {}), /^2 .*This event has no pull request/);
  });

  it('e2e / action / neither changes nor believes a comment or a thread with a copied marker', async (t) => {
    const { runJob } = await startRunner(t);
    const mallory = lab.as('mallory');
    const { number, opened, push, readComments } = await openFlawedPull('copied', mallory);
    assert.equal((await runJob(opened)).code, 1);
    const [summary = ''] = await readComments();
    const quote = `Why this?\n\n${summary}`;
    await lab.as('bob').comment(number, quote);
    const remark = /remark=\w{6}/.exec(summary)?.[0] ?? assert.fail(summary);
    const body = `Done.\n\n${summary.slice(summary.lastIndexOf('<!--')).replace('-->', `${remark} -->`)}`;
    await mallory.review(number, {
      event: 'COMMENT',
      body: 'See.',
      comments: [{ path: 'src/first.ts', line: 1, body }],
    });
    lab.reviews.resolve(String(lab.reviews.threads('acme/app', number)[0]?.id), 'bob');

    const { code, log } = await runJob(await push({ 'src/second.ts': flaw('second') }));
    assert.equal(code, 1, log);
    assert.match(log, /Found 2 defects/);
    const [updated = '', ...others] = await readComments();
    assert.match(updated, /Flaw second/);
    assert.deepEqual(others, [quote]);
  });

  it('e2e / action / judges only the commit of its event, and notes a fix in a thread that it may not resolve', async (t) => {
    const { rig, runJob } = await startRunner(t);
    const { head, number, opened, push } = await openFlawedPull('again');
    assert.equal((await runJob(opened)).code, 1);
    const fixed = await runJob(await push(FIXED));
    assert.equal(fixed.code, 0, fixed.log);
    assert.match(fixed.log, /Cannot resolve the threads of fixed findings: .*`contents: write`/);
    assert.equal(lab.reviews.threads('acme/app', number)[0]?.isResolved, false);
    const readRemark = async () => (await lab.as('bob').all(`GET /repos/{owner}/{repo}/pulls/${number}/comments`))[0];
    assert.match(String((await readRemark())?.body), /✅ \*\*Resolved/);

    rig.asked.length = 0;
    const repeated = await runJob(opened);
    assert.deepEqual([repeated.code, rig.asked.length], [6, 0]);
    assert.match(repeated.log, new RegExp(`Not reviewed\\..* not ${head}\\.`));

    await lab.as('alice').forcePush({ branch: 'again', to: head });
    const reset = await runJob(opened);
    assert.equal(reset.code, 1, reset.log);
    assert.doesNotMatch(String((await readRemark())?.body), /Resolved/);
  });

  it('e2e / action / fails if a defect returns after its thread was resolved as fixed', async (t) => {
    const { runJob } = await startRunner(t);
    const workflow = WORKFLOWS.pullRequest.replace('contents: read', 'contents: write');
    const { head, number, opened, push } = await openFlawedPull('returned');
    await runJob(opened, workflow);
    assert.doesNotMatch((await runJob(await push(FIXED), workflow)).log, /Cannot resolve/);
    assert.equal(lab.reviews.threads('acme/app', number)[0]?.isResolved, true);
    await lab.as('alice').forcePush({ branch: 'returned', to: head });
    const reset = await runJob(opened, workflow);
    assert.equal(reset.code, 1, reset.log);
  });

  it('e2e / action / with base, reviews the commit of its event even if another one is checked out', async (t) => {
    const { rig, runJob } = await startRunner(t);
    const commit = (files: Context) => {
      rig.commit(files);
      return rig.git('rev-parse', 'HEAD').trim();
    };
    const base = commit({ 'README.md': '# App\n' });
    rig.git('update-ref', 'refs/remotes/origin/main', base);
    const event = { 'github.base_ref': 'main', 'github.event.pull_request.head.sha': commit(FLAWED) };
    const newer = commit(FIXED);
    const review = async (name: string, sha: string) =>
      (await runJob({ ...event, 'github.event_name': name, 'github.sha': sha }, WORKFLOWS.codeScanning)).log;
    assert.match(await review('pull_request', event['github.event.pull_request.head.sha']), /Found 1 defect/);
    // As for the merge commit that a runner checks out, to which the lines of a report must refer.
    assert.match(await review('pull_request', newer), /No defects found/);
    rig.git('checkout', '--quiet', base);
    assert.match(await review('pull_request_target', base), /Found 1 defect/);
  });

  it('e2e / action / in a merge queue, reviews the queued pull request and respects a resolved thread', async (t) => {
    const { runJob } = await startRunner(t);
    const { number } = await openFlawedPull('queued');
    const ref = `refs/heads/gh-readonly-queue/release/pr-99-a/pr-${number}-${'5e'.repeat(20)}`;
    const event = { 'github.event_name': 'merge_group', 'github.event.merge_group.head_ref': ref };
    assert.equal((await runJob(event)).code, 1);
    lab.reviews.resolve(String(lab.reviews.threads('acme/app', number)[0]?.id), 'bob');
    const { code, log } = await runJob(event);
    assert.equal(code, 0, log);
  });

  it('e2e / action / an author dismisses a finding by resolving its thread only with write access', async (t) => {
    const { runJob } = await startRunner(t);
    lab.permissions.give('eli', 'write');
    const { number, opened } = await openFlawedPull('own-thread', lab.as('eli'));
    assert.equal((await runJob(opened)).code, 1);
    lab.reviews.resolve(String(lab.reviews.threads('acme/app', number)[0]?.id), 'eli');
    lab.permissions.give('eli', 'read');
    const external = await runJob(opened);
    assert.equal(external.code, 1, external.log);
    lab.permissions.give('eli', 'write');
    const trusted = await runJob(opened);
    assert.equal(trusted.code, 0, trusted.log);
  });

  it('e2e / action / reviews the pull request of a comment, but not for an external contributor', async (t) => {
    const { rig, runJob } = await startRunner(t);
    const { url, readComments } = await openFlawedPull('requested');
    const comment = (association: string, pull = url) => {
      const event = {
        'github.event_name': 'issue_comment',
        'github.event.issue.pull_request.html_url': pull,
        'github.event.comment.author_association': association,
      };
      return runJob(event, WORKFLOWS.comment);
    };
    assert.match((await comment('CONTRIBUTOR')).log, /Only an owner, member or collaborator/);
    assert.deepEqual([(await comment('NONE')).code, (await comment('MEMBER', '')).code, rig.asked.length], [2, 2, 0]);
    assert.equal((await comment('MEMBER')).code, 0);
    assert.match((await readComments()).join(), /Flaw first/);
  });

  it('e2e / action / fails before the first model call if the login of its token is unknown', async (t) => {
    const { rig, runJob } = await startRunner(t);
    const { opened, readComments } = await openFlawedPull('unknown');
    lab.permissions.hidesViewer = true;
    t.after(() => {
      lab.permissions.hidesViewer = false;
    });
    const { code, log } = await runJob(opened);
    assert.deepEqual([code, rig.asked.length, await readComments()], [1, 0, []]);
    assert.match(log, /login is unknown.* fix: .*personal access token/);
  });

  it('e2e / action / does not pass a change whose diff it cannot read', async (t) => {
    const { runJob } = await startRunner(t);
    const { opened } = await openFlawedPull('unreadable');
    t.after(() => {
      lab.diffs.reset();
      lab.gitServer.status = undefined;
    });
    lab.gitServer.status = 403;
    lab.diffs.patches.set('src/first.ts', 'uncounted');
    assert.equal((await runJob(opened)).code, 6);
    const withoutModel = WORKFLOWS.pullRequest
      .replace('post: true', 'require-model: false')
      .replace(/OPENAI_API_KEY: .*/, '{ OPENAI_API_KEY: "", OPENAI_BASE_URL: "" }');
    assert.equal((await runJob(opened, withoutModel)).code, 6);
    lab.diffs.isTooSlow = true;
    const { code, log } = await runJob(opened);
    assert.equal(code, 1);
    assert.match(log, /taking too long/);
  });
});
