import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Queries } from '../../operator/queries.ts';
import { createResultsApi } from '../../operator/results/results.ts';
import { MeshError } from '../../protocols/errors.ts';
import { DAY_MS, MINUTE_MS } from '../../protocols/time.ts';
import { withOfflineNodes } from '../../roles/replica/queries/nodes/offline-nodes.ts';
import { filler, flaw } from '../fakes/flaw-finder.ts';
import { openSummaries } from '../support/summaries.ts';
import { openReviewDesk } from './reconciliation/desk.ts';

const KEEP_MS = 7 * DAY_MS;
const FILES = { 'src/cart.js': filler('cart', 2) + flaw('index') };
const FAILED = { request: 'GET /repos/acme/shop', problem: 'it failed' };
const NOT_FOUND = new MeshError('github-not-found', FAILED);
const UNAVAILABLE = new MeshError('github-unavailable', FAILED);

/** A repository with an open pull request, which then sends no more webhooks. */
async function openQuietRepository() {
  const { mesh, github, subjectOf } = await openReviewDesk({
    keepMs: KEEP_MS,
    reviewers: 'one',
    equip: (_name, office) => ({ ...office, skipsTime: true }),
  });
  const subject = subjectOf(github.openPull('ada', { branch: 'cart', files: FILES }));
  await mesh.pass(MINUTE_MS);
  /** Returns the status of the pull request after that time and the next lookup. */
  const statusAfter = async (days: number) => {
    await mesh.skip(days * DAY_MS);
    await mesh.pass(70 * MINUTE_MS);
    const { card, replica, roster, runtime } = mesh.nodeOf('desk');
    const logs = withOfflineNodes({ ...openSummaries(replica), roster, runtime });
    const queries = new Queries({ self: card.peer }, { ...logs, openEvents: () => 0 });
    const api = createResultsApi({ keepMs: KEEP_MS }, { ...logs, queries, forge: undefined });
    return (await mesh.during(api.subjects({ limit: 100 }))).items.find((each) => each.subject === subject)?.status;
  };
  return { github, statusAfter };
}

test('missing repository / its pull requests end after the retention, and return with it', async () => {
  const { github, statusAfter } = await openQuietRepository();
  github.rename('store', 'ada');
  assert.equal(await statusAfter(8), 'open', 'renamed');
  github.readFailure = NOT_FOUND;
  assert.deepEqual([await statusAfter(0), await statusAfter(6), await statusAfter(1)], ['open', 'open', 'closed']);
  assert.notEqual(await statusAfter(20), 'open');
  github.readFailure = undefined;
  assert.equal(await statusAfter(0), 'open');
});

test('missing repository / an outage ends nothing, and two short gaps do not add up', async () => {
  const { github, statusAfter } = await openQuietRepository();
  for (const [failure, days] of [
    [NOT_FOUND, 1],
    [UNAVAILABLE, 8],
    [undefined, 0],
    [NOT_FOUND, 0],
  ] as const) {
    github.readFailure = failure;
    assert.equal(await statusAfter(days), 'open');
  }
});

test('missing repository / a new repository with its name does not keep its pull requests open', async () => {
  const { github, statusAfter } = await openQuietRepository();
  github.repositoryId += 1;
  assert.deepEqual([await statusAfter(1), await statusAfter(7)], ['open', 'closed']);
});
