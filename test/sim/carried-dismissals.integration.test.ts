import assert from 'node:assert/strict';
import { test } from 'node:test';
import { loadPullRecords } from '../../agents/review/pull-records.ts';
import { HOUR_MS } from '../../protocols/time.ts';
import { filler, flaw, flawReview } from '../fakes/flaw-finder.ts';
import type { OfficeOptions } from './month/office.ts';
import { BOT } from './month/payloads.ts';
import { openReviewDesk } from './reconciliation/desk.ts';

const STEP_MS = 20_000;
const PATH = 'src/cart.ts';
const CODE = filler('cart', 2) + flaw('total');

/** Opens a pull request with one serious finding. */
async function openFeature(options: OfficeOptions = {}) {
  const model = { severity: 'high' };
  const desk = await openReviewDesk({ reviewers: 'one', ...options }, (prompt) => {
    const review = flawReview(prompt);
    return { ...review, findings: review.findings.map((each) => ({ ...each, ...model })), labels: [] };
  });
  const { mesh, github } = desk;
  let opened = 0;
  const open = async (files: Record<string, string>) => {
    const number = github.openPull('ada', { branch: `change-${++opened}`, files });
    await mesh.pass(STEP_MS);
    return number;
  };
  const feature = await open({ [PATH]: CODE });
  const [thread] = github.threadsOf(feature);
  assert.ok(thread);
  const dismiss = async (how: 'override' | 'resolved thread') => {
    if (how === 'override') github.comment(feature, 'bob', `/mindmesh override F-${thread.remark} it is checked`);
    else github.setResolved(thread, 'bob', true);
    await mesh.pass(STEP_MS);
  };
  return { ...desk, model, open, feature, thread, dismiss };
}

for (const how of ['override', 'resolved thread'] as const) {
  test(`carried dismissals / a release passes without a post, and names who decided by ${how}`, async () => {
    const { github, open, dismiss, check, checkAt } = await openFeature();
    await dismiss(how);
    const release = await open({ [PATH]: filler('above', 3) + CODE });
    assert.equal(check(release), 'success');
    assert.match(checkAt(github.stateOf(release).head)?.title ?? '', /dismissed by bob/);
    const posts = github.comments.filter(({ number, by }) => number === release && by === BOT);
    assert.deepEqual([posts, github.threadsOf(release)], [[], []]);
  });

  test(`carried dismissals / a child that was reviewed before the ${how} gets it with its next review`, async () => {
    const { mesh, github, open, dismiss, check } = await openFeature();
    const child = await open({ [PATH]: CODE });
    await dismiss(how);
    assert.equal(check(child), 'failure');
    github.push(child, { 'src/basket.ts': filler('basket', 2) });
    await mesh.pass(STEP_MS);
    assert.equal(check(child), 'success');
    assert.match(
      github.comments.find(({ number }) => number === child)?.body ?? '',
      /dismissed by bob in pull request 1 with/,
    );
  });
}

test('carried dismissals / none covers a changed line, another file, a worse finding or a reopened thread', async () => {
  const { mesh, github, model, open, thread, dismiss, check } = await openFeature();
  await dismiss('resolved thread');
  assert.equal(check(await open({ [PATH]: CODE.replace('items[1]', 'items[2]') })), 'failure');
  assert.equal(check(await open({ 'src/basket.ts': CODE })), 'failure');
  model.severity = 'critical';
  assert.equal(check(await open({ [PATH]: CODE })), 'failure');
  model.severity = 'high';
  assert.equal(check(await open({ [PATH]: CODE })), 'success');
  github.setResolved(thread, 'bob', false);
  await mesh.pass(STEP_MS);
  assert.equal(check(await open({ [PATH]: CODE })), 'failure');
});

test('carried dismissals / one outlives the records of its pull request', async () => {
  const { mesh, github, open, feature, subjectOf, dismiss, check } = await openFeature({ keepMs: HOUR_MS });
  await dismiss('override');
  github.close(feature, 'ada', true);
  // Only a log that grows expires its old records.
  for (let round = 0; round < 4; round++) {
    await open({ 'src/other.ts': filler(`round${round}`, 2) });
    await mesh.pass(HOUR_MS / 2);
  }
  assert.deepEqual((await mesh.during(loadPullRecords(subjectOf(feature), mesh.partsOf('staff')))).reviews, []);
  assert.equal(check(await open({ [PATH]: CODE })), 'success');
});
