import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as z from 'zod';
import { toAnthropicSchema, toStrictSchema } from '../../../../../daemon/adapters/model/strict-schema.ts';
import { parseStructuredOutput } from '../../../../../daemon/adapters/model/structured-output.ts';
import { FindingSchema } from '../../../../../protocols/work/result.ts';

const SCHEMA = z.object({ findings: z.array(FindingSchema) });
const FINDING = { severity: 'high', title: 'Off by one', detail: 'It skips a row.' };
const read = (slip: object) =>
  parseStructuredOutput(JSON.stringify({ findings: [FINDING, { ...FINDING, ...slip }] }), SCHEMA);

const SLIPS = [
  [{ line: 0 }, {}],
  [{ line: -1, where: null }, {}],
  [{ line: '' }, {}],
  [{ line: '12' }, { line: 12 }],
  [{ severity: 'High' }, {}],
] as const;
for (const [slip, meant] of SLIPS) {
  test(`model / forms / ${JSON.stringify(slip)} does not discard the answer`, () => {
    assert.deepEqual(read(slip).value, { findings: [FINDING, { ...FINDING, ...meant }] });
  });
}

for (const wrong of [{ line: 'near the end' }, { severity: 'Fatal' }, { title: 0 }]) {
  test(`model / forms / ${JSON.stringify(wrong)} is not guessed at`, () => {
    assert.match(read(wrong).problem ?? '', new RegExp(`findings\\[1\\].${Object.keys(wrong)}`));
  });
}

test('model / forms / a fenced answer is found after prose with braces', () => {
  assert.deepEqual(parseStructuredOutput('An item is { net }.\n```json\n{"findings":[]}\n```', SCHEMA).value, {
    findings: [],
  });
});

test('model / forms / bounds that a server does not accept are stated in the description', () => {
  const schema = z.object({ wants: z.array(z.string().max(80)).max(20).describe('Files.'), count: z.int() });
  const items = { type: 'string', description: 'maxLength: 80' };
  assert.deepEqual(toAnthropicSchema(schema).properties, {
    wants: { type: 'array', items, description: 'Files. (maxItems: 20)' },
    count: { type: 'integer' },
  });
  assert.deepEqual(Object(toStrictSchema(schema).properties).wants, {
    type: 'array',
    items,
    maxItems: 20,
    description: 'Files.',
  });
});
