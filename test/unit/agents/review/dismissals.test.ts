import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Dismissed } from '../../../../agents/review/dismissals/dismissed.ts';
import { toEarlierRemarks } from '../../../../agents/review/remarks/earlier-remarks.ts';
import { parseLegacySummary } from '../../../../agents/review/remarks/legacy.ts';
import { collectRemarks, listRemarkIds, type Remark } from '../../../../agents/review/remarks/remarks.ts';
import { findRepeats } from '../../../../agents/review/remarks/repeats.ts';
import { withdrawRemark } from '../../../../agents/review/remarks/verdicts.ts';
import { listAuditLines } from '../../../../operator/audit/audit.ts';
import type { OverrideTarget } from '../../../../protocols/records/override-record.ts';
import type { Finding } from '../../../../protocols/work/result.ts';
import type { ReviewThread } from '../../../../roles/ports/forge/review-threads.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { overrideRecord } from '../../../fakes/agent-records.ts';
import { ManualClock } from '../../../fakes/manual-runtime.ts';
import { eventId, settledRecord } from '../../../fakes/records.ts';
import { asks, PullWorld, reviewNode, type Said, says } from '../../../fakes/review-node.ts';
import { FAULT, HEADS, reviewOf } from '../../../fakes/reviews.ts';

const [FIRST, SECOND] = HEADS;
const SUBJECT = 'acme/app#7';
const GATHERED = 1_000;
const PUSHED = { type: 'com.github.pull_request.synchronize', kind: 'pr_updated' } as const;
const THREAD_CHANGED = { type: 'com.github.pull_request_review_thread.resolved', kind: 'pr_updated' } as const;
const MINOR: Finding = { ...FAULT, severity: 'medium' };
const [ID = ''] = listRemarkIds(reviewOf('security', [FAULT]));

/** Publishes one finding on its line. */
async function publish(finding = FAULT) {
  const [clock, world] = [new ManualClock(), new PullWorld()];
  const kinds = ['comment', 'review', 'resolved-thread', 'remark-note', 'dismissal'] as const;
  const options = { clock, world, kinds };
  let node = await reviewNode('a', options);
  let events = 1;
  await asks(node, events, ['security']);
  await says(node, events, 'security', { findings: [finding] }, true);
  await clock.advance(GATHERED);
  const { remark, path, line, text } = Object(world.written.review.items[0]?.body).comments[0];
  const thread = { id: 'T1', remark, path, line, text, head: FIRST, isResolved: false, isAnswered: false };
  world.threads.push(thread);
  const record = async (fields: Parameters<typeof asks>[3]) => {
    await asks(node, ++events, [], fields);
    await node.replica.append(settledRecord(events));
  };
  const summary = () => world.texts('comment').join();
  return {
    world,
    summary,
    headline: () => summary().split('\n')[0],
    audit: async () => {
      const { items } = await listAuditLines({ limit: 50, since: 0, now: node.runtime.wall() }, node.disk);
      return items.flatMap(({ action, actor }) => (action.startsWith('finding_') ? `${action} ${actor}`.trim() : []));
    },
    setThread: async (state: Partial<ReviewThread>) => {
      world.threads[0] = { ...thread, ...state };
      await record(THREAD_CHANGED);
      await clock.advance(2 * GATHERED);
    },
    override: async (target: OverrideTarget, reason = 'only tests call it') => {
      await record({ type: 'com.github.issue_comment.created', kind: 'pr_commented' });
      const at = node.runtime.wall();
      const fields = { subject: SUBJECT, eventId: eventId(events), target, reason, at, decidedAt: at };
      await node.replica.append(overrideRecord(fields));
      await clock.advance(GATHERED);
    },
    withdraw: async () => {
      const { general, slot } = reviewOf('security', []);
      const task = { subject: SUBJECT, eventId: eventId(events), slot, general };
      const parts = { journal: node.replica, runtime: node.runtime, redact: maskSecrets };
      await withdrawRemark({ ...task, actor: 'ada', remark, title: finding.title, reason: 'It is checked.' }, parts);
      await clock.advance(GATHERED);
    },
    review: async (said: Said) => {
      world.pull.head = { ref: 'work', sha: said.head ?? FIRST };
      await asks(node, ++events, ['security'], PUSHED);
      await says(node, events, 'security', { findings: [], at: node.runtime.wall(), ...said }, true);
      await clock.advance(2 * GATHERED);
    },
    /** Continues on a node that has none of the records so far. */
    expire: async () => {
      await node.publisher.stop();
      node = await reviewNode('a', options);
    },
  };
}

