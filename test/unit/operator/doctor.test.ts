import assert from 'node:assert/strict';
import { test } from 'node:test';
import { assertNoFailures, CheckFailure, runDoctorChecks } from '../../../operator/doctor.ts';
import { MeshError } from '../../../protocols/errors.ts';
import { manualRuntime } from '../../fakes/manual-runtime.ts';

test('operator / doctor / a check with several problems has a row for each', async () => {
  const run = async () => {
    assertNoFailures([new CheckFailure('slow', 'Wait.', { isWarning: true }), new CheckFailure('full', 'Free it.')]);
    return 'fine';
  };
  const rows = await runDoctorChecks([{ name: 'disk', run }], manualRuntime());
  assert.deepEqual(
    rows.map(({ name, state, about, fix }) => [name, state, about, fix].join(' ')),
    ['disk warning slow Wait.', 'disk error full Free it.'],
  );
});

test('operator / doctor / each check gives its result, and one that never answers ends after 20 s', async () => {
  const runtime = manualRuntime();
  const said =
    <T>(result: T) =>
    async () => {
      if (result instanceof Error) throw result;
      return String(result);
    };
  const examined = runDoctorChecks(
    [
      { name: 'well', run: said('it is fine') },
      { name: 'mild', run: said(new CheckFailure('slow disk', 'buy another', { isWarning: true, code: 'slow' })) },
      { name: 'coded', run: said(new MeshError('cluster-unavailable', { request: 'GET jobs', problem: 'refused' })) },
      { name: 'unknown', run: said(new TypeError('a bug')) },
      { name: 'silent', run: () => new Promise(() => {}) },
    ],
    runtime,
  );
  await runtime.advance(20_000);
  const checks = await examined;
  assert.deepEqual(
    checks.map(({ name, state }) => `${name} ${state}`),
    ['well ok', 'mild warning', 'coded error', 'unknown error', 'silent error'],
  );
  assert.deepEqual(checks[1], { name: 'mild', state: 'warning', about: 'slow disk', fix: 'buy another', code: 'slow' });
  assert.equal(checks[4]?.about, 'timed out after 20 s');
  for (const { state, fix } of checks) assert.equal(fix === undefined, state === 'ok');
});
