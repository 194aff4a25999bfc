import assert from 'node:assert/strict';
import { test } from 'node:test';
import { DEFINITION_LIMITS } from '../../../../../protocols/definitions/definitions.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { GENERALS } from '../../../../../protocols/generals.ts';
import { buildSlotId } from '../../../../../protocols/ids.ts';
import { LIMITS } from '../../../../../protocols/names.ts';
import type { AppliedSet } from '../../../../../roles/ports/applied-definitions.ts';
import { cardOf, presenceOf } from '../../../../fakes/cards.ts';
import { issueEvent, pullRequestEvent } from '../../../../fakes/events.ts';
import { SECURITY, storyOn, until } from '../../../../fakes/general-node.ts';
import { MemoryForge } from '../../../../fakes/memory-forge.ts';
import { distributionRecord, eventId, eventRecord, retriedRecord, settledRecord } from '../../../../fakes/records.ts';
import { ANSWER, ScriptedModel } from '../../../../fakes/scripted-model.ts';
import { lastPromptOf, ReceivedSets, setOf, startNode } from './applied-node.ts';

const billing = (text: string, settings = 'when: issue') => `---\n${settings}\n---\n${text}`;
const FIRST = setOf(1, { 'billing.md': billing('Amounts are in cents.') });
const SECOND = setOf(2, { 'billing.md': billing('Amounts are in euros.') });
const EMPTY = setOf(3, {});
const READ_ISSUE = { text: '', calls: [{ id: 'call-1', name: 'read_issue', arguments: '{}' }] };
const SLOT = buildSlotId('billing');

const issue = (number: number) => issueEvent({ number }, { id: eventId(number), subject: `acme/app#${number}` });

function distribute(number: number, { stamp }: AppliedSet) {
  const slots = [{ slot: SLOT, general: 'billing', candidates: [] }];
  return distributionRecord(number, [], { slots, definitions: stamp });
}

test('general / applied / the card and the load follow the current set', async () => {
  const sets = new ReceivedSets();
  const node = await startNode({ applied: { sets } });
  const before = structuredClone(node.card.generals);
  sets.receive(
    setOf(1, {
      'billing.md': billing('Cents.', 'when: pull_request'),
      'weekly.md': billing('Report.', 'when: { schedule: "0 8 * * MON" }\nwhere: [prod-us]'),
      'elsewhere.md': billing('Report.', 'when: alert\nwhere: [prod-eu]'),
      'expert.md': billing('Answer.', 'when: question\nwhere: [prod-eu]'),
      'security.md': 'Keys are in Vault.',
    }),
  );
  assert.deepEqual(
    node.card.generals.map(({ name, source, reviews, usesTools }) => [name, source, reviews, usesTools]),
    [
      [SECURITY, 'applied', undefined, undefined],
      ['metrics-general', undefined, undefined, undefined],
      ['billing', 'applied', true, undefined],
      ['weekly', 'applied', undefined, true],
    ],
  );
  assert.equal(node.general.load().length, 4);
  sets.receive(EMPTY);
  assert.deepEqual(node.card.generals, before);
  assert.equal(node.general.load().length, 2);
});

test('general / applied / the largest set leaves a third of a presence for the rest', async () => {
  const specialisations = JSON.stringify(Array.from({ length: 3 }, (_, index) => `${index}`.padEnd(24, 'x')));
  const text = billing('Look.', `when: pull_request\nspecialisations: ${specialisations}`);
  const files = Array.from({ length: DEFINITION_LIMITS.files }, (_, index) => [
    `${`g${index}`.padEnd(63, 'x')}.md`,
    text,
  ]);
  const card = cardOf('node', { offers: GENERALS.map(({ name }) => name) });
  await startNode({ card, applied: { sets: new ReceivedSets(setOf(1, Object.fromEntries(files))) } });
  assert.equal(card.generals.length, GENERALS.length + DEFINITION_LIMITS.files);
  assert.ok(JSON.stringify(presenceOf(card)).length < (LIMITS.gossipBytes * 2) / 3);
});

