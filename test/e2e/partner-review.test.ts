import assert from 'node:assert/strict';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { nodeFilePaths } from '../../daemon/dev/plan.ts';
import { POLICY_FILE_NAME, prepareTwoOrgs, type TwoOrgs } from '../../daemon/dev/two-orgs.ts';
import { releasedDaemon } from '../../scripts/released-daemon.ts';
import { scriptCheck } from '../fakes/findings-check.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';

const WAIT_MS = 60_000;
const FINDING = {
  severity: 'high',
  title: 'Token in a link',
  detail: '<b>Ask</b> @alice to remove it.\u202e',
  where: 'a.ts',
};

describe('findings of a partner at a pull request', () => {
  const model = new LLMock({ port: 0 });
  let lab: GitHubLab;
  let orgs: TwoOrgs;
  let dir: string;

  before(async () => {
    scriptCheck(model);
    model.on({ userMessage: /./ }, ({ messages }) => {
      const isPartner = String(messages[0]?.content).includes('You are security-general');
      const answer = { summary: 'Read.', findings: isPartner ? [FINDING] : [], recommendations: [], confidence: 0.9 };
      return { content: JSON.stringify(answer) };
    });
    await model.start();
    lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-partner-'));
    const env = { APP_KEY: lab.privateKey, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` };
    orgs = await prepareTwoOrgs({ dir, preferPorts: false, launcher: await releasedDaemon(), env });
    for (const node of orgs.acme.nodes) {
      const file = nodeFilePaths(node.dir).config;
      const config = {
        ...JSON.parse(await readFile(file, 'utf8')),
        effects: { comments: 'on', reviews: 'on' },
        github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } }, throttle: false },
      };
      await writeFile(file, JSON.stringify(config));
    }
    const policy = join(dir, 'acme', POLICY_FILE_NAME);
    const [rules = ''] = (await readFile(policy, 'utf8')).split('tests:');
    const published = rules.replace('fields:', 'private: true\n        publish: true\n        fields:');
    await writeFile(policy, `${published}      - { kinds: question, fields: text, private: true }\n`);
    const theirs = join(dir, 'globex', POLICY_FILE_NAME);
    await writeFile(theirs, (await readFile(theirs, 'utf8')).replace('[pr_created]', '[pr_created, other]'));
    for (const mesh of [orgs.acme, orgs.globex]) mesh.startAll();
    await Promise.all([orgs.acme.waitUntilReady(), orgs.globex.waitUntilReady()]);
    lab.hook({ url: `${orgs.acme.url('aggregator')}/webhook/github`, secret: orgs.acme.secret });
  });
  after(async () => {
    await Promise.all([orgs.acme.stop(), orgs.globex.stop()]);
    await lab.stop();
    await model.stop();
    await rm(dir, { recursive: true, force: true });
  });

  it('e2e / partner review / is in the summary once, under the name of the org, and cannot mention or mark up', async () => {
    const alice = lab.as('alice');
    await alice.push({ branch: 'work', files: { 'a.ts': 'export const a = 1;\n' } });
    const number = await alice.openPull({ head: 'work', title: 'Add a' });
    const comments = async () => {
      const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
      return (await alice.all(route, { issue_number: number })).map(({ body }) => String(body));
    };
    const text = await waitFor('the summary', async () => (await comments())[0], WAIT_MS);
    assert.match(
      text,
      /^- \*\*high\*\* Token in a link: &lt;b>Ask&lt;\/b> @\u200balice to remove it\. .*<sub>Security at globex<\/sub>/m,
    );
    assert.doesNotMatch(text, /\u202e/);
    assert.equal((await comments()).length, 1);
    assert.deepEqual(lab.reviews.reviews, []);
  });

  it('e2e / partner review / a question crosses the border, and is answered as a question', async () => {
    const client = orgs.acme.client('orchestrator');
    const request = { question: 'Is md5 safe for tokens?', general: 'security', partner: 'globex' };
    const { eventId, asked } = await waitFor('the partner’s general', () => client.ask(request), WAIT_MS);
    assert.deepEqual(asked, ['security-general at globex']);
    const result = await waitFor('the answer', async () => (await client.explain(eventId)).tasks[0]?.result, WAIT_MS);
    assert.deepEqual([result.lentBy?.org, result.answer.summary], ['globex', 'Read.']);
    assert.match(JSON.stringify(model.getRequests()), /<<<QUESTION \w+.{0,40}Is md5 safe for tokens\?/);
  });
});
