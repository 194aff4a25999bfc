import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { test } from 'node:test';
import {
  confirmIsolation,
  findClosedPort,
} from '../../../../../../../daemon/adapters/sandbox/workspace/jobs/probes.ts';

/** Runs a probe after `prelude`, as the helper would. */
const helper =
  (prelude: string) =>
  async ([, flag = '', script, ...args]: readonly string[]) =>
    String(execFileSync(process.execPath, [flag, `${prelude};${script}`, ...args], { stdio: 'pipe' })).trim();

/** No connection is attempted. */
const failingWith = (code: string) =>
  helper(`net.connect = () => new net.Socket().destroy(Object.assign(new Error(), { code: '${code}' }))`);

test('sandbox probes / only a rejection by the network confirms the isolation', async () => {
  await assert.doesNotReject(confirmIsolation(failingWith('EHOSTUNREACH'), '127.0.0.1'));
  await assert.rejects(confirmIsolation(failingWith('EMFILE'), '127.0.0.1'), { status: 1 });
  await assert.rejects(confirmIsolation(failingWith('EHOSTUNREACH'), undefined), { code: 'sandbox-unavailable' });
});

test('sandbox probes / a probe that fails blames no service', async () => {
  assert.equal(await findClosedPort(failingWith('ECONNREFUSED'), [5432], 0), 5432);
  await assert.rejects(findClosedPort(helper('process.exit(1)'), [5432], 0), { status: 1 });
});
