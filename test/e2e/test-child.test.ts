import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { promisify } from 'node:util';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { type Launcher, startChild } from '../../daemon/commands/dev/child.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { waitFor } from '../support/wait-for.ts';

const execute = promisify(execFile);

/** The folder of an organisation, made and used as its README says. */
describe('e2e / test-child', () => {
  let launcher: Launcher;
  let dir = '';
  const folder = () => join(dir, 'test-child');

  const mindmesh = (...args: readonly string[]) =>
    execute(launcher.command, [...launcher.args, ...args], { cwd: folder() });

  before(async () => {
    launcher = await releasedDaemon();
    dir = await mkdtemp(join(tmpdir(), 'mindmesh-child-'));
    const checkout = join(dir, 'mindmesh');
    await mkdir(checkout);
    await execute(join(import.meta.dirname, '../../scripts/init-child.sh'), ['test-child'], { cwd: checkout });
  });
  after(() => rm(dir, { recursive: true, force: true }));

  test('its configuration and its policy are valid, and it is up to date', async () => {
    assert.match((await mindmesh('config', 'validate', '--config', 'agent.example.yaml')).stdout, /valid/);
    assert.match((await mindmesh('policy', 'test', '--file', 'orgs.yaml')).stdout, /valid/);
    assert.match((await mindmesh('org', 'upgrade')).stdout, /up to date/);
  });

  test('a node runs with it', async () => {
    const ports = [
      'GITLENS_AGGREGATOR_PORT',
      'MINDOS_PORT',
      'MINDMESH_GENERAL_LISTEN_PORT',
      'MINDMESH_MESH_LISTEN_PORT',
    ];
    const env = { MINDMESH_MESH_HOST: '127.0.0.1', ...Object.fromEntries(ports.map((name) => [name, '0'])) };
    const configFile = join(folder(), 'agent.example.yaml');
    const child = startChild(launcher, { name: 'child', configFile, logFile: join(dir, 'log.jsonl'), env });
    try {
      const client = new OperatorClient(join(folder(), 'data/mindmesh.sock'));
      await waitFor('the node', async () => (await client.status()).ready, 60_000);
      const { name, org } = await client.status();
      assert.deepEqual([name, org], ['test-child-1', 'test-child']);
    } finally {
      child.signal('SIGTERM');
      await child.exited;
    }
  });
});
