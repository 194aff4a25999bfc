import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as z from 'zod';
import { describeZodError } from '../../../protocols/zod-error.ts';

const CASES: readonly (readonly [schema: z.ZodType, value: unknown, expected: string])[] = [
  [z.object({ labels: z.array(z.string()) }), {}, '`labels` is missing'],
  [z.object({ a: z.array(z.object({ b: z.string() })) }), { a: [{ b: 1 }] }, '`a[0].b` must be a string, not a number'],
  [z.object({}), null, 'the value must be an object, not null'],
  [z.object({ state: z.enum(['open', 'closed']) }), { state: 'x' }, '`state` must be "open" or "closed"'],
  [z.int().positive(), 0, 'the value must be more than 0'],
  [z.string().min(1), '', 'the value must have at least 1 character'],
  [z.array(z.int()).max(2), [1, 2, 3], 'the value must have at most 2 items'],
  [z.string().regex(/^a$/), 'b', 'the value must match /^a$/'],
  [z.url(), 'b', 'the value must have the format url'],
  [z.strictObject({}), { a: 1, b: 2 }, 'the value has unknown keys: a, b'],
  [z.union([z.string(), z.int()]), true, 'the value matches none of the allowed forms'],
  [z.string().refine(() => false), 'a', 'the value is invalid'],
  [z.object({ sha: z.string().regex(/^a$/, 'is not a full SHA') }), { sha: 'b' }, '`sha` is not a full SHA'],
  [
    z.array(z.string()),
    Array(5).fill(undefined),
    '`[0]` is missing; `[1]` is missing; `[2]` is missing (and 2 more problems)',
  ],
];

for (const [schema, value, expected] of CASES) {
  test(`zod error / ${expected}`, () => {
    const { error } = schema.safeParse(value);
    assert.equal(error && describeZodError(error), expected);
  });
}
