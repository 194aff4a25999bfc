import assert from 'node:assert/strict';
import { test } from 'node:test';
import { FilePolicy } from '../../../../../daemon/adapters/orgs/file-policy.ts';
import { MeshError } from '../../../../../protocols/errors.ts';
import { maskSecrets } from '../../../../../roles/text/secrets/redact.ts';
import { meshEvent } from '../../../../fakes/events.ts';
import { manualRuntime } from '../../../../fakes/manual-runtime.ts';
import { globexWith, KEY } from '../../../roles/policy/orgs/policies.ts';

const SHARES = globexWith(
  'addresses: mesh.globex.example',
  'network: globex',
  'share: [{}]',
  'accept: [{ generals: triage }]',
);
const FAILS = `${SHARES}\ntests: { accept: { org: globex, kind: pr_created, general: triage }, expect: deny }`;
const LOOK_MS = 5_000;
const EVENT = meshEvent({ data: { private: false } });

/** Opens a policy whose file can be changed; `undefined` deletes it. */
async function openPolicy(text: string | undefined) {
  const runtime = manualRuntime();
  const file: { text: string | undefined | Error } = { text };
  const read = async () => {
    if (file.text instanceof Error) throw file.text;
    return file.text === undefined ? undefined : Buffer.from(file.text);
  };
  const place = { file: '/etc/mm/orgs.yaml', self: 'acme' };
  const policy = await FilePolicy.open(place, { runtime, redact: maskSecrets, files: { read } });
  const changes = { count: 0 };
  policy.onChange(() => {
    changes.count += 1;
  });
  policy.start();
  const shares = () => policy.share('globex', 'security-general', EVENT).allowed;
  return { policy, runtime, file, changes, shares };
}

test('orgs / file / without one, everything is denied and nobody is known', async () => {
  const { policy, shares } = await openPolicy(undefined);
  assert.deepEqual([shares(), policy.orgs(), policy.problem], [false, [], undefined]);
  assert.equal(policy.accept('globex', { general: 'triage-general', event: { ...EVENT, data: {} } }).allowed, false);
  assert.deepEqual(policy.quotaOf('globex'), { offers: 0, bytes: 0, tokens: 0, usd: 0 });
});

test('orgs / file / it answers what other parts ask', async () => {
  const { policy, shares } = await openPolicy(SHARES);
  const addresses = [{ host: 'mesh.globex.example', port: 7947 }];
  assert.deepEqual(policy.orgs(), [{ name: 'globex', keys: [KEY], network: 'globex', addresses, keepDays: 7 }]);
  assert.equal(shares(), true);
  assert.deepEqual(
    [
      policy.isShared('globex', 'any'),
      policy.isAccepted('globex', 'triage-general'),
      policy.isAccepted('globex', 'any'),
    ],
    [true, true, false],
  );
  assert.deepEqual(policy.quotaOf('globex'), { offers: 1_000, bytes: 104_857_600 });
});

test('orgs / file / a general is always published if every rule for it says so', async () => {
  const { policy } = await openPolicy(
    globexWith('share: [{ generals: triage, kinds: pr_created }, { publish: true }]'),
  );
  assert.equal(policy.isAlwaysPublished('globex', 'security-general'), true);
  assert.equal(policy.isAlwaysPublished('globex', 'triage-general'), false);
});

test('orgs / file / a start with a failing test is refused, with the rule that decided', async () => {
  await assert.rejects(openPolicy(FAILS), (error: unknown) => {
    assert.ok(error instanceof MeshError);
    assert.equal(error.code, 'policy-invalid');
    assert.match(error.message, /orgs\.yaml:\d+: tests\[0\]: .*deny.*accept-1/);
    return true;
  });
});

test('orgs / file / a change applies once two looks agree, and is announced once', async () => {
  const { runtime, file, changes, shares } = await openPolicy(SHARES);
  file.text = globexWith();
  await runtime.advance(LOOK_MS);
  assert.deepEqual([shares(), changes.count], [true, 0]);
  await runtime.advance(3 * LOOK_MS);
  assert.deepEqual([shares(), changes.count], [false, 1]);
});

test('orgs / file / a change whose tests fail is refused, reported once, and forgotten when it is undone', async () => {
  const { policy, runtime, file, changes, shares } = await openPolicy(SHARES);
  file.text = FAILS.replace('share: [{}]', 'share: []');
  await runtime.advance(10 * LOOK_MS);
  assert.deepEqual([shares(), changes.count], [true, 0]);
  assert.match(policy.problem ?? '', /^orgs\.yaml:\d+: tests/);
  assert.equal(runtime.lines.filter(({ level }) => level === 'warn').length, 1);
  file.text = SHARES;
  await runtime.advance(2 * LOOK_MS);
  assert.deepEqual([shares(), policy.problem], [true, undefined]);
});

test('orgs / file / while it cannot be read, the old policy stays', async () => {
  const { policy, runtime, file, shares } = await openPolicy(SHARES);
  file.text = new Error('EACCES');
  await runtime.advance(2 * LOOK_MS);
  assert.equal(shares(), true);
  assert.match(policy.problem ?? '', /cannot be read: EACCES/);
  file.text = SHARES;
  await runtime.advance(2 * LOOK_MS);
  assert.equal(policy.problem, undefined);
});

test('orgs / file / deleting it withdraws everything; after a stop nothing changes', async () => {
  const { policy, runtime, file, shares } = await openPolicy(SHARES);
  file.text = undefined;
  await runtime.advance(2 * LOOK_MS);
  assert.equal(shares(), false);
  policy.stop();
  file.text = SHARES;
  await runtime.advance(5 * LOOK_MS);
  assert.equal(shares(), false);
});
