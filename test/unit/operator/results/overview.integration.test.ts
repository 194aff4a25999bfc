import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { SUMMARY_SLOT } from '../../../../agents/review/queries/history.ts';
import { loadOverview } from '../../../../operator/results/overview.ts';
import { loadSubjectCost } from '../../../../operator/results/subject-cost.ts';
import { Summaries } from '../../../../operator/results/summaries.ts';
import { loadUsageView } from '../../../../operator/views/usage-view.ts';
import type { OverviewQuery, SubjectFinding } from '../../../../protocols/api/results.ts';
import { USAGE_GROUPS } from '../../../../protocols/api/usage.ts';
import { sumUsage } from '../../../../protocols/display/usage-text.ts';
import { buildEventId, buildSlotId, type EventId } from '../../../../protocols/ids.ts';
import { DAY_MS, HOUR_MS } from '../../../../protocols/time.ts';
import { combineIncompleteStates } from '../../../../protocols/work/incomplete.ts';
import { findFirstDay, formatPeriod } from '../../../../protocols/work/period.ts';
import type { Result } from '../../../../protocols/work/result.ts';
import { PROOF_TYPE } from '../../../../roles/policy/proof.ts';
import { usageRecord } from '../../../fakes/agent-records.ts';
import { peerNamed } from '../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import {
  AT,
  deadRecord,
  distributionRecord,
  doneRecord,
  eventId,
  eventRecord,
  intendedRecord,
  resultOf,
  SLOT,
} from '../../../fakes/records.ts';
import { FAULT } from '../../../fakes/reviews.ts';
import { openTemporaryReplica } from '../../../support/temporary-replica.ts';

const keepMs = 7 * DAY_MS;
const [SECURITY, DESIGN] = ['security-general', 'design-general'];
const READ: Result = { ...resultOf('read'), engine: 'model' };
const PARTIAL: Result = { ...READ, incomplete: { state: 'partial', cause: 'size' } };
const NOT_DONE: Result = { ...resultOf('rules'), incomplete: { state: 'not-done', cause: 'answer' } };
const NOT_NEEDED: Result = { ...resultOf('nothing to read'), passed: 'no relevant files' };
const SKIPPED: Result = { ...resultOf('a draft'), leftOut: 'reviews.drafts' };

interface Work {
  readonly head?: string;
  readonly repository?: string;
  readonly at?: number;
  readonly event?: Parameters<typeof eventRecord>[2];
  /** Default: the event requests a review of its head. */
  readonly isReview?: boolean;
}

/** An event of pull request 7 with a task for each general. Those with a result end a second after the event. */
function work(number: number, results: Readonly<Record<string, Result | undefined>>, options: Work = {}) {
  const { head = 'aaa', repository = 'acme/app', at = AT + number, isReview = true } = options;
  const subject = `${repository}#7`;
  const event = eventRecord(number, { at }, { subject, repository, data: pullRequestEvent({}).data, ...options.event });
  const generals = Object.keys(results);
  const candidates = [{ peer: peerNamed('child'), cluster: 'prod-us', score: 0, rank: 0, reason: 'free' }];
  const slots = generals.map((general) => ({ slot: buildSlotId(general), general, candidates }));
  const review = isReview ? { base: 'main', head, generals } : undefined;
  return [
    event,
    distributionRecord(number, [], { eventId: event.event.id, subject, slots, review }),
    ...Object.entries(results).flatMap(([general, result]) =>
      result
        ? [doneRecord(number, { eventId: event.event.id, slot: buildSlotId(general), at: at + 1_000, result })]
        : [],
    ),
  ];
}

function retry(number: number, results: Parameters<typeof work>[1], at?: number) {
  const data = { ...pullRequestEvent({}).data, facts: { retryOfHead: 'aaa', retry: 1 } };
  return work(number, results, { at, isReview: false, event: { causationid: eventId(1), data } });
}

const pay = (number: number, costNanoUsd: number, fields = {}) => usageRecord(number, { costNanoUsd, ...fields });

