import assert from 'node:assert/strict';
import { after, before, describe, it, type TestContext } from 'node:test';
import { ACCOUNTS } from '../../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../../support/github-lab/lab.ts';
import type { Mind } from '../../support/model-servers/model-server.ts';
import { answerWith, DEFECT, finding, isAskedAs, isCheck, LOGIN, STRICT_LOGIN, startRig } from './rig.ts';

describe('mindmesh review with the address of a pull request', () => {
  let lab: GitHubLab;
  const requests: { readonly login: string; readonly method: string }[] = [];
  before(async () => {
    const repositories = [
      { name: 'acme/app', files: { 'src/login.ts': STRICT_LOGIN, 'src/use.ts': 'login(user, 4711);\n' } },
    ];
    lab = await startGitHubLab({ repositories, observe: (request) => requests.push(request) });
  });
  after(() => lab.stop());

  async function openPull(t: TestContext, branch: string, mind?: Mind) {
    const rig = await startRig(t, mind);
    rig.write({ 'mindmesh.yaml': `github: {baseUrl: "${lab.url}", throttle: false}\n` }, rig.home);
    const alice = lab.as('alice');
    await alice.push({ branch, files: { 'src/login.ts': LOGIN } });
    const number = await alice.openPull({ head: branch, title: 'Accept numbers' });
    const readTexts = async (route: string) =>
      (await alice.all(route, { issue_number: number, pull_number: number })).map(({ body }) => String(body));
    const readWritten = async () => ({
      reviews: lab.reviews.reviews.filter((each) => each.number === number).length,
      lines: await readTexts('GET /repos/{owner}/{repo}/pulls/{pull_number}/comments'),
      comments: await readTexts('GET /repos/{owner}/{repo}/issues/{issue_number}/comments'),
    });
    const anonymous = { cwd: rig.home, env: { ...rig.env, MINDMESH_CONFIG: 'mindmesh.yaml' } };
    const withToken = { ...anonymous, env: { ...anonymous.env, GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token } };
    return { rig, alice, number, url: `${lab.url}/acme/app/pull/${number}`, readWritten, anonymous, withToken };
  }

  it('e2e / review command / reports a fix as verified again after it was posted', async (t) => {
    const fix = { endLine: 2, replacement: '  return a === b;' };
    const { rig, alice, url, withToken } = await openPull(t, 'fix-again', finding({ ...DEFECT, ...fix }));
    const review = async () => (await rig.json([url, '--post'], withToken)).findings[0];
    const first = await review();
    await alice.push({ branch: 'fix-again', files: { 'README.md': '# App\n' } });
    const second = await review();
    assert.deepEqual([first?.replacement, second?.replacement], [fix.replacement, fix.replacement]);
    assert.doesNotMatch(second?.detail ?? '', /Suggested fix/);
  });

  it('e2e / review command / reads a public pull request without a token, even a closed one, and writes nothing', async (t) => {
    const { rig, alice, number, url, anonymous, withToken } = await openPull(t, 'public');
    await alice.editPull(number, { state: 'closed' });
    requests.length = 0;
    const view = await rig.json([`${url}/files#diff`], anonymous);
    assert.deepEqual([view.state, view.findings[0]?.code?.lines[1]], ['complete', '  return a == b;']);
    assert.match(rig.prompts(), /login\(user, 4711\)/, 'git found the caller');
    assert.ok(requests.every(({ login, method }) => login === '' && method === 'GET'));
    assert.ok(requests.length <= 15, `${requests.length} of the 60 requests of an hour`);
    assert.match((await rig.review([url, '--post'], anonymous)).err, /--post requires a token\nfix: Set GITHUB_TOKEN/);
    assert.match((await rig.review([url, '--post'], withToken)).err, /is closed, so nothing can be posted/);
    assert.match((await rig.review([`${url}00`], anonymous)).err, /404.*\nfix: Set GITHUB_TOKEN/);
    const elsewhere = `${rig.server.url}/acme/app/pull/1`;
    assert.match(
      (await rig.review([elsewhere], withToken)).err,
      /is not on the configured GitHub server http.*\nfix: Set github\.baseUrl/,
    );
    assert.deepEqual(rig.leftovers(), []);
  });

  it('e2e / review command / --post writes one review and one summary, however often it runs', async (t) => {
    let found: readonly object[] = [{ ...DEFECT, endLine: 2, replacement: '  return a === b;' }];
    const { rig, url, readWritten, withToken } = await openPull(t, 'posted', (asked) => finding(...found)(asked));
    assert.equal((await rig.json([url, '--post'], withToken)).posted, true);
    const first = await readWritten();
    assert.deepEqual([first.reviews, first.lines.length, first.comments.length], [1, 1, 1]);
    assert.match(first.lines[0] ?? '', /Loose comparison[\s\S]*```suggestion\n {2}return a === b;\n```/);
    assert.equal(rig.asked.filter(isCheck).length, 1);

    assert.equal((await rig.json([url, '--post'], withToken)).findings.length, 1);
    assert.deepEqual(await readWritten(), first);

    found = [{ ...DEFECT, severity: 'low', title: 'Unclear names', detail: 'Call them given and stored.', line: 1 }];
    const third = await rig.json([url, '--post', '--fail-on', 'high'], withToken);
    assert.deepEqual([third.code, third.findings.length], [1, 2]);
    const { reviews, lines, comments } = await readWritten();
    assert.deepEqual([reviews, lines, comments.length], [1, first.lines, 1]);
    assert.match(comments[0] ?? '', /Loose comparison[\s\S]*Call them given and stored/);
  });

  it('e2e / review command / --post puts remarks on lines only if an apparent stranger has write permission', async (t) => {
    for (const permission of ['write', 'read'] as const) {
      const rig = await startRig(t);
      rig.write({ 'mindmesh.yaml': `github: {baseUrl: "${lab.url}", throttle: false}\n` }, rig.home);
      lab.permissions.give('eli', permission);
      await lab.as('eli').push({ branch: permission, files: { 'src/login.ts': LOGIN } });
      const number = await lab.as('eli').openPull({ head: permission, title: 'Accept numbers' });
      const env = { ...rig.env, MINDMESH_CONFIG: 'mindmesh.yaml', GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token };
      const view = await rig.json([`${lab.url}/acme/app/pull/${number}`, '--post'], { cwd: rig.home, env });
      const remarks = lab.reviews.comments.filter((each) => each.number === number).length;
      const isExplained = view.notes.some((note) => note.includes('eli has read permission'));
      assert.deepEqual(
        [view.posted, remarks, isExplained],
        permission === 'write' ? [true, 1, false] : [true, 0, true],
      );
    }
  });

  it('e2e / review command / a push during the review keeps it from being posted, and it is still shown', async (t) => {
    const { rig, url, readWritten, withToken } = await openPull(t, 'moving', async (asked) => {
      if (isCheck(asked) || !isAskedAs(asked, 'code-review')) return finding()(asked);
      await lab.as('alice').push({ branch: 'moving', files: { 'src/more.ts': 'more();\n' } });
      return answerWith([DEFECT]);
    });
    const view = await rig.json([url, '--post'], withToken);
    assert.deepEqual([view.code, view.posted, view.findings.length], [6, false, 1]);
    assert.deepEqual(await readWritten(), { reviews: 0, lines: [], comments: [] });
  });
});
