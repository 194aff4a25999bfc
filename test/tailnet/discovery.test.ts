import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { setInterval } from 'node:timers/promises';
import type { Child, Launcher } from '../../daemon/commands/dev/child.ts';
import type { PeerView } from '../../protocols/api/operator.ts';
import type { RoleName } from '../../protocols/names.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { SERVER_URL } from '../../scripts/rigs/tailnet/headscale-files.ts';
import { Tailnet } from '../../scripts/rigs/tailnet/tailnet.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';
import { waitFor } from '../support/wait-for.ts';
import { nodeOn, type TestNode, type TestOrg, testOrg } from './node-on-machine.ts';

/** Two organisations share the tailnet. No file names a peer, an address or a partner's address. */
describe('tailnet / discovery', { timeout: 900_000 }, () => {
  const children = new Map<string, Child>();
  const nodes = new Map<string, TestNode>();
  let dir = '';
  let tailnet: Tailnet;
  let launcher: Launcher;
  let acme: TestOrg;
  let globex: TestOrg;

  const node = (name: string): TestNode => nodes.get(name) ?? assert.fail(name);
  const start = (name: string) => void children.set(name, node(name).start());

  async function stop(name: string): Promise<void> {
    children.get(name)?.signal('SIGTERM');
    await children.get(name)?.exited;
  }

  async function prepare(name: string, role: RoleName, org: TestOrg, tags = [`mindmesh-${role}`, `org-${org.name}`]) {
    const machine = await tailnet.addMachine(tags);
    const http = { host: '0.0.0.0', auth: { people: { ada: 'viewer' } } };
    nodes.set(name, await nodeOn({ name, role, org, machine, launcher, settings: { http } }));
  }

  /** What the orchestrator says of the general. */
  async function general(): Promise<Partial<PeerView>> {
    const peers = await node('orchestrator').client.peers();
    return peers.find(({ peer }) => peer === node('general').peer) ?? {};
  }

  async function isDone(event: string): Promise<boolean> {
    const { client } = node('orchestrator');
    const events = await client.events({ limit: 1_000 });
    return events.some(({ eventId, state }) => eventId === event && state === 'done');
  }

  /** Names of the live nodes of its own org to which a node is connected. */
  async function peersOf(name: string): Promise<readonly string[]> {
    const peers = await node(name)
      .client.peers()
      .catch(() => []);
    return peers
      .filter(({ self, live, connected }) => !self && live && connected)
      .map((peer) => peer.name)
      .sort();
  }

  async function haveFound(names: readonly string[]): Promise<boolean> {
    const found = await Promise.all(names.map(peersOf));
    return names.every((name, i) => found[i]?.join() === names.filter((other) => other !== name).join());
  }

  // The first run on a machine builds Headscale and Tailscale.
  before(
    async () => {
      dir = await mkdtemp(join(tmpdir(), 'mindmesh-tailnet-'));
      launcher = await releasedDaemon();
      tailnet = await Tailnet.open('-discovery');
      await tailnet.start();
      acme = await testOrg('acme', join(dir, 'acme'));
      globex = await testOrg('globex', join(dir, 'globex'));
      await writeFile(acme.policyFile, JSON.stringify({ orgs: { globex: { keys: [globex.key] } } }));
      await writeFile(globex.policyFile, JSON.stringify({ orgs: { acme: { keys: [acme.key] } } }));
      await prepare('aggregator', 'aggregator', acme);
      await prepare('general', 'general', acme);
      await prepare('orchestrator', 'orchestrator', acme);
      await prepare('globex-general', 'general', globex);
      await prepare('globex-orchestrator', 'orchestrator', globex);
    },
    { timeout: 780_000 },
  );

  after(async () => {
    for (const child of children.values()) child.signal('SIGTERM');
    await Promise.all([...children.values()].map(({ exited }) => exited));
    await tailnet?.takeDown();
    await rm(dir, { recursive: true, force: true });
  });

  test('within 10 s nodes find the others of their organisation, and orchestrators the partner', async () => {
    for (const name of nodes.keys()) start(name);
    const areConnected = async () =>
      (await haveFound(['aggregator', 'general', 'orchestrator'])) &&
      (await haveFound(['globex-general', 'globex-orchestrator'])) &&
      (await node('orchestrator').client.status()).orgs?.some(({ connected }) => connected);
    await waitFor('all five are connected', areConnected, 10_000);
  });

  test('within 5 s a sixth node is found', async () => {
    await prepare('sixth', 'general', globex);
    start('sixth');
    await waitFor('it is found', () => haveFound(['globex-general', 'globex-orchestrator', 'sixth']), 5_000);
    await stop('sixth');
  });

  test('a machine without a tag is never called, and one without the secret gets nowhere', async () => {
    await prepare('untagged', 'general', acme, []);
    const strange = await testOrg('acme', join(dir, 'strange'));
    await writeFile(strange.secretFile, 'another secret, which also has more than 32 characters');
    await prepare('stranger', 'general', strange);
    start('stranger');
    await waitFor('the stranger has tried', async () => {
      const { concerns } = await node('stranger').client.status();
      return concerns.some(({ problem }) => problem.includes('no peer was found'));
    });
    assert.deepEqual(await peersOf('stranger'), []);
    assert.ok(await haveFound(['aggregator', 'general', 'orchestrator']));
  });

  test('a person in the table of a node reads there without a token, from a machine of her own', async () => {
    const { machine } = node('untagged');
    const address = tailnet.tailscale(node('orchestrator').machine, 'ip', '-4').trim();
    const mindmesh = (...args: string[]) =>
      runProgram('nsenter', [
        ...[`--net=${machine.network}`, launcher.command, ...launcher.args, ...args],
        ...['--api-url', `http://${address}:8090`],
      ]);
    assert.match(mindmesh('peers'), /orchestrator/);
    assert.throws(() => mindmesh('token', 'list'), /the tailnet login ada/);
  });

  test('two minutes without the control server change nothing, and a node that starts anew finds the others', {
    timeout: 300_000,
  }, async () => {
    const end = Date.now() + 120_000;
    await tailnet.stopServer();
    await stop('general');
    start('general');
    await waitFor('the general is back', () => haveFound(['aggregator', 'general', 'orchestrator']), 60_000);
    // An event every two seconds: back to back they would take both processors.
    for await (const _ of setInterval(2_000)) {
      if (Date.now() > end) break;
      const event = node('aggregator').post();
      await waitFor('the event is done', () => isDone(event), 30_000);
      assert.ok(await haveFound(['aggregator', 'general', 'orchestrator']));
    }
    await tailnet.startServer();
  });

  test('packets take the direct way, or the relay while there is none', async () => {
    const machines = [node('general').machine, node('orchestrator').machine];
    const isDirect = async () => (await general()).way === 'direct';
    await waitFor('the way is direct', isDirect, 60_000);
    await waitFor('the round trip is known', async () => (await general()).rttMs !== undefined, 60_000);
    for (const machine of machines) tailnet.cutDirectWay(machine, true);
    await waitFor('the relay is used', async () => (await general()).relay === 'own', 60_000);
    for (const machine of machines) tailnet.cutDirectWay(machine, false);
    await waitFor('the way is direct again', isDirect, 60_000);
  });

  test('a node whose cable is pulled is suspect, then offline, and back once it is plugged in', async () => {
    const { machine } = node('general');
    tailnet.connect(machine, false);
    for (const state of ['suspect', 'offline'])
      await waitFor(`the general is ${state}`, async () => (await general()).state === state, 120_000);
    tailnet.connect(machine, true);
    await waitFor('the general is back', () => haveFound(['aggregator', 'general', 'orchestrator']), 120_000);
    assert.equal((await general()).state, 'online');
  });

  test('a node that is cut off keeps what it accepts, and hands it on later', async () => {
    const { machine } = node('aggregator');
    tailnet.connect(machine, false);
    const event = node('aggregator').post();
    await waitFor('it is alone', async () => (await peersOf('aggregator')).length === 0, 120_000);
    tailnet.connect(machine, true);
    await waitFor('the event is done', () => isDone(event), 120_000);
  });

  test('a node that stops has left', async () => {
    await stop('general');
    assert.equal((await general()).state, 'left');
    start('general');
    await waitFor('the general is back', () => haveFound(['aggregator', 'general', 'orchestrator']), 60_000);
  });

  test('a node is found again after it moved to another machine, and after it got another key', async () => {
    const { peer, dir: home } = node('general');
    await stop('general');
    const machine = await tailnet.addMachine(['mindmesh-general', 'org-acme']);
    nodes.set('general', await nodeOn({ name: 'general', role: 'general', org: acme, machine, launcher, dir: home }));
    assert.equal(node('general').peer, peer);
    start('general');
    await waitFor('the moved general is there', () => haveFound(['aggregator', 'general', 'orchestrator']), 60_000);
    await stop('general');
    nodes.set('general', await nodeOn({ name: 'general-2', role: 'general', org: acme, machine, launcher }));
    assert.notEqual(node('general').peer, peer);
    start('general');
    await waitFor(
      'the one with another key is there',
      async () => (await peersOf('orchestrator')).join() === 'aggregator,general-2',
      60_000,
    );
  });

  test('a node that cannot reach tailscaled asks Headscale', async () => {
    const apiKey = join(dir, 'headscale-key');
    await writeFile(apiKey, tailnet.headscale('apikeys', 'create', '--expiration', '1h'), { mode: 0o600 });
    const machine = await tailnet.addMachine(['mindmesh-general', 'org-acme']);
    const settings = { overlay: { headscale: SERVER_URL, apiKey: { file: apiKey } } };
    nodes.set('asking', await nodeOn({ name: 'asking', role: 'general', org: acme, machine, launcher, settings }));
    start('asking');
    await waitFor('it finds the others', async () => (await peersOf('asking')).includes('orchestrator'), 60_000);
  });
});