async function open(t: TestContext, remarks: ReadonlyMap<EventId, readonly SubjectFinding[]> = new Map()) {
  const logs = await openTemporaryReplica(t);
  const summaries = new Summaries({ ...logs, runtime: {}, redact: String, loadRemarks: async () => remarks });
  const parts = { ...logs, summaries };
  const load = (query: Partial<OverviewQuery> = {}, now = AT + 60_000) =>
    loadOverview({ days: 7, ...query, now, keepMs }, parts);
  return { append: parts.append, load, parts };
}

test('overview / times only complete reviews, and counts none that still runs', async (t) => {
  const { append, load } = await open(t);
  await append(
    ...[READ, PARTIAL, undefined, undefined].flatMap((result, at) =>
      work(1 + at, { [SECURITY]: result }, { head: `h${at}` }),
    ),
    deadRecord(3),
  );
  const { total, days, keptSince } = await load({ days: 30 }, AT + DAY_MS);
  assert.deepEqual([total.reviews, total.reviewMs], [{ done: 1, partial: 1, notDone: 1 }, 1_000]);
  assert.deepEqual([days.at(-2)?.reviews, keptSince], [total.reviews, AT - 6 * DAY_MS]);
});

test('overview / a review with findings lasts until they are first posted, a clean one until its last answer', async (t) => {
  const found: Result = { ...READ, answer: { ...READ.answer, findings: [FAULT] } };
  const posts = [9_001, 50_000].map((ms) => intendedRecord(1, { slot: SUMMARY_SLOT, at: AT + ms }));
  for (const [result, expected] of [
    [found, 9_000],
    [READ, 1_000],
  ] as const) {
    const { append, load } = await open(t);
    await append(...work(1, { [SECURITY]: result }), ...posts);
    assert.equal((await load()).total.reviewMs, expected);
  }
});

test('overview / a head is one review, in its state after the retries that have ended', async (t) => {
  const { append, load } = await open(t);
  const count = async () => (await load()).total.reviews;
  await append(...work(1, { [SECURITY]: NOT_DONE, [DESIGN]: NOT_DONE }), ...retry(2, { [SECURITY]: undefined }));
  assert.deepEqual(await count(), { done: 0, partial: 0, notDone: 1 });
  await append(doneRecord(2, { result: READ }));
  assert.deepEqual(await count(), { done: 0, partial: 1, notDone: 0 });
  await append(...retry(3, { [DESIGN]: READ }, AT + 30_001));
  assert.deepEqual([await count(), (await load()).total.reviewMs], [{ done: 1, partial: 0, notDone: 0 }, 31_000]);
});

test('overview / a retry is no review, also if its review started before the range', async (t) => {
  const { append, load } = await open(t);
  await append(...work(1, { [SECURITY]: NOT_DONE }, { at: AT - 2 * HOUR_MS }), ...retry(2, { [SECURITY]: READ }));
  assert.deepEqual(
    [(await load({ hours: 1 })).total.reviews.done, (await load({ hours: 3 })).total.reviews.done],
    [0, 1],
  );
});

test('overview / the time as a skipped draft is not part of a review', async (t) => {
  const { append, load } = await open(t);
  await append(...work(1, { [SECURITY]: SKIPPED }, { at: AT - HOUR_MS }), ...work(2, { [SECURITY]: READ }));
  const { reviews, reviewMs } = (await load()).total;
  assert.deepEqual([reviews.done, reviewMs], [1, 1_000]);
});

test('overview / a review is not complete while a reviewer has only found the pull request closed', async (t) => {
  const { append, load } = await open(t);
  await append(...work(1, { [SECURITY]: { ...SKIPPED, leftOut: 'closed' }, [DESIGN]: NOT_NEEDED }));
  assert.equal((await load()).total.reviews.done, 0);
  await append(...work(2, { [SECURITY]: READ }));
  assert.equal((await load()).total.reviews.done, 1);
});

test('overview / neither a review nor its event is partial if no model read a line', async (t) => {
  const { append, load } = await open(t);
  await append(...work(1, { [SECURITY]: NOT_DONE, [DESIGN]: NOT_NEEDED }));
  assert.deepEqual((await load()).total.reviews, { done: 0, partial: 0, notDone: 1 });
  assert.deepEqual(
    [NOT_NEEDED, SKIPPED, READ, PARTIAL].map((other) => combineIncompleteStates([NOT_DONE, other])),
    ['not-done', 'not-done', 'partial', 'partial'],
  );
});

