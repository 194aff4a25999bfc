import assert from 'node:assert/strict';
import { delimiter } from 'node:path';
import { test } from 'node:test';
import type { MeshError } from '#protocols/errors.ts';
import { formatConfig, PKI, read, startRig } from './rig.ts';

test('kubeconfig / missing and empty files are skipped, and the first file that sets a value wins', async (t) => {
  const rig = await startRig(t);
  const cluster = { server: rig.url, 'certificate-authority': 'ca.pem' };
  rig.write('a/ca.pem', PKI.root.cert);
  const first = formatConfig(cluster, { token: 'first' }, 'one').replace('"current-context":"one",', '');
  const files = [rig.write('empty', '# nothing\n'), `${rig.home}/missing`, '', rig.write('a/config', first)];
  files.push(rig.write('b/config', formatConfig({}, { token: 'second' }, 'two')));
  const env = { KUBECONFIG: files.join(delimiter) };
  assert.equal((await read(rig.connect({}, env))).headers.authorization, 'Bearer first');
  assert.deepEqual([rig.find({}, env).context, rig.find({ context: 'one' }, env).context], ['two', 'one']);
  assert.throws(() => rig.find({ context: 'tow' }, env), { message: /no context tow/, fix: /one, two/ });
  assert.throws(() => rig.find({ kubeconfig: `${rig.home}/a/config` }), { message: /no current-context/ });
  assert.throws(() => rig.find({ kubeconfig: `${rig.home}/missing` }, env), { message: /does not exist/ });
});

test('kubeconfig / a file is read as leniently as kubectl reads it', async (t) => {
  const rig = await startRig(t);
  const text = `current-context: old
current-context: work
shared: &shared { insecure-skip-tls-verify: yes }
clusters:
- { name: broken, cluster: { certificate-authority: missing } }
- { name: main, cluster: { <<: *shared, server: "${rig.url}/k8s/c-1/?a=b", proxy-url: "" } }
contexts:
- { name: typo, context: { cluster: "", user: "" } }
- { name: work, context: { cluster: main, user: undefined, namespace: shop } }
users: null
---
`;
  for (const bytes of [text, Buffer.from(`\uFEFF${text.replaceAll('\n', '\r\n')}`, 'utf16le')]) {
    rig.write('.kube/config', bytes);
    assert.deepEqual([rig.find().namespace, (await read(rig.connect())).url], ['shop', '/k8s/c-1/api/v1/pods']);
  }
  assert.throws(() => rig.find({ context: 'typo' }), { message: /cluster of the context typo in .* is missing/ });
});

const INVALID: readonly (readonly [cluster: object, user: object, message: RegExp])[] = [
  [{ server: '' }, {}, /server of the cluster main in .*config is missing/],
  [{ server: 'ftp://a.test' }, {}, /server .* not an http or https URL/],
  [{ 'proxy-url': 'socks4://u:hunter2@a.test' }, {}, /proxy-url .* not an http, https or socks5 URL/],
  [{ 'certificate-authority-data': 'hunter2' }, {}, /certificate-authority-data .* not PEM/],
  [{ 'insecure-skip-tls-verify': 'hunter2' }, {}, /insecure-skip-tls-verify .* true or false/],
  [{}, { tokenFile: 'missing' }, /tokenFile of the user ann .* cannot be read/],
  [{}, { token: ['hunter2'] }, /token .* expected string/],
  [{}, { exec: { args: ['hunter2'] } }, /exec\.command .* invalid/],
  [{}, { 'client-certificate-data': btoa(PKI.ann.cert) }, /client-key .* missing/],
  [{}, { 'client-certificate-data': btoa(PKI.ann.cert), 'client-key-data': btoa(PKI.bob.key) }, /client certificate/],
  [{}, { 'auth-provider': { name: 'gcp' } }, /auth-provider .* is gcp/],
  [{}, { 'as-groups': ['admins'] }, /as-groups .* requires a user/],
];

test('kubeconfig / an error names the field, and quotes no credential', async (t) => {
  const rig = await startRig(t);
  const names = (message: RegExp) => (error: MeshError) => {
    assert.match(error.message, message);
    assert.doesNotMatch(`${error.message} ${error.fix}`, /hunter2/);
    return error.code === 'cluster-unknown';
  };
  for (const [cluster, user, message] of INVALID) await assert.rejects(rig.ask(cluster, user), names(message));
  rig.write('.kube/config', 'users:\n- user: { token: "hunter2\\q" }\n');
  assert.throws(() => rig.find(), names(/not valid YAML at line 2/));
});

