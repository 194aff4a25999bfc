import assert from 'node:assert/strict';
import { after, before, describe, it, type TestContext } from 'node:test';
import { answerCheck } from '../../fakes/findings-check.ts';
import { filler, flaw, flawReview } from '../../fakes/flaw-finder.ts';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { EnterpriseServer } from '../../support/github-lab/enterprise-server.ts';
import { type GitHubLab, startGitHubLab } from '../../support/github-lab/lab.ts';
import type { Mind } from '../../support/model-servers/model-server.ts';
import { answerWith, isAskedAs, isCheck, startRig } from './rig.ts';

type Files = Readonly<Record<string, string>>;

const BODY = filler('body', 10);
const WRITER = { contents: 'write', pull_requests: 'write' };

/** Like a real reviewer, it does not repeat the remarks that are open. */
const findFlaws: Mind = (asked) => {
  if (isCheck(asked)) return { value: answerCheck(asked.text) };
  if (!isAskedAs(asked, 'code-review')) return answerWith([]);
  const review = flawReview(asked.text);
  const isNew = (finding: object) => !asked.text.includes(`"title": "${Object(finding).title}"`);
  return { value: { ...review, findings: review.findings.filter(isNew) } };
};

describe('mindmesh review --post in the jobs of a pull request', () => {
  let lab: GitHubLab;
  before(async () => {
    lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'src/shared.ts': BODY } }] });
  });
  after(() => lab.stop());

  async function openPull(t: TestContext, branch: string, files: Files) {
    const rig = await startRig(t, findFlaws);
    rig.write({ 'server.yaml': `github: {baseUrl: "${lab.url}", throttle: false}\n` }, rig.home);
    const alice = lab.as('alice');
    const push = (more: Files) => alice.push({ branch, files: more, message: `Change ${branch}` });
    const head = await push(files);
    const number = await alice.openPull({ head: branch });
    const args = [`${lab.url}/acme/app/pull/${number}`, '--post', '--fail-on=high', '--results-dir=results'];
    const env = { ...rig.env, MINDMESH_CONFIG: '../server.yaml', GITHUB_TOKEN: ACCOUNTS.ci.token };
    const prepare = (permissions: Files) => {
      lab.permissions.workflow = permissions;
      rig.asked.length = 0;
    };
    const runJob = async (permissions: Files = WRITER) => {
      prepare(permissions);
      return { ...(await rig.json(args, { env })), calls: rig.asked.length };
    };
    const readLog = async (permissions: Files) => {
      prepare(permissions);
      const { code, out } = await rig.review(args, { env });
      return { code, log: out.replaceAll(/\s+/g, ' ') };
    };
    const readComments = () =>
      alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', { issue_number: number });
    const listThreads = () => lab.reviews.threads('acme/app', number);
    return { rig, alice, head, number, push, runJob, readLog, readComments, listThreads };
  }

  it('e2e / pipeline / a merge of the base costs no call, repeats no remark, and a resolved thread counts', async (t) => {
    const pull = await openPull(t, 'merged', { 'src/shared.ts': BODY + flaw('one') });
    await pull.runJob();
    await pull.alice.push({ branch: 'main', files: { 'src/shared.ts': filler('new', 4) + BODY } });
    await pull.alice.updateBranch(pull.number);
    const { code, calls, posted, findings, change } = await pull.runJob();
    assert.deepEqual([code, calls, posted, findings.map(({ line }) => line)], [1, 0, true, [15]]);
    const [summary, ...others] = await pull.readComments();
    assert.match(String(summary?.body), new RegExp(`shared\\.ts:15[^]*Commit \`${change.head?.slice(0, 7)}\``));
    assert.deepEqual([others, pull.listThreads().length], [[], 1]);

    lab.reviews.resolve(String(pull.listThreads()[0]?.id), 'bob');
    await pull.alice.emptyCommit('merged');
    const dismissed = await pull.runJob();
    assert.deepEqual([dismissed.code, dismissed.calls, dismissed.findings], [0, 0, []]);
  });

  it('e2e / pipeline / a reused review covers the remarks of earlier pushes, even if they are deleted', async (t) => {
    const pull = await openPull(t, 'carried', { 'src/one.ts': flaw('one') });
    await pull.runJob();
    await pull.push({ 'src/two.ts': 'export const two = 2;\n' });
    await pull.runJob();
    await pull.alice.emptyCommit('carried');
    const reused = await pull.runJob();
    assert.deepEqual([reused.code, reused.calls, reused.findings.length], [1, 0, 1]);

    const [summary] = await pull.readComments();
    const remark = lab.reviews.comments.find(({ number }) => number === pull.number);
    await pull.alice.request('DELETE /repos/{owner}/{repo}/issues/comments/{id}', { id: String(summary?.id) });
    await pull.alice.request('DELETE /repos/{owner}/{repo}/pulls/comments/{id}', { id: String(remark?.id) });
    const again = await pull.runJob();
    assert.deepEqual([again.code, again.reused, again.findings.length], [1, undefined, 1]);
  });

  it('e2e / pipeline / a change that returns to an earlier version is judged by that version', async (t) => {
    const [clean, flawed] = [{ 'src/one.ts': 'export const one = 1;\n' }, { 'src/one.ts': flaw('one') }];
    const pull = await openPull(t, 'returned', clean);
    const codes = [(await pull.runJob()).code];
    for (const files of [flawed, clean, flawed]) {
      await pull.push(files);
      codes.push((await pull.runJob()).code);
    }
    assert.deepEqual(codes, [0, 1, 0, 1]);
    assert.deepEqual(
      pull.listThreads().map(({ isResolved }) => isResolved),
      [true, false],
    );
  });

  it('e2e / pipeline / names the permission of each refused write, and claims only what was written', async (t) => {
    const pull = await openPull(t, 'refused', { 'src/one.ts': flaw('one') });
    const reader = { contents: 'read', pull_requests: 'read' };
    const fork = await pull.readLog(reader);
    assert.match(fork.log, /Not posted: cannot write the review: .*`pull-requests: write`.* from a fork/);
    assert.doesNotMatch(fork.log, /this review/);
    const retried = await pull.runJob();
    assert.deepEqual([retried.calls, retried.posted, pull.listThreads().length], [0, true, 1]);

    await pull.push({ 'src/one.ts': 'export const one = 1;\n' });
    const unedited = await pull.readLog(reader);
    assert.equal(unedited.code, 6);
    assert.match(unedited.log, /Not posted: cannot write the summary: .*PATCH.*`pull-requests: write`/);
    assert.match(unedited.log, /Cannot resolve the threads of fixed findings: .*`contents: write`/);

    const unresolved = await pull.readLog({ ...WRITER, contents: 'read' });
    assert.equal(unresolved.code, 0);
    assert.match(unresolved.log, /Cannot resolve the threads.* shows this review, except for the refused writes/);
  });

  it('e2e / pipeline / uses the Enterprise Server of its runner, unless a configuration file names one', async (t) => {
    const server = await EnterpriseServer.start(lab);
    t.after(() => server.stop());
    const { rig, number, listThreads } = await openPull(t, 'enterprise', { 'src/one.ts': flaw('one') });
    const env = { ...rig.env, GITHUB_API_URL: `${server.url}/api/v3`, GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token };
    const review = (site: string, ...args: string[]) =>
      rig.review([`${site}/acme/app/pull/${number}`, ...args], { env });
    const { code, err } = await review(server.url, '--post');
    assert.deepEqual([code, listThreads().length], [0, 1], err);
    assert.match((await review(lab.url)).err, new RegExp(`is not on the configured GitHub server ${server.url}`));
    const configured = await review(server.url, '--config=../server.yaml');
    assert.match(configured.err, new RegExp(`is not on the configured GitHub server ${lab.url}`));
  });
});
