import assert from 'node:assert/strict';
import { test } from 'node:test';
import { countObjection } from '../../../../agents/review/outcomes/count-outcomes.ts';
import { loadRemarkStates } from '../../../../agents/review/outcomes/remark-states.ts';
import { recordProof } from '../../../../agents/review/remarks/proofs.ts';
import { listRemarkIds } from '../../../../agents/review/remarks/remarks.ts';
import { recordJudgement, withdrawRemark } from '../../../../agents/review/remarks/verdicts.ts';
import { loadOutcomesView } from '../../../../operator/views/outcomes-view.ts';
import type { OutcomeGroup } from '../../../../protocols/api/outcomes.ts';
import { describeProof } from '../../../../protocols/display/results-text.ts';
import { buildSlotId } from '../../../../protocols/ids.ts';
import type { ReviewThread } from '../../../../roles/ports/forge/review-threads.ts';
import { COUNTERS } from '../../../../roles/replica/tables/events.ts';
import { maskSecrets } from '../../../../roles/text/secrets/redact.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import { ManualClock } from '../../../fakes/manual-runtime.ts';
import { MemoryDisk } from '../../../fakes/memory-disk.ts';
import { eventId, eventRecord } from '../../../fakes/records.ts';
import { asks, PullWorld, type ReviewNode, reviewNode, type Said, says } from '../../../fakes/review-node.ts';
import { FAULT, HEADS, reviewOf } from '../../../fakes/reviews.ts';

const [FIRST, SECOND] = HEADS;
const WITHOUT_LINE = { ...FAULT, severity: 'low', title: 'Unused import', line: undefined, where: 'tool.py' } as const;
const GATHERED = 1_000;
const [SUBJECT, GENERAL] = ['acme/app#7', 'security-general'];
const JUDGE = { subject: SUBJECT, eventId: eventId(1), slot: buildSlotId(GENERAL), general: GENERAL, actor: 'alice' };

/** Returns a pull request that one general has reviewed. */
async function reviewed(said: Said = {}, kinds?: Parameters<typeof reviewNode>[1]['kinds']) {
  const [clock, world, disk] = [new ManualClock(), new PullWorld(), new MemoryDisk()];
  const node = await reviewNode('a', { clock, world, disk, ...(kinds && { kinds }) });
  node.publisher.start();
  await asks(node, 1, ['security']);
  await says(node, 1, 'security', { model: 'opus', ...said }, true);
  await clock.advance(GATHERED);
  const remark = String(Object(world.written.review.items[0]?.body).comments?.[0].remark);
  let reads = 0;
  world.published.ours = async () => {
    reads++;
    return world.threads;
  };
  const setThread = (state: Partial<ReviewThread>) => {
    const place = { path: 'src/login.ts', line: 2, head: FIRST, text: '' };
    world.threads[0] = { id: 'PRRT_1', remark, isResolved: false, isAnswered: false, ...place, ...state };
  };
  /** Returns the counts that are not zero. */
  const count = async (by: OutcomeGroup = 'general') => {
    const { lines } = await loadOutcomesView({ by, now: node.runtime.wall() }, disk);
    return lines.map((line) => Object.fromEntries(Object.entries(line).filter(([, value]) => value !== 0)));
  };
  return { clock, world, disk, node, remark, setThread, count, countReads: () => reads };
}

async function close({ replica, runtime }: ReviewNode, number: number): Promise<void> {
  const event = pullRequestEvent({}, { id: eventId(number), kind: 'pr_merged' });
  await replica.append({ ...eventRecord(number, { at: runtime.wall() }), event });
}

test('outcomes / remarks on lines and in the summary count by general, model, language and repository', async () => {
  const { count } = await reviewed({ findings: [FAULT, WITHOUT_LINE] });
  assert.deepEqual(await count(), [{ name: 'security-general', posted: 2 }]);
  assert.deepEqual(await count('model'), [{ name: 'opus', posted: 2 }]);
  assert.deepEqual(await count('repository'), [{ name: 'acme/app', posted: 2 }]);
  assert.deepEqual(await count('language'), [
    { name: 'Python', posted: 1 },
    { name: 'TypeScript', posted: 1 },
  ]);
});

test('outcomes / a remark of the rules is not one of a model', async () => {
  const { count } = await reviewed({ engine: 'offline-rules' });
  assert.deepEqual(await count('model'), [{ name: 'offline-rules', posted: 1 }]);
});

test('outcomes / a remark that could be written nowhere is not posted', async () => {
  const { count } = await reviewed({}, ['resolved-thread']);
  assert.deepEqual(await count(), []);
});

test('outcomes / a fix counts once, and publishing again records nothing', async () => {
  const { clock, world, disk, node, remark, setThread, count } = await reviewed({ findings: [FAULT, WITHOUT_LINE] });
  setThread({ hasThumbsUp: true });
  world.pull.head = { ref: 'work', sha: SECOND };
  const records: unknown[] = [];
  for (const number of [2, 3]) {
    await asks(node, number, ['security']);
    await says(node, number, 'security', { head: SECOND, findings: [], settled: [remark] }, true);
    await clock.advance(GATHERED);
    assert.deepEqual(await count(), [{ name: 'security-general', posted: 2, fixed: 1, thumbsUp: 1, fixedShare: 0.5 }]);
    records.push(disk.get('counters', COUNTERS.records('outcomes')));
  }
  assert.deepEqual(records, [3, 3]);
});

