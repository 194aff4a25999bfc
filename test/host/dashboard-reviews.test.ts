import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StoryMesh } from '../e2e/story-mesh.ts';
import { openBrowser } from '../support/browser.ts';
import { waitFor } from '../support/wait-for.ts';
import { DashboardPage } from './dashboard-page.ts';
import { clickTwice } from './double-click.ts';
import { needTool } from './need.ts';

const WAIT_MS = 60_000;

test('host / dashboard / an unfinished review is shown with its next attempt, and Retry now completes it', async (t) => {
  needTool('git');
  needTool('chromium');
  const story = await StoryMesh.start({ as: 'app' });
  t.after(() => story.stop());
  const browser = await openBrowser();
  t.after(() => browser.close());
  const client = story.mesh.client('orchestrator');
  let isConfused = true;
  story.model.prependFixture({
    match: { predicate: ({ messages }) => isConfused && JSON.stringify(messages).includes('You are security-general') },
    response: { content: 'No idea.' },
  });
  const alice = story.lab.as('alice');
  await alice.push({ branch: 'refunds', files: { 'src/refund.js': 'export const days = 7;\n' } });
  const subject = `acme/shop#${await alice.openPull({ head: 'refunds', title: 'Refund within a week' })}`;
  const awaitAttempts = (attempts: number) =>
    waitFor(
      `attempt ${attempts} to fail`,
      async () => {
        const { generals = [] } = (await client.stalledReviews({}))[0] ?? {};
        return generals.some((each) => each.reason === 'retry' && each.attempts >= attempts);
      },
      WAIT_MS,
    );
  await awaitAttempts(1);
  // After the second attempt, the next is half an hour away.
  await client.retryReview({ subject });
  await awaitAttempts(2);
  const reviewConcerns = async () => (await client.status()).concerns.filter(({ about }) => about === 'reviews');
  assert.equal((await reviewConcerns()).length, 1);

  const view = await DashboardPage.open(browser, (await client.signInLink()).url);
  const card = view.card(/security-general: .*no usable answer.*Next attempt in (29|30) min/);
  await view.card('Needs attention').getByText('1 unfinished review').waitFor();
  await card.waitFor();
  await view.checkLooks('overview-pending');
  await view.show('Waiting for you');
  await card.getByRole('link', { name: subject }).click();
  await card.getByText(/^Review of/).waitFor();
  await view.checkLooks('pull-request-pending');

  isConfused = false;
  assert.deepEqual(await clickTwice(card.getByRole('button', { name: 'Retry now' }), 400), ['/v1/reviews/retry']);
  await view.page.getByText(/ is reviewed$/).waitFor();
  assert.deepEqual([await reviewConcerns(), await client.tasks({ state: 'pending' })], [[], []]);
  view.checkProblems();
});