const BY_BOB = { isResolved: true, resolvedBy: 'bob' } as const;
const BY_US = { isResolved: true, isResolvedByUs: true } as const;

test('dismissals / a resolved thread is named and recorded once, and unresolving it reopens the finding', async () => {
  const { world, summary, headline, audit, setThread } = await publish();
  assert.match(summary(), new RegExp(`A maintainer can dismiss a finding with \`/mindmesh override F-${ID} REASON\``));
  await setThread(BY_BOB);
  await setThread(BY_BOB);
  assert.equal(headline(), '### No open findings · 1 serious finding dismissed by bob');
  assert.deepEqual([await audit(), world.dismissed.items.length], [['finding_resolved bob'], 1]);
  await setThread({});
  assert.equal(headline(), '### 1 serious finding');
  await setThread({ ...BY_BOB, resolvedBy: 'eve' });
  assert.deepEqual(await audit(), ['finding_resolved bob', 'finding_reopened', 'finding_resolved eve']);
  assert.deepEqual(world.notes, []);
});

test('dismissals / a thread that another person has resolved since it was last read names that person', async () => {
  const { headline, audit, setThread } = await publish();
  await setThread(BY_BOB);
  await setThread({ ...BY_BOB, resolvedBy: 'eve' });
  assert.equal(headline(), '### No open findings · 1 serious finding dismissed by eve');
  assert.deepEqual(await audit(), ['finding_resolved bob', 'finding_resolved eve']);
});

for (const [who, state] of [
  ['an unknown user', { isResolved: true }],
  ['our own account', BY_US],
] as const) {
  test(`dismissals / a thread that ${who} resolved clears nothing, also after the retention`, async () => {
    const { summary, headline, audit, setThread, expire, review } = await publish();
    await setThread(state);
    assert.deepEqual([headline(), await audit()], ['### 1 serious finding', []]);
    assert.match(summary(), new RegExp(`Still open, because .*F-${ID}`));
    await expire();
    await review({ head: SECOND });
    assert.equal(headline(), '### 1 serious finding');
  });
}

test('dismissals / a fixed finding is not dismissed, whoever resolves its thread, and stays fixed', async () => {
  const { headline, audit, setThread, expire, review } = await publish();
  await review({ head: SECOND, settled: [ID] });
  await setThread(BY_BOB);
  assert.deepEqual([headline(), await audit()], ['### All findings are addressed', []]);
  await setThread(BY_US);
  await expire();
  await review({ head: HEADS[2] });
  assert.equal(headline(), '### No open findings');
});

test('dismissals / an override of a finding is published, lifts the request for changes, and outlives its records', async () => {
  const { world, summary, headline, override, setThread, expire, review } = await publish();
  await override({ remark: ID }, 'ask @bob --> <b>\u0060');
  assert.equal(headline(), '### No open findings · 1 serious finding dismissed by ada');
  assert.doesNotMatch(summary(), /@bob|<b>/);
  assert.deepEqual([world.resolved.items.length, world.dismissed.items.length], [1, 1]);
  assert.deepEqual(world.notes, [{ remark: ID, text: '**Dismissed** by ada.' }]);
  assert.deepEqual(parseLegacySummary(summary(), [], { head: FIRST, redact: maskSecrets }), []);
  const before = summary();
  await setThread(BY_US);
  await expire();
  await review({ head: SECOND, findings: [FAULT], note: { repeats: { 0: ID } } });
  assert.equal(summary().split('<sub>Commit')[0], before.split('<sub>Commit')[0]);
  assert.equal(world.written.review.items.length, 1);
});

