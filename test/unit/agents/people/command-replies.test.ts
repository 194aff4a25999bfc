import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CommandReplies } from '../../../../agents/people/command-replies.ts';
import { effectKey } from '../../../../protocols/effects/effects.ts';
import { MeshError } from '../../../../protocols/errors.ts';
import type { MeshEvent } from '../../../../protocols/events/event.ts';
import { isAddressed } from '../../../../roles/policy/commands.ts';
import { SAME_ACT_RULE } from '../../../../roles/policy/same-act.ts';
import { buildPermissionRecord } from '../../../../roles/replica/queries/permissions.ts';
import { EffectRecorder } from '../../../fakes/effect-recorder.ts';
import { issueEvent } from '../../../fakes/events.ts';
import { memberOf } from '../../../fakes/members.ts';
import * as records from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { replyEvent } from '../../../fakes/replies.ts';

const ID = records.eventId(1);
const isOwn = (login: string) => login === 'own';

function comment(body: string, fields: Partial<MeshEvent> = {}): MeshEvent {
  const said = { comment: { id: 51, body, author: 'ada', url: '' }, action: 'created' };
  const event = issueEvent({ number: 7 }, { id: ID, kind: 'issue_commented', actor: 'ada' });
  return { ...event, data: { ...event.data, ...said }, ...fields };
}

/** May write, but not approve. */
const WRITER = { authorassociation: 'COLLABORATOR' } as const;

/** Returns a comment of ada below a pull request. */
function onPull(body: string, fields: Partial<MeshEvent> = {}, author = 'bob'): MeshEvent {
  const { data, ...event } = comment(body, { kind: 'pr_commented', ...fields });
  return { ...event, data: { ...data, issue: data.issue && { ...data.issue, author, isPullRequest: true } } };
}

async function world() {
  const node = await startedNode('me');
  const { peer, replica: journal, disk: tables, runtime } = node;
  const me = { ...memberOf('me', { roles: ['general'], asksGitHub: true, writes: ['comment'] }), peer };
  const effects = new EffectRecorder();
  const roster = { members: () => [me], onChange: () => {} };
  const replies = () =>
    new CommandReplies(
      { self: peer, approvers: { isOwn, isAskable: isOwn } },
      { journal, tables, roster, service: effects, runtime, redact: (text) => text },
    );
  const at = runtime.wall();
  const takeIn = (event: MeshEvent) => journal.append({ ...records.eventRecord(1), at, event });
  const decide = async () => {
    await journal.append({ ...records.distributionRecord(1, [peer]), at, kind: 'issue_commented' });
    await runtime.advance(1);
  };
  return { ...node, effects, replies, takeIn, decide };
}

test('people / replies / who writes with the account of the mesh is told why commands are ignored', async () => {
  for (const hops of [0, 1]) {
    const { effects, replies, takeIn, decide } = await world();
    replies();
    const event = comment('', { actor: 'own', hops });
    const said = { id: 51, body: '/mindmesh review', author: 'own', url: '' };
    await takeIn({ ...event, data: { ...event.data, comment: said } });
    await decide();
    const told = effects.done.map(({ body }) => String(body).split(',')[0]);
    assert.deepEqual(told, hops === 0 ? ['Commands from this account are ignored'] : []);
  }
});

test('people / replies / a member is told that the permission was not confirmed, and a stranger is not', async () => {
  for (const authorassociation of ['MEMBER', 'NONE'] as const) {
    const { effects, replies, takeIn, decide, replica, runtime } = await world();
    replies();
    const event = comment('/mindmesh ok', { authorassociation });
    await takeIn(event);
    const failure = { login: 'ada', repository: event.repository, problem: 'Bad credentials' };
    await replica.append(buildPermissionRecord(event, 'approval', failure, runtime.wall()));
    await decide();
    const told = effects.done.map(({ body }) => String(body).split(',')[0]);
    assert.deepEqual(told, authorassociation === 'MEMBER' ? ['Nothing was done'] : []);
  }
});

test('people / replies / a member’s command gets a reaction once it is decided, in any order of records', async () => {
  for (const isDecidedFirst of [false, true]) {
    const { effects, replies, takeIn, decide, runtime, replica } = await world();
    replies();
    const order = { eventId: ID, slot: records.SLOT, order: 'pause', by: 'ada', at: runtime.wall() } as const;
    await replica.append({ type: 'session-order', ...order });
    if (isDecidedFirst) await decide();
    await takeIn(comment('/mindmesh pause', { subject: 'acme/app#7' }));
    await runtime.advance(1);
    assert.equal(effects.done.length, isDecidedFirst ? 1 : 0);
    if (!isDecidedFirst) await decide();
    const [{ kind, target, body, name } = assert.fail('nothing was done'), ...more] = effects.done;
    assert.deepEqual([kind, body, name, more], ['reaction', { content: '+1' }, 'reply', []]);
    assert.deepEqual(target, { repository: 'acme/app', comment: 51, on: 'thread' });
  }
});