test('general / applied / a task runs with the set that it names, and its result says which', async () => {
  const model = new ScriptedModel(ANSWER);
  const node = await startNode({ model, applied: { sets: new ReceivedSets(FIRST, SECOND) } });
  assert.deepEqual((await node.run('billing', issue(1), FIRST)).definitions, FIRST.stamp);
  assert.match(lastPromptOf(model), /in cents/);
  // An older orchestrator names no set.
  assert.deepEqual((await node.run('billing', issue(2))).definitions, SECOND.stamp);
  assert.match(lastPromptOf(model), /in euros/);
  assert.equal((await node.run(SECURITY, issue(3), SECOND)).definitions, undefined);
});

test('general / applied / an offer is deferred until its set has arrived', async () => {
  const model = new ScriptedModel(ANSWER);
  const sets = new ReceivedSets(FIRST);
  const node = await startNode({ model, applied: { sets } });
  const reason = 'this node has not received version 2 of the applied definitions yet';
  for (const general of ['billing', 'new-in-2', SECURITY]) {
    const reply = await node.offer(general, issue(1), { definitions: SECOND.stamp });
    assert.deepEqual(reply, { type: 'refuse', reason, final: false });
  }
  sets.receive(SECOND);
  await node.run('billing', issue(1), SECOND);
  assert.match(lastPromptOf(model), /in euros/);
});

for (const [change, next] of Object.entries({ changed: SECOND, removed: EMPTY })) {
  test(`general / applied / after a restart, a task continues with its version of a general that was ${change}`, async () => {
    const hanging = new ScriptedModel(READ_ISSUE, 'hang');
    const forge = new MemoryForge();
    const first = await startNode({ model: hanging, forge, applied: { sets: new ReceivedSets(FIRST) } });
    await first.replica.append(eventRecord(1, { event: issue(1) }));
    await first.offer('billing', issue(1));
    await until('the tool has answered', () => hanging.requests.length === 2);
    const model = new ScriptedModel(ANSWER);
    const node = await startNode({
      disk: first.kill(),
      model,
      forge,
      applied: { sets: new ReceivedSets(FIRST, next) },
    });
    assert.deepEqual((await node.resultOf(issue(1))).definitions, FIRST.stamp);
    assert.match(lastPromptOf(model), /in cents.*An issue/s);
    assert.equal(model.requests.length, 1);
  });
}

test('general / applied / a failed task that is offered with a fixed file starts again', async () => {
  const model = new ScriptedModel(READ_ISSUE, new MeshError('internal', { problem: 'it broke' }), ANSWER);
  const node = await startNode({ model, forge: new MemoryForge(), applied: { sets: new ReceivedSets(FIRST, SECOND) } });
  await node.offer('billing', issue(1), { definitions: FIRST.stamp });
  await until('it has failed', async () => (await storyOn(node.disk)).endsWith('failed1'));
  await node.offer('billing', issue(1), { definitions: SECOND.stamp, attempts: 1 });
  assert.deepEqual((await node.resultOf(issue(1))).definitions, SECOND.stamp);
  assert.match(lastPromptOf(model), /in euros/);
  assert.deepEqual(
    model.requests.map(({ messages }) => messages.length),
    [2, 4, 2],
  );
});

test('general / applied / a removed general is offered while events that were distributed to it are open', async () => {
  const model = new ScriptedModel(ANSWER);
  const sets = new ReceivedSets(FIRST);
  const node = await startNode({ model, applied: { sets } });
  await node.replica.append(distribute(1, FIRST));
  sets.receive(EMPTY);
  assert.equal(node.findOffer('billing')?.retired, true);
  const reason = 'billing was removed from the applied definitions';
  const late = await node.offer('billing', issue(9), { definitions: EMPTY.stamp });
  assert.deepEqual(late, { type: 'refuse', reason, final: true });
  await node.run('billing', issue(1), FIRST);
  await node.replica.append(settledRecord(1));
  assert.equal(node.findOffer('billing'), undefined);

  // An orchestrator behind a partition still routed with the first set.
  assert.partialDeepStrictEqual(await node.offer('billing', issue(2), { definitions: FIRST.stamp }), { final: false });
  await node.replica.append(distribute(2, FIRST));
  assert.deepEqual((await node.run('billing', issue(2), FIRST)).definitions, FIRST.stamp);
});

