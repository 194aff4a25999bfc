import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { PassThrough, Readable } from 'node:stream';
import { test } from 'node:test';
import { confirmIsolation, findClosedPort } from '../../../../../daemon/workspace/jobs/probes.ts';

/** Runs a probe after `prelude`, as the helper would. */
const helper =
  (prelude: string) =>
  async ([, flag = '', script, ...args]: readonly string[]) => {
    const { stdout, status } = spawnSync(process.execPath, [flag, `${prelude};${script}`, ...args]);
    const ended = Promise.resolve({ exitCode: status ?? undefined, errors: '' });
    return { stdin: new PassThrough(), stdout: Readable.from([stdout]), localAddress: undefined, ended, close() {} };
  };

/** No connection is attempted. */
const failingWith = (code: string) =>
  helper(`net.connect = () => new net.Socket().destroy(Object.assign(new Error(), { code: '${code}' }))`);

test('sandbox probes / only a rejection by the network confirms the isolation', async () => {
  assert.equal(await confirmIsolation(failingWith('EHOSTUNREACH'), '127.0.0.1'), true);
  assert.equal(await confirmIsolation(failingWith('EMFILE'), '127.0.0.1'), false);
  assert.equal(await confirmIsolation(failingWith('EHOSTUNREACH'), undefined), false);
});

test('sandbox probes / a probe that fails blames no service', async () => {
  assert.equal(await findClosedPort(failingWith('ECONNREFUSED'), [5432], 0), 5432);
  assert.equal(await findClosedPort(helper('process.exit(1)'), [5432], 0), undefined);
});
