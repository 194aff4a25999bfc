import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { loadConfig } from '../../daemon/node/config/load.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const WAIT_MS = 60_000;
const FINDING = {
  severity: 'high',
  title: 'Token in a link',
  detail: '<b>Ask</b> @alice to remove it.\u202e',
  where: 'a.ts',
};

const model = new LLMock({ port: 0 });
const acme = await OrgNode.create({ after }, 'acme');
const globex = await OrgNode.create({ after }, 'globex');
const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });

describe('findings of a partner at a pull request', () => {
  before(async () => {
    const answer = { summary: 'Read.', findings: [FINDING], recommendations: [], confidence: 0.9 };
    model.on({ userMessage: /./ }, { content: JSON.stringify(answer) });
    await model.start();
    await acme.write('app.pem', lab.privateKey);
    await acme.configure({
      effects: { comments: 'on', reviews: 'on' },
      github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { file: 'app.pem' } }, throttle: false },
      routing: { defaults: false },
      routes: [{ match: { kind: 'pr_created' }, generals: 'security', orgs: 'globex' }, { name: 'rest' }],
    });
    await globex.configure({ node: { org: 'globex' }, model: { baseUrl: `${model.url}/v1`, name: 'm' } });
    const init = async (node: OrgNode, org: string) => [
      JSON.parse(await node.text('org', 'init', org, '-o', 'json')).key,
    ];
    const share = [
      { kinds: 'pr_created', fields: 'text', private: true, publish: true },
      { kinds: 'question', fields: 'text', private: true },
    ];
    const ofGlobex = { keys: await init(globex, 'globex'), addresses: [`127.0.0.1:${globex.ports.border}`], share };
    const ofAcme = { keys: await init(acme, 'acme'), accept: [{ generals: 'security', approval: 'none' }] };
    await acme.write('orgs.yaml', JSON.stringify({ orgs: { globex: ofGlobex } }));
    await globex.write('orgs.yaml', JSON.stringify({ orgs: { acme: ofAcme } }));
    await globex.start();
    await acme.start();
    const secret = await readFile(join(acme.dir, 'hook-secret'), 'utf8');
    lab.hook({ url: `http://127.0.0.1:${acme.ports.hooks}/webhook/github`, secret });
  });
  after(async () => {
    await lab.stop();
    await model.stop();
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
      /^- \*\*high\*\* Token in a link: &lt;b>Ask&lt;\/b> @\u200balice to remove it\. .*<sub>`F-\w{6}`, Security at globex<\/sub>/m,
    );
    assert.doesNotMatch(text, /\u202e/);
    assert.equal((await comments()).length, 1);
    assert.deepEqual(lab.reviews.reviews, []);
  });

  it('e2e / partner review / a question crosses the border, and is answered as a question', async () => {
    const { config } = await loadConfig({ cwd: acme.dir, env: { XDG_RUNTIME_DIR: acme.dir } });
    const client = new OperatorClient(config.node.socket);
    const request = { question: 'Is md5 safe for tokens?', general: 'security', partner: 'globex' };
    const { eventId, asked } = await waitFor('the partner’s general', () => client.ask(request), WAIT_MS);
    assert.deepEqual(asked, ['security-general at globex']);
    const result = await waitFor('the answer', async () => (await client.explain(eventId)).tasks[0]?.result, WAIT_MS);
    assert.deepEqual([result.lentBy?.org, result.answer.summary], ['globex', 'Read.']);
    assert.match(JSON.stringify(model.getRequests()), /<<<QUESTION \w+.{0,40}Is md5 safe for tokens\?/);
  });
});
