// docs/tutorials/build-a-mesh.md on five machines that share no network but the tailnet.
import assert from 'node:assert/strict';
import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { parse, stringify } from 'yaml';
import { SERVER_URL } from '../../scripts/rigs/tailnet/headscale-files.ts';
import { listLoginFlags, Tailnet, tailnetPrograms } from '../../scripts/rigs/tailnet/tailnet.ts';
import { fillIn, openTutorial } from '../journeys/manual.ts';
import { followSteps, startServices } from '../journeys/mesh-tutorial.ts';
import { Shell } from '../journeys/shell.ts';
import { Terminal } from '../journeys/terminal.ts';

let tailnet: Tailnet;

// The first run on a machine builds Headscale and Tailscale.
before(
  async () => {
    tailnet = await Tailnet.open('-tutorial');
    await tailnet.start();
  },
  { timeout: 780_000 },
);
after(() => tailnet?.takeDown());

/** Connects a new machine with the page's command, and opens a shell there with the default ports. */
async function connectMachine(t: TestContext, role: string, login: string) {
  const machine = await tailnet.startMachine();
  tailnet.cutDirectWay(machine, true);
  const terminal = await Terminal.open(t);
  for (const name of Object.keys(terminal.env)) if (/_(HOST|PORT)$/.test(name)) delete terminal.env[name];
  const shell = new Shell(terminal, `nsenter --net=${machine.network}`);
  const line = fillIn(login, {
    'sudo tailscale': `${join(await tailnetPrograms(), 'tailscale')} --socket=${machine.socket}`,
    'https://headscale.example.org': SERVER_URL,
    KEY: tailnet.createAuthKey([`mindmesh-${role}`, 'org-acme']),
  });
  await shell.type([line, ...listLoginFlags(machine)].join(' '));
  return { shell, socket: machine.socket };
}

test('tailnet / build a mesh', { timeout: 480_000 }, async (t) => {
  const tutorial = openTutorial('build-a-mesh', { without: '## 2. Start four nodes' });
  const login = tutorial.take('tailscale up');
  const configured = {
    'orchestrator-1': await connectMachine(t, 'orchestrator', login),
    'orchestrator-2': await connectMachine(t, 'orchestrator', login),
    aggregator: await connectMachine(t, 'aggregator', login),
    'worker-1': await connectMachine(t, 'general', login),
  };
  const shells = {
    'orchestrator-1': configured['orchestrator-1'].shell,
    'orchestrator-2': configured['orchestrator-2'].shell,
    aggregator: configured.aggregator.shell,
    'worker-1': configured['worker-1'].shell,
    'worker-2': (await connectMachine(t, 'general', login)).shell,
  };
  const mesh = { tutorial, shells, servicePort: 8_000 };

  const first = shells['orchestrator-1'];
  await first.type(tutorial.take('openssl rand'));
  const [base, overlay] = [tutorial.take('ingest:'), tutorial.take('overlay:')];
  for (const { shell, socket } of Object.values(configured)) {
    const own = fillIn(overlay, { '/var/run/tailscale/tailscaled.sock': socket });
    shell.terminal.write('mindmesh.yaml', stringify({ ...parse(base), ...parse(own) }));
    for (const file of ['mesh-secret', 'webhook-secret'])
      if (shell !== first) copyFileSync(join(first.terminal.dir, file), join(shell.terminal.dir, file));
  }
  await startServices(mesh);
  const everywhere = [tutorial.take('helpdesk.md'), tutorial.take('start()')].join('\n');
  for (const shell of Object.values(shells)) await shell.type(everywhere);
  const lines = tutorial.take('start orchestrator-1').split('\n');
  for (const [name, { shell }] of Object.entries(configured))
    await shell.type(lines.find((line) => line.startsWith(`start ${name} `)) ?? assert.fail(`no line starts ${name}`));
  await followSteps(mesh);
  tutorial.assertAllTaken();
});
