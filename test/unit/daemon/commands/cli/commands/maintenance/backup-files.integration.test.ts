import assert from 'node:assert/strict';
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { type TestContext, test } from 'node:test';
import { gunzipSync } from 'node:zlib';
import { Decrypter, generateIdentity, identityToRecipient } from 'age-encryption';
import { runCli } from '../../../../../../../daemon/commands/cli/cli.ts';
import { loadSettings } from '../../../../../../../daemon/node/config/load.ts';
import { defaultNodePaths } from '../../../../../../../daemon/node/config/node-paths.ts';
import { readNodeFiles } from '../../../../../../../daemon/node/node-files.ts';
import { loadUsageView } from '../../../../../../../operator/views/usage-view.ts';
import type { BackupFile } from '../../../../../../../protocols/backup.ts';
import { formatUtcDay } from '../../../../../../../protocols/time.ts';
import { tableKey } from '../../../../../../../roles/ports/store/tables.ts';
import { streamBackup } from '../../../../../../../roles/replica/backup/backup.ts';
import { put } from '../../../../../../../roles/replica/tables/projection.ts';
import { createSpendReader, USAGE_CUT } from '../../../../../../../roles/replica/tables/usage.ts';
import { peerNamed } from '../../../../../../fakes/cards.ts';
import { AT } from '../../../../../../fakes/records.ts';
import { openQuietly, startReplica } from '../../../../../../support/replica-store.ts';
import { errorPattern } from '../../../../../error-pattern.ts';
import { fakeTerminal } from '../../fake-terminal.ts';
import { operatorServer, temporaryFolder } from '../../operator-server.ts';

const PUBLIC = ['credentials.json', 'org/revoked-abcdefgh.json', 'tokens.json'];
const SECRET = ['dashboard.pem', 'org/credential.json', 'org/issuer.json', 'org/root.json', 'token'];
const ABOUT = { node: 'me', peer: peerNamed('me'), org: 'acme', version: '1', madeAt: 1 };

/** A data directory whose files hold their own names, behind the route of backups. */
async function nodeWith(t: TestContext, names: readonly string[], more: readonly BackupFile[] = []) {
  const cwd = await temporaryFolder(t);
  const write = async (name: string, text: string | Uint8Array) => {
    await mkdir(dirname(join(cwd, name)), { recursive: true });
    await writeFile(join(cwd, name), text, { mode: 0o600 });
  };
  for (const name of names) await write(`old/${name}`, name);
  const store = await openQuietly(join(await temporaryFolder(t), 'store'));
  const { socket } = await operatorServer(t, {
    '/v1/backup': async ({ url }, response) => {
      const withKeys = url?.endsWith('key=true') === true;
      const { files, leftOut } = await readNodeFiles(defaultNodePaths(join(cwd, 'old')), withKeys);
      const key = withKeys && { key: Buffer.from('node.key') };
      Readable.from(streamBackup({ about: ABOUT, ...key, files: [...files, ...more], leftOut }, store)).pipe(response);
    },
  });
  t.after(() => store.close());
  const call = async (...args: string[]) => {
    const terminal = fakeTerminal({ cwd });
    const code = await runCli(args, terminal);
    return { code, text: terminal.out() + terminal.err() };
  };
  return {
    cwd,
    store,
    write,
    call,
    backup: (...args: string[]) => call('backup', 'b', '--socket', socket, ...args),
    restore: (...args: string[]) => call('restore', 'b', '--data-dir', 'new', ...args),
    restored: async () => {
      const found = await readdir(join(cwd, 'new'), { recursive: true });
      return found.filter((name) => name !== 'org' && !name.startsWith('store')).sort();
    },
  };
}

