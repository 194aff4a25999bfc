import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { type Mind, type ModelServer, startModelServer } from '../support/model-servers/model-server.ts';
import { vllm } from '../support/model-servers/vllm.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testInstall } from './mesh.ts';

const SETTINGS = {
  'acme/windows': '\uFEFFreviews:\r\n  paths:\r\n    - !private/**\r\n    - ![Ss]ecrets/\r\n',
  'acme/broken': 'reviews:\n\tpaths: ["!private/**", "!secrets/"]\n',
};

const DRAFT = 'stays();\n'.repeat(10);

/** Asks for an excluded file before it answers. */
const curious: Mind = ({ tools, isToldResults }) =>
  tools.includes('read_file') && !isToldResults
    ? { calls: [{ name: 'read_file', arguments: '{"path":"private/plan.ts"}' }] }
    : { value: { summary: 'Read.', findings: [], recommendations: [], confidence: 1 } };

describe('repositories that exclude files, and a mesh with a model', () => {
  let lab: GitHubLab;
  let model: ModelServer;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    const repositories = Object.entries(SETTINGS).map(([name, text]) => ({
      name,
      files: { '.mindmesh.yaml': text, 'private/draft.ts': `${DRAFT}forNobody();\n` },
    }));
    lab = await startGitHubLab({ repositories });
    model = await startModelServer(vllm, curious);
    ({ mesh, end: stop } = await testInstall({
      generals: ['code-review-general'],
      env: { GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token },
      overrides: {
        routing: { defaults: false },
        routes: [{ match: { kind: ['pr_created'] }, generals: ['code-review'] }],
        github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
        model: { baseUrl: model.url, name: 'little' },
      },
    }));
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  });
  after(async () => {
    await stop?.();
    await Promise.all([lab.stop(), model.close()]);
  });

  /** Opens a pull request, and returns its review with all that the model server received meanwhile. */
  async function reviewIn(repository: keyof typeof SETTINGS) {
    const earlier = model.requests.length;
    const alice = lab.as('alice', repository);
    const files = { 'src/a.ts': 'forAll();\n', 'private/plan.ts': 'forNobody();\n', 'secrets/a.ts': 'forNobody();\n' };
    const moved = { 'private/draft.ts': null, 'src/draft.ts': `${DRAFT}afterTheMove();\n` };
    await alice.push({ branch: 'plan', files: { ...files, ...moved } });
    await alice.openPull({ head: 'plan', title: 'Make a plan', body: 'It does.' });
    const client = mesh.client(NODE);
    const result = await waitFor(`the review in ${repository}`, async () => {
      const line = (await client.events({ repository })).find(({ kind }) => kind === 'pr_created');
      return line && (await client.explain(line.eventId)).tasks[0]?.result;
    });
    return { result, received: JSON.stringify(model.requests.slice(earlier).map(({ body }) => body)) };
  }

  it('e2e / exclusions / the model gets no excluded file, even if it asks for one', async () => {
    const { result, received } = await reviewIn('acme/windows');
    assert.deepEqual([result.engine, result.degraded, result.notes], ['model', undefined, undefined]);
    assert.match(received, /forAll/);
    assert.match(received, /afterTheMove/);
    assert.match(received, /private\/plan\.ts is excluded by the settings/);
    assert.doesNotMatch(received, /forNobody|private\/draft/);
  });

  it('e2e / exclusions / the model gets nothing if the settings cannot be read, and the review says why', async () => {
    const { result, received } = await reviewIn('acme/broken');
    assert.deepEqual([received, result.incomplete?.cause], ['[]', 'settings']);
    assert.match(result.incomplete?.problem ?? '', /^\.mindmesh\.yaml:2: is indented with a tab/);
  });
});
