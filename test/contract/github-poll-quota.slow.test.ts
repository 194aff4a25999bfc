import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RECONCILE_INTERVAL_MS } from '../../agents/review/reconcile/reconciler.ts';
import { createGitHubFeed } from '../../daemon/adapters/forges/github/poll/feed.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { INTERVAL_MS, startPollingNode } from '../support/polling-node.ts';
import { startReconcilingNode } from '../support/reconciling-node.ts';

const HOURLY_LIMIT = 5_000;
/** Three of these in each repository are more than the client's cache of responses holds. */
const DESCRIPTION = 'x'.repeat(60_000);

test('github poll / an hour of polling 50 quiet repositories, or of reconciling them, uses less than a tenth of the hourly limit', {
  timeout: 600_000,
}, async (t) => {
  t.mock.timers.enable({ apis: ['Date'], now: Date.now() });
  const repositories = Array.from({ length: 50 }, (_, i) => `acme/app-${i}`);
  const paths: string[] = [];
  const lab = await startGitHubLab({
    repositories: repositories.map((name) => ({ name, files: { 'README.md': name } })),
    observe: ({ path }) => paths.push(path),
  });
  t.after(() => lab.stop());
  for (const repository of repositories) {
    const alice = lab.as('alice', repository);
    for (const head of ['one', 'two', 'three']) {
      const sha = await alice.emptyCommit(head);
      await alice.openPull({ head, body: DESCRIPTION });
      if (head === 'one') await lab.as('ci', repository).check(sha, { name: 'never finishes' });
    }
  }
  await lab.deliveries.idle();
  t.mock.timers.tick(60_000);
  lab.quota.limits.core = HOURLY_LIMIT;
  lab.quota.isFrozen = true;

  const github = lab.client('app');
  const openFeed = async (name: string) => createGitHubFeed(github, name);
  const node = await startPollingNode({ repositories, openFeed });
  for (let ms = 0; ms < HOUR_MS; ms += INTERVAL_MS) {
    t.mock.timers.tick(INTERVAL_MS);
    await node.round();
  }

  const count = (end: string) => paths.filter((path) => path.endsWith(end)).length;
  const used = lab.quota.used(APP.login) + lab.quota.used('');
  t.diagnostic(`${used} requests counted`);
  assert.ok(used < HOURLY_LIMIT / 10, `${used} requests counted`);
  assert.equal(count('/issues'), 50 * (1 + HOUR_MS / INTERVAL_MS));
  assert.equal(count('/check-suites'), HOUR_MS / INTERVAL_MS);
  assert.equal(count('/access_tokens'), 2, 'a new token voids all ETags');
  assert.deepEqual(node.lines(), []);

  const reconciling = startReconcilingNode({ repositories, since: Date.now(), openFeed });
  const polled = count('/issues');
  for (let ms = 0; ms <= HOUR_MS; ms += RECONCILE_INTERVAL_MS) {
    assert.deepEqual(await reconciling.round(), []);
    t.mock.timers.tick(RECONCILE_INTERVAL_MS);
  }
  const reconciled = lab.quota.used(APP.login) + lab.quota.used('') - used;
  t.diagnostic(`${reconciled} requests counted for reconciling`);
  assert.ok(reconciled > 0 && reconciled < HOURLY_LIMIT / 10, `${reconciled} requests counted`);
  assert.equal(count('/issues') - polled, 50 * (HOUR_MS / RECONCILE_INTERVAL_MS));
  assert.deepEqual(reconciling.events(), []);
});
