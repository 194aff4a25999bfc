import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProxyRouter } from '../../../../../daemon/adapters/network/proxy-router.ts';
import { type Environment, readNetwork } from '../../../../../daemon/adapters/network/settings.ts';

const PROXIES = { HTTPS_PROXY: 'http://secure.test', HTTP_PROXY: 'http://plain.test' };
const NAMES: Readonly<Record<string, readonly string[]>> = {
  'llm.corp.test': ['10.1.2.3', 'fd00::3'],
  'issuer.ops': ['10.96.0.7'],
  'public.test': ['203.0.113.7'],
  'mixed.test': ['10.1.2.3', '203.0.113.7'],
};
const OUTSIDE = { resolve: async (host: string) => NAMES[host] ?? [], monotonic: () => 0 };

const CASES: readonly { readonly via?: string; readonly env?: Environment; readonly urls: readonly string[] }[] = [
  { via: 'secure.test', urls: ['https://public.test', 'https://unknown.test', 'https://mixed.test'] },
  { via: 'secure.test', urls: ['https://203.0.113.7', 'https://172.32.0.1', 'https://[2001:db8::1]'] },
  { via: 'plain.test', urls: ['http://public.test'] },
  {
    urls: [
      'http://localhost:1',
      'http://a.localhost',
      'https://127.0.0.2',
      'http://[::1]',
      'http://[::ffff:127.0.0.1]',
    ],
  },
  {
    urls: ['http://10.0.0.5:11434', 'http://192.168.1.2', 'http://172.31.0.1', 'http://100.64.0.1', 'http://[fd7a::1]'],
  },
  { urls: ['http://ollama:11434', 'https://kubernetes.default.svc', 'http://a.b.svc.cluster.local.'] },
  { urls: ['https://llm.corp.test', 'http://issuer.ops:8090'] },
  { env: { HTTPS_PROXY: '' }, urls: ['https://public.test'] },
  { env: { NO_PROXY: 'a.test,*' }, urls: ['https://public.test'] },
  { env: { NO_PROXY: 'a.test .b.test,*.c.test' }, urls: ['https://x.A.test', 'https://b.test', 'https://x.c.test.'] },
  { env: { NO_PROXY: 'a.test:443,[2001:db8::1]:8443' }, urls: ['https://a.test', 'https://[2001:db8::1]:8443'] },
  { env: { NO_PROXY: '203.0.113.0/24,2001:db8::/32' }, urls: ['https://203.0.113.7', 'https://[2001:db8::1]'] },
  {
    via: 'secure.test',
    env: { NO_PROXY: 'a.test,b.test:8443,203.0.113.0/99' },
    urls: ['https://nota.test', 'https://b.test', 'https://203.0.113.7'],
  },
  { via: 'secure.test', env: { NODE_USE_ENV_PROXY: '1' }, urls: ['https://10.0.0.5', 'https://llm.corp.test'] },
];

for (const { via, env, urls } of CASES) {
  test(`network / route / ${via ?? 'direct'}: ${urls.join(' ')} with ${JSON.stringify(env ?? {})}`, async () => {
    const routes = new ProxyRouter(readNetwork({ ...PROXIES, ...env }), OUTSIDE);
    for (const url of urls) assert.equal((await routes.resolveProxy(new URL(url)))?.host, via, url);
  });
}

test('network / route / a name is looked up once a minute, and stays local while the name server is down', async () => {
  const answers = [['10.0.0.5'], [], ['203.0.113.7']];
  let now = 0;
  const routes = new ProxyRouter(readNetwork(PROXIES), {
    resolve: async () => answers.shift() ?? [],
    monotonic: () => now,
  });
  const seen: unknown[] = [];
  for (now of [0, 59_999, 60_000, 120_000]) {
    seen.push([(await routes.resolveProxy(new URL('https://llm.corp.test')))?.host, answers.length]);
  }
  assert.deepEqual(seen, [
    [undefined, 2],
    [undefined, 2],
    [undefined, 1],
    ['secure.test', 0],
  ]);
});
