import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId, buildSlotId } from '../../protocols/ids.ts';
import { epochNumber, peerNamed } from '../fakes/cards.ts';
import { SimClock } from './whole/clock.ts';
import { Observer } from './whole/observer.ts';
import { reviewViolations } from './whole/pulls.ts';
import { type Delivery, scheduleOf } from './whole/schedule.ts';
import { Trace } from './whole/trace.ts';

const asked = (id: number, head: string): Delivery => {
  const what = { kind: 'review_started', action: 'review_requested' } as const;
  return { id, at: id, kind: what.kind, subject: 'acme/app#101', to: 'agg-us', pull: { ...what, head, at: id } };
};

/** Returns the violations in a run in which the heads of these events were reviewed in one cluster. */
function wrongWith(reviewed: readonly number[], lost: readonly number[]): string[] {
  const deliveries = [asked(1, 'a'), asked(2, 'b'), asked(3, 'b')];
  const observer = new Observer({ clock: new SimClock(), trace: new Trace(), names: new Map() });
  for (const { id, pull } of deliveries) {
    const eventId = buildEventId('github', `event-${id}`);
    observer.outcomes.set(eventId, 'done');
    const position = { origin: peerNamed('gen-us'), epoch: epochNumber(1), seq: id };
    const review = { eventId, slot: buildSlotId('review-general', 'us'), head: pull?.head ?? '', position };
    if (reviewed.includes(id)) observer.reviewed.set(eventId, review);
  }
  const schedule = { ...scheduleOf({ seed: 1, events: 1 }), deliveries };
  return reviewViolations(schedule, observer, ({ seq }) => !lost.includes(seq)).map(({ count }) => count);
}

for (const { id, reviewed, lost = [], counts } of [
  { id: 'the last head once', reviewed: [2], counts: [] },
  { id: 'each head once', reviewed: [1, 3], counts: [] },
  { id: 'the last head twice', reviewed: [2, 3], counts: ['duplicatedEffects'] },
  { id: 'the last head again after its record was lost', reviewed: [2, 3], lost: [2], counts: [] },
  { id: 'the last head in a lost record alone', reviewed: [2], lost: [2], counts: ['notConverged'] },
  { id: 'only an earlier head', reviewed: [1], counts: ['notConverged'] },
]) {
  test(`simulator / pull requests / reviews of ${id}: ${counts.join() || 'no violation'}`, () => {
    assert.deepEqual(wrongWith(reviewed, lost), counts);
  });
}
