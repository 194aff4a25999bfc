// A node of another network joins through a load balancer, behind which orchestrators come and go.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFile, rm } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { after, before, describe, test } from 'node:test';
import { LLMock } from '@copilotkit/aimock';
import { parse } from 'yaml';
import { enrol } from '../../daemon/adapters/credentials/enrol.ts';
import { readIssuer, readMember, writeOrgFile } from '../../daemon/adapters/credentials/org-files.ts';
import { createOrg, issueMemberFile } from '../../daemon/adapters/credentials/org-folder.ts';
import type { InviteView, JoinedView } from '../../daemon/commands/cli/commands/org/org-view.ts';
import { pickPort } from '../../daemon/commands/dev/ports.ts';
import { STARTUP_GRACE_MS } from '../../operator/health/concerns/concern.ts';
import { DAY_MS } from '../../protocols/time.ts';
import { ANSWER } from '../fakes/scripted-model.ts';
import { waitFor } from '../support/wait-for.ts';
import { OrgNode } from './org-node.ts';

const HOST = '127.0.0.1';
const daysAgo = (days: number) => (Date.now() - days * DAY_MS) / 1_000;
const isConnected = (a: OrgNode, b: OrgNode) => a.core.mesh.connected().includes(b.core.card.peer);

/** Returns a free port whose successor is free, too. */
async function pickPortPair(): Promise<number> {
  const [next, port] = [await pickPort(), await pickPort()];
  return Math.abs(next - port) === 1 ? Math.min(next, port) : pickPortPair();
}

