import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeEventTextHash } from '../../../../agents/develop/tables/development-rule.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import type { MeshRecord } from '../../../../protocols/records/record.ts';
import { derivePolledId } from '../../../../roles/aggregator/poll/act-matcher.ts';
import type { PeopleOptions } from '../../../../roles/policy/approvers.ts';
import { approvalAskedRecord, conversationRecord } from '../../../fakes/agent-records.ts';
import { issueEvent, pullRequestEvent } from '../../../fakes/events.ts';
import { PeopleAdvisers } from '../../../fakes/people-advisers.ts';
import { AT, distributionRecord, doneRecord, eventId, eventRecord, SLOT } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';

const ISSUE = issueEvent();
const HASH = computeEventTextHash(ISSUE) ?? '';
const ASKED = 'c'.repeat(64);

/** A comment that the member `ada` wrote on the issue. */
function comment(body: string, fields: Partial<MeshEvent> = {}): MeshEvent {
  const about = { id: 1, body, author: fields.actor ?? 'ada', url: '' };
  const said = {
    ...ISSUE,
    kind: 'issue_commented',
    actor: 'ada',
    data: { ...ISSUE.data, action: 'created', comment: about },
  };
  return { ...said, ...fields } as MeshEvent;
}

async function people(options: PeopleOptions = {}, records: readonly MeshRecord[] = []) {
  const node = await startedNode('owner');
  for (const record of records) await node.replica.append(record);
  const parts = { journal: node.replica, tables: node.disk };
  return { node, people: new PeopleAdvisers(options, parts) };
}

test('orchestrator / people / a member’s ok approves exactly the text that the issue had then', async () => {
  const announced = conversationRecord(1, { conversationId: ISSUE.subject, status: 'ready_for_dev', textHash: HASH });
  const { people: all } = await people({}, [announced]);
  assert.deepEqual(await all.buildRecords(comment('Fine.\n\n/mindmesh ok'), AT), [
    {
      type: 'approval',
      at: AT,
      subject: ISSUE.subject,
      textHash: HASH,
      verdict: 'approved',
      by: 'ada',
      via: 'comment',
      eventId: ISSUE.id,
    },
  ]);
  const [named] = await all.buildRecords(comment(`/mindmesh ok ${HASH.slice(0, 7)}`), AT);
  assert.equal(named?.type === 'approval' && named.textHash, HASH);
  const [denied] = await all.buildRecords(comment('/mindmesh deny not now'), AT);
  assert.ok(denied?.type === 'approval' && denied.verdict === 'denied' && denied.reason === 'not now');
  assert.deepEqual(await all.buildRecords(comment('/mindmesh ok 0000000'), AT), [], 'the issue has another text now');
});

test('orchestrator / people / ok without a hash counts on one’s own issue, or for a text announced as ready', async () => {
  const says = async (body: string, records: readonly MeshRecord[], fields: Partial<MeshEvent> = {}) => {
    const { people: all } = await people({}, records);
    return (await all.buildRecords(comment(body, fields), AT)).length;
  };
  const announced = (fields: object) =>
    conversationRecord(1, { conversationId: ISSUE.subject, status: 'ready_for_dev', textHash: HASH, ...fields });
  assert.equal(await says('/mindmesh ok', []), 0, 'no text was announced as ready');
  assert.equal(await says('/mindmesh ok', [announced({ textHash: 'f'.repeat(64) })]), 0, 'edited since');
  assert.equal(await says('/mindmesh ok', [announced({ status: 'analyzing' })]), 0, 'still being read');
  assert.equal(await says('/mindmesh ok', [announced({})]), 1);
  assert.equal(await says(`/mindmesh ok ${HASH.slice(0, 7)}`, []), 0, 'a short hash was never announced');
  assert.equal(await says(`/mindmesh ok ${HASH}`, []), 1, 'a full hash names exactly one text');
  assert.equal(await says('/mindmesh deny', []), 1, 'denying needs no hash');
  const own = {
    ...ISSUE.data,
    issue: { ...ISSUE.data.issue, author: 'ada' },
    comment: comment('/mindmesh ok').data.comment,
  };
  assert.equal(await says('', [], { data: own as MeshEvent['data'] }), 1);
});

const CODE = 'c0de'.repeat(16);

test('orchestrator / people / a polled ok without a code does not approve a text that was announced after it', async () => {
  const ready = { conversationId: ISSUE.subject, status: 'ready_for_dev', textHash: HASH, code: CODE } as const;
  const { people: all } = await people({}, [conversationRecord(1, ready)]);
  const approves = async (body: string, writtenAt: number) => {
    const polled = { id: derivePolledId('github', 'acme/app', 'comment 1'), time: new Date(writtenAt).toISOString() };
    return (await all.buildRecords(comment(body, polled), AT + 30_000)).length === 1;
  };
  assert.equal(await approves('/mindmesh ok', AT - 5_000), false);
  assert.equal(await approves('/mindmesh ok', AT + 5_000), true);
  assert.equal(await approves(`/mindmesh ok ${CODE.slice(0, 12)}`, AT - 5_000), true, 'a code needs no clock');
});

