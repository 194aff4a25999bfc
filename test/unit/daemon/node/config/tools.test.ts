import assert from 'node:assert/strict';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { findSettingsConcerns } from '../../../../../daemon/node/config/concerns.ts';
import { loadConfig } from '../../../../../daemon/node/config/load.ts';
import { listToolNames } from '../../../../../daemon/node/config/node-tools.ts';
import { collectSecrets } from '../../../../../daemon/node/secrets.ts';

const dir = mkdtempSync(join(tmpdir(), 'mindmesh-tools-'));
after(() => rmSync(dir, { recursive: true }));

function load(settings: object, env: Record<string, string> = {}) {
  writeFileSync(join(dir, 'mindmesh.yaml'), JSON.stringify(settings));
  return loadConfig({ cwd: '/', file: join(dir, 'mindmesh.yaml'), env: { HOME: dir, ...env } });
}

const URL = 'http://127.0.0.1:1/mcp';

test('config / tools / are off until a key or a variable switches them on', async () => {
  assert.deepEqual(listToolNames((await load({})).config.tools), []);
  assert.deepEqual(listToolNames((await load({}, { MINDMESH_TOOLS_KUBERNETES: 'false' })).config.tools), []);
  const env = { MINDMESH_TOOLS_KUBERNETES: 'true', MINDMESH_TOOLS_PROMETHEUS_URL: URL };
  const { config } = await load({ tools: { mcp: { name: 'flags', url: URL, allow: 'list' } } }, env);
  assert.deepEqual(listToolNames(config.tools), ['kubernetes', 'prometheus', 'mcp:flags']);
});

test('config / tools / their secrets are read beside the file, and masked like those of the node', async () => {
  writeFileSync(join(dir, 'key'), 'of-the-wiki', { mode: 0o600 });
  const mcp = [
    { name: 'flags', url: URL, token: { env: 'FLAGS' }, allow: ['list'] },
    { name: 'wiki', command: ['wiki'], secrets: { KEY: { file: 'key' } }, allow: ['search'] },
  ];
  const tools = { prometheus: { url: URL, token: { env: 'METRICS' } }, mcp };
  const { config } = await load({ tools }, { FLAGS: 'of-the-flags', METRICS: 'of-the-metrics' });
  assert.deepEqual(
    collectSecrets(config).filter((each) => each.startsWith('of-')),
    ['of-the-metrics', 'of-the-flags', 'of-the-wiki'],
  );
});

test('config / tools / a server that cannot work is refused', async () => {
  const server = { name: 'flags', url: URL, allow: ['list'] };
  const cases = [
    [[{ ...server, command: ['a'] }], /either url or command/],
    [[{ ...server, allow: [] }], /has no tools/],
    [[{ ...server, allow: ['*'] }], /exact name/],
    [[{ ...server, env: { A: 'b' } }], /require command/],
    [[{ ...server, url: 'http://a:b@127.0.0.1:1' }], /must not contain credentials/],
    [[server, server], /two servers with the same name/],
  ] as const;
  for (const [mcp, message] of cases) await assert.rejects(load({ tools: { mcp } }), { message });
});

test('config / tools / settings without an effect are named', async () => {
  const tools = { kubernetes: { namespaces: ['shop'] }, prometheus: { url: URL, username: 'a' } };
  const { settings } = await load({ node: { roles: ['orchestrator'] }, tools });
  assert.deepEqual(
    findSettingsConcerns(settings).map(({ problem }) => problem.split(' ')[0]),
    ['tools', 'tools.kubernetes.namespaces', 'tools.prometheus.username'],
  );
});

test('config / tools / neither the core group nor a rule without a condition is accepted', async () => {
  for (const apiGroups of ['', '*', '*.io'])
    await assert.rejects(load({ tools: { kubernetes: { apiGroups: [apiGroups] } } }), /must be an API group/);
  await assert.rejects(load({ tools: { kubernetes: { showValues: [{}] } } }), /requires namespace, kind or key/);
});
