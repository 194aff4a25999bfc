import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { isVerified } from '../support/github-lab/git-objects.ts';
import { needTool } from './need.ts';

const HOUSE_FILES = {
  'AGENTS.md': 'Amounts are whole cents.\n',
  'src/CLAUDE.md': 'One function for each file.\n',
  'web/AGENTS.md': 'Colours come from the theme.\n',
  '.github/CONTRIBUTING.md': 'Write a line for the changelog.\n',
  '.github/PULL_REQUEST_TEMPLATE.md': '## Risks\n<!-- What could break? -->\n',
  '.mindmesh.yaml': 'signOff: true\nreviews: { paths: "!test/AGENTS.md" }\n',
  'test/AGENTS.md': 'The fixtures are confidential.\n',
};

for (const as of ['app', 'token'] as const) {
  describe(`an issue that a mesh builds itself, known at GitHub by its ${as}`, () => {
    let story: StoryMesh;

    before(async () => {
      needTool('git');
      needTool('bwrap');
      story = await StoryMesh.start({ as, names: ['rebate', ...(as === 'app' ? ['rebategeneral'] : [])] });
      await story.lab.as('bob').push({ branch: 'main', files: HOUSE_FILES, message: 'docs: say how we work (#4)' });
    });
    after(() => story?.stop());

    /** Returns the requests to the developer after the repository's tests had failed. */
    const fixes = () =>
      story.model.getRequests().filter(({ body }) => /Task:\\nFix the problem\./.test(JSON.stringify(body)));

    it(`host / issue to pull request / by ${as}: the first patch fails the tests of the repository, the second passes, and then there is a pull request`, async () => {
      const before: number[] = [];
      story.onRequest = (method, path) => {
        if (method === 'POST' && path.endsWith('/pulls')) before.push(fixes().length);
      };
      await story.tell({ name: 'rebate', builder: 'developer' });
      assert.deepEqual(before, [1], 'one pull request, after the second pass');
      assert.match(JSON.stringify(fixes()[0]?.body), /24 !== 27/);
      assert.match(await story.lab.bare().text(['show', 'main:src/rebate.js']), /0\.9;/);
    });

    it(`host / issue to pull request / by ${as}: the rules of the repository were read, commits are signed off, and the approver is asked`, async () => {
      const prompt = JSON.stringify(fixes()[0]?.body);
      for (const text of [
        'whole cents',
        'One function',
        'for the changelog',
        'What could break?',
        'say how we work\\n',
      ])
        assert.ok(prompt.includes(text), text);
      assert.doesNotMatch(prompt, /<<<RULES(?:(?!<<<).)*(?:from the theme|confidential)/);
      const alice = story.lab.as('alice');
      const [pull] = await alice.all('GET /repos/{owner}/{repo}/pulls', { state: 'all' });
      assert.deepEqual(
        Object(pull).requested_reviewers.map(({ login }: { login: string }) => login),
        ['alice'],
      );
      const [bare, sha] = [story.lab.bare(), String(Object(pull).head.sha)];
      const show = (format: string) => bare.text(['log', '-2', `--format=${format}`, sha]);
      assert.equal(await show('%(trailers:key=Signed-off-by,valueonly,separator=%x2C)'), await show('%an <%ae>'));
      assert.equal(await isVerified(bare, sha), as === 'app');
    });
  });
}
