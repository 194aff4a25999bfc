import assert from 'node:assert/strict';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import type { ExplainView } from '../../protocols/api/operator.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testInstall } from './mesh.ts';

const REPOSITORY = 'acme/app';
const FILE = '.mindmesh.yaml';

describe('a repository with settings, and a mesh without a model', () => {
  let lab: GitHubLab;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    const files = { 'README.md': '# App\n', [FILE]: 'reviews:\n  branches: !next\n  paths:\n    - !dist/**\n' };
    lab = await startGitHubLab({ repositories: [{ name: REPOSITORY, files }] });
    const made = await testInstall({
      generals: ['code-review-general'],
      env: { GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token },
      overrides: {
        routing: { defaults: false },
        routes: [{ match: { kind: ['pr_created'] }, generals: ['code-review'] }],
        effects: { checks: 'on', offline: 'findings' },
        github: { baseUrl: lab.url, token: { env: 'GITHUB_TOKEN' }, throttle: false },
      },
    });
    mesh = made.mesh;
    stop = made.end;
    mesh.startAll();
    await mesh.waitUntilReady();
    lab.hook({ url: `${mesh.url(NODE)}/webhook/github`, secret: mesh.secret });
  });
  after(async () => {
    await stop?.();
    await lab.stop();
  });

  /** Returns the story of the event that opened a pull request. */
  async function storyOf(number: number): Promise<ExplainView> {
    const client = mesh.client(NODE);
    return waitFor(`#${number} to be done`, async () => {
      const lines = await client.events({ limit: 50 });
      const line = lines.find(({ kind, subject }) => kind === 'pr_created' && subject === `${REPOSITORY}#${number}`);
      const story = line && (await client.explain(line.eventId));
      return story?.settled && story;
    });
  }

  it('e2e / repository settings / reviews follow the settings, and changed settings are checked', async () => {
    const alice = lab.as('alice');
    const unchecked = 'new Agent({ rejectUnauthorized: false });\n';
    const settings = 'reviews:\n  severity: everything\n';
    const files = { 'src/a.ts': unchecked, 'dist/a.ts': unchecked, [FILE]: settings };
    const sha = await alice.push({ branch: 'tls', files });
    const story = await storyOf(await alice.openPull({ head: 'tls', title: 'Speak to the server', body: 'It does.' }));
    const result = story.tasks[0]?.result;
    assert.deepEqual([result?.engine, result?.notes, result?.leftOut], ['offline-rules', undefined, undefined]);
    assert.deepEqual(
      result?.answer.findings.map(({ where, line }) => [where, line]),
      [['src/a.ts', 1]],
    );
    const told = await waitFor('a word on the settings', async () => {
      const statuses = await alice.all('GET /repos/{owner}/{repo}/commits/{ref}/statuses', { ref: sha });
      return statuses.find(({ context }) => context === 'mindmesh settings');
    });
    assert.equal(told.state, 'failure');
    assert.match(String(told.description), /^\.mindmesh\.yaml:2: reviews\.severity: must be one of info, low/);
  });

  it('e2e / repository settings / status and explain report that a commit status cannot show findings', async () => {
    const client = mesh.client(NODE);
    const alice = lab.as('alice');
    await alice.push({ branch: 'plain', files: { 'b.txt': 'b\n' } });
    const story = await storyOf(await alice.openPull({ head: 'plain' }));
    const problem =
      'findings of code-review-general cannot be posted on GitHub without effects.comments or effects.reviews';
    const { concerns } = await client.status();
    assert.equal(concerns.find(({ id }) => id === 'disabled-effects/github')?.problem, problem);
    for (const { unposted = [] } of [story, await client.subject({ subject: story.subject })])
      assert.deepEqual(
        unposted.map((each) => each.problem),
        [problem],
      );
  });
});