test('cli / backup / with keys, every file of the node and its org comes back, for this user only', async (t) => {
  const node = await nodeWith(t, [...PUBLIC, ...SECRET]);
  const { text } = await node.backup('--with-keys');
  assert.match(text, /^files +root key, issuing key, credential, revocations, named tokens/m);
  assert.match(text, /^key +included, not encrypted/m);
  assert.match(text, /^omitted .*configuration.*orgs\.yaml.*invites$/m);
  assert.equal((await node.restore()).code, 0);
  assert.deepEqual(await node.restored(), [...PUBLIC, ...SECRET, 'node.key'].sort());
  for (const name of await node.restored()) {
    assert.equal(await readFile(join(node.cwd, 'new', name), 'utf8'), name);
    assert.equal((await stat(join(node.cwd, 'new', name))).mode & 0o777, 0o600);
  }
});

test('cli / backup / without keys it holds no secret, and both commands say what is missing', async (t) => {
  const node = await nodeWith(t, [...PUBLIC, ...SECRET]);
  for (const { text } of [await node.backup(), await node.restore()]) {
    assert.match(text, /^omitted +root key, issuing key, credential, .*--with-keys$/m);
  }
  assert.deepEqual(await node.restored(), PUBLIC);
});

test('cli / backup / a root key elsewhere, and a file that cannot be read, are named', async (t) => {
  const node = await nodeWith(t, ['org/issuer.json', 'tokens.json/in-a-folder']);
  await node.write('old/credentials.json', Buffer.alloc(2 ** 20 + 1));
  const { code, text } = await node.backup('--with-keys');
  assert.equal(code, 0);
  assert.match(text, /root key: .*this node/);
  assert.match(text, /named tokens: EISDIR/);
  assert.match(text, /revocations: \S+ is larger than 1 MiB/);
});

test('cli / backup / usage that no log tells of any more comes back, for people and for budgets', async (t) => {
  const node = await nodeWith(t, []);
  const row = { calls: 2, promptTokens: 10, completionTokens: 1, costNanoUsd: 5 };
  const keyOf = (i: number) =>
    tableKey(USAGE_CUT, formatUtcDay(AT), 'security-general', `acme/r${i}`, 'openai', 'gpt', 'small');
  await node.store.disk.commit({
    batches: [],
    ops: Array.from({ length: 450 }, (_, i) => put('usage', keyOf(i), row)),
  });
  await node.backup();
  await node.restore();
  const store = await openQuietly(join(node.cwd, 'new/store'));
  try {
    const { tables } = await startReplica(store);
    assert.equal((await loadUsageView({ by: 'general', now: AT }, tables)).total.calls, 900);
    assert.deepEqual(createSpendReader(tables, () => formatUtcDay(AT))({ scope: 'day', name: '' }), {
      nanoUsd: 2_250,
      tokens: 4_950,
    });
  } finally {
    await store.close();
  }
});

test('cli / restore / a joined node finds its secret at its new place', async (t) => {
  const node = await nodeWith(t, ['org/mesh-secret']);
  await node.write('old/org/joined.yaml', `mesh:\n  secret:\n    file: ${join(node.cwd, 'old/org/mesh-secret')}\n`);
  await node.backup('--with-keys');
  await node.restore();
  await node.write('mindmesh.yaml', 'node: { dataDir: new }\n');
  const { settings } = await loadSettings({ cwd: node.cwd, env: {} });
  assert.deepEqual(settings.mesh.secret, { file: join(node.cwd, 'new/org/mesh-secret') });
});

test('cli / restore / no file is replaced, and no backup chooses a path', async (t) => {
  const bytes = Buffer.from('x');
  const strange = [
    { kind: 'revocations', name: 'revoked-/../../x.json', bytes },
    { kind: 'of-a-later-build', name: 'later.json', bytes },
  ];
  const node = await nodeWith(t, ['org/issuer.json'], strange);
  await node.backup('--with-keys');
  await node.write('issuer.json', 'a newer one');
  const config = { node: { dataDir: 'new' }, org: { issuerFile: join(node.cwd, 'issuer.json') } };
  await node.write('mindmesh.yaml', JSON.stringify(config));
  const { text } = await node.call('restore', 'b');
  assert.match(text, /^not restored +\S+issuer\.json: .*exists/m);
  assert.match(text, /later\.json: .*newer/);
  assert.equal(await readFile(join(node.cwd, 'issuer.json'), 'utf8'), 'a newer one');
  assert.deepEqual(await node.restored(), ['node.key']);
});

