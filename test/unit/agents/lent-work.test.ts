import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decideDevelopment } from '../../../agents/develop/tables/development-rule.ts';
import type { MeshEvent } from '../../../protocols/events/event.ts';
import { lentEventId } from '../../../protocols/orgs/lent-work.ts';
import { cardOf } from '../../fakes/cards.ts';
import { OutsideWorld } from '../../fakes/effect-world.ts';
import { issueEvent, pullRequestEvent } from '../../fakes/events.ts';
import { bootGeneral, OWNER, offerOf, recordsOn, SECURITY, until } from '../../fakes/general-node.ts';
import { rightsOf } from '../../fakes/honest-replica.ts';
import { MemoryForge } from '../../fakes/memory-forge.ts';
import { ANSWER, ScriptedModel } from '../../fakes/scripted-model.ts';

/** Every access that a general can have. Each use is recorded. */
async function equipped() {
  const forge = new MemoryForge();
  const world = new OutsideWorld();
  const model = new ScriptedModel(ANSWER);
  const node = await bootGeneral({ forge, world, model });
  await node.general.start();
  const answered = () =>
    until('it has answered', async () => (await recordsOn(node.disk)).some(({ type }) => type === 'done'));
  return { ...node, forge, world, model, answered };
}

/** As an org could send it that has guessed the name of a repository here. */
function lent(event: MeshEvent): MeshEvent {
  const data = { ...event.data, asked: { generals: [SECURITY] } };
  return { ...event, id: lentEventId('initech', '1'), data };
}

test('general / work for another org / uses no access of this org, even if the event names its repository', async () => {
  const node = await equipped();
  const event = lent(pullRequestEvent());
  await node.general.offer(OWNER, offerOf({ event, eventId: event.id }));
  await node.answered();
  assert.deepEqual(node.forge.asked, []);
  assert.deepEqual(node.world.items, []);
  assert.equal(node.model.requests[0]?.tools, undefined);
  // The same event of this org does use them.
  const own = pullRequestEvent();
  await node.general.offer(OWNER, offerOf({ event: own, eventId: own.id }));
  await until('it reads the forge', () => node.forge.asked.length > 0);
});

test('general / work for another org / its issues are never developed here, whatever they are labelled', () => {
  const facts = { isWanted: false, verdictOn: () => undefined, hasBegun: () => false };
  const ready = issueEvent({ labels: ['ready-for-dev'] });
  assert.equal(decideDevelopment({ ...facts, event: ready }).may, true);
  assert.equal(decideDevelopment({ ...facts, event: { ...ready, repository: '' } }).may, false);
});

test('general / inbox / a node hands back the tasks of generals that it no longer offers', async () => {
  const first = await bootGeneral({ model: new ScriptedModel('hang') });
  await first.general.start();
  await first.general.offer(OWNER, offerOf());
  await until('it has begun', async () => (await recordsOn(first.disk)).length > 0);
  const card = cardOf('node', { offers: ['metrics-general'] });
  const next = await bootGeneral({ disk: first.kill(), card, rights: rightsOf(first.card) });
  await next.general.start();
  await until('it is handed back', async () => (await recordsOn(next.disk)).at(-1)?.type === 'handed-back');
  assert.deepEqual(next.disk.rows('inbox'), []);
});
