import assert from 'node:assert/strict';
import { after, before, describe, test } from 'node:test';
import { createGitHubAddresses } from '../../daemon/adapters/forges/github/addresses.ts';
import { CheckRunEffect } from '../../daemon/adapters/forges/github/effects/check-run.ts';
import { ReviewEffect } from '../../daemon/adapters/forges/github/effects/review.ts';
import { resolveThread } from '../../daemon/adapters/forges/github/effects/review-thread.ts';
import { createOwnLogin, toOwnAccount } from '../../daemon/adapters/forges/github/own-login.ts';
import { GitHubReviewThreads } from '../../daemon/adapters/forges/github/review-threads.ts';
import { CheckStatusEffect } from '../../daemon/adapters/forges/shared/effects/check-status.ts';
import { toExactAdapter } from '../../daemon/adapters/forges/shared/effects/exact.ts';
import type { ReviewBody } from '../../protocols/effects/effect-bodies.ts';
import { sharedKey } from '../../protocols/effects/effects.ts';
import { APP } from '../support/github-lab/accounts.ts';
import { type GitHubLab, startGitHubLab } from '../support/github-lab/lab.ts';

const SIGNAL = new AbortController().signal;
const repository = 'acme/app';
const MARKER = { hops: 1, key: sharedKey('acme/app#1', 'review') };
/** More than one page of threads. */
const LINES = 102;

