import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Permissions } from '../../agents/people/permissions.ts';
import { buildExplainView } from '../../operator/events/explain-view.ts';
import { createReplayEvent } from '../../operator/events/replay.ts';
import { formatTrust } from '../../protocols/display/explain-text.ts';
import { MeshError } from '../../protocols/errors.ts';
import type { MeshEvent } from '../../protocols/events/event.ts';
import { buildEventId } from '../../protocols/ids.ts';
import type { Permission } from '../../protocols/repositories/permission.ts';
import { mayVouch } from '../../roles/policy/record-rights.ts';
import { pullRequestEvent } from '../fakes/events.ts';
import { SimMesh } from '../fakes/sim-mesh.ts';
import { only } from '../fakes/sim-orchestration.ts';

type Answer = Permission | undefined | MeshError;

const DOWN = new MeshError('github-unavailable', { request: 'GET', problem: 'down' });
const REFUSED = new MeshError('github-forbidden', { request: 'GET', problem: 'Must have push access' });
let deliveries = 0;

/** An event about a pull request of `eli`, whose association says stranger. */
function pullEvent(fields: Partial<MeshEvent> = {}): MeshEvent {
  const id = buildEventId('github', `delivery-${++deliveries}`);
  return pullRequestEvent({ author: 'eli' }, { id, actor: 'eli', authorassociation: 'CONTRIBUTOR', ...fields });
}

function commentEvent(author: string, body: string, fields: Partial<MeshEvent> = {}): MeshEvent {
  const event = pullEvent({ kind: 'pr_commented', type: 'com.github.issue_comment.created', actor: author, ...fields });
  return { ...event, data: { ...event.data, comment: { id: deliveries, author, body, url: '' } } };
}

/** @param nodes how many nodes have a GitHub credential, and how many of those run a build that asks for trust */
async function startMesh(answers: Record<string, Answer>, nodes = { withCredential: 1, asking: 1 }) {
  const mesh = new SimMesh(only({ generals: ['triage'] }));
  await mesh.add('agg', { roles: ['aggregator'] });
  await mesh.add('orc', { roles: ['orchestrator'] });
  await mesh.add('gen', { roles: ['general'], offers: ['triage-general'] });
  const asked: string[] = [];
  const permission = async ({ login }: { readonly login: string }) => {
    asked.push(login);
    const answer = answers[login];
    if (answer instanceof MeshError) throw answer;
    return answer;
  };
  for (let i = 0; i < nodes.withCredential; i++) {
    const { card, runtime, disk, boot } = await mesh.add(`hub${i}`, { roles: ['aggregator'], asksGitHub: true });
    const parts = { forge: { permission }, journal: boot.replica, tables: disk, roster: boot.roster, runtime };
    if (i < nodes.asking)
      await new Permissions(
        { self: card.peer, org: card.org },
        { ...parts, mayVouch, readOverrideFacts: () => assert.fail('no comment is an override') },
      ).start();
  }
  await mesh.advance(3_000);
  const decide = async (event: MeshEvent) => {
    const history = await mesh.settle(await mesh.emit(event));
    const view = buildExplainView(history, { names: new Map(), offers: [] }) ?? assert.fail('no event');
    return { ...view, event: history.event ?? event, waitedMs: (view.distributedAt ?? 0) - view.receivedAt };
  };
  return { mesh, asked, decide };
}

const ANSWERS: readonly { answer: Answer; trust: string; reason: RegExp; withinMs?: number }[] = [
  { answer: 'admin', trust: 'collaborator', reason: /eli has admin/ },
  { answer: 'write', trust: 'collaborator', reason: /eli has write/ },
  { answer: 'read', trust: 'stranger', reason: /eli has read/ },
  { answer: 'none', trust: 'stranger', reason: /eli has no/ },
  { answer: undefined, trust: 'stranger', reason: /hides the repository/ },
  { answer: REFUSED, trust: 'stranger', reason: /Must have push access/ },
  { answer: DOWN, trust: 'stranger', reason: /within 20 s/, withinMs: 21_000 },
];
for (const { answer, trust, reason, withinMs = 1_000 } of ANSWERS) {
  test(`trust / GitHub answers ${answer instanceof MeshError ? answer.code : answer} / ${trust}, and explain says why`, async () => {
    const { decide } = await startMesh({ eli: answer });
    const view = await decide(pullEvent());
    assert.equal(view.trust, trust);
    assert.match(formatTrust(view) ?? '', reason);
    assert.ok(view.waitedMs <= withinMs, `${view.waitedMs} ms`);
  });
}

