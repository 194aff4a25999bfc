import assert from 'node:assert/strict';
import { test } from 'node:test';
import { KeyedLimiter } from '../../../lib/keyed-limiter.ts';
import { settled } from '../../fakes/manual-runtime.ts';

test('lib / keyed limiter / each key has its own limit, and waiting jobs start in order', async () => {
  const limiter = new KeyedLimiter(2);
  const started = new Map<string, () => void>();
  for (const name of ['a1', 'a2', 'a3', 'a4', 'b1'])
    limiter.run(name.charAt(0), () => new Promise((resolve) => started.set(name, resolve)));
  assert.deepEqual([...started.keys()], ['a1', 'a2', 'b1']);
  started.get('a2')?.();
  await settled();
  assert.deepEqual([...started.keys()], ['a1', 'a2', 'b1', 'a3']);
});
