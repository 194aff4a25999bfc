import assert from 'node:assert/strict';
import { test } from 'node:test';
import { planReview, type ReviewPlanInput } from '../../../../../agents/review/publishing/plan.ts';
import { SEVERITIES } from '../../../../../protocols/events/event-constants.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { knownRemark } from '../../../../fakes/reviews.ts';

const RESOLVED = { how: 'resolved', by: 'alice' } as const;
const ALL = { comment: true, review: true, check: true, verdicts: false };
const FACTS: ReviewPlanInput = {
  remarks: [knownRemark()],
  settings: { severity: 'low', show: 'both' },
  allowed: ALL,
  isReviewed: false,
  hasPublished: false,
};
const NONE = { comment: false, review: false, check: false, verdicts: false };

const CASES: readonly { id: string; given: Partial<ReviewPlanInput>; lines?: number; summary?: string }[] = [
  { id: 'a remark stands on its line, and the summary names it', given: {}, lines: 1, summary: 'comment' },
  { id: 'nothing was ever found', given: { remarks: [] } },
  { id: 'only comments', given: { allowed: { ...NONE, comment: true } }, summary: 'comment' },
  { id: 'only reviews', given: { allowed: { ...NONE, review: true } }, lines: 1, summary: 'review' },
  { id: 'only checks', given: { allowed: { ...NONE, check: true } }, summary: 'check' },
  {
    id: 'only checks, and nothing was found',
    given: { remarks: [], allowed: { ...NONE, check: true } },
    summary: 'check',
  },
  { id: 'people want lines', given: { settings: { severity: 'low', show: 'lines' } }, lines: 1 },
  { id: 'people want a summary', given: { settings: { severity: 'low', show: 'summary' } }, summary: 'comment' },
  { id: 'less serious than people want', given: { settings: { severity: 'critical', show: 'both' } } },
  {
    id: 'a line that the diff does not show',
    given: { remarks: [knownRemark({ lineNow: undefined })] },
    summary: 'comment',
  },
  { id: 'by a stranger', given: { remarks: [knownRemark({ isOnLine: false })] }, summary: 'comment' },
  { id: 'told before', given: { remarks: [knownRemark({ posted: 'on its line' })] }, summary: 'comment' },
  { id: 'the commit has its review', given: { isReviewed: true }, summary: 'comment' },
  { id: 'closed by people before anything was said', given: { remarks: [knownRemark({ dismissal: RESOLVED })] } },
  { id: 'settled before anything was said', given: { remarks: [knownRemark({ isSettled: true })] } },
  { id: 'settled', given: { hasPublished: true, remarks: [knownRemark({ isSettled: true })] }, summary: 'comment' },
];
for (const { id, given, lines = 0, summary } of CASES) {
  test(`review / plan / ${id}`, () => {
    const plan = planReview({ ...FACTS, ...given });
    assert.deepEqual([plan.lines.length, plan.summary], [lines, summary]);
  });
}

test('review / plan / a serious remark without a line requests changes if reviews may do that', () => {
  const remarks = [knownRemark({ isBlocking: true, lineNow: undefined })];
  assert.equal(planReview({ ...FACTS, remarks }).blocking.length, 0);
  assert.equal(planReview({ ...FACTS, remarks, allowed: { ...ALL, verdicts: true } }).blocking.length, 1);
});

test('review / plan / open remarks are published in any allowed way, closed and settled ones never', () => {
  const random = seeded(3);
  const pick = <T>(list: readonly T[]) => list[Math.floor(random() * list.length)] as T;
  const maybe = () => random() < 0.5;
  for (let round = 0; round < 500; round++) {
    const remarks = Array.from({ length: 5 }, (_, i) =>
      knownRemark({
        id: `00000${i}`,
        severity: pick(SEVERITIES),
        isSettled: maybe(),
        dismissal: maybe() ? RESOLVED : undefined,
        isOnLine: maybe(),
        lineNow: maybe() ? i : undefined,
      }),
    );
    const may = { comment: maybe(), review: maybe(), check: true, verdicts: maybe() };
    const wish = { severity: pick(SEVERITIES), show: pick(['summary', 'both'] as const) };
    const plan = planReview({ remarks, settings: wish, allowed: may, isReviewed: maybe(), hasPublished: maybe() });
    const least = wish.severity === 'low' ? 'info' : wish.severity;
    const wanted = remarks.filter(
      (each) => !each.isSettled && !each.dismissal && SEVERITIES.indexOf(each.severity) >= SEVERITIES.indexOf(least),
    );
    assert.deepEqual(plan.open.map(({ id }) => id).sort(), wanted.map(({ id }) => id).sort());
    if (wanted.length > 0) assert.ok(plan.summary, 'there is a place for it');
    for (const each of [...plan.lines, ...plan.blocking]) assert.ok(wanted.includes(each));
  }
});