test('dismissals / a finding whose review has expired can be overridden', async () => {
  const { summary, headline, override, expire } = await publish();
  await expire();
  await override({ remark: ID });
  assert.equal(headline(), '### No open findings · 1 serious finding dismissed by ada');
  assert.doesNotMatch(summary(), /Commit `/);
});

test('dismissals / a resolution is not recorded again after its record has expired', async () => {
  const { headline, audit, setThread, expire, review } = await publish();
  await setThread(BY_BOB);
  await expire();
  await review({ head: SECOND });
  assert.deepEqual([headline(), await audit()], ['### No open findings · 1 serious finding dismissed by bob', []]);
});

test('dismissals / an edited summary dismisses nothing while the records are complete', async () => {
  const forged = await publish();
  await forged.override({ remark: ID });
  for (const keepsOriginal of [false, true]) {
    const { world, summary, headline, review } = await publish();
    const edited = `${keepsOriginal ? summary() : ''}\n${forged.summary()}`.trim();
    world.published.summary = async () => edited;
    await review({ head: SECOND });
    assert.equal(headline(), '### 1 serious finding');
  }
});

test('dismissals / an overridden head is named, and its findings request no changes', async () => {
  const { world, summary, override, review } = await publish();
  world.pull.head = { ref: 'work', sha: SECOND };
  await override({ base: 'main', head: SECOND }, 'hotfix');
  assert.equal(world.dismissed.items.length, 1);
  await review({ head: SECOND, findings: [{ ...FAULT, title: 'Logs the password', detail: '', line: 3 }] });
  assert.match(summary(), /^### 2 serious findings\n.*> ada overrode the check of this commit: hotfix\n/s);
  assert.deepEqual(
    world.written.review.items.map(({ body }) => Object(body).verdict),
    ['request-changes', 'comment'],
  );
});

test('dismissals / a resolved thread does not cover a worse finding that arrives before mindmesh has read it', async () => {
  const { world, headline, review } = await publish(MINOR);
  Object.assign(world.threads[0] ?? {}, BY_BOB);
  await review({ head: SECOND, findings: [FAULT], note: { repeats: { 0: ID } } });
  assert.equal(headline(), '### 1 serious finding · 1 finding dismissed by bob');
});

for (const how of ['override', 'withdrawal', 'resolved thread'] as const) {
  test(`dismissals / a recorded ${how} does not cover a worse finding of a later review`, async () => {
    const { headline, override, withdraw, setThread, review } = await publish(MINOR);
    if (how === 'override') await override({ remark: ID });
    else await (how === 'withdrawal' ? withdraw() : setThread({ ...BY_BOB, resolvedBy: 'ada' }));
    await review({ head: SECOND, findings: [FAULT], note: { repeats: { 0: ID } } });
    assert.equal(headline(), '### 1 serious finding · 1 finding dismissed by ada');
  });
}

const DISMISSED: Dismissed = {
  remark: ID,
  outcome: 'dismissed',
  dismissal: { how: 'override', by: 'ada' },
  known: { severity: 'medium' },
};
const describe = (remarks: readonly Remark[]) => remarks.map(({ severity, dismissal }) => [severity, dismissal?.by]);
const APART = [
  ['medium', 'ada'],
  ['high', undefined],
];

test('dismissals / neither an id, nor wording, nor a merge extends a dismissal to a worse finding', () => {
  const first = reviewOf('security', [MINOR]);
  for (const repeats of [{ 0: ID }, { 0: 'bbbbbb' }]) {
    const again = reviewOf('code-review', [FAULT], { note: { repeats } });
    assert.deepEqual(describe(collectRemarks([first, again], [], [DISMISSED])), APART);
  }
  const other = reviewOf('code-review', [{ ...FAULT, where: 'src/other.ts' }]);
  const merged = { remark: listRemarkIds(other).join(), outcome: 'merged', into: ID, title: '', reason: '' } as const;
  assert.deepEqual(describe(collectRemarks([first, other], [], [merged, DISMISSED])), APART);
});

test('dismissals / a later review repeats a dismissed finding only at the same or a lower severity', async () => {
  const earlier = toEarlierRemarks(collectRemarks([reviewOf('security', [MINOR])], [], [DISMISSED]), [], 'any');
  const repeats = await findRepeats({ findings: [MINOR, FAULT] }, { head: FIRST, earlier }, async () => undefined);
  assert.deepEqual(repeats, { 0: ID });
});
