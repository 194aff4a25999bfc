// A newcomer follows docs/tutorials/two-clusters.md, with a terminal for each cluster.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { describe, test } from 'node:test';
import { BUSYBOX_IMAGE } from '../../../scripts/rigs/cluster/base-images.ts';
import { NODE_ADDRESS } from '../../../scripts/rigs/cluster/cluster.ts';
import { fillIn, openTutorial } from '../../journeys/manual.ts';
import { waitFor } from '../../support/wait-for.ts';
import { awaitTriage, WAIT_MS } from '../clusters/incident.ts';
import { openPair } from '../clusters/pair.ts';

/** Only the log of the workload has it. */
const CAUSE = /cannot connect to postgres:5432/;

const { home, eu, standIns, write } = await openPair(import.meta.filename, { hasIncident: false });
const { take, assertAllTaken } = openTutorial('two-clusters');

/** Follows the tutorial's note on other model servers. */
function addServer(values: string, { baseUrl }: { baseUrl: string }): string {
  return fillIn(values, { 'model:\n': `model:\n      baseUrl: ${baseUrl}\n      name: detective\n` });
}

/** Runs the tutorial's background command. Tests run in the network of the home cluster, with its kubeconfig. */
async function forwardPort(command: string, signal: AbortSignal): Promise<void> {
  const child = spawn('bash', ['-c', `exec ${fillIn(command, { ' &': '' })}`], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  signal.addEventListener('abort', () => child.kill());
  let output = '';
  child.stdout.on('data', (chunk) => {
    output += chunk;
  });
  await waitFor('the port to be forwarded', () => output.includes('Forwarding from 127.0.0.1:8086'), WAIT_MS);
}

describe('cluster / journeys / two clusters', { timeout: 900_000 }, () => {
  test('Helm installs and exposes the home cluster', async () => {
    await home.type(take('org init'));
    const values = fillIn(take('expose:'), { 'mesh.example.org': NODE_ADDRESS });
    write('home.yaml', addServer(values, standIns.settings.agents.model));
    assert.match(await home.type(take('--values home.yaml')), /STATUS: deployed/);
  });

  test('the second cluster joins with an invite, and answers', async () => {
    await home.type(take('org invite'));
    write('eu.yaml', addServer(take('tools:'), standIns.settings.eu.model));
    assert.match(await eu.type(take('--values eu.yaml')), /1 of 1 answered/);
  });

  test('an alert sent to the home cluster is diagnosed from a log in the second', async (t) => {
    await eu.type(fillIn(take('create deployment'), { 'busybox:1.37': BUSYBOX_IMAGE }));
    const hasFailed = async () => CAUSE.test(await eu.type('kubectl logs -n shop deployment/orders'));
    await waitFor('the error in the log', hasFailed, WAIT_MS);
    await forwardPort(take('port-forward'), t.signal);
    const { event_id: event } = JSON.parse(await home.type(take('curl')));
    const { cluster, engine, incomplete } = await awaitTriage(home, event);
    assert.deepEqual([cluster, engine, incomplete], ['eu', 'model', undefined]);
    const diagnosis = await home.type(fillIn(take('explain'), { EVENT: event }));
    assert.match(diagnosis, /accepted and started by generals-0\.eu/);
    assert.match(diagnosis, CAUSE);
  });

  test('the second cluster answers a question from the same log', async () => {
    assert.match(await home.type(take('mindmesh ask')), CAUSE);
  });

  test('both clusters are cleaned up, and no command of the tutorial is left', async () => {
    assert.match(await eu.type(take('delete namespace')), /uninstalled/);
    assert.match(await home.type(take('helm uninstall')), /uninstalled/);
    assertAllTaken();
  });
});
