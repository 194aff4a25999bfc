import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { test } from 'node:test';
import { KubeClient } from '../../../daemon/adapters/kube/client.ts';
import { listen, PKI, PODS, read, startRig } from './rig.ts';

/** A plugin whose token is the number of its runs. */
function countRuns(file: string, expiry = '2999-01-01T00:00:00Z') {
  const output = `{"status":{"token":"%d","expirationTimestamp":"${expiry}"}}`;
  return { exec: { command: 'sh', args: ['-c', `echo >>${file}; printf '${output}' $(wc -l <${file})`] } };
}

test('credentials / a token file is followed, and outlasts its renewal', async (t) => {
  const rig = await startRig(t);
  const file = rig.write('token', 'first\n');
  rig.configure({}, { tokenFile: '../token', token: 'stale' });
  const client = rig.connect();
  const seen = [await read(client)];
  rmSync(file);
  seen.push(await read(client), await read(rig.connect()));
  rig.write('token', 'second');
  seen.push(await read(client));
  assert.equal(seen.map(({ headers }) => headers.authorization?.slice(7)).join(), 'first,first,stale,second');
});

test('credentials / a password is sent as basic authentication, and a plugin beside it does not run', async (t) => {
  const rig = await startRig(t);
  const { headers } = await rig.ask({}, { username: 'ann', password: 'a:b', exec: { command: 'false' } });
  assert.equal(headers.authorization, `Basic ${btoa('ann:a:b')}`);
});

test('credentials / a renewed certificate applies as soon as its key matches', async (t) => {
  const rig = await startRig(t);
  rig.configure(
    {},
    { 'client-certificate': rig.write('cert', PKI.ann.cert), 'client-key': rig.write('key', PKI.ann.key) },
  );
  const client = rig.connect();
  assert.equal((await read(client)).client, 'ann');
  rig.write('cert', PKI.bob.cert);
  assert.equal((await read(client)).client, 'ann');
  rig.write('key', PKI.bob.key);
  assert.equal((await read(client)).client, 'bob');
});

test('credentials / an expired OIDC token is reported, and the one that kubectl saves is used', async (t) => {
  const rig = await startRig(t);
  const tokenOf = (exp: number) => `e30.${Buffer.from(JSON.stringify({ exp })).toString('base64url')}.c2ln`;
  const save = (exp: number) =>
    rig.configure({}, { 'auth-provider': { name: 'oidc', config: { 'id-token': tokenOf(exp) } } });
  save(1);
  const client = rig.connect();
  await assert.rejects(read(client), { code: 'cluster-unknown', message: /id-token .* has expired/, fix: /kubectl/ });
  save(2 ** 33);
  assert.equal((await read(client)).headers.authorization, `Bearer ${tokenOf(2 ** 33)}`);
});

test('credentials / a plugin beside the kubeconfig gets its variables, and the cluster if it asks', async (t) => {
  const rig = await startRig(t);
  const status = { clientCertificateData: PKI.bob.cert, clientKeyData: PKI.bob.key };
  rig.write('bin/login', '#!/bin/sh\nprintf %s "$KUBERNETES_EXEC_INFO" >"$1"; printf %s "$OUTPUT"\n');
  const apiVersion = 'client.authentication.k8s.io/v1beta1';
  const env = [{ name: 'OUTPUT', value: JSON.stringify({ status }) }];
  const extensions = [{ name: 'client.authentication.k8s.io/exec', extension: { shoot: 7 } }];
  const run = async (provideClusterInfo: boolean) => {
    const exec = { apiVersion, command: '../bin/login', args: [`${rig.home}/info`], env, provideClusterInfo };
    assert.equal((await rig.ask({ extensions }, { exec })).client, 'bob');
    return JSON.parse(readFileSync(`${rig.home}/info`, 'utf8'));
  };
  assert.deepEqual(await run(false), { kind: 'ExecCredential', apiVersion, spec: { interactive: false } });
  const { 'certificate-authority-data': authority, ...cluster } = (await run(true)).spec.cluster;
  assert.deepEqual([atob(authority), cluster], [PKI.root.cert, { server: rig.url, config: { shoot: 7 } }]);
});

test('credentials / a plugin runs again only when its token has expired or was rejected', async (t) => {
  let rejected = '';
  const rig = await startRig(t, {
    respond: ({ headers }, response, echo) =>
      headers.authorization === rejected ? response.writeHead(401).end() : echo(),
  });
  const tokenOf = async (client: KubeClient) => (await read(client)).headers.authorization;
  rig.configure({}, countRuns(`${rig.home}/a`));
  const client = rig.connect();
  assert.deepEqual(
    [...(await Promise.all([client, client].map(tokenOf))), await tokenOf(client)],
    Array(3).fill('Bearer 1'),
  );
  rejected = 'Bearer 1';
  await assert.rejects(read(client), /status 401/);
  assert.equal(await tokenOf(client), 'Bearer 2');
  rejected = '';
  rig.configure({}, countRuns(`${rig.home}/b`, '2001-01-01T00:00:00Z'));
  const expiring = rig.connect();
  assert.deepEqual([await tokenOf(expiring), await tokenOf(expiring)], ['Bearer 1', 'Bearer 2']);
});

test('credentials / a plugin that is missing or fails is named, and its output is not quoted', async (t) => {
  const rig = await startRig(t);
  const missing = rig.ask({}, { exec: { command: 'mindmesh-no-plugin', installHint: 'Ask Bob.\n' } });
  await assert.rejects(missing, {
    code: 'cluster-unknown',
    message: /exec\.command .* not installed/,
    fix: 'Ask Bob.',
  });
  await assert.rejects(rig.ask({}, { exec: { command: import.meta.filename } }), {
    message: /test\.ts, which is not executable/,
  });
  const run = (script: string) =>
    rig.ask({}, { exec: { command: 'sh', args: ['-c', script], interactiveMode: 'Always' } });
  await assert.rejects(run('read code || { echo sign in >&2; exit 3; }'), {
    code: 'cluster-unavailable',
    message: /plugin sh exited with 3 .*interactiveMode.*: sign in$/,
  });
  await assert.rejects(run('echo hunter2'), { message: /^(?!.*hunter2).*printed no ExecCredential/ });
});

test('credentials / a plugin that waits is stopped with the client', async (t) => {
  const rig = await startRig(t);
  const server = createServer();
  const { port } = await listen(t, server);
  rig.configure({}, { exec: { command: process.execPath, args: ['-e', `net.connect(${port}, '127.0.0.1')`] } });
  const ended = new AbortController();
  const reading = new KubeClient({ namespace: '' }, { config: rig.find(), signal: ended.signal }).read(PODS);
  const [socket] = await once(server, 'connection');
  ended.abort();
  await Promise.all([assert.rejects(reading, { code: 'cluster-unavailable' }), once(socket.resume(), 'close')]);
});
