import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { parse, stringify } from 'yaml';
import { createFolder, readFolderInfo } from '../../daemon/commands/cli/commands/org/folder.ts';
import { coreObject } from '../../scripts/bootstrap/manifest.ts';
import { applySharedSettings } from '../../scripts/bootstrap/shared-settings.ts';
import { ACCOUNTS } from '../support/github-lab/accounts.ts';
import { createInitFolder, startEnterprise } from '../support/init-rig.ts';
import { startSlackLab } from '../support/slack-lab.ts';

const TOKEN = { stdin: ACCOUNTS.alice.token };
const FILE = '--helm acme/values.yaml';

async function setUp(t: TestContext) {
  const rig = createInitFolder(t);
  const { target } = await startEnterprise(t);
  /** As Helm reads it. */
  const values = (file = 'values.yaml') => parse(rig.read(`acme/${file}`), { version: '1.1' });
  /** `init` looks each channel up. */
  const useSlackLab = async () => {
    const lab = await startSlackLab();
    t.after(lab.stop);
    const slack = `$&    slack: { baseUrl: "${lab.baseUrl}" }\n`;
    rig.write(rig.read('acme/values.yaml').replace('  shared:\n', slack), 'acme/values.yaml');
  };
  return { ...rig, values, useSlackLab, line: `${target} --provider none --token-file -` };
}

test('contract / init / a cluster posts what a server posts, and a second run changes nothing', async (t) => {
  const { init, values, read, line, dir } = await setUp(t);
  await init(0, line, TOKEN);
  await init(0, `${line} ${FILE}`, { ...TOKEN, env: { MINDMESH_CLUSTER: 'of-this-shell' } });
  const { settings, org } = values();
  const { shared } = settings;
  const written = parse(read());
  for (const key of ['effects', 'routes', 'routing']) assert.deepEqual(shared[key], written[key], key);
  assert.deepEqual([shared.definitions.from, shared.node.cluster, org.name], [['orchestrators'], 'acme', 'acme']);
  assert.deepEqual([shared.ingest.poll.repositories, shared.sandbox], [['acme/app'], undefined]);
  assert.equal(read('acme/keys/github-token'), `${ACCOUNTS.alice.token}\n`);
  assert.equal(statSync(join(dir, 'acme/keys/github-token')).mode & 0o777, 0o600);
  assert.equal(read('acme/keys/.gitignore'), '*\n');

  const files = () =>
    ['values.yaml', 'keys/kustomization.yaml', 'keys/mesh-secret'].map((file) => read(`acme/${file}`));
  const before = files();
  rmSync(join(dir, 'acme/keys/root.json'));
  assert.match(await init(0, `${line} ${FILE}`, TOKEN), /No changes to/);
  assert.deepEqual(files(), before);
});

test('contract / init / later options reach the values', async (t) => {
  const { init, values, line } = await setUp(t);
  await init(0, `${line} ${FILE}`, TOKEN);
  const model = '--model-url http://llm.ai.svc:8000/v1 --model qwen';
  const later = `${FILE} --effects reviews,pullRequests --webhook-url https://hooks.example.org ${model}`;
  assert.match(await init(0, later), /! The model was not tested/);
  await init(0, later);

  const { settings, ingress } = values();
  assert.deepEqual(ingress, { hosts: { webhooks: 'hooks.example.org', orchestrator: 'off' } });
  assert.deepEqual(settings.shared.effects, { reviews: 'on', pullRequests: 'on', comments: 'off', checks: 'off' });
  assert.deepEqual(settings.shared.sandbox, { jobs: { enabled: true } });
});

