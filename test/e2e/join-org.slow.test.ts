import assert from 'node:assert/strict';
import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { promisify } from 'node:util';
import { LLMock } from '@copilotkit/aimock';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { releasedDaemon } from '../../scripts/build/released-daemon.ts';
import { peerNamed } from '../fakes/cards.ts';
import { ANSWER } from '../fakes/scripted-model.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { startGitHubLab } from '../support/github-lab/lab.ts';
import { waitFor } from '../support/wait-for.ts';

const call = promisify(execFile);

/** Commands in a folder of their own, as a person runs them on one machine. */
async function machine(t: TestContext, env: Readonly<Record<string, string>>) {
  const cwd = await mkdtemp(join(tmpdir(), 'mindmesh-join-'));
  const { command, args } = await releasedDaemon();
  const options = { cwd, env: { PATH: process.env.PATH, XDG_RUNTIME_DIR: cwd, ...env } };
  let node: ChildProcess | undefined;
  let log = '';
  const text = async (...words: string[]) => (await call(command, [...args, ...words], options)).stdout;
  const stop = async () => {
    if (node?.exitCode === null && node.kill()) await once(node, 'exit');
  };
  t.after(async () => {
    await stop();
    await rm(cwd, { recursive: true, force: true });
  });
  return {
    cwd,
    text,
    /** Returns all output, whatever the exit code is. */
    output: async (...words: string[]): Promise<string> => {
      const { stdout, stderr } = await call(command, [...args, ...words], options).catch((error) => error);
      return stdout + stderr;
    },
    stop,
    mindmesh: async (...words: string[]) => JSON.parse(await text(...words, '-o', 'json')),
    log: () => log,
    start: () => {
      node = spawn(command, [...args, 'run'], options);
      for (const stream of [node.stdout, node.stderr])
        stream?.on('data', (chunk) => {
          log += chunk;
        });
    },
  };
}

test('e2e / join / an invite makes a node a member, and the mesh shows what that node is missing', {
  timeout: 120_000,
}, async (t) => {
  const port = await pickPort();
  const model = new LLMock({ port: 0, host: '127.0.0.1' });
  model.on({}, { content: JSON.stringify(ANSWER) });
  await model.start();
  const lab = await startGitHubLab({ repositories: [] });
  const issuer = await machine(t, { GITHUB_TOKEN: ACCOUNTS['mesh-bot'].token });
  t.after(() => Promise.all([model.stop(), lab.stop()]));
  await writeFile(join(issuer.cwd, 'secret'), 'a secret of thirty-two characters', { mode: 0o600 });
  const config = {
    node: { org: 'acme', name: 'issuer', cluster: 'eu', roles: ['orchestrator', 'general'] },
    mesh: { host: '127.0.0.1', port: await pickPort(), secret: { file: 'secret' } },
    http: { host: '127.0.0.1', orchestrator: { port }, general: { port: 0 } },
    model: { baseUrl: `${model.url}/v1` },
    github: { baseUrl: lab.url },
  };
  await writeFile(join(issuer.cwd, 'mindmesh.yaml'), JSON.stringify(config));
  await issuer.mindmesh('org', 'init', 'acme');
  issuer.start();
  const { invite } = await issuer.mindmesh('org', 'invite', '--roles', 'general', '--cluster', 'eu');

  const env = { MINDMESH_NAME: 'newcomer', MINDMESH_MESH_LISTEN_PORT: '0', MINDMESH_GENERAL_LISTEN_PORT: '0' };
  const newcomer = await machine(t, { ...env, MINDMESH_MESH_HOST: '127.0.0.1', SERVER_HOST: '127.0.0.1' });
  const joined = await waitFor('the issuer', () => newcomer.mindmesh('join', invite), 60_000);
  assert.deepEqual([joined.org, joined.cluster, joined.roles], ['acme', 'eu', ['general']]);
  // As a Pod does at each start.
  const repeated = await newcomer.text('join', invite);
  assert.match(repeated, /missing a credential for the forge: this node gets no reviews.*\n {2}fix: Set github\.token/);
  assert.match(repeated, /missing a model: this node gets no reviews.*\n {2}fix: Set model\.apiKey/);
  newcomer.start();
  const member = await waitFor(
    'the new member',
    async () => {
      const peers: { name: string; org: string; cluster: string; connected: boolean }[] =
        await issuer.mindmesh('peers');
      return peers.find(({ name, connected }) => name === 'newcomer' && connected);
    },
    60_000,
  );
  assert.deepEqual([member.org, member.cluster], ['acme', 'eu']);
  const { concerns } = await newcomer.mindmesh('status');
  assert.deepEqual(
    concerns.filter(({ about }: { about: string }) => about === 'org' || about === 'ingest'),
    [],
  );
  await waitFor('its start-up log', () => /missing a model: this node gets no reviews/.test(newcomer.log()));
  assert.doesNotMatch(newcomer.log(), /webhook secret/);

  for (const command of ['peers', 'generals']) {
    const output = await issuer.text(command);
    assert.match(output, /\nissuer +yes +github:read +no +none\n/);
    assert.match(output, /\nnewcomer +no +none +no +none\n/);
    assert.match(output, /\nnewcomer gets no reviews .* because it is missing a credential for the forge\.\n/);
  }
  const { eventId } = await issuer.mindmesh('ask', 'Ready?');
  const explained = await issuer.text('explain', eventId);
  assert.match(explained, /\n {2}newcomer +no +none +no +none\n/);
  assert.match(explained, /\n {2}no +newcomer +eu +0 +missing a model\n.*accepted and started by issuer\n/s);
});

