import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeEventTextHash } from '../../../../../agents/develop/tables/development-rule.ts';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { approvalRecord } from '../../../../fakes/agent-records.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { seeded } from '../../../../fakes/manual-runtime.ts';
import { PeopleAdvisers } from '../../../../fakes/people-advisers.ts';
import { AT, eventId } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const ISSUE = issueEvent({ author: 'ada', labels: [] });
const HASH = computeEventTextHash(ISSUE) ?? '';
const READY = issueEvent({ author: 'ada', labels: ['ready-for-dev'] }, { id: eventId(999) });

/** Comments on an issue whose questions are still open. */
const ACTS = {
  approval: { body: '/mindmesh ok', association: 'MEMBER' },
  denial: { body: '/mindmesh deny', association: 'MEMBER' },
  answer: { body: 'All pages.', association: 'MEMBER' },
  addition: { body: 'And delete the rest.', association: 'NONE' },
  command: { body: '/mindmesh ok', association: 'NONE' },
} as const;
type Act = keyof typeof ACTS | 'old approval';

function eventOf(act: keyof typeof ACTS, number: number): MeshEvent {
  const { body, association } = ACTS[act];
  const actor = association === 'MEMBER' ? 'ada' : 'eve';
  const comment = { id: number, body, author: actor, url: '' };
  const said = { id: eventId(number), kind: 'issue_commented', actor, authorassociation: association } as const;
  return { ...ISSUE, ...said, data: { ...ISSUE.data, action: 'created', comment } };
}

/**
 * The last verdict on the text counts. A stranger’s addition revokes an early approval, but not one recorded by an
 * older build.
 */
function isApproved(acts: readonly Act[]): boolean {
  let word: 'early' | 'old' | undefined;
  for (const act of acts) {
    if (act === 'approval') word = 'early';
    if (act === 'old approval') word = 'old';
    if (act === 'denial' || (act === 'addition' && word === 'early')) word = undefined;
  }
  return word !== undefined;
}

test('orchestrator / people / an early approval holds until a stranger adds something, whatever the order of comments', async () => {
  const random = seeded(5);
  const names: readonly Act[] = ['approval', 'denial', 'answer', 'addition', 'command', 'old approval'];
  for (let i = 0; i < 60; i++) {
    const { replica: journal, disk: tables } = await startedNode('owner');
    const people = new PeopleAdvisers({}, { journal, tables });
    const acts = Array.from({ length: 6 }, () => names[Math.floor(random() * names.length)] ?? 'answer');
    for (const [n, act] of acts.entries()) {
      const at = AT + n;
      const records =
        act === 'old approval'
          ? [approvalRecord(n, { at, subject: ISSUE.subject, textHash: HASH })]
          : await people.buildRecords(eventOf(act, n + 1), at);
      for (const record of records) await journal.append(record);
    }
    assert.equal(people.findDevelopment(READY) === HASH, isApproved(acts), acts.join(', '));
  }
});