test('overview / a review costs its retries, its verification, its proofs and its questions, but no reply', async (t) => {
  const { append, load } = await open(t);
  const other = (number: number, event: Work['event']) =>
    work(number, { [SECURITY]: READ }, { isReview: false, event });
  const proof = buildEventId('replay', 'proof');
  const comment = (body: string): Work['event'] => ({
    kind: 'pr_commented',
    data: { ...pullRequestEvent().data, comment: { id: 1, body, author: 'alice', url: '' } },
  });
  const question = { text: 'Why?', parent: { slot: SLOT, cluster: 'prod-us' } };
  await append(
    ...work(1, { [SECURITY]: NOT_DONE }),
    ...retry(2, { [SECURITY]: READ }),
    ...other(3, { id: proof, type: PROOF_TYPE, data: { facts: { head: 'aaa', remarks: 'aaaaaa' } } }),
    ...other(4, comment('/mindmesh prove')),
    ...other(5, { kind: 'question', subject: eventId(5), causationid: eventId(2), data: { question } }),
    ...other(6, comment('Why is that wrong?')),
    ...[pay(1, 1), pay(2, 2), pay(3, 4, { eventId: proof }), pay(4, 8), pay(5, 16), pay(6, 1_000)],
  );
  assert.deepEqual((await load()).total.reviewCost, { nanoUsd: 31, tokens: 5_500, isUnpriced: false });
  // Findings are verified after the last task has ended.
  await append(pay(2, 32, { slot: SUMMARY_SLOT }));
  const { reviewCost, costNanoUsd } = (await load()).total;
  assert.deepEqual([reviewCost?.nanoUsd, costNanoUsd], [63, 1_063]);
});

test('overview / a failed review is not typical, but fixed findings pay for it', async (t) => {
  const finding = { severity: 'high', title: 'SQL injection', detail: '' } as const;
  const remarks = (['fixed', 'fixed', 'open'] as const).map((state) => ({ ...finding, state, generals: [SECURITY] }));
  const { append, load } = await open(t, new Map([[eventId(1), remarks]]));
  const review = { title: 'Security', head: 'h0', least: 'low', onLines: true } as const;
  const found = { ...READ, review, answer: { ...READ.answer, findings: [finding] } };
  await append(
    ...[found, READ, READ, NOT_DONE, NOT_DONE].flatMap((result, at) =>
      work(1 + at, { [SECURITY]: result }, { head: `h${at}` }),
    ),
    ...[100, 200, 900, 1, 3].map((amount, at) => pay(1 + at, amount)),
  );
  const { reviewCost, fixCost } = (await load()).total;
  assert.deepEqual([reviewCost?.nanoUsd, fixCost?.nanoUsd], [200, 602]);
});

test('overview / amounts are lower bounds once a model without a price was used', async (t) => {
  const { append, load } = await open(t);
  const read = async (query = {}) =>
    load(query).then(({ isUnpriced, total }) => [isUnpriced, total.reviewCost?.isUnpriced]);
  await append(...work(1, { [SECURITY]: READ }), pay(1, 100));
  assert.deepEqual(await read(), [false, false]);
  await append(pay(1, 0, { slot: SUMMARY_SLOT, model: 'local' }));
  for (const query of [{}, { hours: 24 }]) assert.deepEqual(await read(query), [true, true]);
});

test('overview / a task that used a priced and an unpriced model has no exact cost', async (t) => {
  const { append, load } = await open(t);
  await append(...work(1, { [SECURITY]: READ }), pay(1, 100), pay(1, 0, { model: 'local' }));
  const { isUnpriced, total } = await load({ hours: 24 });
  assert.deepEqual([isUnpriced, total.reviewCost], [true, { tokens: 2_200, nanoUsd: 100, isUnpriced: true }]);
});

