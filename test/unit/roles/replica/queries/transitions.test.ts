import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import type { MeshRecord, RecordType } from '../../../../../protocols/records/record.ts';
import {
  deriveTransitions,
  type PriorState,
  type Transitions,
} from '../../../../../roles/replica/queries/transitions.ts';
import * as agents from '../../../../fakes/agent-records.ts';
import { epochNumber, peerNamed } from '../../../../fakes/cards.ts';
import * as records from '../../../../fakes/records.ts';

interface Case {
  readonly id: string;
  readonly record: MeshRecord;
  readonly before?: PriorState;
  readonly gives: Transitions;
}

const { SLOT } = records;
const LATER = { slot: buildSlotId('triage-general'), general: 'triage-general', candidates: [] };
const { slots } = records.distributionRecord(1, []);

/** The record changes nothing that is counted. */
function nothing(record: MeshRecord): readonly Case[] {
  return [{ id: 'changes no state', record, gives: {} }];
}

const CASES: Readonly<Record<RecordType, readonly Case[]>> = {
  distribution: [
    { id: 'offers each slot', record: records.distributionRecord(1, []), gives: { tasks: ['offered'] } },
    {
      id: 'again, offers only what is new',
      record: records.distributionRecord(1, [], { revision: 1, slots: [...slots, LATER] }),
      before: { slots: new Set([SLOT]) },
      gives: { tasks: ['offered'] },
    },
  ],
  accepted: [
    { id: 'to wait', record: records.acceptedRecord(1), gives: { tasks: ['accepted'] } },
    {
      id: 'to begin at once',
      record: records.acceptedRecord(1, { attempt: 1 }),
      gives: { tasks: ['accepted', 'running'], session: 'running' },
    },
  ],
  started: [{ id: 'begins', record: records.startedRecord(1), gives: { tasks: ['running'], session: 'running' } }],
  done: [{ id: 'ends both', record: records.doneRecord(1), gives: { tasks: ['done'], session: 'done' } }],
  failed: [
    { id: 'fails both', record: records.failedRecord(1), gives: { tasks: ['failed'], session: 'failed' } },
    {
      id: 'of a cancelled session, changes nothing more',
      record: records.failedRecord(1, { code: 'session-cancelled' }),
      gives: {},
    },
  ],
  'handed-back': [{ id: 'offers again', record: records.handedBackRecord(1), gives: { tasks: ['offered'] } }],
  retried: [{ id: 'offers again', record: records.retriedRecord(1), gives: { tasks: ['offered'] } }],
  superseded: [{ id: 'ends', record: records.supersededRecord(1), gives: { tasks: ['superseded'] } }],
  dead: [{ id: 'ends', record: records.deadRecord(1), gives: { tasks: ['dead'] } }],
  session: [
    { id: 'after a step, goes on', record: records.sessionRecord(1), gives: {} },
    { id: 'is continued', record: records.sessionRecord(1, { resumed: 1 }), gives: { session: 'running' } },
    { id: 'that was continued, ends', record: records.sessionRecord(1, { resumed: 1, endedAt: 5 }), gives: {} },
  ],
  'session-order': [
    { id: 'pauses', record: agents.sessionOrderRecord(1), gives: { session: 'paused' } },
    {
      id: 'pauses with its run',
      record: agents.sessionOrderRecord(1),
      before: { hasRun: true },
      gives: { session: 'paused', run: 'Suspended' },
    },
    { id: 'cancels', record: agents.sessionOrderRecord(1, { order: 'cancel' }), gives: { session: 'cancelled' } },
    { id: 'resumes, which the node records', record: agents.sessionOrderRecord(1, { order: 'resume' }), gives: {} },
    { id: 'says something', record: agents.sessionOrderRecord(1, { order: 'steer', text: 'hurry' }), gives: {} },
  ],
  'run-requested': [{ id: 'waits', record: records.runRequestedRecord(1), gives: { run: 'Locked' } }],
  'run-admitted': [{ id: 'gets its branches', record: records.runAdmittedRecord(1), gives: { run: 'Pending' } }],
  'run-begun': [{ id: 'begins', record: records.runBegunRecord(1), gives: { run: 'Running' } }],
  'run-ended': [
    { id: 'succeeds', record: records.runEndedRecord(1), gives: { run: 'Succeeded' } },
    { id: 'fails', record: records.runEndedRecord(1, { outcome: 'failed' }), gives: { run: 'Failed' } },
    { id: 'is cancelled', record: records.runEndedRecord(1, { outcome: 'cancelled' }), gives: { run: 'Cancelled' } },
  ],
  event: nothing(records.eventRecord(1)),
  dropped: nothing(records.droppedRecord(1)),
  intended: nothing(records.intendedRecord(1)),
  effect: nothing(records.effectRecord(1)),
  settled: nothing(records.settledRecord(1)),
  kept: nothing(records.keptRecord(records.doneRecord(1))),
  card: nothing(records.cardRecord('a')),
  'general-status': nothing(records.statusRecord('triage-general')),
  'node-forgotten': nothing(records.forgottenRecord({ origin: peerNamed('a'), epoch: epochNumber(1), seq: 0 })),
  lesson: nothing(agents.lessonRecord()),
  override: nothing(agents.overrideRecord()),
  outcomes: nothing(agents.outcomesRecord()),
  'usage-totals': nothing(agents.usageTotalsRecord(1)),
  usage: nothing(agents.usageRecord(1)),
  action: nothing(agents.actionRecord(1)),
  conversation: nothing(agents.conversationRecord(1)),
  'code-generation': nothing(agents.codeGenerationRecord(1)),
  'approval-asked': nothing(agents.approvalAskedRecord(1)),
  asked: nothing(agents.askedRecord(1)),
  approval: nothing(agents.approvalRecord(1)),
};

for (const [type, cases] of Object.entries(CASES)) {
  for (const { id, record, before, gives } of cases) {
    test(`replica / transitions / ${type} / ${id}`, () => {
      assert.equal(record.type, type);
      assert.deepEqual(deriveTransitions(record, before), gives);
    });
  }
}
