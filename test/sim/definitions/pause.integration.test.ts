import assert from 'node:assert/strict';
import { test } from 'node:test';
import { RECONCILE_INTERVAL_MS } from '../../../agents/review/reconcile/reconciler.ts';
import { HOUR_MS, MINUTE_MS } from '../../../protocols/time.ts';
import { peerNamed } from '../../fakes/cards.ts';
import { filler, flaw, flawReview } from '../../fakes/flaw-finder.ts';
import { BOT, REPOSITORY } from '../month/payloads.ts';
import { MODEL_FAILURES, openReviewDesk } from '../reconciliation/desk.ts';

const SOON_MS = 20_000;
const ROUND_MS = RECONCILE_INTERVAL_MS + 2 * MINUTE_MS;
const PAUSED = 'Skipped: mindmesh is paused (definitions version 1, applied by alice)';

async function openOffice() {
  const prompts: string[] = [];
  const optIn = { from: [peerNamed('desk')], routing: { reviewers: 'one', digest: 'local' } } as const;
  const desk = await openReviewDesk({ optIn }, (prompt) => {
    prompts.push(prompt);
    return { ...flawReview(prompt), labels: [] };
  });
  const { mesh, github } = desk;
  return {
    ...desk,
    /** Counts the model's answers, and everything on GitHub except checks. */
    countWork: () => [
      prompts.length,
      github.comments.filter(({ by }) => by === BOT).length,
      github.reviews.length,
      github.reactions.length,
      github.edits,
    ],
    pause: async (...patterns: string[]) => {
      const sets = mesh.nodeOf('desk').sets ?? assert.fail('not opted in');
      const files = [{ name: 'routes.yaml', text: `paused: ${JSON.stringify(patterns)}\n` }];
      await mesh.during(sets.write({ files, by: 'alice', replaces: sets.newest()?.id }));
      await mesh.pass(SOON_MS);
    },
    open: async (name: string, text = filler(name, 2)) => {
      const number = github.openPull('ada', { branch: name, files: { [`src/${name}.ts`]: text } });
      await mesh.pass(SOON_MS);
      return number;
    },
    title: (number: number) => desk.checkAt(github.stateOf(number).head)?.title,
  };
}

test('pause / releases every pull request, spends and posts nothing, and its end reviews what is open', async () => {
  const { mesh, github, habit, check, countWork, open, pause, title } = await openOffice();
  const failed = await open('failed', flaw('failed'));
  const pushed = await open('pushed');
  habit.failure = MODEL_FAILURES.unavailable;
  const pending = await open('pending', flaw('pending'));
  assert.deepEqual([failed, pushed, pending].map(check), ['failure', 'success', 'pending']);

  await pause(REPOSITORY);
  assert.deepEqual([failed, pending].map(title), [PAUSED, PAUSED]);
  const before = countWork();
  habit.failure = undefined;
  const opened = await open('opened');
  github.push(pushed, { 'src/late.ts': flaw('late') });
  github.comment(opened, 'ada', '/mindmesh review');
  github.openIssue('ada', { title: 'The cart is slow', body: 'It takes a minute.' });
  await mesh.pass(HOUR_MS);
  const all = [failed, pushed, pending, opened];
  assert.deepEqual([new Set(all.map(check)), new Set(all.map(title))], [new Set(['success']), new Set([PAUSED])]);
  assert.deepEqual(countWork(), before);

  await pause();
  assert.deepEqual(all.map(check).slice(0, 1), ['failure']);
  assert.ok(!all.map(check).slice(0, 3).includes('success'), 'an unread head no longer passes');
  await mesh.pass(ROUND_MS);
  assert.deepEqual(all.map(check), ['failure', 'failure', 'failure', 'success']);
  assert.match(title(opened) ?? '', /^Reviewed/);
});

test('pause / the retry of an incomplete review waits for its end', async () => {
  const { mesh, habit, check, countWork, open, pause, title } = await openOffice();
  habit.failure = MODEL_FAILURES.nonsense;
  const number = await open('cart', flaw('cart'));
  assert.equal(check(number), 'pending');
  await pause('*');
  habit.failure = undefined;
  const before = countWork();
  await mesh.pass(HOUR_MS);
  assert.deepEqual([title(number), countWork()], [PAUSED, before]);
  await pause();
  await mesh.pass(ROUND_MS);
  assert.equal(title(number), '1 serious finding open');
});

test('pause / leaves other repositories alone', async () => {
  const { open, pause, title } = await openOffice();
  await pause('acme/api', 'globex/*');
  assert.equal(title(await open('cart', flaw('cart'))), '1 serious finding open');
});
