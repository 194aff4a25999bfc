import assert from 'node:assert/strict';
import { test } from 'node:test';
import { buildRunToken, hashRunToken, parseTokenJob } from '../../../../roles/policy/run-token.ts';
import { runNamed } from '../../../fakes/runs.ts';

const job = `${runNamed('a')}-2`;
const secret = 'aB_-'.repeat(10);

test('policy / run token / names its job, and is written down as its hash alone', () => {
  const token = buildRunToken(job, secret);
  assert.equal(parseTokenJob(token), job);
  assert.match(hashRunToken(token), /^[0-9a-f]{64}$/);
  assert.notEqual(hashRunToken(token), hashRunToken(buildRunToken(job, `${secret}x`)));
});

test('policy / run token / what is none names nothing', () => {
  for (const text of ['', job, `${job}.short`, `x${job}.${secret}`, `mm-1-1.${secret}`, `${job}.${secret} `, 'sk-123'])
    assert.equal(parseTokenJob(text), undefined, text);
});
