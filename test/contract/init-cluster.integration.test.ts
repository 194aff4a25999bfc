import assert from 'node:assert/strict';
import { existsSync, mkdirSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse } from 'yaml';
import { createFolder, readFolderInfo } from '../../daemon/commands/cli/commands/org/folder.ts';
import { coreObject } from '../../scripts/bootstrap/manifest.ts';
import { applySharedSettings } from '../../scripts/bootstrap/shared-settings.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { createInitFolder, startEnterprise } from '../support/init-rig.ts';

const TOKEN = { stdin: ACCOUNTS.alice.token };

async function setUp(t: TestContext) {
  const rig = createInitFolder(t);
  const { target } = await startEnterprise(t);
  /** As Helm reads it. */
  const values = (file = 'values.yaml') => parse(rig.read(`acme/${file}`), { version: '1.1' });
  return { ...rig, values, line: `${target} --provider none --token-file -` };
}

test('contract / init / a cluster posts what a server posts, and a second run changes nothing', async (t) => {
  const { init, config, values, read, line, dir } = await setUp(t);
  await init(0, line, TOKEN);
  const printed = await init(0, `${line} --helm acme`, { ...TOKEN, env: { MINDMESH_CLUSTER: 'of-this-shell' } });
  assert.match(printed, /helm upgrade --install .* --values acme\/values.yaml --values acme\/keys\/values.yaml/);
  const { ops, agents } = values().settings;
  for (const part of [ops, agents]) {
    for (const key of ['effects', 'routes', 'routing']) assert.deepEqual(part[key], config()[key], key);
    assert.deepEqual([part.definitions.from, part.node.cluster], [['orchestrators'], 'acme']);
  }
  assert.deepEqual([ops.ingest.poll.repositories, agents.ingest, agents.sandbox], [['acme/app'], undefined, undefined]);
  const { keys, org } = values('keys/values.yaml');
  assert.deepEqual([keys, JSON.parse(org.issuer).org], [{ 'github-token': ACCOUNTS.alice.token }, 'acme']);
  assert.equal(statSync(join(dir, 'acme/keys/values.yaml')).mode & 0o777, 0o600);
  assert.equal(read('acme/keys/.gitignore'), '*\n');

  const files = () => ['mindmesh.yaml', 'values.yaml', 'keys/values.yaml'].map((file) => read(`acme/${file}`));
  const before = files();
  rmSync(join(dir, 'acme/keys/root.json'));
  assert.match(await init(0, `${line} --helm acme`, TOKEN), /No changes to/);
  assert.deepEqual(files(), before);
});

test('contract / init / later options reach the values, and each secret only the Pods that need it', async (t) => {
  const { init, values, read, write, line } = await setUp(t);
  await init(0, `${line} --helm acme`, TOKEN);
  write(`${read('acme/values.yaml')}image: mine:1 # kept\n`, 'acme/values.yaml');
  write('xoxb-of-the-bot', 'bot');
  write('tskey-joins', 'auth');
  const more = '--chat slack:#ops --chat-token-file bot --tailnet-key auth --headscale https://hs.example.org/';
  const model = '--model-url http://llm.ai.svc:8000/v1 --model qwen';
  const line2 = `--helm acme --effects reviews,pullRequests --webhook-url https://hooks.example.org ${more} ${model}`;
  assert.match(await init(0, line2), /! The model was not tested/);
  await init(0, line2);

  const { settings, ingress } = values();
  assert.match(read('acme/values.yaml'), /^image: mine:1 # kept$/m);
  assert.deepEqual(ingress, { hosts: { webhooks: 'hooks.example.org', orchestrator: 'off' } });
  assert.deepEqual(settings.ops.notices.channels, [{ slack: '#ops' }]);
  assert.deepEqual(settings.agents.effects, { reviews: 'on', pullRequests: 'on', comments: 'off', checks: 'off' });
  assert.deepEqual([settings.agents.sandbox, settings.ops.sandbox], [{ jobs: { enabled: true } }, undefined]);
  const listKeys = (part: object) =>
    JSON.stringify(part)
      .match(/(?<=keys\/)[\w-]+/g)
      ?.sort();
  assert.deepEqual(listKeys(settings.agents), ['github-token']);
  assert.deepEqual(listKeys(settings.ops), Object.keys(values('keys/values.yaml').keys));
  assert.deepEqual(values('keys/values.yaml').tailnet, {
    authKey: 'tskey-joins',
    loginServer: 'https://hs.example.org',
  });
});

test('contract / init / the script’s nodes get mindmesh.yaml only in a directory that init wrote', async (t) => {
  const { init, write, line, dir } = await setUp(t);
  const render = async (name: string) => {
    const path = join(dir, name);
    const data = { 'mindmesh.yaml': 'ingest: { ack: peer }' };
    const configMap = { ...coreObject('ConfigMap', 'mindmesh', 'mindmesh'), data };
    applySharedSettings([configMap], { ...(await readFolderInfo(path)), path, key: '' });
    return parse(configMap.data['mindmesh.yaml']);
  };
  assert.match(await init(0, `${line} --bootstrap acme`, TOKEN), /bootstrap-org.sh acme --folder /);
  const { ingest, effects } = await render('acme');
  assert.deepEqual([ingest, effects.reviews], [{ ack: 'peer', poll: { repositories: ['acme/app'] } }, 'on']);

  await createFolder(join(dir, 'old'), 'old');
  write('effects: { merges: on }', 'old/mindmesh.yaml');
  assert.deepEqual(await render('old'), { ingest: { ack: 'peer' } });
});

test('contract / init / it replaces neither the settings of an install nor the keys that a clone lacks', async (t) => {
  const { init, read, write, line, dir } = await setUp(t);
  await createFolder(join(dir, 'old'), 'old');
  mkdirSync(join(dir, 'old/keys'));
  write('in use', 'old/keys/mesh-secret');
  write('settings: { ops: {} }', 'old/values.yaml');
  for (const option of ['--helm', '--bootstrap'])
    assert.match(await init(1, `${line} ${option} old`, TOKEN), /an install that init did not write/);
  assert.deepEqual(
    [read('old/values.yaml'), existsSync(join(dir, 'old/mindmesh.yaml'))],
    ['settings: { ops: {} }', false],
  );

  await init(0, `${line} --helm acme`, TOKEN);
  rmSync(join(dir, 'acme/keys'), { recursive: true });
  assert.match(await init(1, `${line} --helm acme`, TOKEN), /did not create a root key for acme/);
});