test('trust / the author counts, not who acts on the pull request (T6)', async () => {
  const { decide, asked } = await startMesh({ eli: 'read', bob: 'write' });
  assert.equal((await decide(pullEvent({ kind: 'pr_labeled', actor: 'bob' }))).trust, 'stranger');
  assert.equal((await decide(commentEvent('bob', 'Why?'))).trust, 'collaborator');
  assert.deepEqual(asked, ['eli', 'bob']);
});

test('trust / GitHub is not asked where its answer must not count', async () => {
  const { decide, asked } = await startMesh({ eli: 'write' });
  const cases: readonly (readonly [Partial<MeshEvent>, string])[] = [
    [{ authorassociation: 'MEMBER' }, 'member'],
    [{ authorassociation: 'UNKNOWN', actor: 'mallory' }, 'stranger'],
    [{ actortype: 'bot' }, 'bot'],
    [{ hops: 1 }, 'stranger'],
    [{ id: buildEventId('api', 'posted') }, 'stranger'],
    [{ id: buildEventId('gitea', 'migrated'), repository: 'git.example/acme/app' }, 'stranger'],
  ];
  for (const [fields, trust] of cases) {
    const view = await decide(pullEvent(fields));
    assert.deepEqual([view.trust, view.author], [trust, undefined], JSON.stringify(fields));
  }
  assert.deepEqual(asked, []);
});

test('trust / an answer is cached for less than five minutes, and never for a command', async () => {
  const answers: Record<string, Answer> = { eli: 'write' };
  const { mesh, decide, asked } = await startMesh(answers);
  await decide(pullEvent());
  assert.deepEqual([(await decide(pullEvent())).trust, asked.length], ['collaborator', 1]);
  answers.eli = 'read';
  assert.equal((await decide(commentEvent('eli', '/mindmesh fix'))).author?.permission, 'read');
  answers.eli = 'write';
  await mesh.advance(4 * 60_000);
  assert.deepEqual([(await decide(pullEvent())).trust, asked.length], ['collaborator', 3]);
});

test('trust / a replay keeps the trust of its event, whatever GitHub says by then', async () => {
  const answers: Record<string, Answer> = { eli: 'write' };
  const { mesh, decide } = await startMesh(answers);
  const raised = await decide(pullEvent());
  answers.eli = 'read';
  await mesh.advance(5 * 60_000);
  const refused = await decide(pullEvent());
  answers.eli = 'write';
  await mesh.advance(5 * 60_000);
  const replay = async ({ event }: typeof raised, unique: string) =>
    (await decide(createReplayEvent(event, { unique }))).trust;
  assert.deepEqual([await replay(raised, 'a'), await replay(refused, 'b')], ['collaborator', 'stranger']);
});

test('trust / the general gets the event with the recorded trust (T6)', async () => {
  const { mesh, decide } = await startMesh({ eli: 'write' });
  const offered: string[] = [];
  const general = mesh.general('gen');
  const offer = general.offer.bind(general);
  general.offer = (from, each) => {
    offered.push(each.event.authorassociation);
    return offer(from, each);
  };
  await decide(pullEvent());
  assert.deepEqual(offered, ['COLLABORATOR']);
});

for (const answer of ['write', DOWN] as const) {
  test(`trust / later events of the subject do not overtake one that waits${answer === DOWN ? ' in vain' : ''}`, async () => {
    const { mesh } = await startMesh({ eli: answer });
    const events = [pullEvent(), commentEvent('ann', 'Nice', { authorassociation: 'MEMBER' }), pullEvent()];
    await Promise.all(events.map((event) => mesh.emit(event)));
    const numbers: (number | undefined)[] = [];
    for (const { id } of events) numbers.push((await mesh.settle(id)).distribution?.number);
    assert.deepEqual(numbers, [0, 1, 2]);
  });
}

test('trust / without a credential nothing waits, and explain names it', async () => {
  const { decide } = await startMesh({}, { withCredential: 0, asking: 0 });
  const view = await decide(pullEvent());
  assert.deepEqual([view.trust, view.waitedMs < 1_000], ['stranger', true]);
  assert.match(view.author?.problem ?? '', /credential/);
});

test('trust / nodes that do not ask delay the answer by seconds', async () => {
  const { decide } = await startMesh({ eli: 'write' }, { withCredential: 4, asking: 1 });
  for (let i = 0; i < 6; i++) {
    const view = await decide(pullEvent());
    assert.deepEqual([view.trust, view.waitedMs < 7_000], ['collaborator', true]);
  }
});
