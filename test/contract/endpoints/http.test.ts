import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Secret } from '../../../daemon/node/config/secret.ts';
import { ProcessRequestSchema } from '../../../protocols/api/mindos.ts';
import { issueEvent, pullRequestEvent } from '../../fakes/events.ts';
import { MemoryForge } from '../../fakes/memory-forge.ts';
import { waitFor } from '../../support/wait-for.ts';
import { type Respond, send, startService } from './http-service.ts';
import { awaitEnd, bootWithService, offer } from './scene.ts';

const TOKEN = `ghp_${'a1B2c3D4e5F6'.repeat(3)}`;

test('endpoint / http / the service gets the masked event and its own token, and its text is posted as text (T14)', async (t) => {
  const { url, calls } = await startService(
    t,
    send('Ask @admin.\n\n<img src=x>', 200, { 'content-type': 'text/plain' }),
  );
  const node = await bootWithService({ url, token: new Secret('own-token', 'test') });
  await offer(node, issueEvent({ title: 'It crashes', body: `With ${TOKEN}` }));
  const { result } = await awaitEnd(node);
  const [{ path, headers, body } = assert.fail()] = calls;
  assert.deepEqual(
    [path, headers.authorization, headers['idempotency-key']],
    ['/process', 'Bearer own-token', body.key],
  );
  assert.deepEqual([body.instructions, Object(body.data.issue).title], ['Be brief.', 'It crashes']);
  assert.ok(ProcessRequestSchema.safeParse(body).success);
  assert.doesNotMatch(JSON.stringify(body), new RegExp(TOKEN));
  assert.deepEqual([result?.endpoint, result?.incomplete, node.world.items.length], ['helper', undefined, 1]);
  assert.doesNotMatch(String(node.world.items[0]?.body), /@admin|<img/);
});

test('endpoint / http / another node repeats the call with the same key, and another event has another', async (t) => {
  const { url, calls } = await startService(t, send({ analysis: 'Fine.' }));
  for (const event of [undefined, undefined, pullRequestEvent()]) {
    const node = await bootWithService({ url: `${url}/process` });
    await offer(node, event);
    await awaitEnd(node);
  }
  const [first, second, third] = calls.map(({ path, body }) => `${path} ${body.key}`);
  assert.deepEqual([first === second, first === third, first?.startsWith('/process ')], [true, false, true]);
});

test('endpoint / http / a general that the configuration does not allow sends nothing (T14)', async (t) => {
  const { url, calls } = await startService(t, send({ analysis: 'Fine.' }));
  const node = await bootWithService({ url, generals: ['another'] });
  await offer(node);
  assert.deepEqual([(await awaitEnd(node)).error?.code, calls], ['endpoint-missing', []]);
});

const endless: Respond = (response) => {
  const write = () => response.write('x'.repeat(1_000_000), (error) => error || write());
  response.writeHead(200, { 'content-type': 'text/plain' });
  write();
};

/** The response, whether the task waits without using an attempt, and the message. */
const FAULTS: Readonly<Record<string, readonly [Respond, boolean, RegExp]>> = {
  overloaded: [send('', 429, { 'retry-after': '7' }), true, /unavailable: .*429/],
  'a broken connection': [(response) => response.destroy(), false, /without an answer/],
  'a truncated answer': [
    (response) => response.writeHead(200, { 'content-length': 99 }).write('Fine', () => response.destroy()),
    false,
    /without an answer/,
  ],
  'an error': [send('KeyError: issue', 500), false, /HTTP 500: "KeyError: issue"/],
  'a timeout of its proxy': [send('', 504), false, /HTTP 504/],
  'accepted, but not done': [send({ analysis: 'Queued.' }, 202), false, /HTTP 202/],
  'a wrong token': [send('', 401), true, /denied access/],
  'a redirect': [send('', 307, { location: '/elsewhere' }), false, /redirected/],
  'an endless answer': [endless, false, /exceeds 4 MiB/],
  'broken JSON as text': [
    send('{"analysis": "Fine", ', 200, { 'content-type': 'text/plain' }),
    false,
    /neither valid JSON/,
  ],
  'a web page': [send('<html>Sign in</html>', 200, { 'content-type': 'text/html' }), false, /neither valid JSON/],
  'no text': [send({ result: 'Fine.' }), false, /invalid: .*analysis/],
  'an unknown severity': [
    send({ analysis: '', findings: [{ title: 'A', severity: 'error' }] }),
    false,
    /invalid: .*severity/,
  ],
  'an unlisted label': [send({ analysis: '', labels: ['ready-for-dev'] }), false, /ready-for-dev/],
};
for (const [id, [respond, waits, message]] of Object.entries(FAULTS)) {
  test(`endpoint / http / ${id} ${waits ? 'is waited for' : 'fails'}, and posts nothing`, async (t) => {
    const { url, calls } = await startService(t, respond);
    const node = await bootWithService({ url });
    await offer(node);
    const { error } = await awaitEnd(node);
    assert.match(error?.message ?? '', message);
    assert.deepEqual([error?.away === 'endpoint', calls.length, node.world.writes], [waits, 1, 0]);
  });
}

