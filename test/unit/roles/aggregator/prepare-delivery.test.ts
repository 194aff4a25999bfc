import assert from 'node:assert/strict';
import test from 'node:test';
import { LIMITS } from '../../../../protocols/names.ts';
import { decodeRecord } from '../../../../protocols/records/record.ts';
import { readDelivery } from '../../../../roles/aggregator/delivery.ts';
import { encodeDelivery } from '../../../../roles/aggregator/prepare-delivery.ts';
import { OPTIONS, RECEIVED_AT, readWebhook, requestOf, titleOf } from '../../../support/deliveries.ts';
import { exampleWebhooks } from '../../../support/github.ts';

test('aggregator / written delivery / the record of every example decodes to the same event', () => {
  let written = 0;
  for (const webhook of exampleWebhooks()) {
    const delivery = encodeDelivery(readWebhook(webhook), RECEIVED_AT);
    if (delivery.status !== 'event') continue;
    const { event, mac, act } = delivery;
    const bytes = delivery.written?.bytes ?? assert.fail(titleOf(webhook));
    const record = { v: 1, type: 'event', at: RECEIVED_AT, event, mac, ...(act && { act }) };
    assert.deepEqual(decodeRecord(bytes), { ok: true, record }, titleOf(webhook));
    written += 1;
  }
  assert.ok(written > 200, String(written));
});

/** Values that JSON allows and a record does not, in an issue and its facts. */
const odd: readonly { id: string; body: string }[] = [
  { id: 'numbers out of range', body: '{"action":"opened","issue":{"number":7,"comments":1e999},"type":{"name":1e999}}' },
  { id: 'negative and fractional numbers', body: '{"action":"opened","issue":{"number":7,"comments":-1.5}}' },
  { id: 'an unpaired surrogate', body: '{"action":"opened","issue":{"number":7,"title":"\\ud83e"}}' },
  { id: 'an invalid time', body: '{"action":"opened","issue":{"number":7,"updated_at":"2026-02-30T99:00:00Z"}}' },
  { id: 'a time beyond the year 9999', body: '{"action":"opened","issue":{"number":7,"updated_at":"9999-12-31T23:59:59-14:00"}}' },
  { id: 'names of the prototype', body: '{"action":"__proto__","issue":{"number":7,"__proto__":{"title":1},"labels":[{"name":{}}]}}' },
  { id: 'fields of wrong types', body: '{"action":[],"issue":{"number":7,"title":{},"labels":"x","user":null},"sender":[],"repository":7}' },
]; // biome-ignore format: bodies read better as they are sent

for (const { id, body } of odd) {
  test(`aggregator / written delivery / the record of an event with ${id} is readable`, () => {
    const delivery = encodeDelivery(readDelivery(requestOf(body), OPTIONS), RECEIVED_AT);
    assert.ok(delivery.status === 'event' && delivery.written);
    const decoded = decodeRecord(delivery.written.bytes);
    assert.ok(decoded.ok && decoded.record.type === 'event', decoded.ok ? '' : decoded.problem);
    assert.deepEqual(decoded.record.event, delivery.event);
  });
}

test('aggregator / written delivery / other deliveries pass through, and a record over the limit is refused', () => {
  assert.deepEqual(encodeDelivery({ status: 'ping' }, 1), { status: 'ping' });
  const delivery = readDelivery(requestOf('{"action":"opened","issue":{"number":7}}'), OPTIONS);
  assert.ok(delivery.status === 'event');
  const event = { ...delivery.event, actor: 'x'.repeat(LIMITS.recordBytes) };
  const refused = encodeDelivery({ ...delivery, event }, 1);
  assert.ok(refused.status === 'refused' && refused.code === 'record-too-large');
});
