import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { scriptCheck } from '../fakes/findings-check.ts';
import { APP } from '../support/github-lab/accounts.ts';
import type { Files } from '../support/github-lab/bare-repository.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testNode } from './mesh.ts';

const REPOSITORY = 'acme/app';
/** Relevant to every default reviewer. */
const PATH = 'src/api/login.ts';
const FINDING = { severity: 'high', title: 'Timing attack', detail: 'Compare in constant time.', where: PATH, line: 1 };
const ANSWER = { summary: 'Read.', recommendations: [], confidence: 0.9, findings: [FINDING] };

async function startWorld(t: TestContext, checks: 'on' | 'off', files: Files) {
  const requests: string[] = [];
  /** The requests before each call of a reviewer's model. */
  const beforeCalls: (readonly string[])[] = [];
  const model = new LLMock({ port: 0 });
  scriptCheck(model, () => undefined);
  model.on({ userMessage: /./ }, () => {
    beforeCalls.push([...requests]);
    return { content: JSON.stringify(ANSWER) };
  });
  await model.start();
  t.after(() => model.stop());
  let base: string | undefined;
  const lab = await startGitHubLab({
    repositories: [{ name: REPOSITORY, files }],
    observe: ({ login, method, path, query }) => {
      const ref = query.has('ref') ? `?ref=${query.get('ref') === base ? 'BASE' : query.get('ref')}` : '';
      const route = (path + ref).replace(`/repos/${REPOSITORY}`, '').replaceAll(/[0-9a-f]{40}/g, 'SHA');
      if (login === APP.login) requests.push(`${method} ${route}`);
    },
  });
  t.after(() => lab.stop());
  base = await lab.bare(REPOSITORY).tip('main');
  const alice = lab.as('alice');
  for (const branch of ['login', 'logout'])
    await alice.push({ branch, files: { [PATH]: `export const ${branch} = (a: string, b: string) => a == b;\n` } });
  const { mesh, end } = await testNode({
    env: { APP_KEY: lab.privateKey, OPENAI_API_KEY: 'key', OPENAI_BASE_URL: `${model.url}/v1` },
    overrides: {
      effects: { comments: 'on', reviews: 'on', checks },
      github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } }, throttle: false },
    },
  });
  t.after(end);
  mesh.startAll();
  await mesh.waitUntilReady();
  lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  return { lab, alice, requests, beforeCalls };
}

test('e2e / requests to the forge / the default generals and the publisher of a node share their reads', async (t) => {
  const { lab, alice, requests, beforeCalls } = await startWorld(t, 'off', { 'README.md': '# App\n' });
  await alice.openPull({ head: 'login', title: 'Add a login' });
  const posted = await waitFor(
    'the summary',
    async () => requests.indexOf('POST /issues/1/comments') + 1 || undefined,
    60_000,
  );
  assert.ok(beforeCalls.length >= 3, `${beforeCalls.length} reviewers`);
  const ofGenerals = beforeCalls.at(-1) ?? [];
  assert.deepEqual(ofGenerals.toSorted(), [
    'GET /collaborators/alice/permission',
    'GET /compare/SHA...SHA',
    'GET /contents/.mindmesh.yaml?ref=BASE',
    'GET /contents/.mindmesh.yaml?ref=main',
    'GET /contents/.mindmesh.yml?ref=BASE',
    'GET /contents/.mindmesh.yml?ref=main',
    // The node has no clone yet. The base for guidelines, and the head for file modes.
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

test('e2e / requests to the forge / with a clone, a review reads no tree, and each check reads the settings once', async (t) => {
  // The first review clones the repository, to search for callers.
  const { lab, alice, requests } = await startWorld(t, 'on', { [PATH]: 'export const signIn = () => false;\n' });
  const review = async (head: string) => {
    const start = requests.length;
    await alice.openPull({ head, title: `Add a ${head}` });
    const sha = await lab.bare(REPOSITORY).tip(head);
    // The last write of a review links its check to its summary.
    const isLinked = async () =>
      JSON.stringify(await alice.request('GET /repos/{owner}/{repo}/commits/{ref}/check-runs', { ref: sha })).includes(
        '#issuecomment-',
      );
    await waitFor('the link from the check to the summary', isLinked, 60_000);
    return requests.slice(start);
  };
  await review('login');
  const ofCommits = (await review('logout')).filter((each) => /\/git\/|\/compare\/|mindmesh.*SHA/.test(each));
  assert.deepEqual(ofCommits.toSorted(), [
    'GET /compare/SHA...SHA',
    // The check of the settings reads them before the review, and the check of the review afterwards.
    'GET /contents/.mindmesh.yaml?ref=SHA',
    'GET /contents/.mindmesh.yaml?ref=SHA',
    'GET /contents/.mindmesh.yml?ref=SHA',
    'GET /contents/.mindmesh.yml?ref=SHA',
  ]);
});
