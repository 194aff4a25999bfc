import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../protocols/errors.ts';
import { MINUTE_MS } from '../../protocols/time.ts';
import { mergeRoutes } from '../../roles/orchestrator/routing/routes.ts';
import type { Model } from '../../roles/ports/models/model.ts';
import { keyRefusedError } from '../../roles/ports/models/model-provider.ts';
import { ANSWER, replyWith } from '../fakes/scripted-model.ts';
import { office } from './incomplete-reviews.ts';
import { NODES, OfficeMesh } from './month/office.ts';

const TASK_MS = 5_000;
const ROUTES = mergeRoutes([{ name: 'talk', match: { kind: 'discussion' }, generals: ['triage'] }], {
  defaults: false,
});
const REJECTED = new MeshError('model-refused', { model: 'm', problem: 'HTTP 400 the input is malformed' });
const DOWN = new MeshError('model-unavailable', { model: 'm', problem: 'HTTP 500' });

/** A mesh whose model notes each call by the title of its discussion, and fails the call if `fails` says so. */
async function startMesh(fails: (title: string, count: number) => MeshError | false, generals = 1) {
  const calls: { title: string; at: number; isAnswered: boolean }[] = [];
  const model: Model = {
    promptTokens: () => 200_000,
    turn: async (request) => {
      const title = /T-(\w+)/.exec(request.messages.at(-1)?.text ?? '')?.[1] ?? '';
      const error = fails(title, calls.length + 1);
      calls.push({ title, at: mesh.now, isAnswered: !error });
      if (error) throw error;
      await mesh.pause(TASK_MS);
      return replyWith(request, { value: { ...ANSWER, labels: [] } });
    },
  };
  const nodes = NODES.flatMap((node) =>
    node.role === 'general' ? Array.from({ length: generals }, (_, i) => ({ ...node, name: `staff${i}` })) : node,
  );
  const mesh: OfficeMesh = await OfficeMesh.open({
    model,
    nodes,
    equip: (_, office) => ({ ...office, routes: ROUTES }),
  });
  await mesh.pass(20_000);
  const discuss = (repository: string, number: number, title: string) =>
    mesh.tell('discussion', {
      action: 'edited',
      repository: { full_name: repository },
      sender: { login: 'ada' },
      discussion: { number, title: `T-${title}`, body: 'How do I install it?', author_association: 'MEMBER' },
    });
  const listDead = () => mesh.records.flatMap((record) => (record.type === 'dead' ? record.reason : []));
  return { mesh, calls, discuss, listDead };
}

for (const generals of [1, 3]) {
  test(`after a failure / a burst of 200 events delays another repository by few tasks, on ${generals} nodes`, async () => {
    const { mesh, calls, discuss } = await startMesh(() => false, generals);
    for (let number = 1; number <= 200; number++) discuss('acme/busy', number, 'burst');
    await mesh.pass(12_000);
    const before = calls.length;
    discuss('acme/quiet', 1, 'other');
    await mesh.pass(MINUTE_MS);
    const ahead = calls.slice(before).findIndex(({ title }) => title === 'other');
    assert.ok(ahead >= 0 && ahead < 15, `${ahead} tasks started first`);
  });
}

for (const error of [REJECTED, DOWN]) {
  test(`after a failure / inputs that always end in ${error.code} delay no other repository (W4)`, async () => {
    const { mesh, calls, discuss } = await startMesh((title) => title === 'bad' && error);
    for (const repository of ['a', 'b', 'c'])
      for (const number of [1, 2, 3]) discuss(`acme/${repository}`, number, 'bad');
    for (const [number, ms] of [2_000, 20_000, 10 * MINUTE_MS].entries()) {
      await mesh.pass(ms);
      discuss('acme/quiet', number + 1, `good${number}`);
      await mesh.pass(1_500);
      assert.ok(calls.some(({ title }) => title === `good${number}`));
    }
  });

  test(`after a failure / the events of a subject keep their order after ${error.code} (W2)`, async () => {
    const { mesh, calls, discuss } = await startMesh((_, count) => [2, 3, 6].includes(count) && error, 2);
    for (const title of 'abcdefgh') {
      discuss('acme/docs', 8, title);
      await mesh.pass(100);
    }
    await mesh.rest();
    assert.equal(calls.map(({ title }) => title).join(''), 'abbbcddefgh');
  });
}

test('after a failure / a rejected input backs off, becomes a dead letter, and then blocks nothing (W4)', async () => {
  const { mesh, calls, discuss, listDead } = await startMesh((title) => title === 'bad' && REJECTED);
  for (const title of ['bad', 'good']) {
    discuss('acme/docs', 1, title);
    await mesh.pass(100);
  }
  await mesh.rest();
  assert.deepEqual(
    calls.map(({ title }) => title),
    [...Array(8).fill('bad'), 'good'],
  );
  assert.ok((calls[7]?.at ?? 0) - (calls[0]?.at ?? 0) > 15_000, 'the attempts are spread over time');
  assert.match(listDead().join(), /^8 attempts failed.*the input is malformed$/);
});

test('after a failure / a review waits for a rejected key, and continues within minutes after it is replaced (W4)', async () => {
  const { mesh, state, open, check } = await office(() => keyRefusedError({ model: 'm', problem: '401' }, undefined));
  const pull = await open({ 'src/cart.ts': 'export const cart = 1;\n' });
  await mesh.pass(40 * MINUTE_MS);
  assert.match(check(pull, 'mindmesh') ?? '', /^pending: .*the model is not available/);
  state.habit = () => undefined;
  await mesh.pass(5 * MINUTE_MS + 10_000);
  assert.match(check(pull, 'mindmesh') ?? '', /^success/);
});
