import assert from 'node:assert/strict';
import { readFile, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { SignedCredentials } from '../../../../../../../daemon/adapters/credentials/credentials.ts';
import { MemberFileSchema, readRevocations } from '../../../../../../../daemon/adapters/credentials/org-files.ts';
import { CredentialRecord } from '../../../../../../../daemon/adapters/credentials/record.ts';
import { runCli } from '../../../../../../../daemon/commands/cli/cli.ts';
import { parsePeerId } from '../../../../../../../protocols/ids.ts';
import { fakeIdentity } from '../../../../../../fakes/fake-identity.ts';
import { fakeTerminal } from '../../fake-terminal.ts';
import { temporaryFolder } from '../../operator-server.ts';

const PEER = parsePeerId(`12D3KooW${'a'.repeat(44)}`);

async function orgFolder(t: TestContext) {
  const cwd = await temporaryFolder(t);
  const call = async (...args: string[]) => {
    const terminal = fakeTerminal({ cwd });
    const code = await runCli(['org', ...args, '-o', 'json'], terminal);
    return { code, view: JSON.parse(terminal.out() || terminal.err()) };
  };
  return { cwd, call };
}

/** A node of another org, which knows the key that `org init` printed. */
async function partner(cwd: string, key: string) {
  const record = await CredentialRecord.open(join(cwd, 'partner.json'));
  const runtime = { wall: () => fakeTerminal().now() };
  const keysOf = (org: string) => (org === 'acme' ? [key] : []);
  const parts = { identity: fakeIdentity(PEER), runtime, keysOf, record, own: () => undefined };
  return new SignedCredentials({ org: 'globex', network: 'mindmesh' }, parts);
}

test('cli / org / a credential issued by hand is accepted by a partner until it is revoked', async (t) => {
  const { cwd, call } = await orgFolder(t);
  const { code, view: org } = await call('init', 'acme', '--dir', 'acme');
  assert.equal(code, 0);
  assert.equal((await stat(join(cwd, 'acme/root.json'))).mode & 0o777, 0o600);
  const issued = await call('issue', PEER, '--roles', 'orchestrator,general', '--cluster', 'eu', '--dir', 'acme');
  const member = MemberFileSchema.parse(JSON.parse(await readFile(issued.view.file, 'utf8')));
  const credentials = await partner(cwd, org.key);
  const holder = await credentials.check(member.credential, PEER, 'orchestrator');
  assert.deepEqual([holder.org, holder.cluster, holder.roles], ['acme', 'eu', ['orchestrator', 'general']]);

  const { view: revoked } = await call('revoke', holder.id, '--dir', 'acme');
  assert.deepEqual([revoked.seq, revoked.credentials], [1, [holder.id]]);
  await credentials.learn((await readRevocations(revoked.file)) ?? assert.fail());
  assert.match(credentials.problemOf(holder) ?? '', /is revoked/);
  const { view: more } = await call('revoke', PEER, org.issuer, '--dir', 'acme');
  assert.deepEqual([more.seq, more.credentials, more.peers, more.issuers], [2, [holder.id], [PEER], [org.issuer]]);
});

test('cli / org / a new issuing key replaces the old one under the same root', async (t) => {
  const { call } = await orgFolder(t);
  const { view: first } = await call('init', 'acme');
  const { view: second } = await call('issuer');
  assert.equal(second.key, first.key);
  assert.notEqual(second.issuer, first.issuer);
  assert.match(second.issuerFile, /\.mindmesh\/org\/issuer\.json$/);
});

test('cli / org / people read which file goes where, and the lines for partners', async (t) => {
  const terminal = fakeTerminal({ cwd: await temporaryFolder(t) });
  assert.equal(await runCli(['org', 'init', 'acme'], terminal), 0);
  assert.match(terminal.out(), /root key +\S+root\.json: keep it off the nodes/);
  assert.match(terminal.out(), /orgs\.yaml:\n {2}orgs:\n {4}acme:\n {6}keys: \[[\w-]{43}\]/);
});

test('cli / org / mistakes name their fix, and no key is replaced', async (t) => {
  const { call } = await orgFolder(t);
  assert.equal((await call('issue', PEER, '--roles', 'general')).view.code, 'org-key-missing');
  assert.equal((await call('revoke', PEER)).view.code, 'org-key-missing');
  assert.equal((await call('issuer')).view.code, 'org-key-missing');
  assert.match((await call('invite', '--roles', 'general')).view.fix, /^[^.]*`mindmesh org init .*--dir.*lost/);
  assert.equal((await call('init', 'Acme!')).view.code, 'usage');
  assert.equal((await call('init', 'acme')).code, 0);
  assert.equal((await call('init', 'acme')).view.code, 'file-exists');
  assert.equal((await call('issue', PEER)).view.code, 'usage', 'without roles');
  assert.equal((await call('issue', PEER, '--roles', 'boss')).view.code, 'usage');
  assert.equal((await call('issue', 'nobody', '--roles', 'general')).view.code, 'usage');
});

test('cli / org / revoke takes nothing that it cannot match, and says when it changed nothing', async (t) => {
  const { call } = await orgFolder(t);
  await call('init', 'acme');
  for (const id of ['worker-2', `…${PEER.slice(-8)}`]) {
    const { code, view } = await call('revoke', PEER, id);
    assert.deepEqual([code, view.code], [3, 'not-found']);
  }
  const { view: first } = await call('revoke', PEER);
  assert.deepEqual([first.seq, first.changed, first.applied], [1, true, false]);
  assert.match(first.notes.join('\n'), /No running node[\s\S]*can rejoin with a new key/);
  const { view: again } = await call('revoke', PEER);
  assert.deepEqual([again.seq, again.changed], [1, false]);
});

test('cli / org / without its root key an org gets no other by mistake, and keeps its issuing key', async (t) => {
  const { cwd, call } = await orgFolder(t);
  const { view: first } = await call('init', 'acme');
  assert.equal(first.isOnNode, true);
  const issuer = await readFile(first.issuerFile, 'utf8');
  await rm(first.rootFile);
  assert.match((await call('issuer')).view.fix, /#replace-a-lost-root-key/);
  for (const args of [[], ['--new-root'], ['--dir', 'elsewhere']]) {
    assert.equal((await call('init', 'acme', ...args)).view.code, 'org-exists', args.join(' '));
  }
  await assert.rejects(stat(join(cwd, 'elsewhere')), { code: 'ENOENT' });
  assert.equal((await call('init', 'globex', '--dir', 'globex')).code, 0);
  const { view: second } = await call('init', 'acme', '--dir', 'elsewhere', '--new-root');
  assert.notEqual(second.key, first.key);
  assert.equal(await readFile(first.issuerFile, 'utf8'), issuer);
});

test('cli / org / a clone of the folder, which has no keys, gets no new root key by mistake', async (t) => {
  const { cwd, call } = await orgFolder(t);
  const { view: first } = await call('init', 'acme', '--folder', 'acme');
  assert.equal((await call('init', 'acme', '--folder', 'acme')).view.key, first.key);
  await rm(join(cwd, 'acme/keys'), { recursive: true });
  assert.equal((await call('init', 'acme', '--folder', 'acme')).view.code, 'org-exists');
  assert.equal((await call('init', 'acme', '--folder', 'acme', '--new-root')).code, 0);
});

test('cli / org / init and invite warn if the keys of this node belong to another org than node.org', async (t) => {
  const cwd = await temporaryFolder(t);
  const readWarnings = async (env: Record<string, string>, ...args: string[]) => {
    const terminal = fakeTerminal({ cwd, env });
    assert.equal(await runCli(['org', ...args], terminal), 0);
    return terminal.err();
  };
  const warning = /org acme, but node\.org is local.*\n {2}fix: Set `node\.org: acme`.*restart/;
  const invite = ['invite', '--roles', 'general', '--url', 'http://127.0.0.1:8090'];
  assert.match(await readWarnings({}, 'init', 'acme'), warning);
  assert.match(await readWarnings({}, ...invite), warning);
  assert.equal(await readWarnings({ MINDMESH_ORG: 'acme' }, ...invite), '');
  assert.equal(await readWarnings({}, 'init', 'globex', '--dir', 'elsewhere'), '');
});

test('cli / org / invite says if its default cluster is not that of the issuer', async (t) => {
  const { cwd, call } = await orgFolder(t);
  await call('init', 'acme');
  const terminal = fakeTerminal({ cwd, env: { MINDMESH_ORG: 'acme', MINDMESH_CLUSTER: 'home' } });
  assert.equal(await runCli(['org', 'invite', '--roles', 'general', '--url', 'http://127.0.0.1:8090'], terminal), 0);
  assert.match(terminal.err(), /cluster local\. .* pass --cluster home\./);
});
