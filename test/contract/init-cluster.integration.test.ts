import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readdirSync, rmSync, statSync } from 'node:fs';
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

  await init(0, `${line} --bootstrap acme`, TOKEN);
  rmSync(join(dir, 'acme/keys'), { recursive: true });
  assert.match(await init(1, `${line} --bootstrap acme`, TOKEN), /did not create a root key for acme/);
});

test('contract / init / a directory with mindmesh.yaml names what it removes, and needs no keys', async (t) => {
  const { init, values, read, write, line, dir } = await setUp(t);
  await init(0, `${line} --helm acme`, TOKEN);
  rmSync(join(dir, 'acme/keys'), { recursive: true });
  write(read('acme/values.yaml').replace('  ops:\n', '$&    jobs: { host: "off" }\n'), 'acme/values.yaml');
  const printed = await init(0, '--helm acme --poll-interval 47s');
  assert.match(printed, /removed settings\.ops\.jobs\.host.*add it to that file/s);
  assert.doesNotMatch(printed, /No changes|keys\/values\.yaml/);
  assert.deepEqual([values().settings.ops.ingest.poll.interval, existsSync(join(dir, 'acme/keys'))], ['47s', false]);

  await init(0, '--helm acme --token-file -', TOKEN);
  assert.deepEqual(values('keys/values.yaml'), {
    org: {},
    keys: { 'github-token': ACCOUNTS.alice.token },
    tailnet: {},
  });
});

const FILE = '--helm acme/values.yaml';

/** Returns the Secrets of the kustomization, as `NAMESPACE FILE`. */
function listSecrets({ secretGenerator }: { secretGenerator: { namespace: string; files: string[] }[] }): string[] {
  return secretGenerator.flatMap(({ namespace, files }) => files.map((file) => `${namespace} ${file.split('=')[1]}`));
}

test('contract / init / one file has every setting, keeps what people wrote, and each key goes where it is read', async (t) => {
  const { init, values, read, write, line, dir } = await setUp(t);
  assert.match(
    await init(0, `${line} ${FILE}`, TOKEN),
    /kubectl apply -k acme\/keys\n.*--namespace mindmesh --values acme\/values.yaml\n/,
  );
  assert.deepEqual(readdirSync(join(dir, 'acme')), ['keys', 'values.yaml']);
  const mine = `${read('acme/values.yaml').replace('  ops:\n', '$&    jobs: { host: off } # mine\n')}replicas: { generals: 2 }\n`;
  write(mine, 'acme/values.yaml');
  assert.match(await init(0, '--helm acme'), /No changes to/);
  assert.equal(read('acme/values.yaml'), mine);

  write('xoxb-of-the-bot', 'bot');
  write('tskey-joins', 'auth');
  write('http://proxy:3128', 'acme/keys/https-proxy');
  const more = '--chat slack:#ops --chat-token-file bot --tailnet-key auth --headscale https://hs.example.org';
  assert.match(await init(0, `${FILE} ${more}`), /Changed acme\/values.yaml:.*set settings\.shared\.notices\n/s);
  assert.match(read('acme/values.yaml'), /jobs: \{ host: off \} # mine\n.*replicas: \{ generals: 2 \}\n/s);
  assert.deepEqual(values().tailnet, { loginServer: 'https://hs.example.org' });
  const readers = (file: string) =>
    listSecrets(values('keys/kustomization.yaml')).flatMap((each) =>
      each.endsWith(` ${file}`) ? each.split(' ', 1) : [],
    );
  assert.deepEqual(readers('slack-token'), ['mindmesh', 'mindmesh-border']);
  assert.deepEqual(readers('https-proxy'), ['mindmesh', 'mindmesh-agents', 'mindmesh-border']);
  assert.deepEqual(
    [readers('issuer.json'), readers('tailnet-key'), readers('root.json')],
    [['mindmesh'], ['mindmesh-border'], []],
  );
  for (const key of ['admin-token', 'mesh-secret', 'github-token', 'slack-token'])
    assert.ok(!read('acme/values.yaml').includes(read(`acme/keys/${key}`).trim()), key);
});

test('contract / init / a clone checks the file, adds a repository, and replaces one key without the others', async (t) => {
  const { init, values, read, write, line, dir } = await setUp(t);
  await init(0, `${line} ${FILE}`, TOKEN);
  rmSync(join(dir, 'acme/keys'), { recursive: true });
  const { org, existingSecrets } = values();
  assert.match(await init(0, `${line.split(' ')[0]}2 ${FILE}`), /The repositories were not tested/);
  assert.deepEqual(values().settings.shared.ingest.poll.repositories, ['acme/app', 'acme/app2']);
  assert.match(await init(1, `${FILE} --webhook-url https://hooks.example.org`), /No webhook was added/);

  assert.match(await init(0, `${line} ${FILE}`, TOKEN), /Saved the key github-token.*No changes to/s);
  assert.deepEqual(listSecrets(values('keys/kustomization.yaml')), [
    'mindmesh github-token',
    'mindmesh-agents github-token',
  ]);
  assert.deepEqual([values().org, values().existingSecrets], [org, existingSecrets]);

  const valid = read('acme/values.yaml');
  write(valid.replace('requireCredentials', 'requireCredential'), 'acme/values.yaml');
  const at = valid.split('\n').findIndex((each) => each.includes('requireCredentials')) + 1;
  assert.match(await init(2, FILE), new RegExp(`values\\.yaml:${at}\\b`));
  write(`${valid}generals: { typo.md: "---\\nwehn: {}\\n---\\nText." }\n`, 'acme/values.yaml');
  assert.match(await init(2, FILE), /typo\.md:2/);
});
