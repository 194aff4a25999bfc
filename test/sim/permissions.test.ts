import assert from 'node:assert/strict';
import { test } from 'node:test';
import { computeEventTextHash } from '../../agents/develop/tables/development-rule.ts';
import { Permissions } from '../../agents/people/permissions.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import type { Permission } from '../../protocols/repositories/permission.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import type { ApproverOptions } from '../../roles/policy/approvers.ts';
import { mayVouch } from '../../roles/policy/record-rights.ts';
import { rendezvousOrder } from '../../roles/policy/rendezvous.ts';
import { conversationRecord } from '../fakes/agent-records.ts';
import { issueEvent } from '../fakes/events.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';
import { only } from '../fakes/sim-orchestration.ts';

/** GitHub's answer to a node: a permission, undefined if its token does not cover the repository, or an error. */
type Answer = Permission | undefined | 'away' | 'never';

const AWAY = new MeshError('github-unavailable', { request: 'GET', problem: 'down' });
const ISSUE = issueEvent({ labels: ['ready-for-dev'], author: 'ann' });

function okOf(association: MeshEvent['authorassociation'], body = '/mindmesh ok'): MeshEvent {
  const comment = { id: 1, body, author: 'eli', url: '' };
  const said = { kind: 'issue_commented', actor: 'eli', authorassociation: association } as const;
  return { ...ISSUE, ...said, data: { ...ISSUE.data, action: 'created', comment } };
}

/** Returns a mesh with an orchestrator without a token, and two nodes with one. */
async function meshWith(
  answers: { readonly gen1: Answer; readonly gen2: Answer },
  generalOnly?: string,
  approvers?: ApproverOptions,
) {
  const mesh = new SimMesh(only({ generals: ['triage'] }));
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  const asked: string[] = [];
  const now: Record<'gen1' | 'gen2', Answer> = { ...answers };
  for (const name of ['gen1', 'gen2'] as const) {
    const { card, runtime, disk, boot } = await mesh.add(name, {
      roles: name === generalOnly ? ['general'] : ['aggregator', 'general'],
      offers: ['triage-general', 'security-general'],
      asksGitHub: true,
    });
    const permission = async () => {
      asked.push(name);
      const answer = now[name];
      if (answer === 'away') throw AWAY;
      return answer === 'never' ? new Promise<undefined>(() => {}) : answer;
    };
    const parts = { forge: { permission }, journal: boot.replica, tables: disk, roster: boot.roster, runtime };
    await new Permissions(
      { self: card.peer, org: card.org, approvers },
      { ...parts, mayVouch, readOverrideFacts: () => assert.fail('no comment is an override') },
    ).start();
  }
  const told = {
    conversationId: ISSUE.subject,
    status: 'ready_for_dev',
    textHash: computeEventTextHash(ISSUE) ?? '',
  } as const;
  await mesh.append('gen1', conversationRecord(1, told));
  await mesh.advance(3_000);
  const [first, second] = rendezvousOrder(
    ISSUE.id,
    ['gen1', 'gen2'].map((name) => mesh.node(name).card.peer),
  ).map((peer) => mesh.nameOf(peer)) as ['gen1' | 'gen2', 'gen1' | 'gen2'];
  const decide = async (event: MeshEvent) => {
    await mesh.emit(event);
    return awaitDecision(mesh, event);
  };
  return { mesh, asked, now, first, second, decide };
}

/** Returns whether development started, and how long the decision took. */
async function awaitDecision(mesh: SimMesh, { id }: MeshEvent) {
  const since = mesh.clock.now;
  await mesh.until('it is decided', async () => (await mesh.story(id)).distribution !== undefined, 700_000);
  const { distribution } = await mesh.story(id);
  return { begins: distribution?.development !== undefined, ms: mesh.clock.now - since };
}

const ANSWERS: readonly { association: MeshEvent['authorassociation']; answer: Answer; begins: boolean }[] = [
  { association: 'CONTRIBUTOR', answer: 'write', begins: true },
  { association: 'CONTRIBUTOR', answer: 'read', begins: false },
  { association: 'MEMBER', answer: 'read', begins: false },
  { association: 'MEMBER', answer: 'admin', begins: true },
  { association: 'MEMBER', answer: undefined, begins: false },
  { association: 'CONTRIBUTOR', answer: undefined, begins: false },
];
for (const { association, answer, begins } of ANSWERS) {
  test(`permissions / ${association}, and GitHub says ${answer ?? 'nothing'} / development ${begins ? 'begins' : 'does not begin'}`, async () => {
    const { decide, asked } = await meshWith({ gen1: answer, gen2: answer });
    const decided = await decide(okOf(association));
    assert.equal(decided.begins, begins);
    assert.ok(decided.ms <= 7_000, `${decided.ms} ms`);
    assert.equal(asked.length, answer === undefined ? 2 : 1);
  });
}

test('permissions / turns / another node asks GitHub if the first is gone or its token does not cover the repository', async () => {
  for (const failing of ['never', undefined] as const) {
    const { decide, now, first, second, asked } = await meshWith({ gen1: 'write', gen2: 'write' });
    now[first] = failing;
    assert.equal((await decide(okOf('CONTRIBUTOR'))).begins, true, `${failing}`);
    assert.deepEqual(asked, [first, second]);
  }
});

test('permissions / an outage / an approval waits for GitHub, whose answer decides (T6)', async () => {
  for (const answer of ['read', 'write'] as const) {
    const { now, mesh } = await meshWith({ gen1: 'away', gen2: 'away' });
    const event = okOf('MEMBER');
    await mesh.emit(event);
    await mesh.advance(15 * MINUTE_MS);
    assert.equal((await mesh.story(event.id)).distribution, undefined);
    Object.assign(now, { gen1: answer, gen2: answer });
    assert.equal((await awaitDecision(mesh, event)).begins, answer === 'write');
  }
});

test('permissions / an outage / an approval also waits while the nodes with a token are down', async () => {
  const { mesh } = await meshWith({ gen1: 'read', gen2: 'read' });
  for (const name of ['gen1', 'gen2', 'orc']) await mesh.crash(name);
  await mesh.restart('orc');
  const event = okOf('MEMBER');
  await mesh.emit(event);
  await mesh.advance(5 * MINUTE_MS);
  assert.equal((await mesh.story(event.id)).distribution, undefined);
});

test('permissions / other settings / the owner gets its answer from nodes that would not need one', async () => {
  const { decide } = await meshWith({ gen1: 'write', gen2: 'write' }, undefined, { isAlways: () => true });
  const { begins, ms } = await decide(okOf('MEMBER'));
  assert.deepEqual([begins, ms < MINUTE_MS], [true, true]);
});

test('permissions / a member’s comment without a command / is decided at once, without a request to GitHub', async () => {
  const { decide, asked } = await meshWith({ gen1: 'never', gen2: 'never' });
  assert.ok((await decide(okOf('MEMBER', 'I have it too.'))).ms < 1_000);
  assert.deepEqual(asked, []);
});

test('permissions / turns / a node that is only a general has none, because its answer would not count', async () => {
  for (const [general, other] of [
    ['gen1', 'gen2'],
    ['gen2', 'gen1'],
  ]) {
    const { decide, asked } = await meshWith({ gen1: undefined, gen2: undefined }, general);
    assert.ok((await decide(okOf('CONTRIBUTOR'))).ms < 1_000);
    assert.deepEqual(asked, [other]);
  }
});
