import assert from 'node:assert/strict';
import { test } from 'node:test';
import { applyAcceptances } from '../../../../../agents/review/overrides/acceptances.ts';
import { correctChecks } from '../../../../../agents/review/publishing/corrected-checks.ts';
import type { Review } from '../../../../../agents/review/remarks/remarks.ts';
import { doneRecord, resultOf } from '../../../../fakes/records.ts';

const { eventId, slot } = doneRecord(1);
const WAITING = ['a.jar', 'b.jar'].map((path) => ({ path, cause: 'fork-binary', code: `code of ${path}` }));
const REVIEW: Review = {
  ...resultOf('read'),
  eventId,
  slot,
  note: { title: 'Security', head: 'b'.repeat(40), least: 'low', onLines: false },
  incomplete: { state: 'partial', cause: 'fork-binary', waiting: WAITING },
  hasCheck: true,
  hasLaterAcceptance: true,
};

async function loadCheckAfter(accepted: typeof WAITING) {
  const reviews = [applyAcceptances(REVIEW, new Map(accepted.map(({ code }) => [code, 'ada'])))];
  const [check] = await correctChecks({ reviews, remarks: [], loadChecks: async () => [], redact: String });
  return check?.body ?? assert.fail('no check');
}

test('corrected checks / a general’s own check passes when all of a fork’s files are accepted (W14)', async () => {
  const partly = await loadCheckAfter(WAITING.slice(0, 1));
  assert.equal(partly.unfinished, 'given-up');
  assert.match(
    partly.summary,
    /must check `b\.jar` \(binary\), and can then comment `\/mindmesh accept code of b\.jar`/,
  );
  const { conclusion, unfinished } = await loadCheckAfter(WAITING);
  assert.deepEqual([conclusion, unfinished], ['success', undefined]);
});
