import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildEventId, buildSlotId } from '../../../../protocols/ids.ts';
import type { DistributionRecord } from '../../../../protocols/records/record.ts';
import { deriveOutcome } from '../../../../roles/orchestrator/event-worker.ts';
import type { EventHistory, RecordedTaskState } from '../../../../roles/replica/tables/event-history.ts';

const SLOT = buildSlotId('triage-general');
const IDLE = { handedBack: [], effects: [], round: 0 };

function story(states: readonly RecordedTaskState[], waiting: DistributionRecord['waiting'] = []): EventHistory {
  const plan = { slot: SLOT, general: 'triage-general', candidates: [] };
  const distribution: DistributionRecord = {
    v: 1,
    type: 'distribution',
    at: 0,
    eventId: buildEventId('github', '1'),
    subject: 's',
    kind: 'other',
    revision: 0,
    number: 0,
    rule: 'r',
    strategy: 's',
    priority: 'normal',
    deadline: 0,
    slots: [],
    waiting,
  };
  const tasks = states.map((state) => ({ slot: SLOT, general: 'triage-general', plan, state, attempts: [], ...IDLE }));
  return { eventId: distribution.eventId, distribution, tasks, retries: 0 };
}

const CASES: readonly { id: string; story: EventHistory; outcome: string | undefined }[] = [
  {
    id: 'an undecided event is open',
    story: { eventId: buildEventId('github', '1'), tasks: [], retries: 0 },
    outcome: undefined,
  },
  { id: 'all slots done is done', story: story(['done', 'done']), outcome: 'done' },
  {
    id: 'a slot that a newer event made needless counts as done',
    story: story(['superseded', 'done']),
    outcome: 'done',
  },
  { id: 'a dead slot beside a needless one is partly', story: story(['superseded', 'dead']), outcome: 'partly' },
  { id: 'all slots dead is dead', story: story(['dead', 'dead']), outcome: 'dead' },
  { id: 'done and dead slots are partly', story: story(['done', 'dead']), outcome: 'partly' },
  { id: 'a running slot keeps the event open', story: story(['done', 'running']), outcome: undefined },
  { id: 'a failed slot that may be retried keeps the event open', story: story(['failed']), outcome: undefined },
  {
    id: 'a general that is waited for keeps the event open',
    story: story(['done'], [{ general: 'g', reason: '' }]),
    outcome: undefined,
  },
  { id: 'an event that a rule dropped is done', story: story([]), outcome: 'done' },
];
for (const { id, story, outcome } of CASES) {
  test(`orchestrator / settle / ${id}`, () => assert.equal(deriveOutcome(story), outcome));
}