for (const [id, respond] of [
  ['a 504', send('<html>Gateway Time-out</html>', 504)],
  ['a closed connection', (response) => response.destroy()],
] satisfies [string, Respond][]) {
  test(`endpoint / http / the advice for ${id} names both remedies behind a proxy`, async (t) => {
    const node = await bootWithService(await startService(t, respond).then(({ url }) => ({ url })));
    await offer(node);
    assert.match((await awaitEnd(node)).error?.fix ?? '', /proxy.*send spaces.*`key`/);
  });
}

for (const [type, body] of [
  ['text/plain', 'Fine.'],
  ['application/json', '{"analysis": "Fine."}'],
]) {
  test(`endpoint / http / spaces that keep a proxy's connection open are not part of an answer in ${type}`, async (t) => {
    const { url } = await startService(t, send(`        ${body}`, 200, { 'content-type': type }));
    const node = await bootWithService({ url });
    await offer(node);
    assert.equal((await awaitEnd(node)).result?.answer.summary, 'Fine.');
  });
}

test('endpoint / http / a service that never answers fails at the end of the budget', async (t) => {
  const { url, calls } = await startService(t, () => undefined);
  const node = await bootWithService({ url }, 'when: issue\nbudget: { seconds: 30 }');
  await offer(node);
  await waitFor('the call', () => calls.length > 0);
  await node.clock.advance(30_000);
  assert.match((await awaitEnd(node)).error?.message ?? '', /did not answer within 30 s/);
});

const changed = (path: string) =>
  ({ path, status: 'modified', additions: 1, deletions: 0, patch: '@@ -0,0 +1 @@\n+x = 1' }) as const;

for (const [id, files, answer, state] of [
  ['all files', ['a.py', 'package-lock.json'], {}, undefined],
  ['a file that cannot be read', ['a.py', 'absent.py'], {}, 'partial'],
  ['a service that did only a part', ['a.py'], { degraded: 'The linter crashed.' }, 'partial'],
] as const) {
  test(`endpoint / http / a review with ${id} is ${state ?? 'complete'}`, async (t) => {
    const findings = [{ severity: 'high', title: 'Unused', where: './a.py', line: 1, isByRules: true }];
    const { url, calls } = await startService(t, send({ analysis: '', findings, ...answer }));
    const forge = new MemoryForge({ files: { 'a.py': `x = 1 # ${TOKEN}\n` }, changed: files.map(changed) });
    const node = await bootWithService({ url }, 'when: pull_request', { forge });
    await offer(node, pullRequestEvent());
    const { result } = await awaitEnd(node);
    const [file, ...others] = calls[0]?.body.files ?? [];
    assert.deepEqual(
      [file?.path, file?.content?.startsWith('x = 1 # '), file?.content?.includes(TOKEN), others],
      ['a.py', true, false, []],
    );
    assert.deepEqual(result?.answer.findings, [
      { severity: 'high', title: 'Unused', detail: '', where: 'a.py', line: 1 },
    ]);
    assert.deepEqual([result?.read, result?.incomplete?.state], ['model', state]);
  });
}

for (const [id, respond] of [
  ['plain text', send('`x` is never used.', 200, { 'content-type': 'text/plain' })],
  ['JSON without `findings`', send({ analysis: '`x` is never used.' })],
] as const) {
  test(`endpoint / http / ${id} is no review, because nobody would see the text`, async (t) => {
    const { url } = await startService(t, respond);
    const forge = new MemoryForge({ files: { 'a.py': 'x = 1\n' }, changed: [changed('a.py')] });
    const node = await bootWithService({ url }, 'when: pull_request', { forge });
    await offer(node, pullRequestEvent());
    assert.match((await awaitEnd(node)).error?.message ?? '', /a review needs JSON with `findings`.*never used/);
  });
}

for (const [id, settings, answer, expected] of [
  ['says why it is incomplete', '', { degraded: 'The linter crashed.' }, ['The linter crashed.', undefined]],
  ['only sets labels', 'output: label\nlabels: [bug]', { labels: ['bug'] }, [undefined, ['bug']]],
] as const) {
  test(`endpoint / http / an answer on a pull request that ${id} needs no \`findings\``, async (t) => {
    const { url } = await startService(t, send({ analysis: '', ...answer }));
    const forge = new MemoryForge({ files: { 'a.py': 'x = 1\n' }, changed: [changed('a.py')] });
    const node = await bootWithService({ url }, `when: pull_request\n${settings}`, { forge });
    await offer(node, pullRequestEvent());
    const { result, error } = await awaitEnd(node);
    assert.deepEqual([error, result?.incomplete?.problem, result?.answer.labels], [undefined, ...expected]);
  });
}
