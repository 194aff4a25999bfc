// Invites that do not work, with real processes: what the node does, and what its home reports.

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { createInvite, formatInvite } from '../../../daemon/adapters/credentials/invites.ts';
import { replaceIssuer } from '../../../daemon/adapters/credentials/org-folder.ts';
import { parseInvite } from '../../../daemon/adapters/credentials/pasted-invite.ts';
import { runCli } from '../../../daemon/commands/cli/cli.ts';
import type { InviteView, JoinedView } from '../../../daemon/commands/cli/commands/org/org-view.ts';
import { pickPort } from '../../../daemon/commands/dev/ports.ts';
import type { PeerView, StatusView } from '../../../protocols/api/operator.ts';
import { DAY_MS } from '../../../protocols/time.ts';
import { releasedDaemon } from '../../../scripts/build/released-daemon.ts';
import { waitFor } from '../../support/wait-for.ts';
import { fakeTerminal } from '../../unit/daemon/commands/cli/fake-terminal.ts';

const HOST = '127.0.0.1';
const WAIT_MS = 60_000;
const root = await mkdtemp(join(tmpdir(), 'mindmesh-joins-'));

/** A directory with the configuration of one node, which runs as a process. */
async function createMachine(config: object) {
  const cwd = await mkdtemp(join(root, 'node-'));
  await writeFile(join(cwd, 'mindmesh.yaml'), JSON.stringify(config));
  const env = { PATH: process.env.PATH ?? '', XDG_RUNTIME_DIR: cwd };
  let child: ChildProcess | undefined;
  let log = '';
  const run = async (...args: string[]) => {
    const terminal = fakeTerminal({ cwd, env });
    const code = await runCli(args, { ...terminal, now: Date.now });
    return { code, out: terminal.out(), text: terminal.out() + terminal.err() };
  };
  const read = async <T>(...args: string[]): Promise<T> => {
    const { code, out, text } = await run(...args, '-o', 'json');
    assert.equal(code, 0, text);
    return JSON.parse(out);
  };
  const stop = async () => {
    if (child?.exitCode === null && child.kill()) await once(child, 'exit');
  };
  return {
    cwd,
    run,
    read,
    stop,
    log: () => log,
    async start() {
      const { command, args } = await releasedDaemon();
      child = spawn(command, [...args, 'run'], { cwd, env, stdio: ['ignore', 'ignore', 'pipe'] });
      child.stderr?.on('data', (chunk) => (log += chunk));
      await waitFor('the node', () => read('status'), WAIT_MS);
    },
    async loseData() {
      await stop();
      await rm(join(cwd, '.mindmesh'), { recursive: true, force: true });
    },
  };
}

const [apiPort, probePort] = [await pickPort(), await pickPort()];
const home = await createMachine({
  node: { org: 'acme', name: 'home', roles: ['orchestrator'], ballast: 0 },
  mesh: { host: HOST, port: await pickPort(), secret: { file: 'secret' } },
  http: { host: HOST, orchestrator: { port: apiPort }, dashboard: { port: 0 } },
  jobs: { host: 'off' },
});
const createGeneral = (name: string, port = 0) =>
  createMachine({ node: { name, ballast: 0 }, mesh: { host: HOST, port: 0 }, http: { host: HOST, general: { port } } });
const eu = await createGeneral('generals-0.eu', probePort);

const invite = async (cluster = 'eu') =>
  (await home.read<InviteView>('org', 'invite', '--roles', 'general', '--cluster', cluster)).invite;

async function createExpiredInvite(): Promise<string> {
  const token = await createInvite(
    join(home.cwd, '.mindmesh/org'),
    { roles: ['general'], cluster: 'us', generals: ['*'] },
    0,
  );
  return formatInvite({ ...(parseInvite(await invite()) ?? assert.fail()), token });
}

async function listRefusals(): Promise<string[]> {
  const { concerns } = await home.read<StatusView>('status');
  return concerns.flatMap(({ problem, fix }) => (problem.includes('tried to join') ? [`${problem}. ${fix}`] : []));
}

async function startEu(): Promise<void> {
  await eu.start();
  const { peer } = await eu.read<StatusView>('status');
  // The credential shows once home has the node's log.
  const isMember = (node: PeerView) => node.peer === peer && node.connected && node.credential?.id !== undefined;
  await waitFor('the member', async () => (await home.read<PeerView[]>('peers')).some(isMember), WAIT_MS);
}

const probe = async (path: string) => (await fetch(`http://${HOST}:${probePort}${path}`)).status;

