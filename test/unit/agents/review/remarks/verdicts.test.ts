import assert from 'node:assert/strict';
import { test } from 'node:test';
import { toEarlierRemarks } from '../../../../../agents/review/remarks/earlier-remarks.ts';
import { collectRemarks, listRemarkIds } from '../../../../../agents/review/remarks/remarks.ts';
import { selectVerdicts, withdrawRemark } from '../../../../../agents/review/remarks/verdicts.ts';
import { effectKey } from '../../../../../protocols/effects/effects.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import type { Finding } from '../../../../../protocols/work/result.ts';
import type { Verdict } from '../../../../../protocols/work/verdicts.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { ManualClock } from '../../../../fakes/manual-runtime.ts';
import { eventId } from '../../../../fakes/records.ts';
import { asks, PullWorld, reviewNode, says } from '../../../../fakes/review-node.ts';
import { FAULT, HEADS, reviewOf } from '../../../../fakes/reviews.ts';

const GATHERED = 1_000;
const GENERAL = 'security-general';
const OTHER: Finding = { ...FAULT, severity: 'medium', title: 'Logs the name', detail: 'It is private.', line: 3 };
const REVIEW = reviewOf('security', [FAULT, OTHER]);
const [FAULT_ID = '', OTHER_ID = ''] = listRemarkIds(REVIEW);

function verdictOn(remark: string, outcome: Verdict['outcome'], into?: string): Verdict {
  return { remark, outcome, into, title: '', reason: '' };
}

/** Publishes findings whose general has written a check, then withdraws the first, twice. */
async function withdrawFirst(findings: readonly Finding[]) {
  const [clock, world] = [new ManualClock(), new PullWorld()];
  const kinds = ['comment', 'review', 'resolved-thread', 'dismissal', 'check-run'] as const;
  const node = await reviewNode('a', { clock, world, kinds });
  node.publisher.start();
  await asks(node, 1, ['security']);
  const task = { eventId: eventId(1), slot: buildSlotId(GENERAL) };
  const check = { key: effectKey(task.eventId, task.slot, 'result'), kind: 'check-run', target: {}, ref: { id: '1' } };
  await node.replica.append({ at: 1, type: 'effect', ...task, ...check, removed: 0 });
  await says(node, 1, 'security', { findings }, true);
  await clock.advance(GATHERED);
  const thread = { isResolved: false, isAnswered: true, path: 'src/login.ts', line: 2, head: HEADS[0], text: '' };
  world.threads.push({ id: 'PRRT_1', remark: FAULT_ID, ...thread });
  for (const reason of ['The caller compares.', 'Once more.']) {
    const withdrawal = { subject: 'acme/app#7', general: GENERAL, actor: 'alice', title: FAULT.title, reason };
    await withdrawRemark(
      { ...task, ...withdrawal, remark: FAULT_ID },
      { journal: node.replica, runtime: node.runtime, redact: maskSecrets },
    );
    await clock.advance(GATHERED);
  }
  const checks = world.written['check-run'].items.map(({ body }) => `${Object(body).conclusion} ${Object(body).title}`);
  return { world, checks };
}

test('review / verdicts / a withdrawn remark leaves its thread, the summary, the check and the request for changes', async () => {
  const { world, checks } = await withdrawFirst([FAULT]);
  assert.deepEqual(checks, ['success No findings']);
  assert.deepEqual([world.resolved.items.length, world.dismissed.items.length], [1, 1]);
  assert.match(Object(world.dismissed.items[0]?.body).message, /1 serious finding dismissed by alice/);
  assert.match(world.texts('comment').join(), /^### No open findings · 1 serious finding dismissed by alice\n/);
  assert.doesNotMatch(world.texts('comment').join(), /\*\*high\*\*|The caller compares/);
});

test('review / verdicts / another blocking remark keeps the check failed, and the request for changes', async () => {
  const { world, checks } = await withdrawFirst([FAULT, { ...OTHER, severity: 'high' }]);
  assert.deepEqual(checks, ['failure high: Logs the name']);
  assert.equal(world.dismissed.items.length, 0);
});

test('review / verdicts / later reviews know a withdrawn remark as closed, and a rejected one not at all', () => {
  const withdrawn = { remark: FAULT_ID, outcome: 'dismissed', dismissal: { how: 'withdrawn', by: 'alice' } } as const;
  const remarks = collectRemarks([REVIEW], [], [withdrawn, verdictOn(OTHER_ID, 'rejected')]);
  assert.deepEqual(
    toEarlierRemarks(remarks, [], GENERAL).map(({ id, state }) => [id, state]),
    [[FAULT_ID, 'closed']],
  );
});

test('review / verdicts / a merged remark keeps the worse severity, and merges in a circle lose nothing', () => {
  const verdicts = [verdictOn(FAULT_ID, 'merged', OTHER_ID), verdictOn(OTHER_ID, 'merged', FAULT_ID)];
  assert.deepEqual(
    collectRemarks([REVIEW], [], verdicts).map(({ id, aliases, severity }) => [id, aliases, severity]),
    [[OTHER_ID, [FAULT_ID], 'high']],
  );
});

test('review / verdicts / what rules found too cannot be rejected', () => {
  const reviews = [REVIEW, reviewOf('architecture', [FAULT], { engine: 'offline-rules' })];
  assert.equal(collectRemarks(reviews, [], [verdictOn(FAULT_ID, 'rejected')])[0]?.isRejected, undefined);
});

test('review / verdicts / of two checks of a remark the first counts', () => {
  const late = [verdictOn(FAULT_ID, 'rejected'), verdictOn(OTHER_ID, 'rejected')];
  const judgements = [
    { remarks: [FAULT_ID], verdicts: [] },
    { remarks: [FAULT_ID, OTHER_ID], verdicts: late },
  ];
  assert.deepEqual(selectVerdicts(judgements), late.slice(1));
});

test('review / verdicts / a duplicate contributes its severity, and nothing of its text, location or fix', () => {
  const duplicate = { ...FAULT, where: 'src/route.ts', replacement: 'wrong();' };
  for (const replacement of ['mask(name);', undefined]) {
    const review = reviewOf('security', [duplicate, { ...OTHER, replacement }]);
    const [from = '', into = ''] = listRemarkIds(review);
    const remarks = collectRemarks([review], [], [verdictOn(from, 'merged', into), verdictOn(from, 'wrong-fix')]);
    assert.deepEqual(
      remarks.map((each) => [each.severity, each.title, each.detail, each.path, each.line, each.fix?.replacement]),
      [['high', OTHER.title, OTHER.detail, OTHER.where, OTHER.line, replacement]],
    );
  }
});
