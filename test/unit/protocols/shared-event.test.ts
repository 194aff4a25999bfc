import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as z from 'zod';
import { computeDigest } from '../../../protocols/ids.ts';
import { digestSharedEvent, SharedEventSchema } from '../../../protocols/orgs/border.ts';

function namesIn(schema: unknown): string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const properties = 'properties' in schema && schema.properties ? Object.keys(schema.properties) : [];
  return [...properties, ...Object.values(schema).flatMap(namesIn)];
}

test('protocols / shared event / its fields are those of the first version of the border', () => {
  // A diff is sent only to an org that has announced it.
  const data = SharedEventSchema.shape.data.omit({ diff: true });
  const names = namesIn(z.toJSONSchema(SharedEventSchema.extend({ data }))).sort();
  assert.equal(
    computeDigest(names, 8),
    '5e9c032d',
    'Both orgs sign the digest of all fields. Omit a new field from SharedEventSchema, or raise BORDER_PROTOCOL.',
  );
});

test('protocols / shared event / the digest does not depend on the order of keys, and covers every value', () => {
  const event = SharedEventSchema.parse({
    kind: 'other',
    type: 't',
    subject: 's',
    time: '2026-01-02T03:04:05Z',
    data: { facts: { a: 1, b: 'x' } },
  });
  const { data: _, ...rest } = event;
  const turned = { data: { facts: { b: 'x', a: 1 } }, ...rest };
  assert.equal(digestSharedEvent(turned), digestSharedEvent(event));
  assert.notEqual(digestSharedEvent({ ...event, data: { facts: { a: 1, b: 'y' } } }), digestSharedEvent(event));
});
