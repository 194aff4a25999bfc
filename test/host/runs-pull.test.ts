import assert from 'node:assert/strict';
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { changeFor, IssueStory } from '../e2e/issue-story.ts';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { isVerified } from '../support/github-lab/git-objects.ts';
import { waitFor } from '../support/wait-for.ts';
import { PullStory } from './developer-pull-story.ts';
import { needTool } from './need.ts';

/** Writes what its prompt tells it to write. Its first merge is careless, and an issue about a surcharge never ends. */
const AGENT = `#!/usr/bin/env node
const { spawnSync } = require('node:child_process');
const { appendFileSync, existsSync, readFileSync, writeFileSync } = require('node:fs');
const prompt = readFileSync(0, 'utf8');
const git = (...args) => spawnSync('git', args);
const end = (result) => console.log(JSON.stringify({ type: 'result', result }));
const [, tip] = /git merge ([0-9a-f]{40})/.exec(prompt) ?? [];
const [earlier = ''] = /<<<REQUESTS[^]*\\nREQUESTS/.exec(prompt) ?? [];
const [, wish] = /write (\\w+) into NOTES/.exec(prompt.replace(earlier, '')) ?? [];
const tried = process.env.WORKSPACE_DIR + '/tried';
if (readFileSync('task/task.md', 'utf8').includes('surcharge')) {
  setInterval(() => {}, 1_000);
} else if (tip !== undefined) {
  git('merge', tip);
  if (existsSync(tried)) git('checkout', '--ours', 'src/rebate.js');
  writeFileSync(tried, '');
  end('It is merged.');
} else if (wish !== undefined) {
  appendFileSync('NOTES', wish + '\\n');
  end('I wrote ' + wish + '.' + (earlier.includes('tenth') ? ' The tenth stays.' : ''));
} else {
  for (const [path, text] of Object.entries(${JSON.stringify(changeFor('rebate'))})) {
    writeFileSync(path, text);
    git('add', path);
    git('commit', '--message', 'Add ' + path);
  }
  end('There is one.');
}
`;

