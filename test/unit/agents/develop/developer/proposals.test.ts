import assert from 'node:assert/strict';
import { test } from 'node:test';
import { authoriseProposal } from '../../../../../agents/develop/developer/proposals.ts';
import type { AssignedTask, ReviewParts } from '../../../../../agents/develop/developer/publish.ts';
import { createDeveloperState } from '../../../../../agents/develop/developer/state.ts';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import { approvalRecord } from '../../../../fakes/agent-records.ts';
import { BRIEF_HASH, BRIEF_TEXT, BRIEF_WAIVERS, briefRecord } from '../../../../fakes/briefs.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const SAID = [{ by: 'ada', text: 'Also add a median.' }];

/** Returns the comments that a node with a waiver keeps when it continues the build of a brief. */
async function keptComments(...records: readonly MeshRecord[]) {
  const { replica, disk } = await startedNode('node');
  for (const record of [briefRecord(), ...records]) await replica.append(record);
  const self = cardOf('node', { waives: BRIEF_WAIVERS });
  const issue = { number: 9, ...BRIEF_TEXT, textHash: BRIEF_HASH, said: SAID };
  const state = await authoriseProposal(
    { ...createDeveloperState(issue, 'main'), waivedBy: self.name },
    { event: issueEvent() } as AssignedTask,
    { tables: disk, self } as Pick<ReviewParts, 'tables' | 'self'> as ReviewParts,
  );
  assert.ok('issue' in state);
  return state.issue.said;
}

test('developer / briefs / a waiver covers no comment on the brief (T13)', async () => {
  assert.deepEqual(await keptComments(), []);
});

test('developer / briefs / an approval also covers the comments', async () => {
  assert.deepEqual(await keptComments(approvalRecord(1, { subject: 'acme/app#9', textHash: BRIEF_HASH })), SAID);
});
