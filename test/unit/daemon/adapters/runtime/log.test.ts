import assert from 'node:assert/strict';
import test from 'node:test';
import { createLog } from '../../../../../daemon/adapters/runtime/log.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { createRedactor, maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { MADE_UP_SECRETS } from '../../../../support/made-up-secrets.ts';

function capture(level: 'debug' | 'info' | 'silent' = 'info') {
  const lines: string[] = [];
  const log = createLog(
    { level, fields: { node: 'n1' } },
    { stream: { write: (line: string) => lines.push(line) }, redact: maskSecrets },
  );
  return { log, lines, last: () => JSON.parse(lines.at(-1) ?? '{}') };
}

test('log / a message is one line of JSON with its level, time, node, fields and phrase', () => {
  const { log, lines, last } = capture();
  log.info({ eventId: 'github:1' }, 'event claimed');
  assert.equal(lines.length, 1);
  assert.match(lines[0] ?? '', /^\{.*\}\n$/);
  const { time, ...rest } = last();
  assert.match(time, /^\d{4}-\d\d-\d\dT[\d:.]+Z$/);
  assert.deepEqual(rest, { level: 'info', pid: process.pid, node: 'n1', eventId: 'github:1', msg: 'event claimed' });
});

test('log / level / drops messages below the level, and all of them when silent', () => {
  const info = capture('info');
  info.log.debug({}, 'detail');
  assert.equal(info.lines.length, 0);
  const debug = capture('debug');
  debug.log.debug({}, 'detail');
  assert.equal(debug.lines.length, 1);
  const silent = capture('silent');
  silent.log.error({}, 'bad');
  assert.equal(silent.lines.length, 0);
});

/** Shows that a value was redacted. */
const MASKED = /\[(?:redacted|an? [^\]]+|credentials in an address)\]/;
const hmac = 'a'.repeat(64);
const cases: readonly { id: string; facts: object; secret: string }[] = [
  { id: 'an authorization header', facts: { headers: { authorization: 'Bearer abc.def' } }, secret: 'abc.def' },
  { id: 'a token', facts: { token: 't0p' }, secret: 't0p' },
  { id: 'a key deep inside', facts: { a: { b: { c: { apiKey: 'zzz9' } } } }, secret: 'zzz9' },
  { id: 'a key in another case', facts: { API_KEY: 'zzz9' }, secret: 'zzz9' },
  { id: 'a list of secrets', facts: { secrets: ['one1', 'two2'] }, secret: 'two2' },
  { id: 'a secret with quotes in it', facts: { password: 'p"q\\9' }, secret: 'q\\\\9' },
  { id: 'a signature header', facts: { headers: { 'x-hub-signature-256': `sha256=${hmac}` } }, secret: hmac },
  { id: 'a signature inside a text', facts: { note: `got sha256=${hmac} instead` }, secret: hmac },
  { id: 'a bearer token inside a text', facts: { note: 'sent Bearer abc123 there' }, secret: 'abc123' },
  {
    id: 'a provider key inside a text',
    facts: { note: 'key sk-proj-0123456789abcdefgh is wrong' },
    secret: '0123456789',
  },
  { id: 'a GitHub token inside a text', facts: { note: `ghp_${'x1'.repeat(12)}` }, secret: 'x1x1' },
  { id: 'the user of a URL', facts: { url: 'http://joe:hunter2@host/x' }, secret: 'hunter2' },
  { id: 'the message of an error', facts: { error: new Error('Bearer abc123 refused') }, secret: 'abc123' },
];

for (const { id, facts, secret } of cases) {
  test(`log / redaction / ${id} is not written, in a message or in a child's fields`, () => {
    const { log, lines } = capture();
    log.info(facts, 'said');
    log.child(facts).info({}, 'said');
    for (const line of lines) {
      assert.ok(!line.includes(secret), line);
      assert.match(line, MASKED);
      assert.doesNotThrow(() => JSON.parse(line), line);
    }
  });
}

for (const [name, { text, core }] of MADE_UP_SECRETS) {
  test(`log / redaction / ${name} is removed from fields, phrases, errors and their causes`, () => {
    const { log, lines } = capture();
    const error = new Error(`it says ${text}`, { cause: new Error(text) });
    log.info({ note: text, deep: { notes: [`see ${text}`] }, error }, `with ${text}`);
    for (const piece of [core.slice(0, 12), core.slice(-12)]) assert.ok(!lines.join().includes(piece), lines.join());
    assert.doesNotThrow(() => JSON.parse(lines.join()));
  });
}

test('log / redaction / hides secrets of the node, even when JSON escapes them', () => {
  const lines: string[] = [];
  const redact = createRedactor(['a "quoted" one']);
  const log = createLog({}, { stream: { write: (line: string) => lines.push(line) }, redact });
  log.info({ note: 'it is a "quoted" one' }, 'said');
  assert.equal(JSON.parse(lines.join()).note, 'it is [a secret of this node]');
});

test('log / redaction / keeps token counts and names that only resemble secret ones', () => {
  const { log, last } = capture();
  log.info({ promptTokens: 12, tokenFile: '/data/token', mac: 5 }, 'said');
  const { promptTokens, tokenFile, mac } = last();
  assert.deepEqual({ promptTokens, tokenFile, mac }, { promptTokens: 12, tokenFile: '/data/token', mac: 5 });
});

test('log / writes an error with its code, fix and cause', () => {
  const { log, last } = capture();
  const cause = Object.assign(new Error('no space'), { code: 'ENOSPC' });
  log.error({ error: new MeshError('disk-full', { dir: '/d' }, { cause }) }, 'write failed');
  const { error } = last();
  assert.equal(error.code, 'disk-full');
  assert.match(error.fix, /Free up disk space/);
  assert.match(error.stack, /MeshError/);
  assert.equal(error.cause.code, 'ENOSPC');
});

test('log / the id of an event stays in its field, even if it looks like a key', () => {
  const { log, last } = capture();
  const eventId = 'schedule:shop-sk-nightly-1799456400000';
  log.info({ eventId, problem: eventId }, 'event claimed');
  assert.deepEqual([last().eventId, last().problem], [eventId, 'schedule:shop-[an API key]']);
});
