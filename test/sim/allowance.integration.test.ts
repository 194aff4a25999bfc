import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listStalledReviews } from '../../operator/reviews/review-view.ts';
import { DAY_MS, HOUR_MS } from '../../protocols/time.ts';
import { ALLOWANCE } from '../../protocols/work/allowance.ts';
import { REVIEW_CHECK } from '../../protocols/work/review-state.ts';
import type { Limit } from '../../roles/models/budget.ts';
import { filler, flaw, flawReview } from '../fakes/flaw-finder.ts';
import { choiceOf, FakeProvider, governed, saying } from '../fakes/governed.ts';
import { manualRuntime } from '../fakes/manual-runtime.ts';
import { APP, OUTSIDER, PRIVATE_MEMBER } from './month/accounts.ts';
import { OfficeMesh } from './month/office.ts';
import { BOT } from './month/payloads.ts';
import { wallAt } from './whole/sim-runtime.ts';

const SOON_MS = 20_000;
const READY = { needs_clarification: false, questions: [], refined_description: 'A page.' };
const ISSUE = { title: 'Add a page', body: 'For everybody who has an account.' };
const USED_UP = 'the daily allowance for external contributors is used up';

/** Opens a mesh whose model has no budget but the allowance. */
async function openOffice(outsiders?: Limit) {
  // Each call uses up the default share of one outsider.
  const costs = { promptTokens: 1_000_000, completionTokens: 0, cachedTokens: 0 };
  const provider = new FakeProvider(({ messages }) => {
    const prompt = messages.map(({ text }) => text).join('\n');
    return saying(prompt.includes('You are a product owner') ? READY : { ...flawReview(prompt), labels: [] }, costs);
  });
  const runtime = { ...manualRuntime(), wall: () => wallAt(mesh?.now ?? 0) };
  let mesh: OfficeMesh | undefined;
  const { model } = governed({ small: [choiceOf('p')], providers: { p: provider }, budgets: { outsiders }, runtime });
  const office = await OfficeMesh.open({ model, reviewers: 'one' });
  mesh = office;
  const { github } = office;
  await office.pass(5_000);
  github.tellOfRepository();
  await office.pass(2_000);
  const settle = async <T>(result: T) => {
    await office.pass(SOON_MS);
    return result;
  };
  return {
    mesh: office,
    github,
    model,
    calls: provider.calls,
    costs,
    settle,
    open: (author: string) =>
      settle(github.openPull(author, { branch: `work-${office.now}`, files: { 'a.ts': filler(`a${office.now}`, 2) } })),
    check: (number: number) =>
      github.checks.findLast(({ name, sha }) => name === REVIEW_CHECK && sha === github.stateOf(number).head),
    said: (number: number) =>
      github.comments.flatMap((each) => (each.number === number && each.by === BOT ? each.body : [])).join('\n'),
    deadLetters: () => office.records.filter(({ type }) => type === 'dead'),
    passMidnight: () => office.pass(DAY_MS - (wallAt(office.now) % DAY_MS) + HOUR_MS),
  };
}

test('allowance / beyond an outsider’s share no model is called, until a maintainer requests the review (T9)', async () => {
  const { mesh, github, model, calls, settle, open, check, said } = await openOffice();
  assert.equal(check(await open(OUTSIDER))?.conclusion, 'success');
  const before = calls.length;
  const number = await open(OUTSIDER);
  assert.equal(calls.length, before);
  assert.deepEqual([check(number)?.unfinished, check(number)?.title], ['pending', `Review pending: ${USED_UP}`]);
  assert.match(check(number)?.summary ?? '', /A maintainer can comment `\/mindmesh review`/);
  assert.match(said(number), /used up\. The review will be retried\. A maintainer can comment `\/mindmesh review`/);
  const [stalled] = (await mesh.during(listStalledReviews(mesh.partsOf('desk')))).items;
  assert.equal(stalled?.why, USED_UP);
  assert.match(stalled?.fix ?? '', /`\/mindmesh review`.*model\.budgets\.outsiders/);
  assert.equal(model.problem, undefined, 'the model does not count as failing');

  await settle(github.comment(number, OUTSIDER, '/mindmesh review'));
  await settle(github.push(number, { 'b.ts': filler('b', 2) }, 'github-actions[bot]'));
  assert.equal(calls.length, before, 'neither the author nor a bot in the fork gets around it');
  await settle(github.comment(number, 'ada', '/mindmesh review'));
  assert.equal(check(number)?.conclusion, 'success');
});

test('allowance / a question gets the reason instead of an answer', async () => {
  const { github, calls, settle } = await openOffice({ tokens: 0 });
  const number = await settle(github.openPull(OUTSIDER, { branch: 'tax', files: { 'tax.ts': flaw('tax') } }));
  await settle(github.comment(number, 'ada', '/mindmesh review'));
  const before = calls.length;
  await settle(github.reply(github.threadsOf(number)[0] ?? assert.fail('no thread'), OUTSIDER, 'Why is this wrong?'));
  assert.equal(calls.length, before);
  assert.match(github.lineComments.at(-1)?.body ?? '', /I cannot answer today, because the daily allowance/);
});

test('allowance / members and installed Apps do not need it', async () => {
  const { open, check } = await openOffice({ tokens: 0 });
  for (const author of ['ada', PRIVATE_MEMBER, APP])
    assert.equal(check(await open(author))?.conclusion, 'success', author);
});

test('allowance / an issue waits for the next day, and does not hold up a maintainer (W2)', async () => {
  const { github, calls, costs, settle, open, said, passMidnight, mesh } = await openOffice();
  await open(OUTSIDER);
  const before = calls.length;
  const [waiting, urgent] = [github.openIssue(OUTSIDER, ISSUE), await settle(github.openIssue(OUTSIDER, ISSUE))];
  assert.deepEqual([calls.length, said(waiting), said(urgent)], [before, '', '']);
  await settle(github.comment(urgent, 'ada', 'Please look at this.'));
  const answer = said(urgent);
  assert.match(answer, /A page\./);
  costs.promptTokens = 1_000;
  await passMidnight();
  await mesh.rest();
  assert.match(said(waiting), /A page\./);
  assert.equal(said(urgent), answer, 'the overtaken task repeats nothing');
});

test('allowance / a pending review starts by itself on the next day', async () => {
  const { open, check, passMidnight } = await openOffice();
  await open(OUTSIDER);
  const number = await open(OUTSIDER);
  await passMidnight();
  assert.equal(check(number)?.conclusion, 'success');
});

test('allowance / if it never suffices, the check stays pending and no task becomes a dead letter', async () => {
  const { mesh, github, calls, settle, open, check, deadLetters } = await openOffice({ tokens: 0 });
  const number = await open(OUTSIDER);
  await settle(github.openIssue(OUTSIDER, ISSUE));
  mesh.killIn(2 * DAY_MS, 'desk');
  await mesh.pass(ALLOWANCE.maxWaitMs + DAY_MS + HOUR_MS);
  await mesh.rest();
  assert.deepEqual([calls.length, deadLetters(), check(number)?.unfinished], [0, [], 'pending']);
  await settle(github.comment(number, 'ada', '/mindmesh review'));
  assert.equal(check(number)?.conclusion, 'success');
});
