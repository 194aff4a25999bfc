import assert from 'node:assert/strict';
import { test } from 'node:test';
import { AwaitedPermissions } from '../../../../agents/people/awaited-permissions.ts';
import { PeopleCommands } from '../../../../agents/people/commands.ts';
import { listOverrideRefusals } from '../../../../agents/people/override-lookups.ts';
import { Permissions } from '../../../../agents/people/permissions.ts';
import { listOverrides } from '../../../../agents/review/overrides/overrides.ts';
import { sharedKey } from '../../../../protocols/effects/effects.ts';
import type { NodeCard } from '../../../../protocols/presence.ts';
import { PERMISSION_WAIT_MS } from '../../../../protocols/repositories/permission.ts';
import type { OverrideFacts, OverrideLookup } from '../../../../protocols/work/override.ts';
import type { ApproverOptions, PeopleOptions } from '../../../../roles/policy/approvers.ts';
import { mayVouch } from '../../../../roles/policy/record-rights.ts';
import { buildPermissionRecord, canActorUse } from '../../../../roles/replica/queries/permissions.ts';
import { pullRequestEvent } from '../../../fakes/events.ts';
import { memberOf } from '../../../fakes/members.ts';
import { AT, effectRecord, eventRecord } from '../../../fakes/records.ts';
import { startedNode } from '../../../fakes/replica-node.ts';
import { replyEvent } from '../../../fakes/replies.ts';
import { waitFor } from '../../../support/wait-for.ts';

const facts = { base: 'main', head: 'a'.repeat(40), findings: [] };
const EVENT = replyEvent(`/mindmesh override ${facts.head} hotfix`, { authorassociation: 'OWNER' });
const ALWAYS = { isAlways: () => true };

const CASES: readonly (readonly [string, Partial<OverrideLookup> | undefined, ApproverOptions, string])[] = [
  ['write permission', { permission: 'write', facts }, {}, 'overridden'],
  ['read permission', { permission: 'read', facts }, {}, 'not-allowed'],
  ['write permission where only owners approve', { permission: 'write', facts }, { by: ['owner'] }, 'not-allowed'],
  ['no answer', undefined, {}, 'unconfirmed'],
  ['no permission in the answer', { facts }, {}, 'unconfirmed'],
  ['a pull request that cannot be read', { permission: 'admin', problem: 'refused' }, {}, 'unconfirmed'],
  ['an account that the asking node knows as its own', { permission: 'admin' }, {}, 'not-allowed'],
  ['approvals.never', { permission: 'admin', facts }, { ...ALWAYS, isOwn: () => true }, 'not-allowed'],
  ['approvals.always', { facts }, ALWAYS, 'overridden'],
  ['approvals.always and no answer', undefined, ALWAYS, 'unconfirmed'],
];
for (const [name, answer, approvers, expected] of CASES) {
  test(`orchestrator / override / of an owner with ${name} is ${expected}, once`, async () => {
    const { replica: journal, disk: tables } = await startedNode('me');
    const lookup = { login: EVENT.actor, repository: EVENT.repository, ...answer };
    if (answer) await journal.append(buildPermissionRecord(EVENT, 'override', lookup, AT));
    const people = new PeopleCommands(approvers, { journal, tables });
    const records = await people.planRecords(EVENT)?.(AT);
    assert.ok(records);
    for (const record of [...records, ...records]) await journal.append(record);
    const refusals = listOverrideRefusals(EVENT.id, tables).map(({ code }) => code);
    assert.deepEqual([...listOverrides(EVENT.subject, tables).map(() => 'overridden'), ...refusals], [expected]);
  });
}

const WITHOUT_HASH = replyEvent('/mindmesh override hotfix', { authorassociation: 'OWNER' });
const WRITTEN_AT = Date.parse(WITHOUT_HASH.time);
const [EARLY, MIDDLE, LATE] = [WRITTEN_AT - 30_000, WRITTEN_AT - 20_000, WRITTEN_AT - 10_000];

