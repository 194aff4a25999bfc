import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countDeadLetters } from '../../operator/work/dead-letters.ts';
import { MAX_REVIEW_RETRIES } from '../../protocols/work/incomplete.ts';
import { tooSlowError } from '../../roles/policy/failure.ts';
import { contextOverflowError } from '../../roles/ports/models/model-provider.ts';
import { filler, flaw } from '../fakes/flaw-finder.ts';
import { AWAY, about, type Habit, linesSeenBy, MINUTE, NONSENSE, office, QA, REFUSED } from './incomplete-reviews.ts';

const HOUR = 60 * MINUTE;

test('incomplete reviews / a refused key: the pull request says so, and is reviewed once the model is back (W10)', async () => {
  const { mesh, github, state, open, check, summary, why, retries } = await office(() => REFUSED);
  const number = await open({ 'src/cart.ts': flaw('index') });
  assert.equal(check(number), 'pending: Not reviewed yet: the model was not available');
  assert.match(
    summary(number),
    /^### Not reviewed\n\n.*The review is incomplete.*\n\n> .*Code review.*because the model was not available\. The review will be/,
  );
  assert.match(await why(number), /Code review: the model was not available; the review will be retried/);
  assert.doesNotMatch(JSON.stringify([github.comments, github.checks]), /credit/);
  state.habit = () => undefined;
  await mesh.pass(2 * MINUTE);
  assert.equal(check(number), 'failure: high: Flaw index');
  assert.match(summary(number), /^### 1 serious finding\n\n\*\*/);
  assert.equal(github.reviews.flatMap(({ said }) => said.comments ?? []).length, 1);
  assert.match(await why(number), /Code review: reviewed this commit/);
  assert.equal(retries(), 3, 'architecture and deployment passed without a model');
  assert.deepEqual(mesh.troubles, []);
});

test('incomplete reviews / after three retries it is given up, and a comment asks again', async () => {
  const { mesh, github, state, open, check, summary, retries } = await office(({ general }) =>
    general === QA ? NONSENSE : undefined,
  );
  const number = await open({ 'src/cart.ts': filler('cart', 2) });
  await mesh.pass(13 * HOUR);
  assert.equal(retries(), MAX_REVIEW_RETRIES);
  assert.equal(check(number), 'given-up: Not reviewed: the model gave no usable answer');
  assert.match(
    summary(number),
    /^### Partly reviewed\n\n.*The review is incomplete.*\n\n> Quality assurance: Not reviewed.*`\/mindmesh review` to retry/,
  );
  state.habit = () => undefined;
  github.comment(number, 'ada', '/mindmesh review');
  await mesh.pass(10_000);
  assert.equal(check(number), 'success: No findings');
  assert.match(summary(number), /^### No open findings/);
});

test('incomplete reviews / a retry repeats the review that a comment asked for, and none of its commands', async () => {
  const { mesh, github, state, open, check } = await office(() => undefined);
  const number = await open({ 'src/cart.ts': filler('cart', 2) });
  state.habit = () => REFUSED;
  github.comment(number, 'ada', '/mindmesh review\n/mindmesh resume');
  await mesh.pass(10_000);
  state.habit = () => undefined;
  await mesh.pass(2 * MINUTE);
  assert.equal(check(number), 'success: No findings');
  const retries = mesh.records.flatMap((each) => (each.type === 'event' && each.event.causationid ? [each.event] : []));
  assert.deepEqual(new Set(retries.map(({ data }) => data.comment)), new Set([undefined]));
});

test('incomplete reviews / a general that no comment can ask again holds up nothing once it is given up', async () => {
  const habit: Habit = ({ general }) => (general === 'deployment-general' ? contextOverflowError(about) : undefined);
  const { open, check } = await office(habit, { kinds: ['check-run'] });
  assert.equal(
    check(await open({ 'src/cart.ts': filler('cart', 2) }), 'mindmesh'),
    'success: Reviewed: no open findings',
  );
});

for (const sign of ['another review succeeds', 'its node starts again'] as const) {
  test(`incomplete reviews / a retry does not wait for its time if ${sign}, and outlives its owner's process`, async () => {
    const { mesh, state, open, check } = await office(() => REFUSED);
    const number = await open({ 'src/cart.ts': filler('cart', 2) });
    await mesh.pass(2 * MINUTE);
    mesh.killIn(0, 'desk');
    await mesh.pass(MINUTE);
    state.habit = () => undefined;
    await mesh.pass(MINUTE);
    assert.match(check(number) ?? '', /^pending/);
    if (sign === 'its node starts again') mesh.killIn(0, 'staff');
    else await open({ 'src/other.ts': filler('other', 2) });
    await mesh.pass(MINUTE);
    assert.equal(check(number), 'success: No findings');
  });
}

test('incomplete reviews / the next commit is reviewed from the last complete review, and replaces the retry', async () => {
  const { mesh, github, state, answered, open, check, retries } = await office(() => undefined);
  const number = await open({ 'src/first.ts': filler('first', 2) });
  state.habit = () => REFUSED;
  github.push(number, { 'src/second.ts': flaw('unread') });
  await mesh.pass(10_000);
  state.habit = () => undefined;
  github.push(number, { 'docs/third.md': 'A note.\n' });
  await mesh.pass(5 * MINUTE);
  assert.equal(check(number), 'failure: high: Flaw unread');
  assert.doesNotMatch(answered.at(-1)?.prompt ?? '', /firstLine/);
  assert.equal(retries(), 0);
});

test('incomplete reviews / a task that waits for the model is in progress, and ends its check when it dies', async () => {
  const { mesh, state, open, check, summary } = await office(({ general }) => (general === QA ? AWAY : undefined));
  const number = await open({ 'src/cart.ts': filler('cart', 2) });
  assert.deepEqual([check(number), summary(number)], ['pending: Not reviewed yet: the model was not available', '']);
  state.habit = () => tooSlowError('m', 'it sent nothing', 'Wait.');
  await mesh.pass(30 * MINUTE);
  assert.equal(check(number), 'given-up: Not reviewed: too many attempts failed');
  assert.match(summary(number), /^### Partly reviewed/);
});

test('incomplete reviews / a review that resumes leaves no dead letter', async () => {
  const slow = tooSlowError('m', 'it sent nothing', 'Wait.');
  const { mesh, state, open, check } = await office(({ general }) => (general === QA ? slow : undefined));
  const count = () => mesh.during(countDeadLetters(mesh.partsOf('gate').tables));
  await mesh.pass(MINUTE);
  const number = await open({ 'src/cart.ts': filler('cart', 2) });
  await mesh.pass(14 * MINUTE);
  assert.equal(await count(), 1);
  state.habit = () => undefined;
  await mesh.pass(40 * MINUTE);
  assert.deepEqual([check(number), await count()], ['success: No findings', 0]);
});

test('incomplete reviews / the shipped generals let a model reason for ten minutes in each batch', async () => {
  const { mesh, answered, open, check } = await office(() => 10 * MINUTE, { promptTokens: 20_000 });
  const number = await open({ 'src/a.ts': filler('a', 2_500), 'src/z.ts': flaw('far') });
  await mesh.pass(2 * HOUR);
  assert.equal(check(number), 'failure: high: Flaw far');
  assert.ok(answered.filter(({ general }) => general === QA).length >= 4);
});

test('incomplete reviews / a server with a smaller context than stated gets smaller batches', async () => {
  const tooLong = contextOverflowError(about);
  const { answered, open, check } = await office(({ prompt }) => (prompt.length > 14_000 ? tooLong : undefined));
  const number = await open({ 'src/a.ts': filler('a', 600) });
  assert.equal(check(number), 'success: No findings');
  assert.equal(linesSeenBy(QA, answered).size, 600);
});

test('incomplete reviews / a batch that fails leaves the findings of the others, and names what was not read', async () => {
  const { open, check, summary } = await office(
    ({ prompt }) => (prompt.includes('restLine0 ') ? NONSENSE : undefined),
    {
      promptTokens: 12_000,
    },
  );
  const number = await open({
    'src/auth.ts': flaw('first') + filler('auth', 220),
    'docs/rest.md': filler('rest', 220),
  });
  assert.equal(check(number), 'failure: high: Flaw first');
  assert.match(
    summary(number),
    /^### 1 serious finding · partly reviewed\n.*Not fully read: 1 of 2 files: `docs\/rest.md`/s,
  );
});

test('incomplete reviews / the diff stays in the first prompt while the model calls tools', async () => {
  const { answered, open } = await office(({ request }) => (request.messages.length < 8 ? 'call' : undefined));
  await open({ 'src/a.ts': filler('a', 40) });
  const { request } = answered.find(({ general }) => general === QA) ?? assert.fail();
  assert.equal(request.messages.length, 9);
  assert.match(
    request.messages[1]?.text ?? '',
    /<<<DIFF \w+\n=== src\/a\.ts\n.*40 \+export const aLine39 = 39;\nDIFF/s,
  );
});
