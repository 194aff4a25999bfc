import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { parse } from 'yaml';
import { Tailscaled } from '../../daemon/adapters/mesh/overlay/tailscaled.ts';
import { OperatorClient } from '../../daemon/commands/cli/client/client.ts';
import { type Child, type Launcher, startChild } from '../../daemon/commands/dev/child.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { SERVER_URL } from '../../scripts/rigs/tailnet/headscale-files.ts';
import { type Machine, Tailnet } from '../../scripts/rigs/tailnet/tailnet.ts';
import { runProgram } from '../../scripts/shared/run-program.ts';
import { waitFor } from '../support/wait-for.ts';

const POLICY = join(import.meta.dirname, '../../deploy/headscale/policy.hujson');
const ROUTES = [{ match: { kind: 'pr_created' }, generals: 'security' }];
const DEADLINE_MS = 90_000;

/** The machines share no LAN: whatever passes between them passes the shipped policy. */
describe('tailnet / join', { timeout: 1_200_000 }, () => {
  const children = new Map<Machine, Child>();
  let tailnet: Tailnet;
  let launcher: Launcher;
  let issuer: Machine;
  let laptop: Machine;
  let general: Machine;
  let second: Machine;

  const addressOf = (machine: Machine): string => tailnet.tailscale(machine, 'ip', '-4').trim();
  const clientOf = ({ dir }: Machine): OperatorClient => new OperatorClient(join(dir, 's'));
  const runOn = ({ network, dir }: Machine, ...command: string[]): string =>
    runProgram('nsenter', [`--net=${network}`, ...command], { cwd: dir, env: { PATH: process.env.PATH } });
  const mindmesh = (machine: Machine, ...args: string[]): string =>
    runOn(machine, launcher.command, ...launcher.args, ...args);
  const invite = (role: string, ...flags: string[]): string =>
    mindmesh(issuer, 'org', 'invite', '--roles', role, '-o', 'name', ...flags).trim();

  async function addMachine(...tags: string[]): Promise<Machine> {
    const machine = await tailnet.addMachine(tags);
    tailnet.cutDirectWay(machine, true);
    return machine;
  }

  function configure({ dir }: Machine, node: object, settings: object = {}): void {
    const config = { node: { dataDir: 'data', socket: join(dir, 's'), ballast: 0, ...node }, ...settings };
    writeFileSync(join(dir, 'mindmesh.yaml'), JSON.stringify(config));
  }

  function configureIssuer(overlay: object): void {
    const settings = { mesh: { secret: { file: 'secret' } }, overlay, routes: ROUTES };
    configure(issuer, { name: 'issuer', org: 'acme', roles: ['orchestrator'] }, settings);
  }

  async function stop(machine: Machine): Promise<void> {
    children.get(machine)?.signal('SIGTERM');
    await children.get(machine)?.exited;
  }

  async function start(machine: Machine): Promise<void> {
    const { name, dir, network } = machine;
    const inside = { command: 'nsenter', args: [`--net=${network}`, launcher.command, ...launcher.args] };
    const options = { name, configFile: join(dir, 'mindmesh.yaml'), logFile: join(dir, 'log.jsonl') };
    children.set(machine, startChild(inside, options));
    await waitFor(`the node on ${name}`, () => clientOf(machine).status(), DEADLINE_MS);
  }

  /** Retries, because a new machine's first packets may be lost. */
  function getFromIssuer(machine: Machine, port: number, path: string): Promise<string> {
    const url = `http://${addressOf(issuer)}:${port}${path}`;
    const script = 'console.log(await (await fetch(process.argv[1])).text())';
    return waitFor(url, () => runOn(machine, process.execPath, '--eval', script, url), DEADLINE_MS);
  }

  async function waitForPeer(machine: Machine, name: string): Promise<void> {
    const isConnected = async () =>
      (await clientOf(machine).peers()).some((peer) => peer.name === name && peer.live && peer.connected);
    await waitFor(`a connection with ${name}`, isConnected, DEADLINE_MS);
  }

  async function hasConcern(machine: Machine, pattern: RegExp): Promise<boolean> {
    return (await clientOf(machine).status()).concerns.some(({ problem }) => pattern.test(problem));
  }

  // The first run on a machine builds Headscale and Tailscale.
  before(
    async () => {
      launcher = await releasedDaemon();
      tailnet = await Tailnet.open('-join');
      await tailnet.start();
    },
    { timeout: 780_000 },
  );

  after(async () => {
    await Promise.all([...children.keys()].map(stop));
    await tailnet?.takeDown();
  });

  test('a new server starts with the policy, whose tests pass with one orchestrator and one person', async () => {
    assert.throws(() => tailnet.headscale('policy', 'check', '--file', POLICY), /resolved to no IP addresses/);
    issuer = await addMachine('mindmesh-orchestrator', 'org-acme');
    laptop = await addMachine();
    tailnet.headscale('policy', 'check', '--file', POLICY);
  });

  test('the tests of the policy notice a closed port, and an open one', () => {
    const file = join(tailnet.hub.dir, 'changed.hujson');
    for (const [from, to, failure] of [
      [', "tcp:8090"', '', /8090: expected ALLOWED/],
      [', "tcp:3000"', '', /3000: expected ALLOWED/],
      ['"tcp:7946"', '"*"', /22: expected DENIED/],
    ] as const) {
      writeFileSync(file, readFileSync(POLICY, 'utf8').replace(from, to));
      assert.throws(() => tailnet.headscale('policy', 'check', '--file', file), failure);
    }
  });

  test('a person reaches the dashboard', async () => {
    writeFileSync(join(issuer.dir, 'secret'), 'a secret of thirty-two characters', { mode: 0o600 });
    configureIssuer({ tailscaled: issuer.socket });
    mindmesh(issuer, 'org', 'init', 'acme');
    await start(issuer);
    assert.match(await getFromIssuer(laptop, 3_000, '/ui/'), /<!doctype html>/i);
  });

  test('an invite is all that a machine of the org needs', async () => {
    general = await addMachine('mindmesh-general', 'org-acme');
    configure(general, { name: 'general' });
    await getFromIssuer(general, 8_090, '/health');
    const line = invite('general');
    assert.equal(new URL(line).hostname, addressOf(issuer));
    assert.doesNotMatch(mindmesh(general, 'join', line), /copy from another orchestrator/);
    const { mesh } = parse(readFileSync(join(general.dir, 'data/org/joined.yaml'), 'utf8'));
    assert.deepEqual(mesh.peers[0].addresses, [`/ip4/${addressOf(issuer)}/tcp/7946`, '/ip4/10.77.0.11/tcp/7946']);
    await start(general);
    await waitForPeer(general, 'issuer');
  });

  test('a joined orchestrator inherits the routes, so status does not warn', async () => {
    second = await addMachine('mindmesh-orchestrator', 'org-acme');
    configure(second, { name: 'second' });
    await getFromIssuer(second, 8_090, '/health');
    assert.match(mindmesh(second, 'join', invite('orchestrator')), /inherits the routes.*partners.*orgs\.yaml/s);
    await start(second);
    await waitForPeer(issuer, 'second');
    await waitFor('the routes', () => /routes from issuer/.test(mindmesh(second, 'status')), DEADLINE_MS);
    await waitFor('they agree', async () => !(await hasConcern(issuer, /have different/)), DEADLINE_MS);
  });

  test('joined nodes reach each other', async () => {
    await waitForPeer(second, 'general');
    await Promise.all([second, general].map(stop));
  });

  test('the port for joining is closed to a partner', async () => {
    const partner = await addMachine('mindmesh-orchestrator', 'org-globex');
    configure(partner, { name: 'partner' });
    const ping = () => tailnet.tailscale(partner, 'ping', '--tsmp', '--c=1', addressOf(issuer));
    await waitFor('the tunnel', ping, DEADLINE_MS);
    assert.throws(() => mindmesh(partner, 'join', invite('general')), /cannot connect to the issuer.*policy/s);
    tailnet.headscale('policy', 'check', '--file', POLICY);
  });

  test('an invite names the LAN on request, and without overlay', () => {
    const url = 'http://10.77.0.11:8090/enrol';
    assert.equal(invite('general', '--url', url).split('#')[0], url);
    configureIssuer({});
    assert.equal(invite('general').split('#')[0], url);
  });

  test('an issuer that asks Headscale names the tailnet too, and warns when its API key expires', async () => {
    writeFileSync(join(issuer.dir, 'api-key'), tailnet.headscale('apikeys', 'create'), { mode: 0o600 });
    configureIssuer({ headscale: SERVER_URL, apiKey: { file: 'api-key' } });
    await stop(issuer);
    await start(issuer);
    assert.equal(new URL(invite('general')).hostname, addressOf(issuer));
    tailnet.headscale('apikeys', 'expire', '--id=1');
    await waitFor(
      'the warning',
      () => hasConcern(issuer, /new machines .* Headscale rejected the API key/),
      DEADLINE_MS,
    );
  });

  test('a tailscaled in userspace mode is reported', async () => {
    const { socket } = await tailnet.addMachine(['mindmesh-general', 'org-acme'], { isUserspace: true });
    await assert.rejects(new Tailscaled(socket).machines(), /userspace mode.*TS_USERSPACE=false/);
  });
});
