import assert from 'node:assert/strict';
import { readFile } from 'node:fs/promises';
import { after, before, describe, it } from 'node:test';
import type { DevMesh } from '../../daemon/commands/dev/mesh.ts';
import { nodeFilePaths } from '../../daemon/commands/dev/plan.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';
import { type ModelServer, startModelServer } from '../support/model-servers/model-server.ts';
import { openAi } from '../support/model-servers/openai.ts';
import { waitFor } from '../support/wait-for.ts';
import { NODE, testNode } from './mesh.ts';

const CALLER = 'mail(compute_total(order))';
const BASE = {
  'total.py': 'def compute_total(order):\n    return 0\n',
  'invoice.py': `def send(order):\n    ${CALLER}\n`,
};
const FINDING = {
  severity: 'high',
  title: 'The caller passes no rate',
  detail: 'It throws.',
  where: 'total.py',
  line: 1,
};

describe('a review by an App whose git server fails', () => {
  let lab: GitHubLab;
  let model: ModelServer;
  let mesh: DevMesh;
  let stop: (() => Promise<void>) | undefined;

  before(async () => {
    lab = await startGitHubLab({ repositories: [{ name: 'acme/app', files: BASE, isPrivate: true }] });
    model = await startModelServer(openAi, ({ text }) => ({
      value: { summary: 'Read.', findings: text.includes(CALLER) ? [FINDING] : [], recommendations: [], confidence: 1 },
    }));
    ({ mesh, end: stop } = await testNode({
      generals: ['code-review-general'],
      env: { APP_KEY: lab.privateKey, OPENAI_API_KEY: 'key' },
      overrides: {
        github: { baseUrl: lab.url, app: { id: lab.app.id, privateKey: { env: 'APP_KEY' } }, throttle: false },
        model: { baseUrl: model.url, name: 'gpt-6-luna' },
        effects: { comments: 'on', checks: 'on' },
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

  /** Adds a parameter that the caller does not pass, and returns the concluded check as JSON. */
  async function review(branch: string): Promise<string> {
    const alice = lab.as('alice');
    const sha = await alice.push({
      branch,
      files: { 'total.py': `def compute_total(order, ${branch}):\n    return 0\n` },
    });
    await alice.openPull({ head: branch });
    const findCheck = async () => {
      const { check_runs: runs } = Object(await alice.request(`GET /repos/{owner}/{repo}/commits/${sha}/check-runs`));
      return runs.find(({ name, status }: Record<string, string>) => name === 'mindmesh' && status === 'completed');
    };
    return JSON.stringify(await waitFor('the check', findCheck, 90_000));
  }
  const readLog = () => readFile(nodeFilePaths(mesh.node(NODE).dir).log, 'utf8');

  it('e2e / git failures / a token that git does not know yet is tried again', async () => {
    lab.gitServer.tokenLag = 2;
    assert.match(await review('young'), /"conclusion":"failure"/);
  });

  it('e2e / git failures / the review waits for an outage, and then sees the callers', async () => {
    lab.gitServer.status = 503;
    const check = review('outage');
    await waitFor('the outage in the log', async () => (await readLog()).includes('error: 503'));
    lab.gitServer.status = undefined;
    assert.match(await check, /"conclusion":"failure"/);
  });

  it('e2e / git failures / after a refusal the review continues, and names what it did not see', async () => {
    lab.gitServer.status = 403;
    const check = await review('refused');
    assert.match(check, /"conclusion":"success"/);
    assert.match(check, /Omitted because git could not read the repository: the code around the changes, callers/);
    assert.match(await readLog(), /error: 403.*cannot read the code around a change/);
  });

  it('e2e / git failures / the log is JSON, although GitHub marks its responses as deprecated', async () => {
    const raw = (await readLog()).split('\n').filter((line) => !/^(\{|$)/.test(line) || line.includes('deprecated'));
    assert.deepEqual(raw, []);
  });
});