describe('e2e / exposed', { timeout: 120_000 }, () => {
  const ends: (() => Promise<void>)[] = [];
  const cleanup = { after: (end: () => Promise<void>) => ends.push(end) };
  const model = new LLMock({ port: 0, host: HOST });
  const backends: OrgNode[] = [];
  let connections = 0;
  const balancer = createServer((socket) => {
    const backend = backends[connections++ % backends.length] ?? assert.fail();
    pipeline(socket, connect(backend.ports.mesh, HOST), socket, () => {});
  });
  let [port, unroutable, invite] = [0, '', ''];
  let issuer: OrgNode;
  let eu: OrgNode;

  const configureIssuer = (org: object) =>
    issuer.configure({
      node: { roles: ['orchestrator'], cluster: 'home' },
      mesh: { expose: `${HOST}:${port}`, announce: [unroutable] },
      jobs: { host: 'off', image: 'registry.example.org/mindmesh-agent:1.2' },
      org,
    });
  const createInvite = async (...args: string[]): Promise<InviteView> => {
    const { code, text, out } = await issuer.cli('org', 'invite', '--roles', 'general', ...args, '-o', 'json');
    assert.equal(code, 0, text);
    return JSON.parse(out);
  };

  before(async () => {
    model.on({}, { content: JSON.stringify(ANSWER) });
    await model.start();
    port = await pickPortPair();
    unroutable = `/ip4/${HOST}/tcp/${await pickPort()}`;
    await once(balancer.listen(port, HOST), 'listening');
    issuer = await OrgNode.create(cleanup, 'issuer', { node: { roles: ['orchestrator'], cluster: 'home' } });
    backends.push(issuer);
    await createOrg(join(issuer.dir, 'data/org'), { org: 'acme', network: 'mindmesh' }, daysAgo(30));
    eu = await OrgNode.create(cleanup, 'eu');
    await eu.write('model-key', 'a-key-of-the-model');
    const config = {
      node: { dataDir: 'data', ballast: 0 },
      // Like a Pod behind NAT, it cannot be dialled.
      mesh: { host: HOST, port: 0, announce: [unroutable] },
      http: { host: HOST, general: { port: 0 } },
      model: { baseUrl: `${model.url}/v1`, apiKey: { file: 'model-key' } },
      log: { level: 'error' },
    };
    await eu.write('mindmesh.yaml', JSON.stringify(config));
  });

  after(async () => {
    balancer.close();
    await Promise.all([model.stop(), ...ends.map((end) => end())]);
  });

  test('no invite is created until credentials are required', async () => {
    await issuer.start();
    const plain = await OrgNode.create(cleanup, 'plain', {
      node: { roles: ['general'] },
      mesh: { join: [`${HOST}:${issuer.ports.mesh}`] },
    });
    await plain.start();
    await waitFor('its log', () => issuer.core.replica.have().some(([peer]) => peer === plain.core.card.peer));
    await Promise.all([plain.stop(), issuer.stop()]);

    await configureIssuer({ requireCredentials: false });
    await assert.rejects(issuer.start(), /mesh\.expose: requires credentials; remove `org.requireCredentials: false`/);
    await configureIssuer({});
    await issuer.start();
    assert.match(
      await issuer.text('org', 'invite', '--roles', 'general'),
      /could claim any role.*: plain\n.*org invite --roles general --cluster local` for plain/,
    );

    assert.equal((await issuer.cli('org', 'revoke', 'plain')).code, 0);
    const text = await issuer.text('org', 'invite', '--roles', 'general');
    assert.match(text, /cluster +home\n.*mindmesh join .*home cluster home\. For another one, pass --cluster/s);
  });

  test('the exposed port serves /enrol and nothing else', async () => {
    const request = (path: string, method = 'GET') => fetch(`http://${HOST}:${port + 1}${path}`, { method });
    for (const path of ['/', '/ui', '/health', '/metrics', '/openapi.json', '/v1/status', '/mcp'])
      assert.equal((await request(path)).status, 404, path);
    assert.equal((await request('/enrol', 'POST')).status, 400);
  });

  test('an invite prints the commands for another cluster, and completes a URL without a path', async () => {
    const { commands, generals, ...view } = await createInvite('--cluster', 'eu');
    invite = view.invite;
    assert.ok(invite.startsWith(`http://${HOST}:${port + 1}/enrol#`));
    assert.deepEqual(generals, ['triage-general']);
    const image = 'registry.example.org/mindmesh:1.2';
    assert.equal(
      commands.script,
      `scripts/bootstrap-org.sh acme --folder ../acme-eu --image ${image} --join '${invite}'`,
    );
    assert.ok(commands.helm?.includes(`--set image=${image} --set org.invite='${invite}'`));

    const other = await createInvite('--cluster', 'home', '--url', `http://${HOST}:${issuer.ports.api}`);
    assert.ok(other.invite.startsWith(`http://${HOST}:${issuer.ports.api}/enrol#`));
    assert.deepEqual([other.generals, Object.keys(other.commands)], [['*'], ['server']]);
    assert.match(await issuer.text('org', 'invite', '--roles', 'general', '--cluster', 'E U'), /not a valid cluster/);
  });

  test('the node stores only the exposed address, and its cluster answers', async () => {
    assert.equal((await eu.cli('join', invite)).code, 0);
    const { mesh } = parse(await readFile(join(eu.dir, 'data/org/joined.yaml'), 'utf8'));
    assert.deepEqual([mesh.join, mesh.peers, mesh.networks], [[`${HOST}:${port}`], undefined, undefined]);
    await eu.start();
    assert.match(eu.core.card.name, /\.eu$/);
    assert.deepEqual(
      eu.core.card.generals.map(({ name }) => name),
      ['triage-general'],
    );
    const { code, text } = await eu.cli('org', 'verify');
    assert.equal(code, 0, text);
    assert.match(text, /triage-general in eu\n +It was read/);
  });

  test('join reports custom generals, and keeps a long name unique', async () => {
    const cluster = 'c'.repeat(62);
    const far = await OrgNode.create(cleanup, 'far');
    const created = await createInvite('--cluster', cluster, '--generals', 'security,billing-general');
    const text = await far.text('join', created.invite);
    const again: JoinedView = JSON.parse(await far.text('join', created.invite, '-o', 'json'));
    assert.deepEqual([again.isNew, again.missingGenerals], [false, ['billing-general']]);
    const { node, generals } = parse(await readFile(join(far.dir, 'data/org/joined.yaml'), 'utf8'));
    assert.deepEqual([node.name, generals], [`${again.peer.slice(-8)}.${cluster}`.slice(0, 63), ['security-general']]);
    assert.match(text, new RegExp(`not built in: billing-general.*this node is ${node.name}`, 's'));

    await rm(join(far.dir, 'data/node.key'));
    assert.match(await far.text('join', created.invite), /used\s+by\s+another\s+node/);
  });

  test('a replayed request for a test question is refused', async () => {
    const { identity, membership } = eu.core;
    const claims = { credential: membership.credentials.own(), verifyAt: Date.now() / 1_000 - 600 };
    await assert.rejects(enrol(`http://${HOST}:${port + 1}/enrol`, claims, identity), /clocks/);
  });

  test('it connects to each orchestrator behind the address', async () => {
    const second = await OrgNode.create(cleanup, 'second', {
      node: { roles: ['orchestrator'], cluster: 'home' },
      mesh: { join: [`${HOST}:${issuer.ports.mesh}`], announce: [unroutable, `/ip4/${HOST}/tcp/${port}`] },
    });
    const url = `http://${HOST}:${issuer.ports.api}`;
    await second.cli('join', (await createInvite('--roles', 'orchestrator', '--cluster', 'home', '--url', url)).invite);
    backends.push(issuer, second);
    await second.start();
    await waitFor('both connections', () => isConnected(eu, issuer) && isConnected(eu, second));
    backends.length = 1;
    await second.stop();
  });

  test('it starts while no issuer runs, and finds one that has a new key', async () => {
    await Promise.all([eu.stop(), issuer.stop()]);
    assert.equal((await eu.cli('join', invite)).code, 0);
    await eu.start();
    for (const path of ['node.key', 'store', 'org/credential.json'])
      await rm(join(issuer.dir, 'data', path), { recursive: true });
    await issuer.start();
    await waitFor('an answer', async () => (await issuer.cli('ask', 'Ready?', '--cluster', 'eu')).code === 0);
  });

  test('it renews its credential after an outage of days, and needs a new invite after one of weeks', async () => {
    const { peer } = eu.core.card;
    const dir = join(eu.dir, 'data/org');
    const restartAfter = async (days: number) => {
      await eu.stop();
      const key = (await readIssuer(join(issuer.dir, 'data/org/issuer.json'))) ?? assert.fail();
      const grant = { sub: peer, roles: ['general' as const], cluster: 'eu', generals: ['triage-general'] };
      const { credential } = await issueMemberFile(key, grant, { now: daysAgo(days) });
      await writeOrgFile(join(dir, 'credential.json'), { ...(await readMember(dir)), credential });
      await eu.start();
    };
    await restartAfter(5);
    await waitFor('a new credential', () => (eu.core.membership.facts()?.endsAt ?? 0) > Date.now());
    // Before that, the issuer tells the node to ask again, which it does only after 20 s.
    await waitFor('the issuer has met its peers', () => issuer.core.mesh.listeningMs() >= STARTUP_GRACE_MS);
    await restartAfter(14);
    await waitFor('the fix', async () => /has\s+expired[\s\S]*org\s+invite/.test(await eu.text('status')));
    await eu.stop();
    invite = (await createInvite('--cluster', 'eu')).invite;
    assert.equal((await eu.cli('join', invite)).code, 0);
    await eu.start();
    await waitFor('an answer', async () => (await issuer.cli('ask', 'Back?', '--cluster', 'eu')).code === 0);
  });

  test('after its revocation it gets nothing, also with a new key', async () => {
    assert.equal((await issuer.cli('org', 'revoke', eu.core.card.name)).code, 0);
    assert.match(await eu.text('org', 'verify'), /revoked/);
    assert.match(await eu.text('join', invite), /already joined.*issuer was not asked.*mindmesh status/s);
    await waitFor('its status', async () => /revoked/.test(await eu.text('status')));
    assert.equal((await eu.cli('status', '--check')).code, 1);
    await eu.stop();
    for (const path of ['node.key', 'store', 'org/credential.json'])
      await rm(join(eu.dir, 'data', path), { recursive: true });
    assert.notEqual((await eu.cli('join', invite)).code, 0);
    await eu.start();
    await waitFor('the refusal', () => eu.core.mesh.refusal());
    assert.equal(eu.core.replica.have().length, 1);
  });
});
