// `off` and empty values widen nothing without a warning. The tests walk the schemas, so they also cover new keys.

import assert from 'node:assert/strict';
import { test } from 'node:test';
import { isDeepStrictEqual } from 'node:util';
import { DEFAULT_LAYOUT } from '../../../../../daemon/commands/cli/commands/org/layout.ts';
import { SettingsSchema } from '../../../../../daemon/node/config/config.ts';
import { parseConfig } from '../../../../../daemon/node/config/document.ts';
import { readEnvironment } from '../../../../../daemon/node/config/environment.ts';
import { readFlags } from '../../../../../daemon/node/config/flags.ts';
import { type KeyInfo, listAllKeys } from '../../../../../daemon/node/config/keys.ts';
import { type Layers, mergeLayers } from '../../../../../daemon/node/config/merge.ts';
import { findRiskyValues } from '../../../../../daemon/node/config/risky-values.ts';
import { findUnclearValues } from '../../../../../daemon/node/config/unclear-values.ts';
import { parseDefinitions } from '../../../../../protocols/definitions/parse-definitions.ts';
import { SOURCES } from '../../../../../protocols/names.ts';
import { isRestriction } from '../../../../../protocols/settings/document.ts';
import { listSchemaKeys } from '../../../../../protocols/settings/shapes.ts';
import { getAtPath } from '../../../../../protocols/settings/tree.ts';
import { readPolicy } from '../../../../../roles/policy/orgs/read-policy.ts';
import { OrgsFileSchema } from '../../../../../roles/policy/orgs/schema.ts';
import { overrideLayout, parseOptions } from '../../../../../scripts/bootstrap/options.ts';
import { configOf, faultOf, filesOf, settingsOf } from './loading.ts';

const WORDS = ['off', 'OFF', 'false', 'no', 'none', 'None', 'null'];
/** As YAML. */
const BLANKS = ['', 'null', '~'];
const TYPED = [...WORDS.filter((word) => word !== 'null'), ...WORDS.map((word) => `"${word}"`), '""'];

/** The smallest valid item of each list of mappings. */
const ITEMS: Readonly<Record<string, object>> = {
  'mesh.peers': { peer: `12D3KooW${'a'.repeat(44)}` },
  'org.pods': { serviceAccount: 'agents/mindmesh', roles: ['general'] },
  'approvals.waive': { digest: 'd1'.repeat(20), repositories: ['acme/*'] },
  routes: { name: 'own', generals: ['triage'] },
  'routes[].schedule': { cron: '0 8 * * *', ask: 'Anything new?' },
  'tools.kubernetes.showValues': { namespace: 'shop', kind: 'ConfigMap', key: 'MODE' },
  'tools.mcp': { name: 'flags', url: 'http://127.0.0.1/mcp', allow: ['get'], approval: ['set'] },
  endpoints: { name: 'lint', url: 'http://127.0.0.1:8000' },
  'jobs.tools.servers': { name: 'docs', command: 'serve' },
  'jobs.tolerations': { key: 'dedicated' },
  'sandbox.jobs.tolerations': { key: 'dedicated' },
  'jobs.images': { repository: 'acme/*', image: 'golang:1.26' },
  'jobs.homes': { repository: 'acme/*', cluster: 'eu' },
  generals: { name: 'security' },
  'routes[].variants': { name: 'a' },
  runs: { repository: 'acme/*', githubUser: 'bot' },
  'notices.channels': { slack: '#ops' },
  'orgs.globex': { keys: ['k'.repeat(43)] },
  'orgs.globex.accept': { generals: ['security'] },
};

/** Returns a file that has `text` as the value of a key, exactly as typed. */
function writeKey(key: string, text: string): string {
  const build = (done: string, [part, ...rest]: readonly string[]): unknown => {
    if (part === undefined) return 'VALUE';
    const name = part.replace('[]', '');
    const path = done === '' ? name : `${done}.${name}`;
    const child = build(part === name ? path : `${path}[]`, rest);
    const value = rest.length === 0 ? child : { ...ITEMS[path], ...Object(child) };
    return { [name]: part === name ? value : [value, ...(name === 'variants' ? [{ name: 'b' }] : [])] };
  };
  return JSON.stringify(build('', key.split('.'))).replace('"VALUE"', ` ${text} `);
}

/** Returns undefined if the value is rejected. */
function readKey(key: string, layers: Partial<Layers>): { readonly value: unknown } | undefined {
  const merged = mergeLayers({ files: [], environment: [], flags: [], ...layers });
  return merged.ok ? { value: getAtPath(merged.value, key.replaceAll('[]', '.0').split('.')) } : undefined;
}

