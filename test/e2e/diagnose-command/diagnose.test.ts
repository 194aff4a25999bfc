import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ANSWER, startRig } from './rig.ts';

test('diagnose / it prints a lead, only reads, and asks no model although a key is set', async (t) => {
  const rig = await startRig(t);
  const { code, out } = await rig.diagnose('-n', 'shop');
  assert.match(out, /^strong .*orders/m);
  assert.deepEqual(
    [code, rig.model.requests, rig.api.requests.filter((each) => !each.startsWith('GET '))],
    [1, [], []],
  );
});

test('diagnose / --explain names the model, and prints its diagnosis below the leads', async (t) => {
  const log = 'error: no such host \u001b]0;owned\u0007 password=hunter2hunter2';
  const calls = [{ name: 'kube_logs', arguments: JSON.stringify({ namespace: 'shop', pod: 'orders-6d5f7-0' }) }];
  const value = { ...ANSWER, recommendations: ['Create \u001b[2Jthe Service postgres.', 'Run `kubectl get svc`.'] };
  const rig = await startRig(t, { log, mind: ({ isToldResults }) => (isToldResults ? { value } : { calls }) });
  const { code, out, err } = await rig.diagnose('deploy/orders', '--explain', '--context', 'prod');
  assert.match(out, /Run `kubectl --context prod get svc`/);
  assert.match(err, /^Sending cluster data to \S+ at 127\.0\.0\.1:\d+/m);
  assert.match(
    out,
    /^strong .*^Diagnosis\n {2}orders cannot resolve postgres\..*the Service postgres.*^Cost: .*2 calls/ms,
  );
  assert.match(rig.asked[0]?.text ?? '', /1\. Deployment shop\/orders has 0 of 5 Pods ready/);
  const prompt = rig.asked.at(-1)?.text ?? '';
  for (const hidden of ['\u001b', '\u0007', 'hunter2']) assert.ok(!`${out}${err}${prompt}`.includes(hidden), hidden);
  assert.equal(code, 1);
});