type Machine = Awaited<ReturnType<typeof machine>>;

/** Starts an issuer with all roles and no mesh secret. */
async function startHome(t: TestContext, peers: readonly string[] = []) {
  const home = await machine(t, {});
  const mesh = { host: '127.0.0.1', port: await pickPort(), peers };
  const ports = { aggregator: { port: 0 }, general: { port: 0 }, dashboard: { port: 0 } };
  const http = { host: '127.0.0.1', orchestrator: { port: await pickPort() }, ...ports };
  const configure = (changes: object) =>
    writeFile(
      join(home.cwd, 'mindmesh.yaml'),
      JSON.stringify({ node: { name: 'home' }, mesh: { ...mesh, ...changes }, http }),
    );
  await configure({});
  await home.mindmesh('org', 'init', 'local');
  home.start();
  await waitFor('the issuer', () => home.mindmesh('status'), 60_000);
  return { ...home, configure };
}

async function startInvited(t: TestContext, home: Machine, name: string) {
  const ports = { MINDMESH_MESH_LISTEN_PORT: '0', MINDMESH_GENERAL_LISTEN_PORT: '0' };
  const node = await machine(t, {
    MINDMESH_NAME: name,
    MINDMESH_MESH_HOST: '127.0.0.1',
    SERVER_HOST: '127.0.0.1',
    ...ports,
  });
  const { invite } = await home.mindmesh('org', 'invite', '--roles', 'general');
  const { peer, isAdmitted } = await node.mindmesh('join', invite);
  node.start();
  return { ...node, peer, isAdmitted };
}

const awaitConnections = (node: Machine, count: number) =>
  waitFor(`${count} connections`, async () => (await node.mindmesh('status')).peers.connected === count, 60_000);

const awaitOutput = (node: Machine, command: string, pattern: RegExp) =>
  waitFor(`${command} to print ${pattern}`, async () => pattern.test(await node.output(command)), 60_000);

test('e2e / join / a damaged invite stays usable, and commands show what needs attention', {
  timeout: 120_000,
}, async (t) => {
  const env = { MINDMESH_MESH_HOST: '127.0.0.1', SERVER_HOST: '127.0.0.1' };
  const [issuer, first, second] = await Promise.all([machine(t, env), machine(t, env), machine(t, env)]);
  const config = {
    node: { org: 'acme', roles: ['orchestrator'] },
    mesh: { port: await pickPort() },
    http: { orchestrator: { port: await pickPort() } },
    model: { context: 128 },
  };
  await writeFile(join(issuer.cwd, 'mindmesh.yaml'), JSON.stringify(config));
  await issuer.text('org', 'init', 'acme');
  issuer.start();
  await awaitOutput(issuer, 'doctor', /credential +ok +valid until \S+; the issuing key expires at \d{4}-/);
  assert.match(await issuer.output('doctor'), /configuration +warning +model\.context: 128 is read as 128 tokens/);
  assert.match(await issuer.output('ask', 'x'.repeat(4_001)), /question.*4000.*\n.*--help shows/);

  const { invite } = await issuer.mindmesh('org', 'invite', '--roles', 'general');
  const damaged = `${invite.slice(0, -4)}\n\nBest regards`;
  assert.match(await first.output('join', damaged), /end of this invite is damaged.*\n.*did not use it up/);
  assert.equal((await second.mindmesh('join', invite)).isNew, true);
});

test('e2e / join / invites alone turn a single node into a mesh, and a different secret is named', {
  timeout: 180_000,
}, async (t) => {
  const home = await startHome(t);
  assert.doesNotMatch(await home.output('org', 'invite', '--roles', 'general'), /warning/);
  const [first, second] = await Promise.all([startInvited(t, home, 'first'), startInvited(t, home, 'second')]);
  assert.deepEqual([first.isAdmitted, second.isAdmitted], [true, true]);
  await Promise.all([home, first].map((node) => awaitConnections(node, 2)));
  await second.stop();

  await home.stop();
  home.start();
  await awaitConnections(home, 1);

  await home.stop();
  await writeFile(join(home.cwd, 'secret'), 'a secret of thirty-two characters', { mode: 0o600 });
  await home.configure({ secret: { file: 'secret' } });
  home.start();
  await awaitOutput(first, 'status', /^.*attention:\nerror \(mesh\): the handshake with node home fails: mesh\.secret/);
  const examined = await first.output('doctor');
  assert.match(examined, /peers .*the handshake with node home fails/);
  assert.doesNotMatch(examined, /health .*the handshake/);
  assert.equal((await home.mindmesh('status')).peers.connected, 0);
});

test('e2e / join / a mesh that lists its peers admits no invited node, and both sides say so', {
  timeout: 180_000,
}, async (t) => {
  const home = await startHome(t, [peerNamed('listed')]);
  assert.match(
    await home.output('org', 'invite', '--roles', 'general'),
    /warning: this mesh has no secret.*\n {2}fix: Add/,
  );
  const node = await startInvited(t, home, 'newcomer');
  assert.equal(node.isAdmitted, false);
  const fix = `Add ${node.peer} to mesh.peers`;
  await awaitOutput(home, 'status', new RegExp(`has joined with an invite, but is refused.*\n {2}fix: ${fix}`));
  await awaitOutput(node, 'status', new RegExp(`is running, but refuses this node\n {2}fix: ${fix}`));
  assert.match(await node.output('doctor'), /peers .*refuses this node/);

  await home.stop();
  await home.configure({ peers: [node.peer] });
  home.start();
  await awaitConnections(node, 1);
  for (const each of [home, node]) assert.doesNotMatch(await each.output('status'), /refuse/);
});