const readTyped = (key: string, text: string) => readKey(key, { files: [parseConfig(writeKey(key, text), 'file')] });

/** Returns the accepted values of a key, from a file, its variables and its flags. */
function listAccepted({ key, variables, flags }: KeyInfo): unknown[] {
  const context = (env = {}) => ({ env, cwd: '/' });
  return [
    ...TYPED.map((text) => readTyped(key, text)),
    ...WORDS.flatMap((word) => [
      ...variables.map(({ name }) =>
        readKey(key, { environment: readEnvironment(context({ [name]: word })).settings }),
      ),
      ...flags.map(({ name }) => readKey(key, { flags: readFlags({ [name]: word }, context()) })),
    ]),
  ].flatMap((read) => (read === undefined ? [] : [read.value]));
}

/** Returns what `status` reports. */
async function listWarnings(yaml: string, env = {}): Promise<string> {
  const loaded = await configOf({ yaml, env: { MINDMESH_SECRET: 's'.repeat(32), ...env } });
  assert.deepEqual(findUnclearValues(loaded), [], 'it would be reported twice');
  return findRiskyValues(loaded)
    .map(({ problem }) => problem)
    .join('\n');
}

const KEYS = listAllKeys().filter(({ key }) => !/^(model|embeddings)\./.test(key));

test('config / off / every list of mappings has a valid item here, so that only the tested key is rejected', () => {
  for (const { key } of KEYS.filter(({ key }) => KEYS.some((each) => each.key.startsWith(`${key}[]`)))) {
    const items = key.endsWith('variants') ? [ITEMS[key], { name: 'b' }] : [ITEMS[key] ?? {}];
    assert.ok(readTyped(key, JSON.stringify(items)), key);
  }
});

test('config / off / is never an address to dial, a port, a network or an authorised login', () => {
  const keys = KEYS.filter(
    ({ key, takes }) => /port|NAME:PORT|multiaddr|CIDR|URL/i.test(takes) || key.endsWith('.always'),
  );
  assert.ok(['mesh.expose', 'approvals.always'].every((name) => keys.some(({ key }) => key === name)));
  for (const info of keys) {
    const taken = listAccepted(info).filter((value) => value !== undefined && !isDeepStrictEqual(value, []));
    assert.deepEqual(taken, [], info.key);
  }
});

test('config / off / never enables a switch', () => {
  const switches = KEYS.filter(({ takes }) => /\b(false|off)\b/.test(takes));
  assert.ok(switches.length > 20);
  for (const info of switches)
    for (const value of listAccepted(info)) assert.ok(value === false || value === 'off', `${info.key}: ${value}`);
});

/** Lists that are not empty by default, or that may be absent, and yet restrict no access. */
const UNRESTRICTING = [
  'node.roles',
  'generals',
  'generals[].specialisations',
  'ingest.github.sweep.hooks',
  'routes[].orgs',
  'routes[].alsoAsk',
  'routes[].capabilities',
  'routes[].variants',
  'routes[].variants[].generals',
  'notices.channels[].events',
  'notices.channels[].results',
  'git.gitlens.notify_to_discord.events',
  'approvals.wanted',
  'tools.mcp[].command',
  'runs[].from',
];

test('config / off / a list without a value is reported, unless it is then empty or restricts nothing', () => {
  const lists = KEYS.filter(({ key, takes }) => takes.startsWith('list of') && !UNRESTRICTING.includes(key));
  const isWidened = ({ key, help }: KeyInfo) =>
    BLANKS.some((text) => {
      const [path = []] = parseConfig(writeKey(key, text), 'file').blanks;
      if (isRestriction(SettingsSchema, path)) return false;
      const read = readTyped(key, text);
      // Then an empty list is the default, and stands for more than nothing.
      const hasDescribedDefault = help.includes('Default:') && key !== 'org.keys';
      return read !== undefined && (hasDescribedDefault || !isDeepStrictEqual(read.value, []));
    });
  assert.deepEqual(
    lists.filter(isWidened).map(({ key }) => key),
    [],
  );
});

