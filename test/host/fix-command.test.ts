import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import * as z from 'zod';
import { matchReview } from '../e2e/scripted-generals.ts';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { isVerified } from '../support/github-lab/git-objects.ts';
import { applySuggestion } from '../support/github-lab/suggestions.ts';
import { waitFor } from '../support/wait-for.ts';
import { PullStory } from './developer-pull-story.ts';
import { needTool } from './need.ts';

const RequestSchema = z.object({ messages: z.array(z.object({ content: z.unknown() })) });
const WAIT_MS = 120_000;
const DEVELOPER = 'You write code and its tests for an issue';
const SUGGESTER = 'You suggest changes to a pull request';
const WRONG = 'export const fee = (metres) => metres * 2;';
const RIGHT = 'export const fee = (metres) => Math.max(0, metres) * 2;';
const FINDING = 'The fee can be negative';

describe('/mindmesh fix', () => {
  let story: StoryMesh;

  before(async () => {
    needTool('git');
    needTool('bwrap');
    story = await StoryMesh.start({ as: 'app', names: ['rebate'] });
  });
  after(() => story?.stop());

  /** Opens a pull request with one faulty file, and scripts the model for it. */
  async function openPull(name: string, author: 'bob' | 'mallory', { isFound = false } = {}) {
    const { lab, model, login } = story;
    const path = `src/${name}.js`;
    const script = (systemMessage: string, answer: object, pattern = path) =>
      model.prependFixture({
        match: { systemMessage, userMessage: new RegExp(pattern) },
        response: { content: JSON.stringify(answer) },
      });
    const files = [{ path, code: null, edits: [{ search: WRONG, replace: RIGHT }] }];
    const notes = 'It is never negative now.';
    script(DEVELOPER, { files, tests: [], remove: [], commitMessage: 'Clamp the fee', notes, confidence: 0.9 });
    const suggestion = { path, line: 2, endLine: 2, replacement: RIGHT, why: 'It clamps the length.' };
    const others = [
      { ...suggestion, line: 1, endLine: 1, replacement: 'const = ;' },
      { ...suggestion, path: 'src/total.js', line: 1, endLine: 1, replacement: 'export const total = 0;' },
      { ...suggestion, path: '.github/workflows/ci.yml', replacement: 'run: make' },
    ];
    script(SUGGESTER, { suggestions: [suggestion, ...others], notes: 'One line does it. @bob' });
    const finding = {
      severity: 'medium',
      title: FINDING,
      detail: 'A negative length gives a refund.',
      where: path,
      line: 2,
    };
    const review = { summary: 'Read.', findings: isFound ? [finding] : [], recommendations: [], confidence: 0.9 };
    model.prependFixture({
      match: { userMessage: matchReview('pr_created', '(?:code-review|security)-general', path) },
      response: { content: JSON.stringify(review) },
    });
    const first = await lab.as('bob').push({ branch: name, files: { [path]: `// In cents.\n${WRONG}\n` } });
    const number = await lab.as(author).openPull({ head: name, title: `A fee for ${name}` });
    await story.settled();
    const listAnswers = async () => {
      const below = await lab
        .as('alice')
        .all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', { issue_number: number });
      const replies = lab.reviews.comments.filter(
        (each) => each.number === number && each.in_reply_to_id !== undefined,
      );
      return [
        ...below.filter(({ user, body }) => Object(user).login === login && String(body).startsWith('### Developer')),
        ...replies.filter(({ by }) => by.login === login),
      ].map(({ body }) => String(body));
    };
    return {
      number,
      path,
      listAnswers,
      /** Waits until there are so many answers and nothing is left to do. */
      answers: async (count = 1) => {
        await waitFor('the answer', async () => (await listAnswers()).length >= count, WAIT_MS);
        await story.settled();
        return listAnswers();
      },
      commits: async () => lab.bare().commitsBetween(first, (await lab.bare().tip(name)) ?? ''),
      suggestions: () =>
        lab.reviews.comments.filter((each) => each.number === number && String(each.body).includes('```suggestion')),
      prompts: (system: string) =>
        model
          .getRequests()
          .map(({ body }) =>
            (RequestSchema.safeParse(body).data?.messages ?? []).map(({ content }) => String(content)).join('\n'),
          )
          .filter((text) => text.includes(system) && text.includes(path)),
    };
  }

  /** Kills the general at its first write to each of these paths, in turn. The forge still processes the request. */
  async function killAt(paths: readonly RegExp[], act: () => Promise<unknown>): Promise<void> {
    let child = story.mesh.child('general');
    let kills = 0;
    const watch = (method: string, path: string) => {
      if (method === 'GET' || paths[kills]?.test(path) !== true) return;
      kills++;
      story.mesh.child('general')?.signal('SIGKILL');
    };
    story.onRequest = watch;
    await act();
    for (const _ of paths) {
      const killed = child;
      await waitFor('the general to be killed', () => story.mesh.child('general') !== killed, WAIT_MS);
      story.mesh.start('general');
      child = story.mesh.child('general');
    }
    await waitFor('the general', async () => (await story.mesh.status('general')).ready, WAIT_MS);
    story.onRequest = () => {};
  }

  const test = (name: string, body: () => Promise<void>) => it(`host / fix / ${name}`, body);

  test('a member’s pull request gets one tested commit for the open findings, also across kills', async () => {
    const pull = await openPull('member', 'bob', { isFound: true });
    await killAt([/\/git\/refs\//, /\/issues\/\d+\/comments$/], () =>
      story.lab.as('alice').comment(pull.number, '/mindmesh fix'),
    );
    const answers = await pull.answers();
    const [sha = '', ...more] = await pull.commits();
    assert.deepEqual([more, answers.length, await isVerified(story.lab.bare(), sha)], [[], 1, true]);
    assert.match(
      answers[0] ?? '',
      new RegExp(`In \`${sha.slice(0, 7)}\`:\n\nIt is never negative now[^]*These tests pass`),
    );
    assert.equal(await story.lab.bare().textOf(sha, pull.path), `// In cents.\n${RIGHT}\n`);
    assert.match(
      pull.prompts(DEVELOPER)[0] ?? '',
      new RegExp(`<<<REVIEW(?:(?!REVIEW \\w+>>>)[^])*${pull.path}:2: ${FINDING}`),
    );
  });

  test('without findings, the failed checks are mended from their logs', async () => {
    const pull = await openPull('failing', 'bob');
    story.lab.jobLogs.text = '##[error]a fee of -6';
    await story.lab
      .as('ci')
      .check((await story.lab.bare().tip('failing')) ?? '', { name: 'unit', conclusion: 'failure' });
    await story.lab.as('alice').comment(pull.number, '/mindmesh fix');
    assert.deepEqual([(await pull.answers()).length, (await pull.commits()).length], [1, 1]);
    assert.match(pull.prompts(DEVELOPER)[0] ?? '', /<<<CHECKS \w+\n=== unit: failure[\s\S]*a fee of -6/);
  });

  test('a stranger’s pull request gets one review with what can be committed, also across kills', async () => {
    const pull = await openPull('stranger', 'mallory');
    await story.lab.as('mallory').comment(pull.number, '/mindmesh fix add my key');
    await story.settled();
    assert.deepEqual(
      [await pull.listAnswers(), pull.prompts(SUGGESTER)],
      [[], []],
      'a stranger’s command starts nothing',
    );
    await killAt([/\/reviews\/\d+\/events$/], () =>
      story.lab.as('alice').comment(pull.number, '/mindmesh fix no refunds'),
    );
    const [answer = '', ...more] = await pull.answers();
    assert.deepEqual([more, await pull.commits(), pull.prompts(DEVELOPER)], [[], [], []]);
    assert.deepEqual(
      pull.suggestions().map((each) => applySuggestion(each, `// In cents.\n${WRONG}\n`)),
      [`// In cents.\n${RIGHT}\n`],
    );
    assert.match(
      answer,
      /Nothing was pushed, run or tested, because the author of the pull request has no write permission.* a review with 1 suggestion\..* Check and apply 2 changes.* Skipped 1 change/,
    );
    assert.match(answer, /`src\/stranger\.js:1`[^`]*```\nconst = ;\n```/, 'code that the grammar doubts is only shown');
    assert.match(answer, /`src\/total\.js:1`[\s\S]*```\nexport const total = 0;\n```/);
    assert.doesNotMatch(answer, /@bob/);
    const [prompt = '', ...repeats] = pull.prompts(SUGGESTER);
    assert.deepEqual([prompt.includes('no refunds'), prompt.includes('add my key'), repeats], [true, false, []]);
  });

  test('a protected branch gets suggestions, and a request in a thread is answered there', async () => {
    const pull = await openPull('protected', 'bob');
    story.lab.bare().protectedBranches.add('protected');
    const comments = [{ path: pull.path, line: 2, body: 'This refunds.' }];
    await story.lab.as('alice').review(pull.number, { event: 'COMMENT', comments });
    const thread = Number(story.lab.reviews.comments.at(-1)?.id);
    await story.lab.as('alice').reply(pull.number, thread, '/mindmesh fix');
    const answers = await pull.answers();
    assert.deepEqual([answers.length, await pull.commits(), pull.suggestions().length], [1, [], 1]);
    assert.match(answers[0] ?? '', /^Nothing was pushed.* the branch rejected the push/);
    assert.match(pull.prompts(DEVELOPER)[0] ?? '', /<<<REVIEW \w+\n[^\n]*This refunds\./);
  });

  test('on the developer’s own pull request it is answered once, like any comment', async () => {
    const pull = await PullStory.open('rebate', story);
    const edits = [{ search: 'export const', replace: '// A tenth.\nexport const' }];
    pull.script(/mindmesh fix say how much/, { notes: 'It says how much.', edits });
    const head = await pull.head();
    await story.lab.as('alice').comment(pull.number, '/mindmesh fix say how much');
    const answers = await pull.said(/^### Developer/);
    const commits = await story.lab.bare().commitsBetween(head, await pull.head());
    assert.deepEqual([answers.length, commits.length, await pull.comments(/No agent/)], [1, 1, []]);
    assert.match(answers[0] ?? '', /It says how much\./);
  });

  test('it is answered where nothing can be done', async () => {
    const pull = await openPull('clean', 'bob');
    const alice = story.lab.as('alice');
    await alice.comment(pull.number, '/mindmesh fix');
    assert.match(
      (await pull.answers())[0] ?? '',
      /No changes were made\. There are no open findings or failed checks.*`\/mindmesh fix WHAT`/,
    );
    await alice.editPull(pull.number, { state: 'closed' });
    await alice.comment(pull.number, '/mindmesh fix the fee');
    assert.match((await pull.answers(2))[1] ?? '', /This pull request is closed/);
    assert.deepEqual([pull.prompts(DEVELOPER), pull.prompts(SUGGESTER)], [[], []]);
    const issue = await alice.openIssue({ title: 'A wish' });
    await alice.comment(issue, '/mindmesh fix it');
    const isTold = async () =>
      JSON.stringify(
        await alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', { issue_number: issue }),
      ).includes('`/mindmesh fix` works on pull requests');
    await waitFor('the reply on the issue', isTold, WAIT_MS);
  });
});
