import assert from 'node:assert/strict';
import { test } from 'node:test';
import { MeshError } from '../../../../protocols/errors.ts';
import { detectOutage, isTooSlow } from '../../../../roles/policy/failure.ts';
import type { TurnRequest } from '../../../../roles/ports/models/model.ts';
import { choiceOf, governed, saying, spenderOf } from '../../../fakes/governed.ts';
import { manualRuntime } from '../../../fakes/manual-runtime.ts';
import { type Behaviour, timedProvider } from '../../../fakes/timed-provider.ts';

const QUESTION = 'What do you think?';
const request: TurnRequest = {
  messages: [{ role: 'user', text: QUESTION }],
  modelClass: 'small',
  spender: spenderOf(),
  signal: new AbortController().signal,
};
const TIMEOUT_MS = choiceOf('a').timeoutMs;
const ANSWERS: Behaviour = { ms: 100, result: saying('ok') };

function fails(ms: number, problem: string, retryAt?: number): Behaviour {
  return { ms, result: new MeshError('model-unavailable', { model: 'm', problem }, { retryAt }) };
}

/** What a model does with the question, and with any other request. */
type Server = readonly [question: Behaviour, other: Behaviour];

function chainOf(...servers: readonly Server[]) {
  const runtime = manualRuntime();
  const providers = servers.map(([question, other]) =>
    timedProvider(({ messages }) => (messages[0]?.text === QUESTION ? question : other), runtime),
  );
  const small = servers.map((_, at) => choiceOf(String(at)));
  return { providers, ...governed({ small, providers: Object.fromEntries(providers.entries()), runtime }) };
}

const SLOW: Server = ['silent', ANSWERS];
const DOWN: Server = ['silent', 'silent'];
const REFUSES: Behaviour = { ms: 1, result: new MeshError('model-refused', { model: 'm', problem: 'too few tokens' }) };
const CASES: readonly { id: string; servers: readonly Server[]; is: 'an attempt' | 'an outage' }[] = [
  { id: 'silence of a model that answers others', servers: [SLOW], is: 'an attempt' },
  { id: 'silence of a model that refuses the probe', servers: [['silent', REFUSES]], is: 'an attempt' },
  { id: 'silence to all', servers: [DOWN], is: 'an outage' },
  { id: 'a proxy that gives up', servers: [[fails(100_000, 'it answered 524'), ANSWERS]], is: 'an attempt' },
  { id: 'an error that comes at once', servers: [[fails(200, 'it answered 503'), ANSWERS]], is: 'an outage' },
  { id: 'a late error with a time', servers: [[fails(40_000, 'it answered 429', 2e12), ANSWERS]], is: 'an outage' },
  { id: 'a slow model before one that is down', servers: [SLOW, DOWN], is: 'an attempt' },
  { id: 'a slow stand-in for a model that is down', servers: [DOWN, SLOW], is: 'an outage' },
];
for (const { id, servers, is } of CASES) {
  test(`models / timeouts / ${id} is ${is}`, async () => {
    const { model, runtime } = chainOf(...servers);
    const failure = model.turn(request).catch((error: unknown) => error);
    await runtime.advance(10 * TIMEOUT_MS);
    const error = await failure;
    const isOutage = is === 'an outage';
    assert.deepEqual([isTooSlow(error), detectOutage(error) !== undefined], [!isOutage, isOutage]);
    assert.equal(model.problem !== undefined, isOutage);
  });
}

test('models / timeouts / only one task waits for a model that is down, and the others get the next at once', async () => {
  const { model, runtime, providers } = chainOf(DOWN, [ANSWERS, ANSWERS]);
  for (const _ of ['the timeout', 'the first probe']) {
    const reply = model.turn(request);
    await runtime.advance(TIMEOUT_MS + 100);
    assert.equal((await reply).provider, '1');
  }
  const answered: string[] = [];
  for (const name of ['first', 'second', 'third']) void model.turn(request).then(() => answered.push(name));
  await runtime.advance(100);
  assert.deepEqual(answered, ['second', 'third']);
  assert.equal(providers[0]?.calls.length, 3);
});

test('models / timeouts / probes begin short and grow, so that a server that loads its model comes back', async () => {
  const runtime = manualRuntime();
  const provider = timedProvider(() => 'silent', runtime);
  const { model } = governed({ small: [choiceOf('a', { timeoutMs: 200_000 })], providers: { a: provider }, runtime });
  for (let turn = 0; turn < 3; turn++)
    await Promise.all([assert.rejects(model.turn(request)), runtime.advance(300_000)]);
  assert.deepEqual(
    provider.calls.map(({ timeoutMs }) => timeoutMs),
    [200_000, 60_000, 120_000, 200_000],
  );
});