test('overview / by hour and by repository', async (t) => {
  const { append, load } = await open(t);
  await append(
    ...work(1, { [SECURITY]: READ }, { at: AT - 2 * HOUR_MS }),
    ...work(2, { [SECURITY]: READ }, { repository: 'acme/web' }),
    pay(1, 100),
    pay(2, 20, { repository: 'acme/web' }),
  );
  const { hours = [] } = await load({ hours: 3 });
  assert.deepEqual(
    hours.map(({ reviews, costNanoUsd }) => [reviews.done, costNanoUsd]),
    [
      [1, 100],
      [0, 0],
      [1, 20],
    ],
  );
  assert.equal(hours.at(-1)?.at, AT - (AT % HOUR_MS));
  for (const range of [{ days: 7 }, { hours: 3 }]) {
    const { total } = await load({ ...range, repository: 'Acme/Web' });
    assert.deepEqual([total.reviews.done, total.costNanoUsd, total.reviewCost?.nanoUsd], [1, 20, 20]);
    // An owner's name; the median of two reviews is their mean.
    const owned = (await load({ ...range, repository: 'acme' })).total;
    assert.deepEqual([owned.reviews.done, owned.costNanoUsd, owned.reviewCost?.nanoUsd], [2, 120, 60]);
    assert.equal((await load({ ...range, repository: 'acm' })).total.costNanoUsd, 0);
  }
});

test('overview / around midnight, it has the sum of every grouping of usage, or names another period', async (t) => {
  const { append, load, parts } = await open(t);
  const midnight = AT - (AT % DAY_MS) + DAY_MS;
  for (const [i, repository] of ['acme/app', 'acme/web'].entries()) {
    const [before, after] = [1 + 2 * i, 2 + 2 * i];
    const call = (number: number, amount: number, at: number) => pay(number, amount * 10 ** i, { at, repository });
    // The first review continues after midnight.
    await append(...work(before, { [SECURITY]: READ }, { repository, at: midnight - 2 }));
    await append(...work(after, { [SECURITY]: READ }, { repository, at: midnight, head: 'bbb' }));
    await append(call(before, 1, midnight - 1), call(before, 2, midnight), call(after, 4, midnight + 1));
  }
  for (const now of [midnight + 60_000, midnight + DAY_MS - 1]) {
    for (const [repository, factor] of [
      ['acme/app', 1],
      ['acme/web', 10],
      [undefined, 11],
    ] as const) {
      for (const days of [1, 3, 7, 30, 90]) {
        const overview = await load({ days, repository }, now);
        const expected = [overview.days[0]?.day, factor * (days === 1 ? 6 : 7)];
        assert.equal(overview.total.costNanoUsd, expected[1]);
        for (const by of USAGE_GROUPS) {
          const usage = await loadUsageView({ by, since: findFirstDay(now, days), repository, now }, parts.tables);
          assert.deepEqual([usage.since, sumUsage(usage.lines).costNanoUsd], expected, `${days} days by ${by}`);
        }
      }
      const { hours = [], total } = await load({ hours: 24, repository }, now);
      const isToday = formatPeriod(hours[0]?.at ?? 0) === formatPeriod(findFirstDay(now, 1));
      // By hour, a call counts at the time of its event, which the overview says.
      assert.deepEqual(
        [isToday, total.costNanoUsd],
        now < midnight + HOUR_MS ? [false, factor * 7] : [true, factor * 4],
      );
    }
  }
});

test('subject cost / an issue whose first event is not stored says since when it is counted', async (t) => {
  const { append, parts } = await open(t);
  const about = (kind: 'issue_opened' | 'issue_commented') => ({ isReview: false, event: { kind } });
  await append(...work(1, { [SECURITY]: READ }, about('issue_opened')), pay(1, 1));
  await append(...work(2, { [SECURITY]: READ }, about('issue_commented')), pay(2, 2));
  const read = async (...numbers: number[]) => {
    const stored = await parts.summaries.getAll(numbers.map(eventId));
    const subject = { subject: 'acme/app#7', isPullRequest: false, work: stored, read: [], now: AT };
    const { nanoUsd, since } = await loadSubjectCost(subject, parts.tables);
    return [nanoUsd, since];
  };
  assert.deepEqual(
    [await read(1, 2), await read(2)],
    [
      [3, undefined],
      [2, AT + 2],
    ],
  );
});