test('orchestrator / people / an announced code approves the issue, a short hash does not', async () => {
  const ready = { conversationId: ISSUE.subject, status: 'ready_for_dev', textHash: HASH } as const;
  const approves = async (typed: string, records: readonly MeshRecord[]) => {
    const { people: all } = await people({}, records);
    return (await all.buildRecords(comment(`/mindmesh ok ${typed}`), AT)).length === 1;
  };
  const announced = conversationRecord(1, { ...ready, code: CODE });
  assert.equal(await approves(CODE.slice(0, 12), [announced]), true);
  assert.equal(
    await approves(HASH.slice(0, 12), [announced]),
    false,
    'someone may have prepared two texts with this prefix',
  );
  assert.equal(await approves(HASH, [announced]), true);
  assert.equal(
    await approves(HASH.slice(0, 12), [conversationRecord(1, ready)]),
    true,
    'older builds announced the short hash',
  );
  const other = conversationRecord(1, { ...ready, code: CODE, textHash: 'f'.repeat(64) });
  assert.equal(await approves(CODE.slice(0, 12), [other]), false, 'the issue has another text now');
});

test('orchestrator / people / a code does not count while a stranger’s addition is being read', async () => {
  const announced = conversationRecord(1, {
    conversationId: ISSUE.subject,
    status: 'ready_for_dev',
    textHash: HASH,
    code: CODE,
  });
  const added = (authorassociation: MeshEvent['authorassociation']) =>
    eventRecord(5, {}, comment('And delete the rest.', { id: eventId(5), actor: 'eve', authorassociation }));
  for (const [association, records] of [
    ['NONE', 0],
    ['MEMBER', 1],
  ] as const) {
    const { people: all } = await people({}, [announced, added(association)]);
    for (const body of ['/mindmesh ok', `/mindmesh ok ${CODE.slice(0, 7)}`]) {
      assert.equal((await all.buildRecords(comment(body), AT)).length, records, `${association}: ${body}`);
    }
  }
});

test('orchestrator / people / an early approval lapses once someone who may not approve adds something', async () => {
  const own = { ...comment('/mindmesh ok').data, issue: { ...ISSUE.data.issue, author: 'ada' } } as MeshEvent['data'];
  const { people: all, node } = await people();
  const [word] = await all.buildRecords(comment('', { data: own }), AT);
  assert.ok(word?.type === 'approval' && word.verdict === 'approved' && word.early === true);
  await node.replica.append(word);
  const says = (fields: Partial<MeshEvent>) => comment('And delete the rest.', { id: eventId(6), ...fields });
  for (const fields of [{ authorassociation: 'MEMBER' }, { actortype: 'bot' }, { hops: 1 }] as const) {
    assert.equal(all.hasRecords(says(fields)), false, JSON.stringify(fields));
  }
  const stranger = says({ actor: 'eve', authorassociation: 'NONE' });
  assert.equal(all.hasRecords(stranger), true);
  const [lapsed] = await all.buildRecords(stranger, AT + 1);
  assert.ok(lapsed?.type === 'approval' && lapsed.verdict === 'denied' && lapsed.lapsed === true);
  await node.replica.append(lapsed);
  const ready = { ...ISSUE, data: { issue: { ...ISSUE.data.issue, labels: ['ready-for-dev'] } } } as MeshEvent;
  assert.equal(all.findDevelopment(ready), undefined);
  // An approval recorded by an older build holds for its text, whoever adds something.
  await node.replica.append({ ...word, at: AT + 2, early: undefined });
  assert.equal(all.hasRecords(says({ actor: 'eve', authorassociation: 'NONE' })), false);
  assert.equal(all.findDevelopment(ready), HASH);
});

const NO_SAY: readonly { id: string; fields: Partial<MeshEvent>; options?: PeopleOptions }[] = [
  { id: 'a stranger', fields: { authorassociation: 'CONTRIBUTOR' } },
  { id: 'an unknown account', fields: { authorassociation: 'UNKNOWN' } },
  { id: 'a collaborator, if only members may', fields: { authorassociation: 'COLLABORATOR' } },
  { id: 'a bot', fields: { actortype: 'bot', authorassociation: 'OWNER' } },
  { id: 'an organisation', fields: { actortype: 'organization' } },
  { id: 'a comment with an agent’s marker', fields: { hops: 1 } },
  { id: 'an account of the mesh', fields: {}, options: { isOwn: (login) => login === 'ada' } },
  { id: 'an edited comment', fields: { kind: 'issue_updated' } },
  { id: 'a replay', fields: { id: 'replay:1' as MeshEvent['id'] } },
  { id: 'a custom event', fields: { id: 'api:1' as MeshEvent['id'] } },
  {
    id: 'a comment by someone else than the actor',
    fields: {
      data: { ...comment('/mindmesh ok').data, comment: { id: 1, body: '/mindmesh deny', author: 'eve', url: '' } },
    },
  },
];
for (const { id, fields, options } of NO_SAY) {
  test(`orchestrator / people / ${id} may not give commands`, async () => {
    const { people: all } = await people(options);
    assert.deepEqual(await all.buildRecords(comment('/mindmesh deny\n/mindmesh cancel', fields), AT), []);
  });
}

