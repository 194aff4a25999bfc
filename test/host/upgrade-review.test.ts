import assert from 'node:assert/strict';
import { test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { RELEASES } from '../../scripts/rigs/surface/releases.ts';
import { scriptCheck } from '../fakes/findings-check.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { PATIENT, prepareTwoBuilds } from './two-builds.ts';

const NODE = 'node';
const WAIT_MS = 90_000;
const CODE = 'export function login(a: string, b: string) {\n  return a == b;\n}\n';
const FINDING = { severity: 'high', title: 'Timing leak', detail: 'Use timingSafeEqual.', where: 'login.ts', line: 2 };
const ANSWER = { summary: 'A login.', findings: [FINDING], recommendations: [], confidence: 0.9 };

for (const release of RELEASES) {
  test(`host / upgrade / a review that ${release} began is finished, and published once`, PATIENT, async (t) => {
    const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
    const model = new LLMock({ port: 0 });
    const upgraded = Promise.withResolvers<void>();
    let isUpgraded = false;
    let isInSecondTurn = false;
    scriptCheck(model);
    model.on({ predicate: () => isUpgraded }, { content: JSON.stringify(ANSWER) });
    model.on({ hasToolResult: false }, { toolCalls: [{ name: 'read_diff', arguments: '{}' }] });
    model.on({ hasToolResult: true }, async () => {
      isInSecondTurn = true;
      await upgraded.promise;
      return { content: JSON.stringify(ANSWER) };
    });
    await model.start();
    const { mesh, startAll, end } = await prepareTwoBuilds(release, {
      nodes: [{ name: NODE, role: 'aggregator', cluster: 'test', region: 'test', generals: [], preferredPort: 0 }],
      env: {
        GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token,
        OPENAI_API_KEY: 'key',
        OPENAI_BASE_URL: `${model.url}/v1`,
        MINDMESH_DASHBOARD_LISTEN_PORT: '0',
      },
      overrides: {
        node: { roles: ['aggregator', 'orchestrator', 'general'] },
        http: { orchestrator: { port: 0 }, general: { port: 0 } },
        generals: ['code-review-general'],
        routing: { defaults: false },
        routes: [{ match: { kind: ['pr_created'] }, generals: ['code-review'] }],
        effects: { comments: 'on', reviews: 'on' },
        github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
      },
    });
    t.after(() => {
      upgraded.resolve();
      return end().finally(() => Promise.all([lab.stop(), model.stop()]));
    });
    await startAll(NODE);
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
    const alice = lab.as('alice');
    await alice.push({ branch: 'login', files: { 'login.ts': CODE } });
    const number = await alice.openPull({ head: 'login' });
    await waitFor('the second turn', () => isInSecondTurn, WAIT_MS);

    await mesh.kill(NODE);
    isUpgraded = true;
    upgraded.resolve();
    await startAll();
    const client = mesh.client(NODE);
    const events = await client.events({ limit: 50 });
    const { eventId } = events.find(({ kind }) => kind === 'pr_created') ?? assert.fail('the event is lost');
    const { outcome } = await waitFor(
      'the review to end',
      async () => (await client.explain(eventId)).settled,
      WAIT_MS,
    );

    assert.equal(outcome, 'done');
    const asked = model.getRequests().map(({ body }) => JSON.stringify(body));
    assert.match(asked.findLast((body) => !body.includes('<<<FINDINGS')) ?? '', /return a == b;/);
    // The review is published after its event has ended: first the remarks, then the summary.
    const comments = await waitFor(
      'the summary',
      async () => {
        const all = await alice.all('GET /repos/{owner}/{repo}/issues/{issue_number}/comments', {
          issue_number: number,
        });
        return all.length > 0 ? all : undefined;
      },
      WAIT_MS,
    );
    const remarks = await alice.all('GET /repos/{owner}/{repo}/pulls/{pull_number}/comments', {
      pull_number: number,
    });
    const bodies = [...remarks, ...comments].map(({ body }) => String(body));
    assert.equal(bodies.filter((body) => body.includes(FINDING.detail)).length, 1, bodies.join('\n\n'));
  });
}
