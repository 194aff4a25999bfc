import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toMentionedLogin } from '../../roles/policy/mentions.ts';
import { filler, flaw, flawReview } from '../fakes/flaw-finder.ts';
import { OUTSIDER } from './month/accounts.ts';
import type { OfficeOptions } from './month/office.ts';
import { BOT } from './month/payloads.ts';
import { openReviewDesk } from './reconciliation/desk.ts';

const STEP_MS = 20_000;
const MENTION = `@${toMentionedLogin(BOT)}`;

const knowAccount: OfficeOptions['equip'] = (_name, office) => ({
  ...office,
  approvers: { ...office.approvers, isAskable: (login) => login === toMentionedLogin(BOT) },
});

/** Opens a pull request with a serious finding. */
async function openPull() {
  const model = { calls: 0 };
  const { mesh, github, check } = await openReviewDesk({ reviewers: 'one', equip: knowAccount }, (prompt) => {
    model.calls += 1;
    if (prompt.includes('<<<COMMENT'))
      return { reply: 'An answer.', isObjection: false, isRemarkWrong: false, lesson: null };
    return { ...flawReview(prompt), labels: [] };
  });
  const number = github.openPull('ada', {
    branch: 'cart',
    files: { 'src/cart.ts': filler('cart', 2) + flaw('total') },
  });
  await mesh.pass(STEP_MS);
  const listReplies = async (act: () => void) => {
    const before = github.comments.length;
    act();
    await mesh.pass(STEP_MS);
    return github.comments.slice(before).flatMap(({ by, body }) => (by === BOT ? body.split('\n', 1) : []));
  };
  return {
    model,
    check: () => check(number),
    comment: (body: string, by = 'bob') => listReplies(() => github.comment(number, by, body)),
    review: (body: string, by = 'bob') => {
      const review = { id: mesh.records.length, state: 'approved', body, user: { login: by } };
      return listReplies(() => github.tellOf('pull_request_review submitted', number, by, { review }));
    },
  };
}

function assertHint(replies: readonly string[], name: string, body: string): void {
  assert.deepEqual(
    replies.map((each) => each.split('. ')[0]),
    [`\`/mindmesh ${name}\` was not run`],
    body,
  );
}

test('loose commands / each gets one hint, calls no model and overrides nothing', async () => {
  const { model, check, comment, review } = await openPull();
  const { calls } = model;
  for (const [body, name] of [
    ['`/mindmesh why`', 'why'],
    ['LGTM /mindmesh why', 'why'],
    ['/Mindmesh Review', 'review'],
    ['- /mindmesh review', 'review'],
    ['**/mindmesh review**', 'review'],
    ['```text\n/mindmesh override it is urgent\n```', 'override'],
    ['Fine by me. /mindmesh override it is urgent', 'override'],
  ] as const)
    assertHint(await comment(body), name, body);
  assertHint(await review('LGTM /mindmesh override it is urgent'), 'override', 'in a review');
  assert.match((await comment('`/mindmesh approve`')).join(), /^The command was not run\..*`\/mindmesh help`/);
  assert.deepEqual([check(), model.calls], ['failure', calls]);
});

test('loose commands / talk about a command gets no hint, and neither does somebody who may use none', async () => {
  const { comment, review } = await openPull();
  for (const body of [
    'You can comment `/mindmesh review` after the push.',
    'Did you try /mindmesh review?',
    '> /mindmesh review\n\nThat was quick.',
    'See https://example.com/mindmesh review notes, or /opt/mindmesh help files.',
    '@ada review',
  ])
    assert.deepEqual(await comment(body), [], body);
  assert.deepEqual([await comment('LGTM /mindmesh why', OUTSIDER), await review('/mindmesh why', OUTSIDER)], [[], []]);
  assert.deepEqual(await comment(`${MENTION} why does the review say this?`), ['An answer.']);
});

test('loose commands / a command in the text of a review runs once, for those who may use it', async () => {
  const { check, comment, review } = await openPull();
  assert.deepEqual(await review('/mindmesh why'), await comment('/mindmesh why'));
  assert.deepEqual(await review('/mindmesh ask Is it safe?'), ['An answer.']);
  assert.deepEqual(await review('/mindmesh ask Is it fast?'), ['An answer.']);
  assert.deepEqual([await review('/mindmesh override it is urgent', OUTSIDER), check()], [[], 'failure']);
  assert.equal((await review('Fine by me.\n/mindmesh override it is urgent')).length, 1);
  assert.equal(check(), 'success');
});

test('loose commands / a mention that asks for a review is the command', async () => {
  const { model, comment, review } = await openPull();
  const replies = await comment('/mindmesh review');
  for (const body of [`${MENTION} review`, `${MENTION} could you review this again, please?`])
    assert.deepEqual([await comment(body), await review(body)], [replies, replies], body);
  const { calls } = model;
  assert.deepEqual([await comment(`${MENTION} full review`, OUTSIDER), model.calls], [[], calls]);
  await comment(`${MENTION} full review`);
  assert.ok(model.calls > calls);
});
