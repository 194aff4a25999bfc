import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeWaitDeadline } from '../../../../../agents/review/publishing/wait-deadline.ts';
import { foldEventHistory } from '../../../../../roles/replica/queries/fold-history.ts';
import type { Fact } from '../../../../../roles/replica/tables/event-history.ts';
import { AT, candidateOf, distributionOf, EVENT_ID, eventFact, factOf, planOf } from '../../../../fakes/facts.ts';
import { acceptedRecord, failedRecord } from '../../../../fakes/records.ts';

const work = { eventId: EVENT_ID, at: AT };
const accepted = factOf('a', 3, acceptedRecord(1, { ...work, attempt: 1 }));
const failed = (fields: Parameters<typeof failedRecord>[1]) => factOf('a', 4, failedRecord(1, { ...work, ...fields }));

const CASES: readonly {
  id: string;
  facts: readonly Fact[];
  general?: string;
  after?: number;
  isOffered?: boolean;
  is: boolean;
}[] = [
  { id: 'somebody works on it', facts: [accepted], is: true },
  { id: 'it takes longer than any work', facts: [accepted], after: 3_600_000, is: false },
  { id: 'all who take it are busy', facts: [], after: 60_000, is: true },
  { id: 'it failed, and is tried again', facts: [accepted, failed({})], is: true },
  { id: 'the model is away', facts: [accepted, failed({ away: 'model' })], is: false },
  { id: 'the budget of the day is spent', facts: [accepted, failed({ notBefore: AT + 86_400_000 })], is: false },
  { id: 'it was just offered, and nobody was heard of', facts: [], isOffered: false, is: true },
  { id: 'nobody offers it, or who does waits for a service', facts: [], isOffered: false, after: 60_000, is: false },
  { id: 'a developer answers a person', facts: [], general: 'developer-general', is: false },
];
for (const { id, facts, general = 'security-general', after = 1_000, isOffered = true, is } of CASES) {
  test(`review / awaited / ${id}: other findings ${is ? 'wait' : 'are published'}`, () => {
    const plan = planOf(general, [candidateOf('a', 0)]);
    const decision = factOf('owner', 2, distributionOf([plan]));
    const story = foldEventHistory(EVENT_ID, [eventFact(), decision, ...facts]);
    assert.equal(computeWaitDeadline([story], { now: AT + after, isOffered: () => isOffered }) > 0, is);
  });
}
