import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findSettingsConcerns } from '../../../../../daemon/node/config/concerns.ts';
import { getAtPath } from '../../../../../protocols/settings/tree.ts';
import { faultOf, filesOf, settingsOf } from './loading.ts';

const env = { HOME: '/home/ada' };

const PATHS: readonly (readonly [yaml: string, key: string, path: string])[] = [
  ['node: { dataDir: ~/mesh }', 'node.dataDir', '/home/ada/mesh'],
  ['node: { dataDir: ~/mesh }', 'node.socket', '/home/ada/mesh/mindmesh.sock'],
  ['node: { keyFile: ~/keys/node }', 'node.keyFile', '/home/ada/keys/node'],
  ['node: { generalsDir: ~/generals }', 'node.generalsDir', '/home/ada/generals'],
  ['http: { auth: { tokenFile: ~/token } }', 'http.auth.tokenFile', '/home/ada/token'],
  ['jobs: { secretsDir: ~/s, templatesDir: "~" }', 'jobs.templatesDir', '/home/ada'],
  ['ingest: { grafana: { secrets: { file: ~/s } } }', 'ingest.grafana.secrets.0.file', '/home/ada/s'],
  ['model: { apiKey: { file: ~/key } }', 'model.apiKey.file', '/home/ada/key'],
  ['github: { token: { file: ~/key } }', 'github.token.file', '/home/ada/key'],
  ['node: { dataDir: state~/~x }', 'node.dataDir', '/etc/mm/state~/~x'],
];
for (const [yaml, key, path] of PATHS) {
  test(`config / home / ${yaml} sets ${key} to ${path}`, async () => {
    assert.equal(getAtPath((await settingsOf({ yaml, env })).settings, key.split('.')), path);
  });
}

test('config / home / ~ is the home in variables, flags and the name of the file too', async () => {
  const texts = { '/home/ada/mm.yaml': 'node: { org: acme }\n' };
  const given = { MINDMESH_DATA_DIR: '~/a', OPENAI_API_KEY_FILE: '~/key', MINDMESH_CONFIG: '~/mm.yaml' };
  const { settings } = await settingsOf({ texts, env: { ...env, ...given }, flags: { socket: '~/s.sock' } });
  const { org, dataDir, socket } = settings.node;
  assert.deepEqual([org, dataDir, socket], ['acme', '/home/ada/a', '/home/ada/s.sock']);
  assert.deepEqual(settings.model.apiKey, { file: '/home/ada/key' });
});

/** Files of which these paths exist, whatever they are. */
function existing(...paths: string[]) {
  const files = filesOf({ '/etc/mm/mindmesh.yaml': 'node: { dataDir: ~/lib/mesh }\n' });
  const owner = async (path: string) => {
    if (!paths.includes(path)) throw new Error('there is no such file');
    return files.owner(path);
  };
  return { ...files, owner };
}

test('config / home / a store in a folder called ~ is not left behind: the error says how to move it', async () => {
  const literal = '/etc/mm/~/lib/mesh';
  const { code, message } = await faultOf({ env, files: existing(literal) });
  assert.equal(code, 'config-invalid');
  assert.match(message, /mindmesh\.yaml:1: node\.dataDir: is \/home\/ada\/lib\/mesh/);
  assert.ok(message.endsWith(`: mkdir -p '/home/ada/lib' && mv '${literal}' '/home/ada/lib/mesh'`), message);
  for (const paths of [[], ['/home/ada/lib/mesh'], [literal, '/home/ada/lib/mesh']]) {
    assert.equal((await settingsOf({ env, files: existing(...paths) })).settings.node.dataDir, '/home/ada/lib/mesh');
  }
});

test('config / home / the key of a node is not left behind either', async () => {
  const files = existing('/etc/mm/~/node.key', '/home/ada/lib/mesh');
  const { message } = await faultOf({ env: { ...env, MINDMESH_KEY_FILE: '~/node.key' }, files });
  assert.match(message, /\$MINDMESH_KEY_FILE: node\.keyFile: is \/home\/ada\/node\.key/);
});

test('config / home / $HOME is the home, unless the node has its state in a folder of that name', async () => {
  for (const home of ['$HOME', '${HOME}']) {
    const given = { ...env, MINDMESH_DATA_DIR: `${home}/x` };
    const yaml = `node:\n  dataDir: ${home}/x\n`;
    const files = { ...existing(), read: filesOf({ '/etc/mm/mindmesh.yaml': yaml }).read };
    assert.equal((await settingsOf({ env, files })).settings.node.dataDir, '/home/ada/x');
    assert.equal((await settingsOf({ env: given, files: existing() })).settings.node.dataDir, '/home/ada/x');
    const { settings } = await settingsOf({ env: given, files: existing(`/etc/mm/${home}`) });
    assert.equal(settings.node.dataDir, `/etc/mm/${home}/x`);
    assert.match(findSettingsConcerns(settings)[0]?.problem ?? '', /^node\.dataDir .*directory/);
  }
});