const UNMET: readonly (readonly [command: string, reply: RegExp])[] = [
  ['pause', /^No agent is working on this now, so there is nothing to pause/],
  ['resume', /nothing to resume/],
  ['cancel', /nothing to cancel/],
  ['steer use a table', /nothing to steer/],
  ['deny 0123abcd', /^Nothing was denied/],
  ['review', /works on pull requests, not on issues/],
  ['prove', /pull requests.*issues/],
  ['override it is fine', /pull requests.*issues/],
  ['why', /pull requests.*issues/],
  ['ask why?', /pull requests.*issues/],
];
for (const [command, reply] of UNMET) {
  test(`people / replies / \`${command}\` below an idle issue gets the reason, and no reaction`, async () => {
    const { effects, replies, takeIn, decide } = await world();
    replies();
    await takeIn(comment(`/mindmesh ${command}`));
    await decide();
    assert.deepEqual(
      effects.done.map(({ kind }) => kind),
      ['comment'],
    );
    assert.match(String(effects.done[0]?.body), reply);
  });
}

test('people / replies / help lists the commands that work there, and a stranger gets none', async () => {
  const listHelp = async (fields: Partial<MeshEvent>) => {
    const { effects, replies, takeIn, decide } = await world();
    replies();
    await takeIn(comment('/mindmesh help', fields));
    await decide();
    const rows = effects.done.flatMap(({ body }) => [...String(body).matchAll(/^\| `\/mindmesh (\w+)/gm)]);
    assert.ok(effects.done.every(({ body }) => !isAddressed(String(body)) && !String(body).includes('not a command')));
    return [...new Set(rows.map(([, name]) => name))].join(' ');
  };
  assert.equal(await listHelp({}), 'ok deny steer pause resume cancel forget help');
  assert.equal(
    await listHelp(onPull('/mindmesh help')),
    'review why ask fix prove override accept ok deny steer pause resume cancel forget help',
  );
  assert.equal(await listHelp(onPull('/mindmesh help', WRITER, 'ada')), 'review why ask help');
  assert.equal(await listHelp(onPull('/mindmesh help', WRITER)), '');
  assert.equal(await listHelp({ authorassociation: 'NONE' }), '');
});

test('people / replies / an author with write permission gets the reaction for the commands of authors', async () => {
  const listReplies = async (command: string, author: string) => {
    const { effects, replies, takeIn, decide } = await world();
    replies();
    await takeIn(onPull(`/mindmesh ${command}`, WRITER, author));
    await decide();
    return effects.done.map(({ body }) => body);
  };
  for (const command of ['review', 'why', 'ask is it safe?']) {
    assert.deepEqual(await listReplies(command, 'ada'), [{ content: 'eyes' }], command);
    assert.deepEqual(await listReplies(command, 'bob'), [], command);
  }
  assert.deepEqual(await listReplies('override it is fine', 'ada'), [
    'Only people who may approve can use `/mindmesh override`.',
  ]);
});

test('people / replies / an override that was routed but not recorded is not reported as done', async () => {
  const { effects, replies, takeIn, decide } = await world();
  replies();
  await takeIn(onPull('/mindmesh override it is fine'));
  await decide();
  assert.match(String(effects.done[0]?.body), /^Nothing was overridden\. Repeat the command/);
});

test('people / replies / the duplicate of a comment gets no reply of its own', async () => {
  const { effects, replies, takeIn, replica, runtime } = await world();
  replies();
  await takeIn(onPull('/mindmesh override it is fine'));
  await replica.append(records.distributionRecord(1, [], { at: runtime.wall(), slots: [], rule: SAME_ACT_RULE }));
  await runtime.advance(1);
  assert.deepEqual(effects.done, []);
});

test('people / replies / a member’s mention gets a reaction if a general was asked to answer', async () => {
  const listReplies = async (body: string, isQuestion: boolean, fields: Partial<MeshEvent> = {}) => {
    const { effects, replies, takeIn, replica, runtime, peer } = await world();
    replies();
    await takeIn(replyEvent(body, { id: ID, kind: 'pr_commented', ...fields }, {}));
    await replica.append(
      records.distributionRecord(1, [peer], { at: runtime.wall(), ...(isQuestion && { isQuestion }) }),
    );
    await runtime.advance(1);
    return effects.done.map(({ body }) => body);
  };
  assert.deepEqual(await listReplies('@own is this safe?', true), [{ content: 'eyes' }]);
  assert.deepEqual(await listReplies('@own is this safe?', false), []);
  assert.deepEqual(await listReplies('@bob is this safe?', true), []);
  assert.deepEqual(await listReplies('@own is this safe?', true, { authorassociation: 'NONE' }), []);
  assert.deepEqual(await listReplies('@own is this safe?', true, { actor: 'own' }), []);
});

test('people / replies / a question that goes to nobody is not acknowledged', async () => {
  const { effects, replies, takeIn, replica, runtime } = await world();
  replies();
  await takeIn(onPull('/mindmesh ask why?'));
  await replica.append(records.distributionRecord(1, [], { at: runtime.wall(), slots: [] }));
  await runtime.advance(1);
  assert.match(String(effects.done[0]?.body), /^No agent .*`\/mindmesh ask`/);
});

test('people / replies / a request for a proof that no developer takes gets the reason', async () => {
  const { waiting: none } = records.distributionRecord(1, []);
  const queued = [{ general: 'developer-general', reason: 'nobody offers it' }];
  for (const [body, waiting, reply] of [
    ['/mindmesh prove', none, /^No agent .*`\/mindmesh prove`.*`\.$/],
    ['/mindmesh prove', queued, /^No agent .* queued/],
    ['/mindmesh prove\n/mindmesh fix', none, /as a separate comment/],
  ] as const) {
    const { effects, replies, takeIn, replica, runtime } = await world();
    replies();
    await takeIn(replyEvent(body, { id: ID }));
    await replica.append(records.distributionRecord(1, [], { at: runtime.wall(), slots: [], waiting }));
    await runtime.advance(1);
    assert.match(String(effects.done[0]?.body), reply);
  }
});

for (const isAsked of [false, true]) {
  test(`people / replies / the approval of a commit gets ${isAsked ? 'a reaction' : 'the reason'} if ${isAsked ? 'an' : 'no'} agent waits for it`, async () => {
    const { effects, replies, takeIn, decide, replica, runtime } = await world();
    replies();
    const text = { v: 1, at: runtime.wall(), subject: 'acme/app#7', textHash: 'a'.repeat(40) } as const;
    const task = { eventId: records.eventId(2), slot: records.SLOT };
    const question = { ...task, key: effectKey(task.eventId, task.slot, 'a'), general: 'reviewer', what: 'a review' };
    if (isAsked) await replica.append({ ...text, type: 'approval-asked', ...question });
    await takeIn(onPull('/mindmesh ok aaaaaaa', { subject: text.subject }));
    await replica.append({ ...text, type: 'approval', verdict: 'approved', by: 'ada', via: 'comment', eventId: ID });
    await decide();
    assert.match(JSON.stringify(effects.done.map(({ body }) => body)), isAsked ? /"\+1"/ : /no agent is waiting/);
  });
}

const UNHEARD: readonly { id: string; event: MeshEvent }[] = [
  { id: 'a stranger', event: comment('/mindmesh aprove', { authorassociation: 'NONE' }) },
  { id: 'an agent', event: comment('/mindmesh pause', { hops: 1 }) },
  { id: 'who edits a comment', event: comment('/mindmesh pause', { kind: 'issue_updated' }) },
  { id: 'who says nothing to the mesh', event: comment('Thanks.') },
  {
    id: 'a member where nobody can comment',
    event: comment('/mindmesh pause', { data: { ...comment('/mindmesh pause').data, readers: 'nobody' } }),
  },
];
for (const { id, event } of UNHEARD) {
  test(`people / replies / ${id} gets nothing`, async () => {
    const { effects, replies, takeIn, decide } = await world();
    replies();
    await takeIn(event);
    await decide();
    assert.deepEqual(effects.done, []);
  });
}

test('people / replies / a reply waits for GitHub’s rate limit, and the next start catches up', async () => {
  const { effects, replies, takeIn, decide, runtime } = await world();
  const first = replies();
  const retryAt = runtime.wall() + 90_000;
  effects.problem = new MeshError('github-rate-limited', { request: 'POST', seconds: 90 }, { retryAt });
  await takeIn(comment('/mindmesh aprove'));
  await decide();
  effects.problem = undefined;
  await runtime.advance(80_000);
  assert.equal(effects.done.length, 0);
  await first.stop();
  await replies().start();
  await runtime.advance(1);
  assert.deepEqual(
    effects.done.map(({ kind, target }) => [kind, target.number]),
    [['comment', 7]],
  );
});