test('kubeconfig / the server is checked against the authority and the name that the cluster gives', async (t) => {
  const rig = await startRig(t);
  await rig.ask({ 'certificate-authority-data': btoa(PKI.middle.cert) });
  await rig.ask({ 'tls-server-name': 'api.test' });
  await rig.ask({ 'tls-server-name': '10.0.0.1' });
  await rig.ask({ 'certificate-authority-data': null, 'insecure-skip-tls-verify': true });
  for (const name of ['other.test', '10.0.0.2'])
    await assert.rejects(rig.ask({ 'tls-server-name': name }), /check server and tls-server-name/);
  for (const authority of [btoa(PKI.ann.cert), null])
    await assert.rejects(rig.ask({ 'certificate-authority-data': authority }), /check certificate-authority/);
});

test('kubeconfig / an http server works, and gets credentials only if the cluster waives its check', async (t) => {
  const rig = await startRig(t, { protocol: 'plain' });
  const user = { token: 'abc', as: 'bob' };
  for (const server of [rig.url, `127.0.0.1:${rig.port}`]) {
    const { headers } = await rig.ask({ server }, user);
    assert.deepEqual([headers.authorization, headers['impersonate-user']], [undefined, 'bob']);
  }
  await assert.rejects(rig.ask({ server: `https://127.0.0.1:${rig.port}` }), /does not use TLS/);
  assert.equal((await rig.ask({ 'insecure-skip-tls-verify': true }, user)).headers.authorization, 'Bearer abc');
});

for (const protocol of ['h2', 'http/1.1'] as const) {
  test(`kubeconfig / ${protocol} / each group and extra value has its header, and flags replace fields`, async (t) => {
    const rig = await startRig(t, { protocol });
    const user = { as: 'zoë', 'as-uid': '7', 'as-groups': ['a', 'b,c'], 'as-user-extra': { 'x.io/team': ['d', 'e'] } };
    const list = async (choice: object) => {
      const { rawHeaders } = await rig.ask({}, user, choice);
      const lines = rawHeaders.flatMap((name, i) => (name.startsWith('imp') ? `${name}=${rawHeaders[i + 1]}` : []));
      return Buffer.from(lines.join(' ').replaceAll('impersonate-', '').toLowerCase(), 'latin1').toString();
    };
    const extra = 'extra-x.io%2fteam=d extra-x.io%2fteam=e';
    assert.equal(await list({ as: 'bob', asGroups: ['f'] }), `user=bob uid=7 group=f ${extra}`);
    assert.match(await list({}), /uid=7 group=a group=b,c /);
    assert.equal(Buffer.from((await rig.ask({}, user)).headers['impersonate-user'] ?? '', 'latin1').toString(), 'zoë');
    await assert.rejects(rig.ask({}, {}, { asGroups: ['f'] }), { message: /--as-group requires a user/ });
  });
}

test('kubeconfig / a Pod uses its service account, with the current token and never a proxy', async (t) => {
  const rig = await startRig(t);
  for (const [name, text] of Object.entries({ token: 'first', 'ca.crt': PKI.root.cert, namespace: 'ops\n' }))
    rig.write(`account/${name}`, text);
  const pod = { KUBERNETES_SERVICE_HOST: '127.0.0.1', KUBERNETES_SERVICE_PORT: String(rig.port) };
  // This variable makes a node send even its local requests to the proxy.
  const client = rig.connect({}, { ...pod, HTTPS_PROXY: rig.url, NODE_USE_ENV_PROXY: '1' });
  assert.deepEqual([client.location, rig.find({}, pod).namespace], ['pod', 'ops']);
  assert.equal((await read(client)).headers.authorization, 'Bearer first');
  rig.write('account/token', 'second');
  assert.equal((await read(client)).headers.authorization, 'Bearer second');
  assert.equal(rig.find({}, { ...pod, KUBERNETES_SERVICE_HOST: 'fd00::1' }).server.hostname, '[fd00::1]');
  rig.configure();
  assert.equal(rig.find({}, pod).context, 'work');
});
