import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  deriveProgress,
  findCoveringEvent,
  findSuccessor,
  type RequestProgress,
  type ReviewRequest,
} from '../../../../../agents/review/routing/review-once.ts';
import { buildEventId, buildSlotId, type EventId } from '../../../../../protocols/ids.ts';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import { getReviewHeadState } from '../../../../../roles/policy/supersede.ts';
import { foldEventHistory } from '../../../../../roles/replica/queries/fold-history.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import {
  acceptedRecord,
  deadRecord,
  distributionRecord,
  doneRecord,
  eventId,
  eventRecord,
  failedRecord,
  settledRecord,
  startedRecord,
  supersededRecord,
} from '../../../../fakes/records.ts';

const GENERAL = 'security-general';
const id = (number: number): EventId => buildEventId('github', `${number}`);

/** `b1 idle`: the event with number 1 asked for a review of head b, which nobody has taken. */
function asksOf(texts: readonly string[]): ReviewRequest[] {
  return texts.map((text) => {
    const [what = '', progress = 'idle'] = text.split(' ');
    const [head = '', number] = [what.slice(0, 1), Number(what.slice(1))];
    const event = pullRequestEvent({ head: { ref: 'topic', sha: head } });
    return {
      eventId: id(number),
      number,
      base: 'main',
      head,
      progress: new Map([[GENERAL, progress as RequestProgress]]),
      state: getReviewHeadState(event),
    };
  });
}

const HOLDERS: readonly { id: string; asks: readonly string[]; isAgain?: boolean; by?: number }[] = [
  { id: 'nobody asked before', asks: [] },
  { id: 'a review waits for a taker', asks: ['b1 idle'], by: 1 },
  { id: 'a review is done', asks: ['b1 done'], by: 1 },
  { id: 'a review ended without a result', asks: ['b1 ended'] },
  { id: 'only another head was reviewed', asks: ['a1 done'] },
  { id: 'a person asks again after a finished review', asks: ['b1 done'], isAgain: true },
  { id: 'a person asks again during a review', asks: ['b1 begun'], isAgain: true, by: 1 },
  {
    id: 'the branch went back to a head whose review may be given up for the head in between',
    asks: ['b1 idle', 'c2 idle'],
  },
  { id: 'the branch went back to a head whose review has begun', asks: ['b1 begun', 'c2 idle'], by: 1 },
];
for (const { id: title, asks, isAgain = false, by } of HOLDERS) {
  test(`orchestrator / review once / ${title}: ${by === undefined ? 'the general is asked' : 'it is not asked again'}`, () => {
    const found = findCoveringEvent(GENERAL, { base: 'main', head: 'b' }, asksOf(asks), { isAgain });
    assert.equal(found, by === undefined ? undefined : id(by));
  });
}

const SUCCESSORS: readonly { id: string; own: string; others: readonly string[]; newest?: string; by?: number }[] = [
  { id: 'no other request', own: 'b1', others: [] },
  { id: 'a newer head', own: 'b1', others: ['c2'], newest: 'c', by: 2 },
  { id: 'an older head that arrived late', own: 'b1', others: ['a2'], newest: 'b' },
  { id: 'a later head, where the newest is unknown', own: 'b1', others: ['c2'], by: 2 },
  { id: 'a finished review of the same head for another event', own: 'b1', others: ['b2 done'], newest: 'b', by: 2 },
  { id: 'the same head waits for a later event', own: 'b1', others: ['b2'], newest: 'b' },
  { id: 'the same head waits for an earlier event', own: 'b2', others: ['b1'], newest: 'b', by: 1 },
  { id: 'the branch went back to this head', own: 'b3', others: ['b1', 'c2'], newest: 'b' },
  { id: 'a later event took the branch back to this head', own: 'b1', others: ['c2', 'b3'], newest: 'b', by: 3 },
  { id: 'a newer head whose review came to nothing', own: 'b1', others: ['c2 ended'], newest: 'c' },
];
for (const { id: title, own, others, newest, by } of SUCCESSORS) {
  test(`orchestrator / review once / ${title}: a review that nobody has begun ${by === undefined ? 'stays' : 'is needless'}`, () => {
    const [ask] = asksOf([own]);
    assert.ok(ask);
    const found = findSuccessor(
      GENERAL,
      ask,
      asksOf(others),
      newest === undefined ? undefined : { base: 'main', head: newest },
    );
    assert.equal(found, by === undefined ? undefined : id(by));
  });
}

