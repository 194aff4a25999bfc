import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Association, Trust } from '../../../../protocols/events/event.ts';
import { PERMISSIONS, type Permission } from '../../../../protocols/repositories/permission.ts';
import { type ApproverOptions, canApprove, canCommentApprove } from '../../../../roles/policy/approvers.ts';
import { issueEvent } from '../../../fakes/events.ts';
import { seeded } from '../../../fakes/manual-runtime.ts';

interface Case {
  readonly id: string;
  readonly association: Association;
  readonly permission?: Permission;
  readonly by?: readonly Trust[];
  readonly counts: boolean;
}

const CASES: readonly Case[] = [
  { id: 'a member, where nobody can ask', association: 'MEMBER', counts: true },
  { id: 'a contributor, where nobody can ask', association: 'CONTRIBUTOR', counts: false },
  { id: 'a private member who may write', association: 'CONTRIBUTOR', permission: 'write', counts: true },
  { id: 'a private member who only reads', association: 'CONTRIBUTOR', permission: 'read', counts: false },
  { id: 'a member who only reads', association: 'MEMBER', permission: 'read', counts: false },
  { id: 'a collaborator who may write', association: 'COLLABORATOR', permission: 'write', counts: true },
  { id: 'somebody without access', association: 'NONE', permission: 'none', counts: false },
  {
    id: 'who writes, where the owner decides',
    association: 'MEMBER',
    permission: 'write',
    by: ['owner'],
    counts: false,
  },
  { id: 'who administrates it, there', association: 'MEMBER', permission: 'admin', by: ['owner'], counts: true },
  {
    id: 'who administrates it, where nobody decides',
    association: 'OWNER',
    permission: 'admin',
    by: [],
    counts: false,
  },
];

function says(association: Association, options: ApproverOptions, permission?: Permission): boolean {
  const event = issueEvent({}, { actor: 'eli', authorassociation: association });
  const isKept = canCommentApprove({ author: 'eli', association, isBot: false, body: 'x' }, options, permission);
  assert.equal(canApprove(event, { author: 'eli' }, options, permission), isKept, 'events and the forge agree');
  return isKept;
}

for (const { id, association, permission, by, counts } of CASES) {
  test(`policy / say / ${id}: ${counts ? 'counts' : 'does not count'}`, () => {
    assert.equal(says(association, by === undefined ? {} : { by }, permission), counts);
  });
}

const ASSOCIATIONS: readonly Association[] = ['OWNER', 'MEMBER', 'COLLABORATOR', 'CONTRIBUTOR', 'NONE', 'UNKNOWN'];
const LEVELS: readonly Trust[] = ['owner', 'member', 'collaborator'];

test('policy / say / lists of names go before what GitHub says, and more access never means less of a say', () => {
  const random = seeded(7);
  const one = <T>(all: readonly T[]): T => all[Math.floor(random() * all.length)] as T;
  for (let i = 0; i < 500; i++) {
    const by = LEVELS.filter(() => random() < 0.5);
    const association = one(ASSOCIATIONS);
    const counts = PERMISSIONS.map((permission) => says(association, { by }, permission));
    assert.deepEqual(counts, counts.toSorted().reverse(), `${association} ${by}`);
    assert.deepEqual(counts.slice(2), [false, false], 'who cannot write');
    const permission = one([undefined, ...PERMISSIONS]);
    assert.equal(says(association, { by, isAlways: () => true }, permission), true);
    assert.equal(says(association, { by, isOwn: () => true, isAlways: () => true }, permission), false);
  }
});

test('approvers / a login that is listed for one forge has no say at another', () => {
  const counts = (listed: string, repository: string) => {
    const event = issueEvent({}, { actor: 'eli', authorassociation: 'NONE', repository });
    return canApprove(event, { author: 'eli' }, { isAlways: (account) => account === listed });
  };
  assert.deepEqual([counts('eli', 'acme/app'), counts('eli', 'git.example/acme/app')], [true, false]);
  assert.deepEqual(
    [counts('git.example/eli', 'acme/app'), counts('git.example/eli', 'git.example/acme/app')],
    [false, true],
  );
});
