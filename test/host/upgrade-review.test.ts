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
  test(
    `host / upgrade / a review that ${release} began is finished, and no remark is posted twice`,
    PATIENT,
    async (t) => {
      const lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: { 'README.md': '# App\n' } }] });
      const model = new LLMock({ port: 0 });
      const upgraded = Promise.withResolvers<void>();
      let answersAtOnce = true;
      let isInSecondTurn = false;
      scriptCheck(model);
      model.on({ predicate: () => answersAtOnce }, { content: JSON.stringify(ANSWER) });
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
          routes: [{ match: { kind: ['pr_created', 'pr_updated'] }, generals: ['code-review'] }],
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
      const openPull = async (head: string) => {
        await alice.push({ branch: head, files: { 'login.ts': `${CODE}// ${head}\n` } });
        return alice.openPull({ head });
      };
      const listPosts = async (number: number) => {
        const route = 'GET /repos/{owner}/{repo}/issues/{issue_number}/comments';
        const comments = await alice.all(route, { issue_number: number });
        const remarks = await alice.all('GET /repos/{owner}/{repo}/pulls/{pull_number}/comments', {
          pull_number: number,
        });
        return { comments: comments.map(({ body }) => String(body)), remarks: remarks.map(({ body }) => String(body)) };
      };
      // A review is published after its event has ended: first the remarks, then the summary.
      const awaitSummary = (number: number, text = '') =>
        waitFor(
          `the summary of #${number}`,
          async () => (await listPosts(number)).comments.some((body) => body.includes(text)),
          WAIT_MS,
        );

      const reviewed = await openPull('reviewed');
      await awaitSummary(reviewed);
      answersAtOnce = false;
      const begun = await openPull('begun');
      await waitFor('the second turn', () => isInSecondTurn, WAIT_MS);

      await mesh.kill(NODE);
      answersAtOnce = true;
      upgraded.resolve();
      await startAll();
      const client = mesh.client(NODE);
      const events = await client.events({ limit: 50 });
      const { eventId } =
        events.find(({ kind, subject }) => kind === 'pr_created' && subject.endsWith(`#${begun}`)) ??
        assert.fail('the event is lost');
      const { outcome } = await waitFor(
        'the review to end',
        async () => (await client.explain(eventId)).settled,
        WAIT_MS,
      );

      assert.equal(outcome, 'done');
      const asked = model.getRequests().map(({ body }) => JSON.stringify(body));
      assert.match(asked.findLast((body) => !body.includes('<<<FINDINGS')) ?? '', /return a == b;/);
      await awaitSummary(begun);

      // This build must recognise the summary and the remark that the release posted.
      const head = await alice.push({ branch: 'reviewed', files: { 'logout.ts': 'export const logout = 1;\n' } });
      await awaitSummary(reviewed, head.slice(0, 7));
      // The first release posted a comment for each general and event, and no summary that a later review could update.
      for (const number of release === RELEASES[0] ? [begun] : [reviewed, begun]) {
        const { comments, remarks } = await listPosts(number);
        const bodies = [...remarks, ...comments];
        assert.equal(comments.length, 1, bodies.join('\n\n'));
        assert.equal(bodies.filter((body) => body.includes(FINDING.detail)).length, 1, bodies.join('\n\n'));
      }
    },
  );
}
