import assert from 'node:assert/strict';
import { test } from 'node:test';
import { effectKey } from '../../../../../protocols/effects/effects.ts';
import { withMarker } from '../../../../../protocols/effects/marker.ts';
import type { MeshEvent, PullRequest, Trust } from '../../../../../protocols/events/event.ts';
import { buildEventId } from '../../../../../protocols/ids.ts';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import {
  isOwnWork,
  lookupDevelopedPull,
  PULL_REQUEST_EFFECT,
  resolveTrust,
  toPullCandidate,
} from '../../../../../roles/replica/tables/developed-pulls.ts';
import { approvalRecord, codeGenerationRecord } from '../../../../fakes/agent-records.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import { pullRequestEvent } from '../../../../fakes/events.ts';
import { distributionRecord, eventId, SLOT } from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const ISSUE = 'acme/app#3';
const HASH = 'a'.repeat(64);
const APP = 'my-mesh[bot]';
const KEY = effectKey(eventId(1), SLOT, PULL_REQUEST_EFFECT);
const BODY = withMarker('There is a mean.', { hops: 1, key: KEY });
const BEGINS = distributionRecord(1, [peerNamed('node')], { subject: ISSUE, development: { textHash: HASH } });
const OK = approvalRecord(1, { subject: ISSUE });
const MADE = codeGenerationRecord(1, { generationId: KEY, conversationId: ISSUE, prNumber: 7 });

/** A pull request that the App opened, as GitHub reports it. */
function opened(pull: Partial<PullRequest> = {}, fields: Partial<MeshEvent> = {}): MeshEvent {
  const by = { actor: APP, actortype: 'bot', authorassociation: 'NONE' } as const;
  return pullRequestEvent({ author: APP, body: BODY, ...pull }, { ...by, ...fields });
}

const HEAD = { ref: 'feature/3-a-mean', sha: 'b'.repeat(40) };
const REVIEW = { id: 1, state: 'commented', body: '', author: 'mallory', url: '' };
const BY_ALICE = { actor: 'alice', actortype: 'user' } as const;

const CASES: readonly { id: string; event?: MeshEvent; records?: readonly MeshRecord[]; trust: Trust }[] = [
  { id: 'made for a text that a member approved', trust: 'member' },
  { id: 'labelled or merged by a person', event: opened({}, BY_ALICE), trust: 'member' },
  { id: 'recorded with its number', records: [BEGINS, OK, MADE], trust: 'member' },
  { id: 'whose text nobody approved', records: [BEGINS], trust: 'bot' },
  {
    id: 'whose approval was revoked',
    records: [BEGINS, OK, approvalRecord(2, { subject: ISSUE, verdict: 'denied' })],
    trust: 'bot',
  },
  { id: 'whose text was never developed', records: [OK], trust: 'bot' },
  {
    id: 'with the copied line of another pull request',
    event: opened({ number: 8 }),
    records: [BEGINS, OK, MADE],
    trust: 'bot',
  },
  {
    id: 'with the copied line, from a fork',
    event: opened({ head: { ...HEAD, repository: 'mallory/app' } }),
    trust: 'bot',
  },
  { id: 'with the copied line, from a deleted fork', event: opened({ head: HEAD }), trust: 'bot' },
  { id: 'without its last line', event: opened({ body: 'There is a mean.' }), trust: 'bot' },
  { id: 'to which another bot pushed', event: opened({}, { actor: 'dependabot[bot]' }), trust: 'bot' },
  {
    id: 'that a stranger reviews',
    event: (() => {
      const event = opened({}, { actor: 'mallory', actortype: 'user' });
      return { ...event, data: { ...event.data, review: REVIEW } };
    })(),
    trust: 'stranger',
  },
];
for (const { id, event = opened(), records = [BEGINS, OK], trust } of CASES) {
  test(`replica / trust / a pull request of our App ${id} has the trust of a ${trust}`, async () => {
    const node = await startedNode('a');
    for (const record of records) await node.replica.append(record);
    assert.equal(resolveTrust(event, node.disk), trust);
  });
}

test('replica / developed / without required approvals a developer’s pull request is the mesh’s own until someone denies its text', async () => {
  const node = await startedNode('a');
  const isOwn = (event: MeshEvent) => isOwnWork(event, node.disk);
  assert.equal(isOwn(opened()), false, 'nothing says what it was made for');
  await node.replica.append(BEGINS);
  assert.equal(isOwn(opened()), true);
  assert.equal(isOwn(opened({}, { actor: 'dependabot[bot]' })), false);
  assert.equal(isOwn(opened({ head: HEAD })), false, 'from a deleted fork');
  const said = opened({}, BY_ALICE);
  assert.equal(isOwn({ ...said, data: { ...said.data, review: REVIEW } }), false);
  await node.replica.append(approvalRecord(1, { subject: ISSUE, verdict: 'denied' }));
  assert.equal(isOwn(opened()), false);
});

test('replica / developed / a pull request made after an operator’s retry is known by its record', async () => {
  const node = await startedNode('a');
  const generationId = effectKey(buildEventId('replay', '1'), SLOT, PULL_REQUEST_EFFECT);
  const event = opened({ body: withMarker('Again.', { hops: 1, key: generationId }) });
  const pull = toPullCandidate(event) ?? assert.fail();
  assert.equal(lookupDevelopedPull(pull, node.disk), undefined);
  await node.replica.append({ ...MADE, generationId, textHash: HASH });
  const { subject, textHash, generation } = lookupDevelopedPull(pull, node.disk) ?? assert.fail();
  assert.deepEqual([subject, textHash, generation?.pr_number], [ISSUE, HASH, 7]);
});

test('replica / developed / the text built into it last counts, whatever the order of records', async () => {
  const later = { ...MADE, at: MADE.at + 5, textHash: 'b'.repeat(64) };
  const records = [BEGINS, { ...MADE, textHash: HASH }, later];
  for (const order of [records, records.toReversed()]) {
    const node = await startedNode('a');
    for (const record of order) await node.replica.append(record);
    assert.equal(lookupDevelopedPull(toPullCandidate(opened()) ?? assert.fail(), node.disk)?.textHash, later.textHash);
  }
});