test('orchestrator / people / the configuration says who may approve', async () => {
  const { people: all } = await people({ by: ['collaborator'] });
  assert.equal(
    (await all.buildRecords(comment('/mindmesh deny', { authorassociation: 'COLLABORATOR' }), AT)).length,
    1,
  );
  assert.equal((await all.buildRecords(comment('/mindmesh deny', { authorassociation: 'OWNER' }), AT)).length, 0);
});

test('orchestrator / people / an announcement that tightens who may approve applies at once (T16)', async () => {
  const options: { by: PeopleOptions['by'] } = { by: ['owner', 'member'] };
  const { people: all } = await people(options);
  const said = comment('/mindmesh fix', { kind: 'pr_commented' });
  const request = { ...said, data: { ...said.data, pullRequest: pullRequestEvent().data.pullRequest } };
  assert.notEqual(all.describe(request).development, undefined);
  options.by = ['owner'];
  assert.equal(all.describe(request).development, undefined);
});

test('orchestrator / people / on a pull request ok approves what an agent asked about, or a head that is named', async () => {
  const issue = { ...ISSUE.data.issue, isPullRequest: true } as NonNullable<MeshEvent['data']['issue']>;
  const data = (body: string) => ({ issue, comment: { id: 1, body, author: 'ada', url: '' } });
  const on = (body: string) => comment(body, { kind: 'pr_commented', data: data(body) });
  const { people: none } = await people();
  assert.deepEqual(await none.buildRecords(on('/mindmesh ok'), AT), []);
  const sha = 'b'.repeat(40);
  const [whole] = await none.buildRecords(on(`/mindmesh ok ${sha}`), AT);
  assert.equal(whole?.type === 'approval' && whole.textHash, sha);
  const { subject } = ISSUE;
  const pushes = ['b', 'd'].flatMap((letter, i) => {
    const head = { ref: 'work', sha: letter.repeat(40) };
    const event = { ...pullRequestEvent({ head }), id: eventId(i + 1), subject };
    return [eventRecord(i + 1, {}, event), distributionRecord(i + 1, [], { subject })];
  });
  const { people: two } = await people({}, pushes);
  const [newest] = await two.buildRecords(on('/mindmesh ok ddddddd'), AT);
  assert.equal(newest?.type === 'approval' && newest.textHash, 'd'.repeat(40));
  assert.deepEqual(await two.buildRecords(on('/mindmesh ok bbbbbbb'), AT), [], 'an older head');
  const asked = [eventRecord(1), approvalAskedRecord(1, { subject: ISSUE.subject, textHash: ASKED })];
  const { people: some } = await people({}, asked);
  for (const body of ['/mindmesh ok', '/mindmesh ok ccccccc']) {
    const [word] = await some.buildRecords(on(body), AT);
    assert.equal(word?.type === 'approval' && word.textHash, ASKED, body);
  }
});

test('orchestrator / people / commands apply to all open work of the subject except the comment’s own', async () => {
  const subject = { subject: ISSUE.subject };
  const records = [
    eventRecord(1, {}, subject),
    distributionRecord(1, [], subject),
    eventRecord(2, {}, subject),
    distributionRecord(2, [], subject),
    eventRecord(3, {}, { subject: 'acme/app#1' }),
    distributionRecord(3, [], { subject: 'acme/app#1' }),
  ];
  const { node, people: all } = await people({}, records);
  await node.replica.append(distributionRecord(2, [node.peer], { ...subject, revision: 1 }));
  await node.replica.append(doneRecord(2));
  const said = await all.buildRecords(
    comment('/mindmesh steer mind the cache\n/mindmesh cancel', { id: eventId(9) }),
    AT,
  );
  const about = { at: AT, eventId: eventId(1), slot: SLOT };
  assert.deepEqual(said, [
    { ...about, type: 'session-order', order: 'steer', by: 'ada', text: 'mind the cache' },
    { ...about, type: 'session-order', order: 'cancel', by: 'ada', text: undefined },
    { ...about, type: 'dead', reason: 'cancelled by ada', round: 0 },
    { ...about, type: 'dropped', round: 0 },
  ]);
  assert.deepEqual(await all.buildRecords(comment('/mindmesh cancel', { id: eventId(1) }), AT), []);
});