const CHECKS: readonly (readonly [string, checkedAt: number, Partial<OverrideFacts>, string])[] = [
  ['before the comment', MIDDLE, {}, 'overridden'],
  ['in the second of the comment', WRITTEN_AT, {}, 'unchecked-head'],
  ['before a force push', MIDDLE, { forcePushedAt: LATE }, 'unchecked-head'],
  ['before a change of base', MIDDLE, { baseChangedAt: LATE }, 'unchecked-head'],
  [
    'between a force push and a change of base',
    MIDDLE,
    { forcePushedAt: EARLY, baseChangedAt: LATE },
    'unchecked-head',
  ],
  [
    'between a change of base and a force push',
    MIDDLE,
    { baseChangedAt: EARLY, forcePushedAt: LATE },
    'unchecked-head',
  ],
  ['after a force push and a change of base', LATE, { forcePushedAt: EARLY, baseChangedAt: MIDDLE }, 'overridden'],
];
for (const [name, at, rewrites, expected] of CHECKS) {
  test(`orchestrator / override / without a hash, with a check from ${name}, is ${expected}`, async () => {
    const { replica: journal, disk: tables } = await startedNode('me');
    const { actor: login, repository, id, subject } = WITHOUT_HASH;
    const { data } = pullRequestEvent({ head: { ref: 'work', sha: facts.head } });
    await journal.append(eventRecord(2, {}, { data, time: new Date(EARLY).toISOString() }));
    await journal.append(effectRecord(2, { at, kind: 'check-run', key: sharedKey(repository, `check ${facts.head}`) }));
    const lookup = { login, repository, permission: 'write', facts: { ...facts, ...rewrites } } as const;
    await journal.append(buildPermissionRecord(WITHOUT_HASH, 'override', lookup, AT));
    const people = new PeopleCommands({}, { journal, tables });
    for (const record of (await people.planRecords(WITHOUT_HASH)?.(AT)) ?? []) await journal.append(record);
    const refusals = listOverrideRefusals(id, tables).map(({ code }) => code);
    assert.deepEqual([...listOverrides(subject, tables).map(() => 'overridden'), ...refusals], [expected]);
  });
}

const ASKER = memberOf('asker', { asksGitHub: true }).presence.card;

async function awaitedWith(askers: readonly NodeCard[], approvers: PeopleOptions = {}) {
  const { replica: journal, disk: tables, runtime } = await startedNode('me');
  const parts = { journal, tables, runtime, canAsk: () => false, listAskers: () => askers };
  return { awaited: new AwaitedPermissions(approvers, parts), tables, runtime };
}

const OK = replyEvent('/mindmesh ok', { authorassociation: 'OWNER' });

for (const [name, event] of [
  ['override', EVENT],
  ['ok', OK],
] as const) {
  test(`orchestrator / ${name} / waits for the forge up to its limit, and then has no effect`, async () => {
    const { awaited, tables, runtime } = await awaitedWith([ASKER]);
    assert.equal(awaited.awaitsUntil(event), runtime.monotonic() + PERMISSION_WAIT_MS);
    await runtime.advance(PERMISSION_WAIT_MS);
    await waitFor('the end of the wait', () => awaited.awaitsUntil(event) === undefined);
    assert.equal(canActorUse(name, event, tables), false);
  });
}

test('orchestrator / ok / without any credential for the forge, the association decides at once', async () => {
  const { awaited, tables } = await awaitedWith([]);
  assert.deepEqual([awaited.awaitsUntil(OK), awaited.awaitsUntil(EVENT)], [undefined, undefined]);
  assert.ok(canActorUse('ok', OK, tables));
});

test('orchestrator / ok / is refused within seconds if no lookup would count', async () => {
  const { awaited, tables, runtime } = await awaitedWith([ASKER], { mayVouch: () => false });
  awaited.awaitsUntil(OK);
  await runtime.advance(5_000);
  await waitFor('the end of the wait', () => awaited.awaitsUntil(OK) === undefined);
  assert.equal(canActorUse('ok', OK, tables), false);
});

test('orchestrator / override / does not wait for a node whose credential cannot record the answer', async () => {
  const { peer, replica, disk: tables, runtime } = await startedNode('me');
  const me = { ...memberOf('me', { roles: ['general'], asksGitHub: true }), peer };
  const forge = { permission: async () => 'write' as const };
  const roster = { members: () => [me], onChange: () => {} };
  const parts = { forge, readOverrideFacts: async () => facts, mayVouch, journal: replica, tables, roster, runtime };
  await new Permissions({ self: peer, org: me.presence.card.org }, parts).start();
  await replica.append({ ...eventRecord(1), at: runtime.wall(), event: EVENT });
  await runtime.advance(1);
  const awaited = new AwaitedPermissions(
    { mayVouch },
    { ...parts, canAsk: () => false, listAskers: () => [me.presence.card] },
  );
  assert.deepEqual(listOverrideRefusals(EVENT.id, tables), [{ code: 'unconfirmed' }]);
  awaited.awaitsUntil(EVENT);
  await runtime.advance(5_000);
  await waitFor('the end of the wait', () => awaited.awaitsUntil(EVENT) === undefined);
});