describe('e2e / health / joins', { timeout: 180_000 }, () => {
  let current = '';

  before(async () => {
    await writeFile(join(home.cwd, 'secret'), 'a secret of thirty-two characters', { mode: 0o600 });
    await home.read('org', 'init', 'acme');
    await home.start();
    current = await invite();
    await eu.read('join', current);
    await startEu();
  });

  after(async () => {
    await Promise.all([home.stop(), eu.stop()]);
    await rm(root, { recursive: true });
  });

  test('a node with a valid credential starts, whatever invite it is given', async () => {
    const { peer } = await eu.read<StatusView>('status');
    await eu.stop();
    const used = await invite('us');
    await (await createGeneral('other')).read('join', used);
    const unknown = used.replace(/#[\w-]+/, `#${'t'.repeat(43)}`);
    const unreachable = used.replace(`:${apiPort}/`, `:${await pickPort()}/`);
    for (const stale of [used, await createExpiredInvite(), unknown, unreachable, used.slice(0, -1), 'off', '']) {
      const joined = await eu.read<JoinedView>('join', stale);
      assert.deepEqual([joined.peer, joined.cluster, joined.isNew], [peer, 'eu', false], stale);
      assert.ok(joined.inviteProblem, stale);
    }
    assert.match(
      (await eu.run('join', used)).text,
      /as they are now.*warning: the invite was not used.*another node.*keeps its credential[^\n]*\s*$/s,
    );
    assert.deepEqual(await listRefusals(), []);
    await startEu();
  });

  test('a node that lost its volume is a problem at home, also after a restart, until it joins', async () => {
    await eu.loseData();
    assert.equal((await eu.run('join', current)).code, 4);
    const expected =
      /cluster eu: its invite was already used by generals-0\.eu.*org invite --roles general --cluster eu/;
    assert.match((await listRefusals()).join(), expected);
    await waitFor('the log', () => /"node":"generals-0\.eu".*"reason":"used".*refused a join/.test(home.log()));
    await home.stop();
    await home.start();
    assert.match((await listRefusals()).join(), expected);

    current = await invite();
    await eu.read('join', current);
    assert.deepEqual(await listRefusals(), []);
    await startEu();
  });

  test('a revoked node is alive but not ready, and joins again only without its data', async () => {
    await waitFor('readiness', async () => (await probe('/ready')) === 200, WAIT_MS);
    await home.read('org', 'revoke', (await eu.read<StatusView>('status')).peer);
    await waitFor('the probe to fail', async () => (await probe('/ready')) === 503, WAIT_MS);
    await eu.stop();
    await eu.read('join', current);
    await eu.start();
    assert.deepEqual(await Promise.all(['/health', '/livez', '/ready', '/readyz'].map(probe)), [200, 200, 503, 503]);
    const status = await eu.run('status');
    assert.match(status.out, /^generals-0\.eu is revoked/);
    assert.deepEqual([status.code, (await eu.run('status', '--check')).code], [0, 1]);
    assert.equal((await eu.read<StatusView>('status')).ready, false);

    await eu.stop();
    current = await invite();
    const refused = await eu.run('join', current);
    assert.equal(refused.code, 4);
    assert.match(refused.text, /is\s+revoked.*kubectl\s+delete/s);
    assert.match((await listRefusals()).join(), /the node generals-0\.eu was refused .*it is revoked/);
    await eu.loseData();
    await eu.read('join', current);
    assert.deepEqual(await listRefusals(), []);
    await startEu();
  });

  test('a node joins with a wrapped invite and its command, after a truncated one that is not repeated', async () => {
    const pasted = await createGeneral('pasted');
    const link = await invite('ap');
    const refused = await pasted.run('join', link.slice(0, -5));
    assert.equal(refused.code, 2);
    assert.match(refused.text, /invalid invite: it is truncated/);
    assert.ok(!refused.text.includes(link.slice(-80, -60)), refused.text);
    const words = ['$', 'mindmesh', 'join', `<${link.slice(0, 10)}`, `${link.slice(10)}>.\n`];
    assert.equal((await pasted.read<JoinedView>('join', ...words)).cluster, 'ap');
  });

  test('other nodes warn of an issuing key that expires soon, until it is rotated', async () => {
    const warning = /the issuing key expires in 10 days/;
    const isWarned = async () => warning.test((await eu.run('status')).out);
    const move = (name: string, from: string, to: string) =>
      rename(join(home.cwd, from, name), join(home.cwd, to, name));
    // With the root key, the node would extend the issuing key itself.
    await move('root.json', '.mindmesh/org', '.');
    await replaceIssuer(home.cwd, (Date.now() - 80 * DAY_MS) / 1_000, (90 * DAY_MS) / 1_000);
    await move('issuer.json', '.', '.mindmesh/org');
    await waitFor('the warning', isWarned, WAIT_MS);
    await home.read('org', 'issuer', '--dir', '.');
    await move('issuer.json', '.', '.mindmesh/org');
    await waitFor('the end of the warning', async () => !(await isWarned()), WAIT_MS);
  });

  test('an operator forgets a node that never joined, also while it retries', async () => {
    const late = await createGeneral('late');
    const expired = await createExpiredInvite();
    assert.equal((await late.run('join', expired)).code, 4);
    const [, name = ''] =
      /cluster us: its invite has expired.*peers forget (\w+)/.exec((await listRefusals()).join()) ?? [];
    assert.match((await home.run('peers', 'forget', name)).text, /^Forgot /);
    await late.run('join', expired);
    assert.deepEqual(await listRefusals(), []);
  });
});