describe('host / runs / the life of a coding agent’s pull request', () => {
  let agents: string;
  let story: StoryMesh;
  let pull: PullStory;

  before(async () => {
    needTool('git');
    needTool('bwrap');
    agents = await mkdtemp('/var/tmp/mindmesh-story-');
    await chmod(agents, 0o711);
    await writeFile(join(agents, 'story-agent'), AGENT, { mode: 0o755 });
    story = await StoryMesh.start({ as: 'app', names: ['rebate'], agents, isRepairing: true });
    await story.lab.as('alice').push({ branch: 'main', files: { '.mindmesh.yaml': 'signOff: true\n' } });
    pull = await PullStory.open('rebate', story, 'agent');
  });
  after(async () => {
    await story?.stop();
    await rm(agents, { recursive: true, force: true });
  });

  const listRuns = () => story.mesh.client('orchestrator').runs({ all: true });

  it('its commits are verified, signed off by their author, and name the user and the agent', async () => {
    const bare = story.lab.bare();
    const commits = await bare.commitsBetween((await bare.tip('main')) ?? '', await pull.head());
    assert.deepEqual(await Promise.all(commits.map((sha) => isVerified(bare, sha))), [true, true]);
    const [author, ...message] = (await bare.text(['log', '-1', '--format=%an <%ae>%n%B', pull.branch])).split('\n');
    assert.ok(message.includes(`Signed-off-by: ${author}`), message.join('\n'));
    assert.match(message.join('\n'), /Co-authored-by: story-agent[\s\S]*Co-authored-by: octocat/);
    assert.doesNotMatch(await bare.text(['for-each-ref']), /refs\/mindmesh/);
  });

  it('a reply in a thread gets one commit and one answer there, also across a kill', async () => {
    const [head, kill] = [await pull.head(), story.mesh.child('general')];
    story.onRequest = (method, path) => method === 'POST' && path.endsWith('/replies') && kill?.signal('SIGKILL');
    const comments = [{ path: pull.path, line: 1, body: 'Please write tenth into NOTES.' }];
    await story.lab.as('bob').review(pull.number, { event: 'COMMENT', comments });
    const thread = Number(story.lab.reviews.comments.at(-1)?.id);
    await story.restart('general', kill);
    await pull.until('the answer', () => pull.replies(thread).length > 0);
    assert.deepEqual(
      pull.replies(thread).map((text) => text.includes('I wrote tenth.')),
      [true],
    );
    assert.equal((await story.lab.bare().commitsBetween(head, await pull.head())).length, 1);
  });

  it('a failed check is fixed from its log, and the agent sees the earlier request', async () => {
    story.lab.jobLogs.text = '##[error]write lint into NOTES';
    await story.lab.as('ci').check(await pull.head(), { name: 'lint', conclusion: 'failure' });
    assert.match(
      (await pull.said(/I wrote lint/)).join(),
      /Automatic repair 1 of at most 2, for the failed check `lint`[\s\S]*The tenth stays/,
    );
    assert.equal(await story.lab.bare().textOf(pull.branch, 'NOTES'), 'tenth\nlint\n');
  });

  it('a merge that leaves conflict markers is not pushed, and a retry starts without them', async () => {
    const bare = story.lab.bare();
    const [head, ours] = [await pull.head(), await bare.textOf(pull.branch, pull.path)];
    const tip = await story.lab
      .as('alice')
      .push({ branch: 'main', files: { [pull.path]: 'export const rebate = 0;\n' } });
    const failed = await waitFor(
      'the careless run',
      async () => (await listRuns()).find(({ phase }) => phase === 'Failed'),
      90_000,
    );
    assert.match(failed.message ?? '', /conflict markers remain in src\/rebate\.js/);
    await waitFor(
      'the notice',
      async () => (await pull.comments(/could not be checked or repaired/)).length > 0,
      90_000,
    );
    assert.equal(await pull.head(), head);
    await story.mesh.client('orchestrator').retry({ id: failed.eventId });
    assert.equal((await pull.said(/It is merged/)).length, 1);
    assert.equal(await bare.text(['log', '-1', '--format=%P', pull.branch]), `${head} ${tip}`);
    assert.deepEqual(
      [await bare.textOf(pull.branch, pull.path), await isVerified(bare, await pull.head())],
      [ours, true],
    );
  });

  it('/mindmesh fix starts a run on a member’s branch, also across a kill, and none on a stranger’s', async () => {
    const { lab, login } = story;
    const ask = async (author: 'bob' | 'mallory') => {
      const first = await lab.as('bob').push({ branch: author, files: { 'NEWS.md': 'News.\n' } });
      const number = await lab.as(author).openPull({ head: author, title: 'Some news' });
      await story.settled();
      await lab.as('alice').comment(number, '/mindmesh fix write news into NOTES');
      return { first, number };
    };
    const awaitAnswers = async (number: number) => {
      const list = async () => {
        const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
        const all = await lab.as('alice').all(route, { issue_number: number });
        return all.filter(({ user, body }) => Object(user).login === login && String(body).startsWith('### Developer'));
      };
      await waitFor('the answer', async () => (await list()).length > 0, 90_000);
      await story.settled();
      return (await list()).map(({ body }) => String(body));
    };
    const kill = story.mesh.child('general');
    story.onRequest = (method, path) => method === 'POST' && path.endsWith('/git/commits') && kill?.signal('SIGKILL');
    const member = await ask('bob');
    await story.restart('general', kill);
    const answers = await awaitAnswers(member.number);
    const [sha = '', ...more] = await lab.bare().commitsBetween(member.first, (await lab.bare().tip('bob')) ?? '');
    assert.deepEqual([answers.length, more, await lab.bare().textOf('bob', 'NOTES')], [1, [], 'news\n']);
    assert.match(answers.join(), new RegExp(`In \`${sha.slice(0, 7)}\`:\n\nI wrote news[^]*\\| \`npm test\``));

    const suggestions = JSON.stringify({ suggestions: [], notes: 'No line fits.' });
    story.model.prependFixture({
      match: { systemMessage: 'You suggest changes' },
      response: { content: suggestions },
    });
    const count = (await listRuns()).length;
    assert.match((await awaitAnswers((await ask('mallory')).number)).join(), /Nothing was pushed, run or tested/);
    assert.equal((await listRuns()).length, count);
  });

  it('closing an issue cancels its run', async () => {
    const issue = new IssueStory({ name: 'surcharge', builder: 'agent', login: story.login }, story);
    for (const state of ['opened', 'answered', 'approved'] as const) {
      await issue.act(state);
      await issue.follows(state);
    }
    const { run, branches } = await waitFor(
      'the run',
      async () => (await listRuns()).find(({ phase }) => phase === 'Running'),
      90_000,
    );
    await story.lab.as('alice').editIssue(Number(/\d+/.exec(branches.join())), { state: 'closed' });
    const isCancelled = async () => (await listRuns()).some((each) => each.run === run && each.phase === 'Cancelled');
    await waitFor('the run to be cancelled', isCancelled, 90_000);
    assert.equal(await story.lab.bare().tip(branches.join()), undefined);
  });
});
