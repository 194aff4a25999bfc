import assert from 'node:assert/strict';
import { suite, test } from 'node:test';
import { hasCode } from '../../../../protocols/errors.ts';
import type { EventId } from '../../../../protocols/ids.ts';
import { openText, plaintextSize, sealText } from '../../../../roles/policy/sealed-text.ts';
import { findExpiredKeys, LentTexts } from '../../../../roles/replica/queries/lent-texts.ts';
import { OWNER, recordsOn, until } from '../../../fakes/general-node.ts';
import { aloneWith } from '../../../fakes/memory-blobs.ts';
import { settledRecord } from '../../../fakes/records.ts';
import { ANSWER } from '../../../fakes/scripted-model.ts';
import { borrowingOffer, eventToShare, recordsOf, twoOrgs } from './two-orgs.ts';

const DAY = 86_400_000;

/** `globex` has answered an event of `acme`. */
async function answered(rules: Parameters<typeof twoOrgs>[0] = {}) {
  const world = await twoOrgs(rules);
  await world.acme.general.start();
  await world.acme.general.offer(OWNER, borrowingOffer());
  await until('acme has the answer', async () => {
    await Promise.all([world.acme.runtime.advance(500), world.globex.runtime.advance(500)]);
    return (await recordsOf(world.acme, 'done')).length > 0;
  });
  const { globex } = world;
  const records = await recordsOn(globex.disk);
  const [event] = records.flatMap((record) => (record.type === 'event' ? [record.event] : []));
  const [result] = records.flatMap((record) => (record.type === 'done' ? [record.result] : []));
  assert.ok(event && result);
  const end = (at: number) => globex.replica.append(settledRecord(1, { eventId: event.id, at }));
  return { ...world, event, result, records, end };
}

suite('border / texts of other orgs', () => {
  test('no record holds the text or the answer, and the general has read it', async () => {
    const { records, globex } = await answered();
    const title = eventToShare().data.pullRequest?.title ?? '';
    assert.ok(title.length > 5 && ANSWER.summary.length > 5);
    const text = JSON.stringify(records);
    assert.ok(!text.includes(title) && !text.includes(ANSWER.summary), text);
    assert.ok(JSON.stringify(globex.model.requests).includes(title));
  });

  test('with the key, both can be read', async () => {
    const { globex, event, result } = await answered();
    const texts = new LentTexts({ blobs: aloneWith(globex.keys), tables: globex.disk, runtime: globex.runtime });
    assert.deepEqual((await texts.open(event)).data.pullRequest, eventToShare().data.pullRequest);
    assert.equal((await texts.openAnswer(event, result)).summary, ANSWER.summary);
  });

  test('an answer opens with the key of the copy that the general had, if two nodes accepted the task at once', async () => {
    const { globex, event, result } = await answered();
    const texts = new LentTexts({ blobs: aloneWith(globex.keys), tables: globex.disk, runtime: globex.runtime });
    const copy = await texts.seal(await texts.open(event), Buffer.alloc(32, 7), 7);
    assert.notEqual(copy.data.lentTo?.sealed?.key, event.data.lentTo?.sealed?.key);
    assert.equal((await texts.openAnswer(copy, result)).summary, ANSWER.summary);
  });

  test('the key is deleted seven days after the end, and not before', async () => {
    const { globex, event, end } = await answered();
    const due = (now: number) => findExpiredKeys(globex.keys, now, globex.disk);
    assert.deepEqual(await due(Number.MAX_SAFE_INTEGER), []);
    await end(10);
    assert.deepEqual(await due(7 * DAY + 9), []);
    assert.deepEqual(await due(7 * DAY + 10), [event.data.lentTo?.sealed?.key]);
  });

  test('what a coding agent left does not keep the key from being deleted', async () => {
    const { globex, event, end } = await answered();
    const texts = new LentTexts({ blobs: aloneWith(globex.keys), tables: globex.disk, runtime: globex.runtime });
    const left = await texts.sealValue(event, { patch: '+a' });
    await aloneWith(globex.keys).keep(left, event.id);
    assert.deepEqual(await texts.openValue(event, left), { patch: '+a' });
    await end(10);
    assert.deepEqual(await findExpiredKeys(globex.keys, 7 * DAY + 10, globex.disk), [event.data.lentTo?.sealed?.key]);
  });

  test('`keepDays` of the org decides when', async () => {
    const { globex, end } = await answered({ keepDays: 30 });
    await end(10);
    const counts = [29, 31].map(async (days) => (await findExpiredKeys(globex.keys, days * DAY, globex.disk)).length);
    assert.deepEqual(await Promise.all(counts), [0, 1]);
  });

  test('the key stays while a task that a person approved is open', async () => {
    const { globex, event, end } = await answered();
    await end(10);
    const next = { ...event, id: `${event.id}.approved` as EventId };
    await globex.replica.append({ type: 'event', at: 11, event: next });
    assert.deepEqual(await findExpiredKeys(globex.keys, 9 * DAY, globex.disk), []);
    await globex.replica.append(settledRecord(1, { eventId: next.id, at: 5 * DAY }));
    assert.deepEqual(await findExpiredKeys(globex.keys, 9 * DAY, globex.disk), []);
    assert.equal((await findExpiredKeys(globex.keys, 12 * DAY, globex.disk)).length, 1);
  });

  test('after that, a key that another node still has opens nothing', async () => {
    const { globex, event, result, end } = await answered();
    await end(10);
    const runtime = { wall: () => 7 * DAY + 10 };
    const texts = new LentTexts({ blobs: aloneWith(globex.keys), tables: globex.disk, runtime });
    const isDeleted = (error: unknown) => hasCode(error, 'org-text-deleted');
    await assert.rejects(texts.open(event), isDeleted);
    await assert.rejects(texts.openAnswer(event, result), isDeleted);
  });
});

test('policy / sealed text / opens with its key alone, and only unchanged', () => {
  const [key, other] = [Buffer.alloc(32, 1), Buffer.alloc(32, 2)];
  const value = { title: 'Größe', list: [1, 2] };
  const sealed = sealText(value, key);
  assert.deepEqual(openText(sealed, key), value);
  assert.equal(plaintextSize(sealed), Buffer.byteLength(JSON.stringify(value)));
  assert.throws(() => openText(sealed, other));
  assert.throws(() => openText(`${sealed.slice(0, -4)}AAA=`, key));
  assert.notEqual(sealText({ ...value, list: [] }, key).slice(0, 16), sealed.slice(0, 16));
});
