import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { rootCertificates } from 'node:tls';
import { getCaBundle } from '../../../../../daemon/adapters/network/authorities.ts';
import { buildProxyVariables } from '../../../../../daemon/adapters/network/child-variables.ts';
import { listProxySecrets, readNetwork } from '../../../../../daemon/adapters/network/settings.ts';
import { loadSelfSignedCertificate } from '../../../../../daemon/web/http/self-signed.ts';

const dir = mkdtempSync(join(tmpdir(), 'mindmesh-network-'));
after(() => rmSync(dir, { recursive: true }));

function file(name: string, text: string): string {
  writeFileSync(join(dir, name), text);
  return join(dir, name);
}

test('network / settings / lower case takes precedence, unless it is empty', () => {
  const env = { https_proxy: 'a.test:1', HTTPS_PROXY: 'b.test:2', http_proxy: '', HTTP_PROXY: ' https://c.test ' };
  const { proxies, noProxy } = readNetwork({ ...env, NO_PROXY: 'A.test, b.test  c.test,' });
  assert.deepEqual([proxies['https:']?.origin, proxies['http:']?.origin], ['http://a.test:1', 'https://c.test']);
  assert.deepEqual(noProxy, ['a.test', 'b.test', 'c.test']);
});

for (const value of ['socks5://u:sesame@p.test:1080', 'u:sesame@', 'http://u:12/sesame@p.test', 'u:sesame%@p.test']) {
  test(`network / settings / the proxy ${value} is ignored, and not repeated`, () => {
    const { proxies, problems } = readNetwork({ https_proxy: value });
    assert.deepEqual(proxies, {});
    assert.match(problems[0]?.problem ?? '', /^https_proxy is ignored/);
    assert.doesNotMatch(JSON.stringify(problems), /sesame/);
  });
}

test('network / settings / passwords and tokens of proxies are secrets, also decoded', () => {
  const settings = readNetwork({ HTTPS_PROXY: 'alice:a%2Fb@p.test', HTTP_PROXY: 'token@p.test' });
  assert.deepEqual([...new Set(listProxySecrets(settings))], ['a%2Fb', 'a/b', 'token']);
});

const FILES = [
  { path: join(dir, 'missing.pem'), problem: /no such file/ },
  { path: dir, problem: /not a file/ },
  { path: file('der.crt', '0\x82\x03'), problem: /no PEM certificate/ },
  { path: file('large.pem', ' '.repeat(2 ** 20 + 1)), problem: /more than 1048576 bytes/ },
  { path: file('cut.pem', '-----BEGIN CERTIFICATE-----\nMIIB\n-----END CERTIFICATE-----'), problem: /is malformed/ },
];
for (const { path, problem } of FILES) {
  test(`network / settings / a file of authorities is ignored: ${problem.source}`, () => {
    const { caFiles, problems } = readNetwork({ SSL_CERT_FILE: path });
    assert.deepEqual(caFiles, []);
    assert.match(problems[0]?.problem ?? '', problem);
  });
}

test('network / authorities / the file for other programs has the usual ones and each given one once, but no key', async () => {
  const { cert } = await loadSelfSignedCertificate(join(dir, 'own.pem'));
  const windows = file('windows.pem', `${cert}`.replaceAll('\n', '\r\n'));
  const bundle = getCaBundle(readNetwork({ NODE_EXTRA_CA_CERTS: join(dir, 'own.pem'), SSL_CERT_FILE: windows })) ?? '';
  const count = (pem = '') =>
    bundle.replaceAll('\n', '').split(pem.split('-----')[2]?.replaceAll(/\s/g, '') ?? '').length - 1;
  assert.deepEqual([count(`${cert}`), count(rootCertificates[0])], [1, 1]);
  assert.doesNotMatch(bundle, /PRIVATE KEY/);
  assert.equal(getCaBundle(readNetwork({})), undefined);
});

test('network / variables / other programs get both cases, a port, and NO_PROXY as curl reads it', () => {
  const proxies = { 'https:': new URL('http://p.test') };
  assert.deepEqual(buildProxyVariables(proxies, ['*.a.test', 'b.test', 'b.test']), {
    HTTPS_PROXY: 'http://p.test:80',
    https_proxy: 'http://p.test:80',
    NO_PROXY: '.a.test,b.test',
    no_proxy: '.a.test,b.test',
  });
  assert.equal(buildProxyVariables(proxies, ['localhost', '*']).no_proxy, '*');
  assert.deepEqual(buildProxyVariables({}, ['localhost']), {});
});
