import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshEvent } from '../../../../../protocols/events/event.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import type { Syntax } from '../../../../../roles/ports/code/syntax.ts';
import { cardOf } from '../../../../fakes/cards.ts';
import { OutsideWorld } from '../../../../fakes/effect-world.ts';
import { type BootOptions, bootGeneral, OWNER, offerOf, recordsOn, until } from '../../../../fakes/general-node.ts';
import { IssueWorld } from '../../../../fakes/issue-world.ts';
import { memberOf } from '../../../../fakes/members.ts';
import { ScriptedModel } from '../../../../fakes/scripted-model.ts';

const GENERAL = 'developer-general';
const ISSUES = new IssueWorld({ title: 'A mean' });
const READY = ISSUES.labeled('ready-for-dev');

const model = new ScriptedModel({ value: {} });
const forge = ISSUES.forge();
const world = new OutsideWorld();
const adapters = { branch: world.exact(), 'pull-request': world.exact() };

/** Returns the record with which the node ends the task. */
async function endOf(event: MeshEvent, options: BootOptions) {
  const node = await bootGeneral({ card: cardOf('node', { offers: [GENERAL] }), ...options });
  await node.general.start();
  const about = { event, eventId: event.id, subject: event.subject };
  await node.general.offer(OWNER, offerOf({ ...about, general: GENERAL, slot: buildSlotId(GENERAL) }));
  const found = async () => (await recordsOn(node.disk)).find(({ type }) => type === 'done' || type === 'failed');
  await until('it ends', async () => (await found()) !== undefined);
  return found();
}

const CASES: readonly { readonly id: string; readonly has: BootOptions; readonly missing: string }[] = [
  { id: 'nothing', has: {}, missing: 'a model, github.app or github.token, effects.pullRequests: on' },
  { id: 'a model', has: { model }, missing: 'github.app or github.token, effects.pullRequests: on' },
  { id: 'a model and GitHub', has: { model, forge }, missing: 'effects.pullRequests: on' },
  { id: 'all but a model and a sandbox', has: { forge, adapters }, missing: 'a model, the sandbox' },
  {
    id: 'all but a sandbox',
    has: { model, forge, adapters, workshop: { syntax: {} as Syntax } },
    missing: 'the sandbox',
  },
];
for (const { id, has, missing } of CASES) {
  test(`general / developer / a node with ${id} fails an approved development for lack of ${missing}`, async () => {
    const record = await endOf(READY, has);
    assert.ok(record?.type === 'failed');
    const { code, message, final } = record;
    const text = `this node is not configured to implement ${READY.subject}: it needs ${missing}`;
    assert.deepEqual([code, message, final], ['developer-unequipped', text, true]);
  });
}

for (const [sandbox, final] of [
  [true, undefined],
  [false, true],
] as const) {
  test(`general / developer / beside a node whose sandbox is ${sandbox}, the failure is ${final ? 'final' : 'retried'}`, async () => {
    const equipment = { models: ['openai/gpt'], asksGitHub: true as const, writes: ['comment'], sandbox };
    const member = memberOf('other');
    const presence = { ...member.presence, card: cardOf('other', { offers: [GENERAL], ...equipment }) };
    const record = await endOf(READY, { roster: { members: () => [{ ...member, presence }] } });
    assert.equal(record?.type === 'failed' && record.final, final);
  });
}

test('general / developer / other events are answered in words, whatever the node lacks', async () => {
  assert.equal((await endOf(ISSUES.opened(), {}))?.type, 'done');
});
