import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { GitHubForge } from '../../daemon/adapters/forges/github/forge.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';

const SIGNAL = new AbortController().signal;
const repository = 'acme/app';

describe('forge / github', () => {
  let lab: GitHubLab;
  let forge: GitHubForge;

  before(async () => {
    const files = { 'README.md': '# App\n' };
    lab = await startGitHubLab({ repositories: [{ name: repository, files }] });
    forge = new GitHubForge({ github: lab.client('mesh-bot') });
  });
  after(() => lab.stop());

  test('forge / github / a list of more than a thousand is cut, and says so', async () => {
    const number = await lab.as('alice').openIssue({ title: 'Long' });
    const asked: number[] = [];
    const comment = { id: 1, user: { login: 'x' }, body: 'text', created_at: '2026-01-01T00:00:00Z' };
    const endless = new GitHubForge({
      github: {
        request: async (_route, parameters) => {
          asked.push(Number(parameters?.page));
          return { status: 200, headers: {}, data: Array.from({ length: 100 }, () => comment) };
        },
      },
    });
    const { items, cut } = await endless.comments({ repository, number }, SIGNAL);
    assert.deepEqual([items.length, cut, asked.length], [1_000, true, 10]);
  });

  test('forge / github / check runs and statuses of a commit are one list', async () => {
    const sha = (await lab.bare().tip('main')) ?? '';
    await lab.as('alice').status(sha, { state: 'pending', context: 'build' });
    await lab.as('alice').status(sha, { state: 'error', context: 'lint', description: 'broke' });
    const output = { title: 'Tests', summary: '2 of 3 passed' };
    await lab.client('app').request('POST /repos/{owner}/{repo}/check-runs', {
      owner: 'acme',
      repo: 'app',
      name: 'tests',
      head_sha: sha,
      status: 'completed',
      conclusion: 'failure',
      output,
    });
    const { items } = await forge.checks({ repository, sha }, SIGNAL);
    assert.deepEqual(
      items.map(({ name, status, conclusion, summary }) => [name, status, conclusion, summary]),
      [
        ['tests', 'completed', 'failure', '2 of 3 passed'],
        ['lint', 'completed', 'failure', 'broke'],
        ['build', 'in_progress', undefined, undefined],
      ],
    );
  });
});