test('outcomes / a rejected finding counts once, and not as posted', async () => {
  const { clock, world, node, count } = await reviewed({ findings: [] });
  const [remark = ''] = listRemarkIds(reviewOf('security', [FAULT]));
  const verdicts = [{ remark, outcome: 'rejected', title: FAULT.title, reason: 'Line 1 handles it.' } as const];
  const parts = { journal: node.replica, runtime: node.runtime, redact: maskSecrets };
  await recordJudgement(JUDGE, 'checked', { remarks: [remark], verdicts }, parts);
  for (const number of [2, 3]) {
    await asks(node, number, ['security']);
    await says(node, number, 'security', { model: 'opus' }, true);
    await clock.advance(GATHERED);
    assert.deepEqual(await count('model'), [{ name: 'opus', rejected: 1 }]);
  }
  assert.deepEqual(world.texts('comment'), []);
});

test('outcomes / a withdrawn remark was objected to, and is neither fixed nor resolved by a person', async () => {
  const { clock, node, remark, setThread, count } = await reviewed();
  setThread({ isAnswered: true });
  const withdrawal = { ...JUDGE, remark, title: FAULT.title, reason: 'The caller compares.' };
  await withdrawRemark(withdrawal, { journal: node.replica, runtime: node.runtime, redact: maskSecrets });
  await clock.advance(GATHERED);
  assert.deepEqual(await count(), [{ name: GENERAL, posted: 1, objected: 1, withdrawn: 1 }]);
});

test('outcomes / a proof counts once for its remark, and the finding explains it', async () => {
  const { clock, disk, node, remark, setThread, count } = await reviewed();
  setThread({});
  const parts = { journal: node.replica, tables: disk, runtime: node.runtime, redact: maskSecrets };
  const prove = async (number: number, result: 'not-run' | 'not-reproduced', reason: string, atBase?: 'failed') => {
    await recordProof({ ...JUDGE, eventId: eventId(number) }, { remark, head: FIRST, result, reason, atBase }, parts);
    await clock.advance(GATHERED);
    const [finding] = [...(await loadRemarkStates(SUBJECT, parts)).values()].flat();
    return [(await count())[0]?.proofs, finding?.proof && describeProof(finding.proof)];
  };
  assert.deepEqual(await prove(2, 'not-run', 'No tests were found.'), [
    { reproduced: 0, 'not-reproduced': 0, 'not-run': 1 },
    `Proof at ${FIRST.slice(0, 7)}: could not be run. No tests were found.`,
  ]);
  assert.deepEqual(await prove(3, 'not-reproduced', 'The test passes.'), [
    { reproduced: 0, 'not-reproduced': 1, 'not-run': 0 },
    `Proof at ${FIRST.slice(0, 7)}: not reproduced. The test passes.`,
  ]);
  assert.deepEqual(await prove(4, 'not-reproduced', 'It is new.', 'failed'), [
    { reproduced: 0, 'not-reproduced': 1, 'not-run': 0 },
    `Proof at ${FIRST.slice(0, 7)}: behaviour observed. It is new.`,
  ]);
  assert.equal((await count())[0]?.observed, 1);
});

test('outcomes / objections count once for a remark, also after the merge, and not for an unknown one', async () => {
  const { clock, disk, node, remark, count } = await reviewed();
  await close(node, 2);
  const object = async (id: string, isWithdrawn: boolean) => {
    const parts = { journal: node.replica, tables: disk, runtime: node.runtime };
    await countObjection({ subject: SUBJECT, remark: id, isWithdrawn }, parts);
    await clock.advance(GATHERED);
  };
  for (const id of [remark, remark, '000000']) await object(id, false);
  assert.deepEqual(await count(), [{ name: GENERAL, posted: 1, objected: 1 }]);
  await object(remark, true);
  assert.deepEqual(await count(), [{ name: GENERAL, posted: 1, objected: 1, withdrawn: 1 }]);
});

test('outcomes / threads are read once more at the merge, and not again after a restart', async () => {
  const { clock, world, disk, node, setThread, count, countReads } = await reviewed();
  setThread({ isResolved: true, resolvedBy: 'alice', hasThumbsDown: true });
  world.pull.state = 'closed';
  await close(node, 2);
  await clock.advance(GATHERED);
  const counts = [{ name: 'security-general', posted: 1, resolved: 1, thumbsDown: 1 }];
  assert.deepEqual([await count(), countReads()], [counts, 1]);
  await node.publisher.stop();
  await node.replica.stop();
  (await reviewNode('a', { clock, world, disk })).publisher.start();
  await clock.advance(GATHERED);
  assert.deepEqual([await count(), countReads()], [counts, 1]);
});

test('outcomes / a merge that a node did not get to is read at its next start', async () => {
  const { clock, world, disk, node, setThread, count } = await reviewed();
  setThread({ hasThumbsUp: true });
  await node.publisher.stop();
  await close(node, 2);
  await node.replica.stop();
  (await reviewNode('a', { clock, world, disk })).publisher.start();
  await clock.advance(GATHERED);
  assert.deepEqual(await count(), [{ name: 'security-general', posted: 1, thumbsUp: 1 }]);
});

test('outcomes / the merge of a pull request without remarks costs no request', async () => {
  const { clock, node, countReads } = await reviewed({ findings: [] });
  await close(node, 2);
  await clock.advance(GATHERED);
  assert.equal(countReads(), 0);
});