// https://docs.github.com/graphql/reference/objects#pullrequestreviewthread · https://docs.github.com/graphql/reference/mutations#resolvereviewthread
describe('remarks at GitHub and what comes of them', () => {
  let lab: GitHubLab;
  let count = 0;
  before(async () => {
    lab = await startGitHubLab({ repositories: [{ name: repository, files: { 'README.md': '# App\n' } }] });
  });
  after(() => lab.stop());

  async function reviewed(as: 'mesh-bot' | 'app', body: Partial<ReviewBody> = {}) {
    const head = `work-${++count}`;
    const text = Array.from({ length: LINES }, (_, i) => `line ${i}\n`).join('');
    const sha = await lab.as('alice').push({ branch: head, files: { 'a.txt': text } });
    const target = { repository, number: await lab.as('alice').openPull({ head }) };
    const github = lab.client(as);
    const parts = { github, self: createOwnLogin({ as: as === 'app' ? 'app' : 'token' }, { github }) };
    const reviews = new ReviewEffect({ verdicts: true }, parts);
    const comments = Array.from({ length: LINES }, (_, i) => remarkOn(i + 1));
    const ref = await reviews.write(target, MARKER, { sha, text: 'See.', comments, ...body }, SIGNAL);
    return { sha, target, parts, reviews, ref, threads: new GitHubReviewThreads(parts) };
  }

  for (const as of ['mesh-bot', 'app'] as const) {
    test(`remarks / as ${as} / are found with their ids, over pages, and known as resolved or answered`, async () => {
      const { sha, target, parts, threads } = await reviewed(as);
      const all = await threads.ours(target, SIGNAL);
      assert.equal(all.length, LINES);
      const [first] = all;
      const { id: _, ...told } = first ?? assert.fail();
      const state = { isResolved: false, isAnswered: false };
      assert.deepEqual(told, { remark: '000001', ...state, path: 'a.txt', line: 1, head: sha, text: 'Why 1?' });

      const resolving = toExactAdapter(resolveThread, parts.github);
      for (let again = 0; again < 2; again++) {
        await resolving.create(target, MARKER, { thread: first?.id }, SIGNAL);
      }
      await resolving.create(target, MARKER, { thread: 'PRRT_gone' }, SIGNAL);
      const route = 'POST /repos/{owner}/{repo}/pulls/{pull_number}/comments/{comment_id}/replies';
      for (const [at, body] of ['/mindmesh fix', 'On purpose.', '/mindmesh prove', '/mindmesh ask Why?'].entries()) {
        const comment = lab.reviews.comments.find(({ id }) => all[at]?.id === `PRRT_${id}`);
        await lab.as('bob').request(route, { pull_number: target.number, comment_id: comment?.id, body });
      }
      const now = await threads.ours(target, SIGNAL);
      assert.deepEqual(
        now.slice(0, 4).map(({ isResolved, isAnswered }) => [isResolved, isAnswered]),
        [
          [true, false],
          [false, true],
          [false, false],
          [false, true],
        ],
      );
    });
  }

  // https://docs.github.com/graphql/reference/objects#reactiongroup
  for (const as of ['mesh-bot', 'app'] as const) {
    test(`remarks / as ${as} / only people count for reactions and for who resolved a thread`, async () => {
      const { target, threads } = await reviewed(as, { comments: [1, 2, 3].map(remarkOn) });
      const ids = (await threads.ours(target, SIGNAL)).map(({ id }) => id);
      const route = 'POST /repos/{owner}/{repo}/pulls/comments/{comment_id}/reactions';
      for (const [i, who] of (['bob', 'linter', as] as const).entries()) {
        const github = lab.client(who);
        const comment = Number(ids[i]?.replace('PRRT_', ''));
        for (const content of ['+1', who === 'bob' ? 'heart' : '-1'] as const) {
          await github.request(route, { owner: 'acme', repo: 'app', comment_id: comment, content }, SIGNAL);
        }
        await toExactAdapter(resolveThread, github).create(target, MARKER, { thread: ids[i] }, SIGNAL);
      }
      const now = await threads.ours(target, SIGNAL);
      assert.deepEqual(
        now.map((each) => [each.isResolved, each.resolvedBy, each.hasThumbsUp, each.hasThumbsDown]),
        [
          [true, 'bob', true, undefined],
          [true, undefined, undefined, undefined],
          [true, undefined, undefined, undefined],
        ],
      );
    });
  }

  test('reviews and check runs / say something else in their place, and are told only where they do', async () => {
    const { sha, target, reviews, ref } = await reviewed('app', { comments: [] });
    await reviews.rewrite(target, ref.id, MARKER, { sha, text: 'All is settled.' }, SIGNAL);
    const [review] = lab.reviews.reviews.filter(({ id }) => String(id) === ref.id);
    assert.match(review?.body ?? '', /^All is settled\.\n\n<!-- mindmesh:/);

    const checks = new CheckRunEffect(createGitHubAddresses(lab.url), {
      github: lab.client('app'),
      self: async () => APP.login,
    });
    const place = { repository, sha };
    const bad = { name: 'mindmesh', conclusion: 'failure', title: '1 remark', summary: 'See.' };
    const run = await checks.write(place, MARKER, bad, SIGNAL);
    await checks.rewrite(
      place,
      run.id,
      MARKER,
      { ...bad, conclusion: 'success', title: 'Nothing found', summary: '' },
      SIGNAL,
    );
    const route = 'GET /repos/{owner}/{repo}/commits/{ref}/check-runs';
    const { check_runs: runs } = await lab.as('alice').request(route, { ref: sha, filter: 'all' });
    assert.deepEqual(
      (runs as { conclusion: string; output: { title: string } }[]).map(({ conclusion, output }) => [
        conclusion,
        output.title,
      ]),
      [['success', 'Nothing found']],
    );
  });

  test('statuses / one that says something else is the last of its context, one that says the same is left alone', async () => {
    const { sha, parts } = await reviewed('mesh-bot', { comments: [] });
    const checks = new CheckStatusEffect(createGitHubAddresses('https://github.example'), toOwnAccount(parts));
    const place = { repository, sha };
    const body = { name: 'mindmesh', conclusion: 'failure', title: '1 remark', summary: 'See.' };
    const { id } = await checks.write(place, MARKER, body, SIGNAL);
    for (const title of ['1 remark', 'Nothing found', 'Nothing found']) {
      const conclusion = title === '1 remark' ? 'failure' : 'success';
      await checks.rewrite(place, id, MARKER, { ...body, conclusion, title }, SIGNAL);
    }
    const all = await lab.as('alice').all('GET /repos/{owner}/{repo}/commits/{ref}/statuses', { ref: sha });
    assert.deepEqual(all.map(({ state }) => state).sort(), ['failure', 'success']);
  });
});

function remarkOn(line: number) {
  return { path: 'a.txt', line, text: `Why ${line}?`, remark: String(line).padStart(6, '0') };
}
