import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { scriptCheck } from '../fakes/findings-check.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testNode } from './mesh.ts';

const REPOSITORY = 'acme/app';
/** Relevant to every default reviewer. */
const PATH = 'src/api/login.ts';
const FINDING = { severity: 'high', title: 'Timing attack', detail: 'Compare in constant time.', where: PATH, line: 1 };
const ANSWER = { summary: 'Read.', recommendations: [], confidence: 0.9, findings: [FINDING] };

test('e2e / requests to the forge / the default generals and the publisher of a node share their reads', async (t) => {
  const requests: string[] = [];
  let reviewers = 0;
  let ofGenerals: readonly string[] = [];
  const model = new LLMock({ port: 0 });
  scriptCheck(model, () => undefined);
  model.on({ userMessage: /./ }, () => {
    reviewers += 1;
    ofGenerals = [...requests];
    return { content: JSON.stringify(ANSWER) };
  });
  await model.start();
  t.after(() => model.stop());
  const lab = await startGitHubLab({
    repositories: [{ name: REPOSITORY, files: { 'README.md': '# App\n' } }],
    observe: ({ login, method, path }) => {
      const route = path.replace(`/repos/${REPOSITORY}`, '').replaceAll(/[0-9a-f]{40}/g, 'SHA');
      if (login === APP.login) requests.push(`${method} ${route}`);
    },
  });
  t.after(() => lab.stop());
  const alice = lab.as('alice');
  await alice.push({ branch: 'login', files: { [PATH]: 'export const login = (a: string, b: string) => a == b;\n' } });
  const { mesh, end } = await testNode({
    env: { APP_KEY: lab.privateKey, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` },
    overrides: {
      effects: { comments: 'on', reviews: 'on' },
      github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } }, throttle: false },
    },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });

  await alice.openPull({ head: 'login', title: 'Add a login' });
  const posted = await waitFor(
    'the summary',
    async () => requests.indexOf('POST /issues/1/comments') + 1 || undefined,
    60_000,
  );
  assert.ok(reviewers >= 3, `${reviewers} reviewers`);
  assert.deepEqual(ofGenerals.toSorted(), [
    'GET /collaborators/alice/permission',
    'GET /compare/SHA...SHA',
    'GET /contents/.mindmesh.yaml',
    'GET /contents/.mindmesh.yml',
    // The base for guidelines, and the head for file modes.
    'GET /git/trees/SHA',
    'GET /git/trees/SHA',
    'GET /pulls/1',
    'POST /graphql',
  ]);
  // Each of the publisher's reads guards a write.
  assert.deepEqual(requests.slice(ofGenerals.length, posted), [
    'GET /pulls/1',
    'POST /graphql',
    'GET /pulls/1',
    'GET /pulls/1/reviews',
    'GET /pulls/1/reviews',
    'POST /pulls/1/reviews',
    'GET /pulls/1/reviews',
    `POST /pulls/1/reviews/${lab.reviews.reviews[0]?.id}/events`,
    'GET /pulls/1/reviews',
    'GET /issues/1/comments',
    'POST /issues/1/comments',
  ]);
});
