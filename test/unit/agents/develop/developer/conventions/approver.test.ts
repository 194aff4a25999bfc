import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findApproverLogin } from '../../../../../../agents/develop/developer/conventions/approver.ts';
import { deriveEvent } from '../../../../../../agents/develop/followers/due-events.ts';
import { REPAIR_TYPE } from '../../../../../../agents/develop/routing/repair.ts';
import { effectKey } from '../../../../../../protocols/effects/effects.ts';
import { withMarker } from '../../../../../../protocols/effects/marker.ts';
import type { MeshEvent } from '../../../../../../protocols/events/event.ts';
import { buildEventId, buildSlotId } from '../../../../../../protocols/ids.ts';
import type { MeshRecord } from '../../../../../../protocols/records/record.ts';
import { PROOF_TYPE } from '../../../../../../roles/policy/proof.ts';
import { PULL_REQUEST_EFFECT } from '../../../../../../roles/replica/tables/developed-pulls.ts';
import { approvalRecord } from '../../../../../fakes/agent-records.ts';
import { issueEvent, pullRequestEvent } from '../../../../../fakes/events.ts';
import { distributionRecord, eventId } from '../../../../../fakes/records.ts';
import { startedNode } from '../../../../../fakes/replica-node.ts';

const ISSUE: MeshEvent = { ...issueEvent(), id: eventId(1), actor: 'bob' };
const { subject, repository } = ISSUE;
const [general, slot] = ['developer-general', buildSlotId('developer-general')];
const slots = [{ slot, general, candidates: [] }];
const BEGUN = distributionRecord(1, [], { subject, slots, development: { textHash: 'a'.repeat(64) } });
const BY_ADA = approvalRecord(1, { subject, by: 'ada' });

const body = withMarker('', { hops: 1, key: effectKey(ISSUE.id, slot, PULL_REQUEST_EFFECT) });
const DRAFT = pullRequestEvent({ body, head: { ref: 'work', sha: 'b'.repeat(40), repository } }, { actor: 'bob' });
const review = { id: 1, state: 'changes_requested', body: '', author: 'bob', url: '' };
const derive = (cause: MeshEvent, type: string) =>
  deriveEvent(cause, { name: 'next', type, data: { ...cause.data, facts: { head: 'b'.repeat(40) } } }, 0);

const CASES: Readonly<Record<string, readonly [MeshEvent, readonly MeshRecord[], string | undefined]>> = {
  'an approved issue': [ISSUE, [BEGUN, BY_ADA], 'ada'],
  'an approval from the command line': [ISSUE, [BEGUN, approvalRecord(1, { subject, via: 'cli' })], undefined],
  'an issue that needs no approval': [ISSUE, [BEGUN], 'bob'],
  'a review of a draft': [
    { ...DRAFT, kind: 'review_submitted', data: { ...DRAFT.data, review } },
    [BEGUN, BY_ADA],
    'bob',
  ],
  'a repair of a draft': [derive(DRAFT, REPAIR_TYPE), [BEGUN, BY_ADA], 'ada'],
  'an automatic proof': [derive(pullRequestEvent({ author: 'carol' }), PROOF_TYPE), [], 'carol'],
  'an event that no forge sent': [{ ...pullRequestEvent(), id: buildEventId('api', '1') }, [], undefined],
};

for (const [name, [event, records, login]] of Object.entries(CASES)) {
  test(`developer / approver / ${name}: ${login ?? 'nobody'}`, async () => {
    const node = await startedNode('a');
    for (const record of records) await node.replica.append(record);
    assert.equal(await findApproverLogin(event, node.disk), login);
  });
}
