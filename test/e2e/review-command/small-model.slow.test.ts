import assert from 'node:assert/strict';
import { test } from 'node:test';
import { replaySmallModel } from '../../support/model-servers/recorded.ts';
import { startRig } from './rig.ts';

const CART =
  'export function total(items) {\n  let sum = 0;\n  for (let i = 0; i < items.length; i++) sum += items[i].price;\n  return sum;\n}\n';

test('review command / a small real model finds a bug and then rejects it, and the verdict says so', async (t) => {
  const { commit, git, json, server } = await startRig(t, undefined, replaySmallModel('review'));
  commit({ 'cart.js': CART });
  git('checkout', '-q', '-b', 'change');
  commit({ 'cart.js': CART.replace('<', '<=') });
  const { verdict, findings, notes } = await json(['--base', 'main']);
  assert.deepEqual([findings, server.requests.length], [[], 2]);
  assert.match(verdict, /rejected/);
  assert.match(notes.join(), /Iterator Out of Range/);
});