const SELF = peerNamed('gen');
const HEAD = 'b'.repeat(40);
const { result } = doneRecord(1);
const note = { title: 'Security', least: 'low', onLines: true } as const;
const RECORDS: readonly { id: string; records: readonly MeshRecord[]; is: RequestProgress }[] = [
  { id: 'offered', records: [], is: 'idle' },
  { id: 'in an inbox', records: [acceptedRecord(1)], is: 'taken' },
  { id: 'begun', records: [acceptedRecord(1), startedRecord(1)], is: 'begun' },
  {
    id: 'failed',
    records: [acceptedRecord(1), startedRecord(1), failedRecord(1, { at: 2_000_000_000_000 })],
    is: 'idle',
  },
  { id: 'done', records: [doneRecord(1)], is: 'done' },
  {
    id: 'done for this head',
    records: [doneRecord(1, { result: { ...result, review: { ...note, head: HEAD } } })],
    is: 'done',
  },
  {
    id: 'done for a newer head',
    records: [doneRecord(1, { result: { ...result, review: { ...note, head: 'c' } } })],
    is: 'ended',
  },
  {
    id: 'left out by a setting',
    records: [doneRecord(1, { result: { ...result, leftOut: 'reviews.drafts' } })],
    is: 'ended',
  },
  { id: 'offered by one owner and settled by another', records: [settledRecord(1)], is: 'ended' },
  { id: 'in an inbox when the event is settled', records: [acceptedRecord(1), settledRecord(1)], is: 'taken' },
  { id: 'given up', records: [deadRecord(1)], is: 'ended' },
  { id: 'needless', records: [supersededRecord(1)], is: 'ended' },
];
for (const { id: title, records, is } of RECORDS) {
  test(`orchestrator / review once / ${title}: ${is}`, () => {
    const facts = [eventRecord(1), distributionRecord(1, [SELF]), ...records].map((record, seq) => ({
      position: { origin: SELF, epoch: epochNumber(1), seq },
      record,
    }));
    assert.equal(deriveProgress(GENERAL, HEAD, foldEventHistory(eventId(1), facts)), is);
  });
}

test('orchestrator / review once / needless in one cluster, while another has no node for it: ended', () => {
  const waiting = [{ general: GENERAL, cluster: 'x', reason: 'no node offers it' }];
  const records = [eventRecord(1), distributionRecord(1, [SELF], { waiting })];
  const progressAfter = (more: readonly MeshRecord[], isGivenUp = () => false) => {
    const facts = [...records, ...more].map((record, seq) => ({
      position: { origin: SELF, epoch: epochNumber(1), seq },
      record,
    }));
    return deriveProgress(GENERAL, HEAD, foldEventHistory(eventId(1), facts), isGivenUp);
  };
  assert.equal(progressAfter([]), 'idle');
  assert.equal(progressAfter([supersededRecord(1)]), 'ended');
  assert.equal(
    progressAfter([], () => true),
    'ended',
  );
});

test('orchestrator / review once / the same general of another org has done it', () => {
  const general = `${GENERAL}-at-globex`;
  const candidates = [{ peer: SELF, cluster: 'x', score: 1, rank: 0, reason: '' }];
  const slots = [{ slot: buildSlotId(general), general, candidates }];
  const records = [eventRecord(1), distributionRecord(1, [], { slots }), doneRecord(1, { slot: buildSlotId(general) })];
  const facts = records.map((record, seq) => ({
    position: { origin: SELF, epoch: epochNumber(1), seq },
    record,
  }));
  assert.equal(deriveProgress(GENERAL, HEAD, foldEventHistory(eventId(1), facts)), 'done');
  assert.equal(deriveProgress('code-review-general', HEAD, foldEventHistory(eventId(1), facts)), 'ended');
});

test('orchestrator / review once / a custom general with such a name has not', () => {
  const general = `${GENERAL}-at-night`;
  const candidates = [{ peer: SELF, cluster: 'x', score: 1, rank: 0, reason: '' }];
  const slots = [{ slot: buildSlotId(general), general, own: true as const, candidates }];
  const records = [eventRecord(1), distributionRecord(1, [], { slots }), doneRecord(1, { slot: buildSlotId(general) })];
  const facts = records.map((record, seq) => ({ position: { origin: SELF, epoch: epochNumber(1), seq }, record }));
  assert.equal(deriveProgress(GENERAL, HEAD, foldEventHistory(eventId(1), facts)), 'ended');
  assert.equal(deriveProgress(general, HEAD, foldEventHistory(eventId(1), facts)), 'done');
});