test('general / applied / a task keeps its version if a later decision names a set without its general', async () => {
  const sets = new ReceivedSets(FIRST, EMPTY, SECOND);
  const node = await startNode({ model: new ScriptedModel(ANSWER), applied: { sets } });
  // After a partition, the decision of one owner keeps the tasks that the other has created.
  for (const set of [FIRST, EMPTY]) await node.replica.append(distribute(1, set));
  assert.deepEqual((await node.run('billing', issue(1), EMPTY)).definitions, FIRST.stamp);
});

test('general / applied / the retried dead letter of a removed general runs with its last version', async () => {
  const node = await startNode({ model: new ScriptedModel(ANSWER), applied: { sets: new ReceivedSets(FIRST, EMPTY) } });
  for (const record of [distribute(1, FIRST), settledRecord(1)]) await node.replica.append(record);
  assert.equal(node.findOffer('billing'), undefined);
  await node.replica.append(retriedRecord(1, { slot: SLOT }));
  await until('it is offered again', () => node.findOffer('billing') !== undefined);
  assert.deepEqual((await node.run('billing', issue(1), EMPTY)).definitions, FIRST.stamp);
  assert.match(await storyOn(node.disk), /retried accepted1 done1$/);
});

test('general / applied / a local file wins, and the card names it', async () => {
  const model = new ScriptedModel(ANSWER);
  const sets = new ReceivedSets(setOf(1, { 'security.md': 'Applied text.', 'billing.md': billing('Applied text.') }));
  const customisations = new Map([[SECURITY, { instructions: 'Local text.' }]]);
  const node = await startNode({
    model,
    customisations,
    applied: { sets, localNames: new Set([SECURITY, 'billing']) },
  });
  assert.deepEqual(node.card.shadowedGenerals?.toSorted(), ['billing', SECURITY]);
  assert.equal(node.findOffer('billing'), undefined);
  assert.equal((await node.run(SECURITY, issue(1), sets.current())).definitions, undefined);
  assert.match(lastPromptOf(model), /Local text/);
  assert.doesNotMatch(lastPromptOf(model), /Applied text/);
});

for (const general of ['code-review', 'triage', 'product-owner', 'developer']) {
  test(`general / applied / ${general}.md adds to the prompt of the built-in general`, async () => {
    const [name, model] = [`${general}-general`, new ScriptedModel(ANSWER)];
    const sets = new ReceivedSets(setOf(1, { [`${general}.md`]: 'We write {{Go}}.' }));
    const node = await startNode({ model, card: cardOf('node', { offers: [name] }), applied: { sets } });
    await node.offer(name, issue(1));
    await until('the model is asked', () => model.requests.length > 0);
    assert.match(lastPromptOf(model), new RegExp(`^You are ${name}.*We write \\{\\{Go\\}\\}\\.`, 's'));
  });
}

for (const offline of ['findings', 'all'] as const) {
  test(`general / applied / without a model, a general reports nothing and is not done (offline: ${offline})`, async () => {
    const patch = '@@ -0,0 +1,1 @@\n+debugger;';
    const forge = new MemoryForge({
      changed: [{ path: 'billing/pay.ts', status: 'added', additions: 1, deletions: 0, patch }],
    });
    const files = {
      'billing.md': billing('Cents.', 'when: { paths: [billing/] }'),
      'sql.md': billing('Locks.', 'when: { paths: [db/] }'),
    };
    const node = await startNode({ forge, offline, applied: { sets: new ReceivedSets(setOf(1, files)) } });
    const { answer, incomplete, read } = await node.run('billing', pullRequestEvent({}, { id: eventId(1) }));
    assert.deepEqual([answer.summary, answer.findings], ['Not answered, because no model is configured.', []]);
    assert.deepEqual([incomplete, read], [{ state: 'not-done', cause: 'no-model' }, 'nothing']);
    // It holds up only the changes that it is for.
    const other = await node.run('sql', pullRequestEvent({}, { id: eventId(2) }));
    assert.deepEqual([other.passed, other.incomplete], ['no relevant files changed', undefined]);
  });
}