test('config / off / a restriction without a value keeps its default, with a warning', async () => {
  const keys = KEYS.map(({ key }) => key).filter((key) =>
    /\.match\.|showValues\[\]|^(mesh|http|border)\.host$/.test(key),
  );
  for (const key of [...keys, 'routes[].schedule', 'routes[].schedule.clusters', 'org.pods[].generals']) {
    for (const text of BLANKS) assert.match(await listWarnings(writeKey(key, text)), /has no value/, key);
    assert.equal(readTyped(key, '""') === undefined || key === 'org.pods[].generals', true, key);
  }
  const { settings: defaults } = await settingsOf({});
  for (const key of ['overlay.tags', 'jobs.clusters', 'approvals.by', 'mesh.networks', 'tools.kubernetes.namespaces']) {
    const yaml = writeKey(key, '');
    assert.deepEqual((await settingsOf({ yaml })).settings, defaults, key);
    assert.ok((await listWarnings(yaml)).startsWith(`${key} has no value`), key);
  }
  const withoutDash = 'tools:\n  kubernetes:\n    showValues:\n      namespace: shop\n      key:\n';
  assert.match(await listWarnings(withoutDash), /^tools\.kubernetes\.showValues\.key has no value/);
  await settingsOf({ texts: { '/etc/mm/discovery.yml': 'http:\n  host:\n' } });
});

test('config / off / a variable disables the exposure that the file sets, and @ marks a login', async () => {
  const yaml = 'mesh: { expose: mesh.example.org }\napprovals: { always: [alice, none, "@off"] }';
  const { settings } = await settingsOf({ yaml, env: { MINDMESH_EXPOSE: 'off' } });
  assert.deepEqual([settings.mesh.expose, settings.approvals.always], [undefined, ['alice', 'off']]);
});

test('config / off / as a host or a webhook secret, a switch is taken literally, with a warning', async () => {
  for (const key of ['mesh.host', 'http.host', 'border.host', 'mesh.join', 'border.announce']) {
    const word = key.endsWith('.host') ? 'off' : 'on';
    assert.equal(await listWarnings(writeKey(key, word)), `${key}: ${word} is read as a host name, not as a switch`);
  }
  for (const source of SOURCES) {
    const yaml = `ingest: { ${source}: { secrets: { env: SECRET } } }`;
    for (const SECRET of WORDS)
      assert.equal(await listWarnings(yaml, { SECRET }), `ingest.${source}.secrets has a weak secret`);
    assert.equal((await faultOf({ yaml, env: { SECRET: '' } })).code, 'secret-unreadable');
  }
});

test('config / off / a running node does not change to such a secret', async () => {
  const texts = { '/etc/mm/mindmesh.yaml': 'ingest: { github: { secrets: { file: /hook } } }', '/hook': 'off' };
  const { config } = await configOf({ files: filesOf(texts) });
  const [secret = assert.fail()] = config.ingest.github.secrets;
  assert.equal(await secret.renew(() => {}), false);
  texts['/hook'] = 'null';
  await assert.rejects(
    secret.renew(() => {}),
    { code: 'secret-unreadable' },
  );
});

test('config / off / a set, on which all versions must agree, is rejected where a node only warns', async () => {
  const zoned = writeKey('routes[].schedule.timeZone', 'BST');
  assert.match(await listWarnings(zoned), /timeZone: BST is ambiguous, and is read as Asia\/Dhaka$/);
  for (const [name, text, key] of [
    ['routes.yaml', zoned, 'routes[0].schedule.timeZone'],
    ['routes.yaml', writeKey('routes[].match.label', ''), 'routes[0].match.label'],
    ['a.md', '---\nwhen: { schedule: "0 8 * * *", timeZone: BST }\n---\nText', 'when.timeZone'],
  ] as const)
    assert.deepEqual(
      parseDefinitions([{ name, text }]).problems.map((each) => each.key),
      [key],
    );
});

test('config / off / in orgs.yaml, it neither lifts a condition nor grants anything', () => {
  const read = (key: string, text: string) => {
    const result = readPolicy(writeKey(`orgs.globex.${key}`, text), { file: 'orgs.yaml' });
    return result.ok ? [getAtPath(result.policy.get('globex'), key.replaceAll('[]', '.0').split('.'))] : [];
  };
  const keys = listSchemaKeys('', OrgsFileSchema.shape.orgs.unwrap().valueType).filter(({ key }) =>
    /\[\]|quota/.test(key),
  );
  assert.deepEqual(read('share[].private', 'yes'), [true]);
  for (const { key } of keys) {
    for (const text of [...BLANKS, '""']) assert.deepEqual(read(key, text), [], `${key}: ${text}`);
    for (const value of TYPED.flatMap((text) => read(key, text)))
      assert.ok(value === false || /^(off|false|no|none|null)(-general)?$/i.test(String(value)), `${key}: ${value}`);
  }
});

test('config / off / the deployment script ends an exposure for each spelling', () => {
  const exposed = { ...DEFAULT_LAYOUT, expose: { address: 'mesh.example.org', type: 'NodePort' as const } };
  for (const word of WORDS)
    assert.equal(overrideLayout(exposed, parseOptions(['acme', '--expose', word])).expose, undefined);
});