test('cli / backup / encrypted, it is a file of age that each recipient opens, and nobody else', async (t) => {
  const node = await nodeWith(t, SECRET);
  const [ann, bob, eve] = [await generateIdentity(), await generateIdentity(), await generateIdentity()];
  const to = ['--encrypt-to', await identityToRecipient(ann), '--encrypt-to', await identityToRecipient(bob)];
  assert.match((await node.backup('--with-keys', ...to)).text, /encrypted with age/);
  const whole = await readFile(join(node.cwd, 'b'));
  const decrypter = new Decrypter();
  decrypter.addIdentity(ann);
  assert.ok(gunzipSync(await decrypter.decrypt(whole)).includes('org/root.json'));

  await node.write('bob', `# created: today\r\n${bob}\r\n`);
  await node.write('eve', eve);
  await node.write('nonsense', 'nonsense');
  assert.match((await node.restore()).text, errorPattern('backup-encrypted', { problem: /no key/ }));
  assert.match(
    (await node.restore('--identity', 'eve')).text,
    errorPattern('backup-encrypted', { problem: /not decrypt/ }),
  );
  assert.match((await node.restore('--identity', 'nonsense')).text, /\bage private key/);
  const changed = whole.map((byte, at) => (at === whole.length - 30 ? byte ^ 1 : byte));
  for (const damaged of [changed, whole.subarray(0, -20), whole.subarray(0, 60)]) {
    await node.write('b', damaged);
    assert.match((await node.restore('--identity', 'bob')).text, /^error: the backup \S+ is damaged/);
  }
  await assert.rejects(node.restored(), { code: 'ENOENT' });
  await node.write('b', whole);
  assert.equal((await node.call('audit', 'verify', '--backup', join(node.cwd, 'b'), '--identity', 'bob')).code, 0);
  assert.equal((await node.restore('--identity', 'bob')).code, 0);
  assert.deepEqual(await node.restored(), [...SECRET, 'node.key'].sort());
});

test('cli / backup / a passphrase encrypts it too, whatever ends its line', async (t) => {
  const node = await nodeWith(t, ['org/root.json']);
  await node.write('words', 'correct horse battery\r\n');
  assert.equal((await node.backup('--with-keys', '--passphrase-file', 'words')).code, 0);
  assert.match((await node.restore()).text, /is encrypted/);
  await node.write('words', 'correct horse battery');
  assert.equal((await node.restore('--passphrase-file', 'words')).code, 0);
  assert.deepEqual(await node.restored(), ['node.key', 'org/root.json']);
});

test('cli / backup / a wrong way to encrypt writes nothing, and repeats no private key', async (t) => {
  const node = await nodeWith(t, []);
  const identity = await generateIdentity();
  await node.write('short', 'abc\n');
  for (const args of [
    ['--encrypt-to', identity],
    ['--encrypt-to', ''],
    ['--passphrase-file', ''],
    ['--passphrase-file', 'short'],
    ['--passphrase-file', 'missing'],
    ['--passphrase-file', 'short', '--encrypt-to', await identityToRecipient(identity)],
  ]) {
    const { code, text } = await node.backup(...args);
    assert.notEqual(code, 0, args.join(' '));
    assert.ok(!text.includes(identity));
  }
  assert.deepEqual(await readdir(node.cwd), ['short']);
});

test('cli / check / without a store it says how to name one', async (t) => {
  const { code, text } = await (await nodeWith(t, [])).call('check', '--data-dir', 'nowhere');
  assert.equal(code, 3);
  assert.match(text, /^fix: .*--data-dir/m);
});
