import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { waitFor } from '../support/wait-for.ts';
import { type Org, startOrg } from './health/org.ts';

const WAIT_MS = 120_000;

let org: Org;

before(async () => {
  org = await startOrg({ overrides: { effects: { comments: 'on', checks: 'on' } } });
  await org.reconfigure('aggregator', (config) => {
    const { minFreeBytes, minFreeShare } = config.ingest;
    config.ingest = { minFreeBytes, minFreeShare, poll: { repositories: ['acme/app'], interval: '500ms' } };
  });
  const hasBegun = async () =>
    (await (await fetch(`${org.mesh.url('aggregator')}/metrics`)).text()).includes('mindmesh_polls_total{');
  await waitFor('the first poll', hasBegun, WAIT_MS);
});
after(() => org?.end());

function waitForKinds(...expected: string[]): Promise<unknown> {
  const probe = async () => {
    const events = await org.mesh.client('orchestrator').events({ limit: 100 });
    assert.deepEqual(
      events.filter(({ actor }) => actor === 'alice').map(({ kind }) => kind),
      expected.toReversed(),
    );
    return true;
  };
  return waitFor(expected.join(), probe, WAIT_MS);
}

test('e2e / polling / an aggregator without a webhook secret is healthy', async () => {
  const probe = async () => {
    assert.deepEqual((await org.mesh.status('orchestrator')).concerns, []);
    return true;
  };
  await waitFor('no concern', probe, WAIT_MS);
});

test('e2e / polling / a pull request is reviewed, and kill -9 loses and repeats nothing', async () => {
  const alice = org.lab.as('alice');
  const sha = await alice.push({ branch: 'topic', files: { 'a.ts': 'export const a = 1;\n' } });
  const number = await alice.openPull({ head: 'topic' });
  await waitForKinds('pr_created');
  const child = org.mesh.child('aggregator');
  child?.signal('SIGKILL');
  await child?.exited;
  await alice.label(number, 'bug');
  org.mesh.start('aggregator');
  await waitForKinds('pr_created', 'pr_labeled');
  const isReviewed = async () => {
    const { check_runs } = await alice.request(`GET /repos/{owner}/{repo}/commits/${sha}/check-runs`);
    return Array.isArray(check_runs) && check_runs.some(({ conclusion }) => conclusion === 'success');
  };
  await waitFor('the review', isReviewed, WAIT_MS);
});

test('e2e / polling / another node’s status names a repository that cannot be polled, with the fix', async () => {
  await org.reconfigure('aggregator', (config) => config.ingest.poll.repositories.unshift('acme/ap'));
  const find = async () =>
    (await org.mesh.status('orchestrator')).concerns.find(({ problem }) => problem.includes('cannot poll acme/ap:'));
  assert.match((await waitFor('the concern', find, WAIT_MS)).fix, /ingest\.poll\.repositories/);
  await org.lab.as('alice').comment(1, 'The others are still polled.');
  await waitForKinds('pr_created', 'pr_labeled', 'pr_commented');
});
