import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as settle } from 'node:timers/promises';
import { ClusterWatch, RECHECK_MS } from '../../../../../../../daemon/adapters/sandbox/workspace/jobs/cluster-watch.ts';

test('cluster watch / starts Pods only at first, and from a rejected dry run until the repair', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const results: unknown[] = [];
  let [isAdmitted, starts] = [true, true];
  const watch = new ClusterWatch({
    sandboxes: { isAdmitted: async () => isAdmitted, check: async () => (starts ? undefined : Promise.reject('no')) },
    onResult: (error) => results.push(error),
  });
  const next = async () => {
    t.mock.timers.tick(RECHECK_MS);
    await settle();
    return results.splice(0);
  };
  watch.check();
  assert.deepEqual([await next(), await next()], [[undefined], []]);
  [isAdmitted, starts] = [false, false];
  assert.deepEqual(await next(), ['no']);
  isAdmitted = true;
  assert.deepEqual(await next(), ['no']);
  starts = true;
  assert.deepEqual([await next(), await next()], [[undefined], []]);
  isAdmitted = false;
  watch.stop();
  assert.deepEqual(await next(), []);
});