test('contract / init / an empty values file starts an install, and names stay strings', async (t) => {
  const { init, values, write, read, line, dir } = await setUp(t);
  mkdirSync(join(dir, 'acme'));
  write('# mine', 'acme/values.yaml');
  await init(0, `${line} ${FILE} --cluster 01 --region no`, TOKEN);
  assert.deepEqual(values().settings.shared.node, { cluster: '01', region: 'no' });
  assert.match(read('acme/values.yaml'), /^# mine\n/);
  assert.ok(existsSync(join(dir, 'acme/keys/admin-token')));
});

test('contract / init / values keep their encoding and line ends, or the edit is refused', async (t) => {
  const { init, read, line, dir } = await setUp(t);
  await init(0, `${line} ${FILE} --cluster old`, TOKEN);
  const file = join(dir, 'acme/values.yaml');
  const text = `# Größe\n${read('acme/values.yaml')}`.replaceAll('\n', '\r\n');
  for (const encoding of ['utf8', 'utf16le'] as const) {
    writeFileSync(file, `\uFEFF${text}`, encoding);
    await init(0, `${FILE} --provider none --cluster new`);
    assert.equal(readFileSync(file, encoding), `\uFEFF${text.replace('cluster: old', 'cluster: new')}`);
  }
  writeFileSync(file, text, 'latin1');
  assert.match(await init(1, `${FILE} --provider none --cluster new`), /Save the file as UTF-8/);
  assert.deepEqual(readFileSync(file), Buffer.from(text, 'latin1'));

  writeFileSync(file, text.replace('cluster: old', 'cluster: 1234567890123456789'));
  assert.match(await init(1, `${FILE} --provider none`), /round the number in settings\.shared\.node\.cluster/);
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
  for (const install of ['--helm old/values.yaml', '--bootstrap old'])
    assert.match(await init(1, `${line} ${install}`, TOKEN), /an install that init did not write/);
  assert.deepEqual(
    [read('old/values.yaml'), existsSync(join(dir, 'old/mindmesh.yaml'))],
    ['settings: { ops: {} }', false],
  );

  await init(0, `${line} --bootstrap acme`, TOKEN);
  rmSync(join(dir, 'acme/keys'), { recursive: true });
  assert.match(await init(1, `${line} --bootstrap acme`, TOKEN), /did not create a root key for acme/);
});

test('contract / init / --helm refuses a directory, and changes nothing', async (t) => {
  const { init, read, write, dir } = createInitFolder(t);
  assert.match(await init(2, '--helm acme'), /not a directory: pass --helm acme\/values\.yaml/);
  assert.deepEqual(readdirSync(dir), []);

  mkdirSync(join(dir, 'acme'));
  const copy = '# Values of the chart. `mindmesh init` writes `settings` from mindmesh.yaml\nsettings: { ops: {} }\n';
  write(copy, 'acme/values.yaml');
  for (const install of ['--helm acme', FILE])
    assert.match(await init(1, install), /1\. In acme\/values\.yaml.*`shared:`.*kubectl apply -k acme\/keys/s);
  assert.deepEqual([readdirSync(join(dir, 'acme')), read('acme/values.yaml')], [['values.yaml'], copy]);
});

/** Returns the Secrets of the kustomization, as `NAMESPACE FILE`. */
function listSecrets({ secretGenerator }: { secretGenerator: { namespace: string; files: string[] }[] }): string[] {
  return secretGenerator.flatMap(({ namespace, files }) => files.map((file) => `${namespace} ${file.split('=')[1]}`));
}

test('contract / init / one file has every setting, keeps what people wrote, and each key goes where it is read', async (t) => {
  const { init, values, read, write, line, dir, useSlackLab } = await setUp(t);
  assert.match(
    await init(0, `${line} ${FILE}`, TOKEN),
    /kubectl apply -k acme\/keys\n.*--namespace mindmesh --values acme\/values.yaml\n/,
  );
  assert.deepEqual(readdirSync(join(dir, 'acme')), ['.gitignore', 'keys', 'values.yaml']);
  const mine = `${read('acme/values.yaml').replace('  ops:\n', '$&    jobs: { host: off } # mine\n')}replicas: { generals: 2 }\n`;
  write(mine, 'acme/values.yaml');
  assert.match(await init(0, FILE), /No changes to/);
  assert.equal(read('acme/values.yaml'), mine);

  await useSlackLab();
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

test('contract / init / a clone never stores a key that another clone has replaced', async (t) => {
  const { init, values, read, write, line, dir, useSlackLab } = await setUp(t);
  const stored = () => listSecrets(values('keys/kustomization.yaml')).map((each) => each.split(' ')[1]);
  write('xoxb-first', 'first');
  write('xoxb-second', 'second');
  const chat = (file: string) => `--chat slack:#ops --chat-token-file ${file}`;
  await init(0, `${line} ${FILE}`, TOKEN);
  await useSlackLab();
  await init(0, `${FILE} ${chat('first')}`);

  mkdirSync(join(dir, 'other/keys'), { recursive: true });
  write(read('acme/values.yaml'), 'other/values.yaml');
  write('the next token of the admin', 'other/keys/admin-token');
  assert.match(await init(1, '--helm other/values.yaml'), /other\/keys\/admin-token.*--new-keys admin-token/s);
  assert.equal(read('other/values.yaml'), read('acme/values.yaml'));
  await init(0, '--helm other/values.yaml --new-keys admin-token,mesh-secret');
  assert.equal(read('other/keys/.gitignore'), '*\n');
  const replaced = await init(0, `--helm other/values.yaml ${chat('second')}`);
  assert.match(replaced, /Commit and push other\/values\.yaml/);
  assert.doesNotMatch(replaced, /Changed/);

  write(read('other/values.yaml'), 'acme/values.yaml');
  assert.match(await init(0, FILE), /admin-token has been replaced.*slack-token has been replaced.*No changes to/s);
  assert.deepEqual(new Set(stored()), new Set(['github-token', 'issuer.json', 'mesh-secret']));
  assert.equal(read('acme/keys/slack-token.replaced'), 'xoxb-first\n');

  assert.match(await init(1, `${FILE} ${chat('first')}`), /slack-token is an older key/);
  assert.ok(!stored().includes('slack-token'));
  await init(0, `${FILE} ${chat('first')} --new-keys slack-token`);
  assert.ok(stored().includes('slack-token'));
  write(read('acme/values.yaml'), 'other/values.yaml');
  assert.match(await init(0, '--helm other/values.yaml'), /slack-token has been replaced/);
});

test('contract / init / a clone that has not pulled is asked to apply only its new keys', async (t) => {
  const { init, values, read, write, line, dir } = await setUp(t);
  const file = join(dir, 'acme/keys/new-keys.yaml');
  const listNew = () =>
    (values('keys/new-keys.yaml').items as { kind: string; metadata: { namespace: string }; data: object }[])
      .filter(({ kind }) => kind === 'Secret')
      .map(
        ({ metadata, data }) =>
          `${metadata.namespace} ${Object.entries(data).map(([key, text]) => `${key}=${atob(text)}`)}`,
      );
  await init(0, `${line} ${FILE}`, TOKEN);
  cpSync(join(dir, 'acme'), join(dir, 'other'), { recursive: true });
  write('of the other clone', 'other/keys/admin-token');
  await init(0, '--helm other/values.yaml --new-keys admin-token');

  // The command of the first install names a key too, which may have been replaced since.
  for (const options of [FILE, `${line} ${FILE}`]) {
    const printed = await init(0, options, TOKEN);
    assert.match(printed, /No changes to.*kubectl create -k acme\/keys/s);
    assert.doesNotMatch(printed, /kubectl apply/);
    assert.ok(!existsSync(file));
  }

  write('http://proxy:3128', 'acme/keys/https-proxy');
  const added = await init(0, FILE);
  assert.deepEqual(added.match(/kubectl apply.*/g), ['kubectl apply -f acme/keys/new-keys.yaml']);
  const proxies = ['mindmesh', 'mindmesh-agents'].map((namespace) => `${namespace} https-proxy=http://proxy:3128`);
  assert.deepEqual(listNew(), proxies);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  assert.match(read('acme/keys/kustomization.yaml'), /mesh-secret/, 'a restore needs every key');

  assert.match(await init(0, FILE), /Deleted acme\/keys\/new-keys\.yaml.*--new-keys/);
  assert.ok(!existsSync(file));
  await init(0, `${FILE} --new-keys https-proxy`);
  assert.deepEqual(listNew(), proxies);
});

test('contract / init / values without fingerprints get them, and a clone with another key cannot be applied', async (t) => {
  const { init, values, read, write, line, dir } = await setUp(t);
  await init(0, `${line} ${FILE}`, TOKEN);
  const { keyFingerprints: _, ...released } = values();
  write(stringify(released, { version: '1.1' }), 'acme/values.yaml');
  cpSync(join(dir, 'acme'), join(dir, 'other'), { recursive: true });
  write('the next token of the admin', 'other/keys/admin-token');
  await init(0, '--helm other/values.yaml');

  write(read('other/values.yaml'), 'acme/values.yaml');
  assert.match(await init(1, FILE), /another key than acme\/keys\/admin-token/);
  assert.ok(!existsSync(join(dir, 'acme/keys/kustomization.yaml')));
  rmSync(join(dir, 'acme/keys/admin-token'));
  await init(0, FILE);
  assert.doesNotMatch(read('acme/keys/kustomization.yaml'), /admin-token/);
});

test('contract / init / the check covers the names of the values, and the configuration of each part', async (t) => {
  const { init, read, write, line } = await setUp(t);
  await init(0, `${line} ${FILE}`, TOKEN);
  const valid = read('acme/values.yaml');
  const check = (code: number, after: string, added: string) => {
    const text = valid.replace(after, `$&${added}\n`);
    write(text, 'acme/values.yaml');
    return init(code, FILE).then((output) => ({ output, at: text.split('\n').indexOf(added) + 1 }));
  };
  const mistakes = [
    ['\nsettings:\n', '  agents: { tools: { kubernetes: { showValues: ["*_HOST"] } } }', 'tools.kubernetes.showValues'],
    ['\nsettings:\n', '  agents: { ingets: {} }', 'ingets'],
    ['\nsettings:\n', '  agents: none', 'settings.agents: must be a mapping'],
    ['\nsettings:\n', '  agent: {}', 'settings.agent: .*did you mean agents'],
    ['\n  ops:\n', '    ingest: { ack: pear }', 'ingest.ack'],
    // Valid alone, but the shared settings have no credential for it.
    ['\n  ops:\n', '    ingest: { poll: { repositories: [git.example.org/acme/app] } }', 'ingest.poll.repositories'],
    ['\nprofile: small\n', 'general: {}', 'general: .*did you mean generals'],
  ] as const;
  for (const [after, added, problem] of mistakes) {
    const { output, at } = await check(2, after, added);
    assert.match(output, new RegExp(`acme/values\\.yaml:${at}: ${problem}`));
  }
  // These rely on the shared settings, or on what the chart adds.
  await check(0, '\nsettings:\n', '  agents: { effects: { labels: on } }');
  await check(0, '\n  ops:\n', '    ingest: { ack: peer }');
  await check(0, '\nprofile: small\n', 'x-anchors: { team: &team platform }');
});

test('contract / init / git ignores a new key in a clone, before init has run and after it has failed', async (t) => {
  const { init, read, write, line, dir } = await setUp(t);
  const git = (words: string) =>
    execFileSync('git', words.split(' '), { cwd: dir, encoding: 'utf8', env: { PATH: process.env.PATH } });
  const listUntracked = () => git('-C clone ls-files --others --exclude-standard');
  git('init -q acme');
  write('*.log', 'acme/.gitignore');
  assert.match(await init(0, `${line} ${FILE}`, TOKEN), /Added \/keys\/ to acme\/\.gitignore/);
  await init(0, FILE);
  assert.equal(read('acme/.gitignore'), '*.log\n/keys/\n');
  git('-C acme add .');
  git('-C acme -c user.name=Ada -c user.email=ada@example.org commit -qm Install');
  git('clone -q acme clone');
  mkdirSync(join(dir, 'clone/keys'));
  write('the next token of the admin', 'clone/keys/admin-token');
  assert.equal(listUntracked(), '');

  // Some people commit only the values.
  git('-C clone rm -q .gitignore');
  for (const [code, mistake, option] of [
    [2, 'replcas: { general: 2 }', ''],
    [1, 'replicas: {', ''],
    [2, '', '--timeout never'],
  ] as const) {
    rmSync(join(dir, 'clone/keys/.gitignore'), { force: true });
    assert.equal(listUntracked(), 'keys/admin-token\n');
    write(`${read('acme/values.yaml')}${mistake}\n`, 'clone/values.yaml');
    await init(code, `--helm clone/values.yaml --new-keys admin-token ${option}`);
    assert.equal(listUntracked(), '');
  }
});

test('contract / init / values with a mistake in one part stay as they are', async (t) => {
  const { init, read, write, line } = await setUp(t);
  await init(0, `${line} ${FILE}`, TOKEN);
  const wrong = read('acme/values.yaml').replace('\nsettings:\n', '$&  agents: { model: { requestsPerMinute: x } }\n');
  write(wrong, 'acme/values.yaml');
  for (const options of ['--effects all', '--new-keys admin-token']) {
    const printed = await init(2, `${FILE} ${options}`);
    assert.match(printed, /model\.requestsPerMinute/);
    assert.doesNotMatch(printed, /Commit and push/);
    assert.equal(read('acme/values.yaml'), wrong);
    write('the next token of the admin', 'acme/keys/admin-token');
  }
});

test('contract / init / the next steps omit Helm if only a key was replaced', async (t) => {
  const { init, write, line, useSlackLab } = await setUp(t);
  const chat = `${FILE} --chat slack:#ops --chat-token-file bot`;
  await init(0, `${line} ${FILE}`, TOKEN);
  await useSlackLab();
  write('xoxb-first', 'bot');
  assert.match(await init(0, chat), /helm upgrade/);
  write('xoxb-second', 'bot');
  const given = await init(0, chat);
  write('the next token of the admin', 'acme/keys/admin-token');
  for (const printed of [given, await init(0, `${FILE} --new-keys admin-token`)]) {
    assert.match(printed, /kubectl apply -f acme\/keys\/new-keys\.yaml/);
    assert.doesNotMatch(printed, /helm upgrade/);
  }
  assert.match(await init(0, FILE), /helm upgrade/);
});

test('contract / init / values that have lost org.name do not start another organisation', async (t) => {
  const { init, values, read, write, line, dir } = await setUp(t);
  await init(0, `${line} ${FILE}`, TOKEN);
  rmSync(join(dir, 'acme/keys'), { recursive: true });
  const lost = { ...values(), org: { ...values().org, name: undefined } };
  for (const omitted of ['keyFingerprints', 'existingSecrets']) {
    const text = stringify({ ...lost, [omitted]: undefined }, { version: '1.1' });
    write(text, 'acme/values.yaml');
    assert.match(await init(1, FILE), /has no org\.name.*Restore/s);
    assert.deepEqual([read('acme/values.yaml'), existsSync(join(dir, 'acme/keys'))], [text, false]);
  }
});
