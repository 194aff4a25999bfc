import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { ChatCompletionRequest } from '@copilotkit/aimock';
import { ANSWER } from '../e2e/issue-story.ts';
import { QUESTION } from '../e2e/scripted-generals.ts';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { waitFor } from '../support/wait-for.ts';
import { needTool } from './need.ts';

/** Below the limit of a test, so that a failure names what was awaited. */
const WAIT_MS = 60_000;
const EFFECTS = { comments: 'on', labels: 'on', issues: 'on', pullRequests: 'on' };

describe('an issue off the straight way', () => {
  let story: StoryMesh;

  before(async () => {
    needTool('git');
    needTool('bwrap');
    story = await StoryMesh.start({ as: 'app', names: ['discount', 'rebate'], overrides: { effects: EFFECTS } });
  });
  after(() => story?.stop());

  const listSaid = async (issue: number, text: string): Promise<string[]> => {
    const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
    const all = await story.lab.as('alice').all(route, { issue_number: issue });
    const own = all.filter(({ user }) => Object(user).login === story.login).map(({ body }) => String(body));
    return own.filter((body) => body.includes(text));
  };
  const said = (issue: number, text: string, count = 1) =>
    waitFor(`${count} × "${text}"`, async () => (await listSaid(issue, text))[count - 1], WAIT_MS);
  const listPulls = async (issue: number) => {
    const all = await story.lab.as('alice').all('GET /repos/{owner}/{repo}/pulls', { state: 'all' });
    const own = all.filter(({ body }) => String(body).includes(`Closes #${issue}\n`));
    return own.map(({ number }) => Number(number)).sort((a, b) => a - b);
  };
  const pulled = (issue: number, count = 1) =>
    waitFor(`pull request ${count} of #${issue}`, async () => (await listPulls(issue))[count - 1], WAIT_MS);
  const approve = (issue: number, announcement: string) =>
    story.lab
      .as('alice')
      .comment(issue, /\/mindmesh ok [0-9a-f]{12}/.exec(announcement)?.[0] ?? assert.fail(announcement));
  /** Unlike `settled`, this accepts events whose work was cancelled. */
  const ended = () =>
    waitFor(
      'all events to end',
      async () => {
        await story.lab.deliveries.idle();
        const client = story.mesh.client('orchestrator');
        const lines = await client.events({ limit: 1_000 });
        const stories = await Promise.all(lines.map(({ eventId }) => client.explain(eventId)));
        return stories.every(({ settled }) => settled !== undefined) ? stories : undefined;
      },
      WAIT_MS,
    );

  it('host / issue / is stopped by closing, read again after reopening and after a closed pull request, and built once for each approval', async (t) => {
    const alice = story.lab.as('alice');
    const release = Promise.withResolvers<void>();
    let [isAsked, isHeld] = [false, true];
    const stopHolding = () => {
      isHeld = false;
      release.resolve();
    };
    // The following tests share the model.
    t.after(stopHolding);
    story.model.prependFixture({
      match: { systemMessage: 'You write code and its tests for an issue', predicate: () => isHeld },
      response: async () => {
        isAsked = true;
        await release.promise;
        return { content: '{}' };
      },
    });
    const issue = await alice.openIssue({ title: 'A discount for totals', body: 'There should be one.' });
    await said(issue, QUESTION);
    await alice.comment(issue, ANSWER);
    await approve(issue, await said(issue, '/mindmesh ok '));
    await waitFor('the developer to call the model', () => isAsked, WAIT_MS);
    await alice.comment(issue, '/mindmesh ok');
    await said(issue, 'This issue is already being implemented.');

    await alice.editIssue(issue, { state: 'closed' });
    const tasks = (await ended())
      .flatMap((each) => each.tasks)
      .filter(({ general }) => general === 'developer-general');
    assert.match(JSON.stringify(tasks), /cancelled by alice/);
    await said(issue, 'The work on this issue was cancelled.');
    stopHolding();

    await story.killing('general', () => alice.editIssue(issue, { state: 'open' }));
    const again = await said(issue, '/mindmesh ok ', 2);
    await ended();
    assert.deepEqual(await listPulls(issue), [], 'reopening approves nothing');
    const lines = await story.mesh.client('orchestrator').approvals();
    assert.deepEqual(
      lines.map(({ subject }) => subject),
      [`acme/shop#${issue}`],
    );
    await approve(issue, again);
    const first = await pulled(issue);
    await ended();
    await alice.comment(issue, '/mindmesh ok');
    await said(issue, `This issue is already implemented in #${first}.`);

    await story.killing('orchestrator', () => alice.editPull(first, { state: 'closed' }));
    const last = await said(issue, `#${first} was closed without being merged.`);
    await story.killing('orchestrator', async () => void (await approve(issue, last)));
    await pulled(issue, 2);
    await ended();
    assert.equal((await listPulls(issue)).length, 2);
    assert.equal((await listSaid(issue, '/mindmesh ok ')).length, 3);
  });

  it('host / issue / a question of the developer is answered in a comment, and the next approval builds with it', async () => {
    const alice = story.lab.as('alice');
    const decline = { kind: 'question', text: 'Gross or net?' };
    const plan = { summary: 'Unknown.', kind: 'feature', files: [], tests: [], wants: [], confidence: 0.2, decline };
    story.model.prependFixture({
      match: { userMessage: /^(?![\s\S]*Net, please\.)[\s\S]*It is unclear\.[\s\S]*Plan the change:/ },
      response: { content: JSON.stringify(plan) },
    });
    const issue = await alice.openIssue({ title: 'A rebate for totals', body: 'There should be one. It is unclear.' });
    await said(issue, QUESTION);
    await alice.comment(issue, ANSWER);
    await approve(issue, await said(issue, '/mindmesh ok '));
    assert.match(await said(issue, decline.text), /Answer in a comment and approve the issue again/);
    await ended();
    await alice.comment(issue, 'Net, please.');
    await approve(issue, await said(issue, '/mindmesh ok ', 2));
    await pulled(issue);
    await ended();
  });

  it('host / issue / is split as approved, and each part is built once when the one before it is merged', async () => {
    const { lab, mesh, model } = story;
    const alice = lab.as('alice');
    const parts = ['discount', 'rebate'].map((name) => ({ title: `A ${name} for totals`, description: ANSWER }));
    const answer = { needs_clarification: false, questions: [], refined_description: 'Two reductions.', parts };
    const isOfIssue = ({ messages }: ChatCompletionRequest) =>
      JSON.stringify(messages).includes('Reductions of all kinds');
    model.prependFixture({
      match: { systemMessage: 'You are a product owner analysing an issue', predicate: isOfIssue },
      response: ({ messages }) =>
        messages.some(({ role, content }) => role === 'tool' && String(content).includes('prices.reduce'))
          ? { content: JSON.stringify(answer) }
          : { toolCalls: [{ name: 'grep', arguments: '{"pattern":"total ="}' }] },
    });
    const issue = await lab.as('mallory').openIssue({ title: 'Reductions of all kinds', body: 'We want two.' });
    const plan = await said(issue, 'I propose 2 parts');
    await ended();

    // The general dies with its request to open the first sub-issue, which GitHub still carries out.
    const general = mesh.child('general');
    story.onRequest = (method, path) =>
      void (method === 'POST' && path.endsWith('/issues') && general?.signal('SIGKILL'));
    await approve(issue, plan);
    await waitFor('the general to be killed', () => mesh.child('general') !== general, WAIT_MS);
    story.onRequest = () => {};
    mesh.start('general');
    await said(issue, 'Parts done: 0 of 2');
    const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/sub_issues';
    const [first = 0, second = 0] = (await alice.all(route, { issue_number: issue })).map(({ number }) =>
      Number(number),
    );
    const pull = await pulled(first);
    await ended();
    assert.deepEqual(await listPulls(second), []);

    const { node_id: pullRequestId } = await alice.request('GET /repos/{owner}/{repo}/pulls/{pull_number}', {
      pull_number: pull,
    });
    const query =
      'mutation($input: MarkPullRequestReadyForReviewInput!) { markPullRequestReadyForReview(input: $input) { clientMutationId } }';
    await alice.request('POST /graphql', { query, variables: { input: { pullRequestId } } });
    await story.killing('orchestrator', async () => void (await alice.merge(pull)));
    await pulled(second);
    await ended();
    const [progress = '', ...more] = await listSaid(issue, 'Parts done');
    assert.match(progress, new RegExp(`1 of 2[^]*\\[x\\] #${first} done\n- \\[ \\] #${second} assigned`));
    const all = await alice.all('GET /repos/{owner}/{repo}/issues', { state: 'all' });
    const opened = all.filter(({ body }) => String(body).includes(` of 2 of #${issue}.`));
    const pulls = await Promise.all([issue, first, second].map(listPulls));
    assert.deepEqual([more, opened.length, pulls.map(({ length }) => length)], [[], 2, [0, 1, 1]]);
  });
});
