import { readFile, writeFile } from 'node:fs/promises';
import { test } from 'node:test';
import { nodeFilePaths } from '../../../daemon/commands/dev/plan.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { testMesh } from '../../e2e/mesh.ts';
import { waitFor } from '../../support/wait-for.ts';
import { needRoot, runTool } from '../need.ts';
import { assertDone, hasConcern, signIssue } from './issues.ts';

const HOME = `mindmesh-home-${process.pid}`;
const ROUTE = `mindmesh-route-${process.pid}`;
const AWAY = `mindmesh-away-${process.pid}`;
const locate = (node: string) =>
  node === 'general' ? { namespace: AWAY, host: '10.9.0.2' } : { namespace: HOME, host: '10.9.0.1' };
const ip = (line: string) => runTool('ip', line.split(' '));

/** Joins two namespaces through a bridge, which drops packets above its MTU without an ICMP error. */
function createNetwork(): void {
  for (const namespace of [HOME, ROUTE, AWAY]) ip(`netns add ${namespace}`);
  ip(`-n ${ROUTE} link add name bridge0 up type bridge`);
  for (const [i, { namespace, host }] of [locate('aggregator'), locate('general')].entries()) {
    ip(`-n ${ROUTE} link add name port${i} up master bridge0 type veth peer name eth0 netns ${namespace}`);
    // Offloaded segments would pass any MTU.
    ip(`-n ${namespace} link set eth0 gso_max_segs 1 up`);
    ip(`-n ${namespace} link set lo up`);
    ip(`-n ${namespace} address add ${host}/24 dev eth0`);
  }
}

function setPathMtu(bytes: number): void {
  ip(`-n ${ROUTE} link set port0 mtu ${bytes}`);
}

/** `status` names the cause only after several connections have stalled, each for up to 50 s of real time. */
const SLOW = { timeout: 420_000 };

test('host / situations / a link that drops large packets is named in status, and loses no event', SLOW, async (t) => {
  needRoot('a network namespace');
  const { command, args } = await releasedDaemon();
  const launcher = { command: 'sh', args: ['-c', 'exec ip netns exec "$NAMESPACE" "$@"', 'sh', command, ...args] };
  const { mesh, end } = await testMesh({ launcher });
  t.after(async () => {
    await end();
    for (const namespace of [HOME, ROUTE, AWAY]) ip(`netns delete ${namespace}`);
  });
  createNetwork();
  for (const { name, dir } of mesh.nodes) {
    const file = nodeFilePaths(dir).config;
    const config = JSON.parse(await readFile(file, 'utf8'));
    config.mesh.host = locate(name).host;
    for (const peer of config.mesh.peers)
      peer.addresses = [peer.addresses[0].replace('127.0.0.1', locate(peer.name).host)];
    await writeFile(file, JSON.stringify(config));
    mesh.start(name, { NAMESPACE: locate(name).namespace });
  }
  await mesh.waitUntilReady();

  setPathMtu(1_280);
  const { url, delivery, headers, body } = signIssue(mesh, 'It does not start. '.repeat(500));
  const options = Object.entries(headers).flatMap(([name, value]) => ['-H', `${name}: ${value}`]);
  runTool('ip', ['netns', 'exec', HOME, 'curl', '--fail', '--noproxy', '*', ...options, '-d', String(body), url]);
  for (const node of ['general', 'orchestrator'])
    await waitFor(`${node} to name the cause`, () => hasConcern(mesh, node, /drops large packets/), 300_000);

  setPathMtu(1_500);
  await assertDone(mesh, delivery);
});
