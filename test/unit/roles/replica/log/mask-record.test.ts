import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { MeshRecord } from '../../../../../protocols/records/record.ts';
import { parseRecord } from '../../../../../protocols/records/record.ts';
import { maskRecord } from '../../../../../roles/replica/log/mask-record.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { peerNamed } from '../../../../fakes/cards.ts';
import {
  acceptedRecord,
  deadRecord,
  doneRecord,
  eventRecord,
  failedRecord,
  runRequestedRecord,
  sessionRecord,
} from '../../../../fakes/records.ts';
import { drawn } from '../../../../support/made-up-secrets.ts';

const TOKEN = `ghp_${drawn('a record', 36)}`;
const SPEC = { taskId: 7, service: 'api', repositoryUrl: 'https://github.com/acme/app.git', githubUser: 'ada' };
const result = doneRecord(1).result;

const REPEATING: readonly MeshRecord[] = [
  doneRecord(1, { result: { ...result, answer: { ...result.answer, summary: `It is ${TOKEN}.` } } }),
  failedRecord(1, { message: `401 for ${TOKEN}`, fix: `Not ${TOKEN}` }),
  deadRecord(1, { reason: `refused: ${TOKEN}` }),
  sessionRecord(1, { state: { messages: [{ role: 'user', text: `use ${TOKEN}` }] } }),
];

for (const record of REPEATING) {
  test(`replica / masked record / ${record.type} is written without the secret it repeats, and stays readable`, () => {
    const masked = maskRecord(record, maskSecrets);
    assert.doesNotMatch(JSON.stringify(masked), new RegExp(TOKEN));
    assert.match(JSON.stringify(masked), /\[a GitHub token\]/);
    assert.ok(parseRecord(masked).success);
  });
}

test('replica / masked record / a signed answer of another org stays exact, although it looks like a secret', () => {
  const jws = `eyJ${'a'.repeat(40)}.${'b'.repeat(40)}.${'c'.repeat(86)}`;
  const proof = { signed: jws, credential: { node: jws, issuer: jws } };
  const usage = { promptTokens: 1, completionTokens: 1, costUsd: 0 };
  const lentBy = { org: 'globex', cluster: 'eu', peer: peerNamed('g'), task: 't', rule: TOKEN, usage, proof };
  const masked = maskRecord(doneRecord(1, { result: { ...result, lentBy } }), maskSecrets);
  assert.ok(masked.type === 'done');
  assert.deepEqual(masked.result.lentBy, { ...lentBy, rule: '[a GitHub token]' });
});

test('replica / masked record / the copy of an event in an accepted record is masked', () => {
  const { event } = eventRecord(1);
  const copy = { ...event, data: { ...event.data, label: TOKEN } };
  const masked = maskRecord(acceptedRecord(1, { event: copy }), maskSecrets);
  assert.ok(masked.type === 'accepted' && parseRecord(masked).success);
  assert.deepEqual(masked.event, { ...copy, data: { ...event.data, label: '[a GitHub token]' } });
});

test('replica / masked record / events and records without foreign text are unchanged', () => {
  for (const record of [eventRecord(1), acceptedRecord(1)]) assert.equal(maskRecord(record, maskSecrets), record);
});

test('replica / masked record / texts in the task of a run are masked within their limits, but not the variables of its job', () => {
  const body = `DB_PASS=hunter2hunter2 ${'x '.repeat(32_756)}`.slice(0, 65_536);
  const spec = {
    ...SPEC,
    docsRepositoryUrl: SPEC.repositoryUrl,
    env: { API_TOKEN: TOKEN },
    issue: { title: TOKEN, body },
  };
  const parsed = parseRecord({ ...runRequestedRecord(1), kind: 'code', task: { kind: 'code', spec } });
  assert.ok(parsed.success);
  const masked = parseRecord(maskRecord(parsed.data, maskSecrets));
  assert.ok(masked.success && masked.data.type === 'run-requested' && masked.data.task?.kind === 'code');
  const { env, issue } = masked.data.task.spec;
  assert.deepEqual([env, issue?.title], [{ API_TOKEN: TOKEN }, '[a GitHub token]']);
  assert.doesNotMatch(issue?.body ?? '', /hunter2/);
});
