import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DevelopmentFailureNotifier } from '../../../../../agents/develop/developer/failure-notifier.ts';
import { effectKey } from '../../../../../protocols/effects/effects.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { rendezvousOrder } from '../../../../../roles/policy/rendezvous.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { EffectRecorder } from '../../../../fakes/effect-recorder.ts';
import { issueEvent } from '../../../../fakes/events.ts';
import { memberOf } from '../../../../fakes/members.ts';
import * as records from '../../../../fakes/records.ts';
import { startedNode } from '../../../../fakes/replica-node.ts';

const slot = buildSlotId('developer-general');
const EVENT_ID = records.eventId(1);

/** A node where the development of an issue failed, beside another general that is live. */
async function failedDevelopment(code = 'developer-unequipped', kind = 'issue_labeled', isPermitted = () => true) {
  const node = await startedNode('me');
  const { peer, replica: journal, disk: tables, runtime } = node;
  const other = memberOf('other', { roles: ['general'] });
  const members = [{ ...other, peer }, other];
  const effects = new EffectRecorder();
  const parts = { journal, tables, roster: { members: () => members, onChange: () => {} }, service: effects, runtime };
  const unbuilt = new DevelopmentFailureNotifier({ self: peer }, { ...parts, redact: maskSecrets, isPermitted });
  const event = issueEvent({ number: 7 }, { id: EVENT_ID, kind } as never);
  const message = code === 'developer-unequipped' ? 'this node is not configured: it needs a model' : 'at /srv/secret';
  await journal.append({ ...records.eventRecord(1), event });
  const { slots, ...distribution } = records.distributionRecord(1, [peer]);
  const developers = slots.map((each) => ({ ...each, slot, general: 'developer-general' }));
  await journal.append({ ...distribution, slots: developers });
  await journal.append(records.acceptedRecord(1, { slot }));
  await journal.append(records.startedRecord(1, { slot }));
  await journal.append(records.failedRecord(1, { slot, code, message, fix: 'Mend it.' }));
  const order = rendezvousOrder(
    EVENT_ID,
    members.map((each) => each.peer),
  );
  /** Until everybody had a turn. */
  const giveUp = async () => {
    await journal.append(records.deadRecord(1, { slot, at: runtime.wall() }));
    await runtime.advance(60_000 * order.indexOf(peer));
  };
  return { ...node, effects, unbuilt, giveUp };
}

test('developer / unbuilt / below an approved issue that no node can build stands what people can do', async () => {
  const { effects, giveUp } = await failedDevelopment();
  assert.equal(effects.done.length, 0);
  await giveUp();
  const [said, ...more] = effects.done;
  assert.deepEqual([said?.kind, said?.isRepeat, more], ['comment', true, []]);
  const { number, repository } = Object(said?.target);
  assert.deepEqual([repository, number], ['acme/app', 7]);
  assert.match(String(said?.body), /could not be implemented automatically\. Implement it manually, or ask/);
});

test('developer / unbuilt / a node whose credential does not name the developer posts the same comment', async () => {
  const { effects, giveUp } = await failedDevelopment(undefined, undefined, () => false);
  await giveUp();
  assert.deepEqual(
    effects.done.map((each) => [each.slot, each.key]),
    [['commands', effectKey(EVENT_ID, slot, 'unbuilt')]],
  );
});

test('developer / unbuilt / a failure of the model is named, without its message', async () => {
  const { effects, giveUp } = await failedDevelopment('model-nonsense');
  await giveUp();
  assert.match(String(effects.done[0]?.body), /automatically, because the model gave no usable answer\. Implement/);
  assert.doesNotMatch(String(effects.done[0]?.body), /srv/);
});

test('developer / unbuilt / a refused run names the setting that allows it', async () => {
  const { effects, giveUp } = await failedDevelopment('run-refused');
  await giveUp();
  assert.match(String(effects.done[0]?.body), /No coding agent was started.*`reviews\.allowInTests`/);
});

test('developer / unbuilt / why it failed is nobody’s business there', async () => {
  for (const code of ['developer-unequipped', 'workspace-full']) {
    const { effects, giveUp } = await failedDevelopment(code);
    await giveUp();
    assert.equal(effects.done.length, 1);
    assert.doesNotMatch(String(effects.done[0]?.body), /srv|a model|workspace|dlq|explain|github:/);
  }
});

for (const [id, code, kind] of [
  ['whose approval was taken back', 'approval-wanted', 'issue_labeled'],
  ['of which the developer only spoke', 'model-nonsense', 'issue_opened'],
] as const) {
  test(`developer / unbuilt / nothing is said of an issue ${id}`, async () => {
    const { effects, giveUp } = await failedDevelopment(code, kind);
    await giveUp();
    assert.deepEqual(effects.done, []);
  });
}

test('developer / unbuilt / nothing is said of what was tried anew or dropped before its turn', async () => {
  const { effects, replica, unbuilt, runtime, giveUp } = await failedDevelopment();
  await replica.append(records.droppedRecord(1, { slot }));
  await giveUp();
  assert.deepEqual(effects.done, []);
  await unbuilt.stop();
  await runtime.advance(600_000);
});

test('developer / unbuilt / while GitHub cannot be asked it waits, and a node that was away takes it up', async () => {
  const { effects, giveUp, runtime, unbuilt } = await failedDevelopment();
  const retryAt = runtime.wall() + 3_000_000;
  effects.problem = new MeshError('github-rate-limited', { request: 'POST x', seconds: 3_000 }, { retryAt });
  await giveUp();
  effects.problem = undefined;
  await runtime.advance(2_000_000);
  assert.deepEqual(effects.done, []);
  await runtime.advance(1_000_000);
  assert.equal(effects.done.length, 1);
  await unbuilt.start();
  await runtime.advance(120_000);
  assert.equal(effects.done.length, 2, 'the effect itself knows that it was said');
});

for (const [code, text] of [
  ['model-nonsense', /could not be implemented automatically/],
  ['session-cancelled', /The work on this issue was cancelled/],
  ['approval-wanted', /The work on this issue was cancelled/],
] as const) {
  test(`developer / unbuilt / the progress comment is replaced after ${code}`, async () => {
    const { effects, giveUp, replica, runtime } = await failedDevelopment(code);
    const key = effectKey(EVENT_ID, slot, 'unbuilt');
    const progress = { eventId: EVENT_ID, slot, key, kind: 'comment', target: {} };
    await replica.append({ type: 'intended', at: runtime.wall(), ...progress });
    if (code === 'session-cancelled') await replica.append(records.droppedRecord(1, { slot }));
    await giveUp();
    const [said, ...more] = effects.done;
    assert.deepEqual([said?.key, said?.isStanding, typeof said?.says, more], [key, true, 'string', []]);
    assert.match(String(said?.body), text);
  });
}
