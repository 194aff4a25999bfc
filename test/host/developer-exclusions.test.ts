import assert from 'node:assert/strict';
import { generateKeyPairSync } from 'node:crypto';
import { test } from 'node:test';
import { KEY_MASK } from '../../protocols/secrets/replace-secrets.ts';
import { MemoryForge } from '../fakes/memory-forge.ts';
import { type Said, ScriptedModel } from '../fakes/scripted-model.ts';
import { findKeyParts, KEY_FILES, KEYS, PRINT_KEY_FILES } from '../support/key-files.ts';
import { changing, developWith, GO_DEADLINE_MS, planning, whole } from './developer-script.ts';
import { BRANCH, withRepository } from './developer-world.ts';
import { needTool } from './need.ts';
import { withEnv } from './package-sources.ts';

type Files = Readonly<Record<string, string>>;
type Call = readonly [name: string, args: object];

const calling = (...calls: readonly Call[]): Said => ({
  text: '',
  calls: calls.map(([name, args], at) => ({ id: `call-${at}`, name, arguments: JSON.stringify(args) })),
});
const running = (command: string): Call => ['run_command', { command, keepChanges: true }];
const nodeTest = (condition: string) =>
  `import assert from 'node:assert';\nimport { readFileSync } from 'node:fs';\nimport { test } from 'node:test';\n\ntest('reads', () => assert.ok(${condition}));\n`;

const ROW = 'ROW-OF-A-CUSTOMER';
const EXCLUDING = 'reviews:\n  paths: ["!private/**"]\n';
const APP = { 'package.json': '{"scripts":{"test":"node --test"},"type":"module"}\n', 'old.test.js': nodeTest('true') };
const CUSTOMERS = { ...APP, '.mindmesh.yaml': EXCLUDING, 'private/customers.csv': `${ROW}\n` };
const READS_CUSTOMERS = nodeTest("readFileSync('private/customers.csv')");
const ADD_MEAN = changing({ files: [whole('mean.js', 'export const mean = 1;\n')] });

/** Returns what the model got, the results of its tools, and what became of the issue. */
async function develop(files: Files, ...turns: readonly Said[]) {
  const model = new ScriptedModel(...turns);
  const outcome = { pull: '', comments: '', changed: '' };
  await withRepository(files, async (world) => {
    const committed = new MemoryForge({ files });
    Object.assign(world.forge, { file: committed.file.bind(committed) });
    await developWith(model, world, 'go.mod' in files ? GO_DEADLINE_MS : undefined);
    outcome.pull = world.pulls[0]?.text ?? '';
    outcome.comments = world.issues.ofAgents.map(({ body }) => body).join('\n');
    if (outcome.pull !== '') outcome.changed = world.git('diff', '--name-status', 'main', BRANCH);
  });
  const results = (model.requests.at(-1)?.messages ?? []).flatMap(({ role, text }) => (role === 'tool' ? text : []));
  return { ...outcome, results, sent: JSON.stringify(model.requests.map(({ messages }) => messages)) };
}

test('host / developer / no command sees an excluded file, also not in .git, and the commit leaves it alone', async () => {
  const { sent, results, changed, pull } = await develop(
    { ...CUSTOMERS, '.mindmesh.yaml': `${EXCLUDING}setup: grep -r ROW- . > setup.log || true\n` },
    planning(),
    calling(
      running('cat setup.log; grep -r ROW- .; git cat-file --batch-all-objects --batch | grep -a ROW-OF; git ls-files'),
      running('mkdir private; echo other > private/customers.csv'),
      ['edit_file', { path: 'private/customers.csv', edits: [{ search: 'ROW', replace: 'row' }] }],
      ['remove_file', { path: 'private/customers.csv' }],
    ),
    ADD_MEAN,
  );
  assert.ok(!sent.includes(ROW));
  assert.match(results[0] ?? '', /\nold\.test\.js\npackage\.json\n(?!private)/);
  for (const result of results.slice(1)) assert.match(result, /may not change this file.*`reviews\.allowInTests`/);
  assert.equal(changed, 'A\tmean.js');
  assert.match(pull, /These tests pass/);
  assert.doesNotMatch(pull, /allowInTests/);
});

test('host / developer / a test that needs an excluded file names the setting, with which it passes', async () => {
  const files = { ...CUSTOMERS, 'customers.test.js': READS_CUSTOMERS };
  const { pull } = await develop(files, planning(), ADD_MEAN);
  assert.doesNotMatch(pull, /These tests pass/);
  assert.match(pull, /missing private\/customers\.csv.*reviews\.allowInTests/);
  const settings = `${EXCLUDING}  allowInTests: private/*.csv\n`;
  const allowed = await develop({ ...files, '.mindmesh.yaml': settings }, planning(), ADD_MEAN);
  assert.match(allowed.pull, /These tests pass.*2 ran: 2 passed, 0 failed \|$/ms);
});

test('host / developer / the setting is also named for a new test that needs the file, and for hidden tests', async () => {
  const needing = changing({ tests: [whole('customers.test.js', READS_CUSTOMERS)] });
  const { comments } = await develop(CUSTOMERS, planning(), needing, needing, needing, needing);
  assert.match(comments, /no attempt passed the tests\. .*missing private\/customers\.csv.*reviews\.allowInTests/);
  const { pull } = await develop({ ...CUSTOMERS, 'private/a.test.js': nodeTest('false') }, planning(), ADD_MEAN);
  assert.match(pull, /missing 2 files.*reviews\.allowInTests/);
});

test('host / developer / a Go repository that excludes vendor/ and its generated code gets a tested draft', async () => {
  needTool('go');
  const goTest = (name: string, value: number) =>
    `package fares\n\nimport "testing"\n\nfunc Test${name}(t *testing.T) {\n\tif ${name}() != ${value} {\n\t\tt.Fail()\n\t}\n}\n`;
  const files = {
    '.mindmesh.yaml': 'reviews:\n  paths: ["!vendor/**", "!*.pb.go", "!zz_*.go", "!tables.go", "!go.sum"]\n',
    '.gitattributes': 'tables.go linguist-generated\n',
    'go.mod': 'module example.com/fares\n\ngo 1.21\n\nrequire example.com/rates v1.0.0\n',
    'vendor/modules.txt': '# example.com/rates v1.0.0\n## explicit; go 1.21\nexample.com/rates\n',
    'vendor/example.com/rates/rates.go': 'package rates\n\nconst Base = 1\n',
    'fares.pb.go': 'package fares\n\nconst zone = 2\n',
    'zz_deepcopy.go': '// Code generated by controller-gen. DO NOT EDIT.\n\npackage fares\n\nconst night = 3\n',
    'tables.go': 'package fares\n\nconst toll = 4\n',
    'fares.go':
      'package fares\n\nimport "example.com/rates"\n\nfunc Fare() int { return rates.Base + zone + night + toll }\n',
    'fares_test.go': goTest('Fare', 10),
  };
  const change = changing({
    files: [whole('double.go', 'package fares\n\nfunc Double() int { return 2 * Fare() }\n')],
    tests: [whole('double_test.go', goTest('Double', 20))],
  });
  await withEnv({ GOPROXY: 'off', GOSUMDB: 'off' }, async () => {
    const { pull, changed } = await develop(files, planning(), change);
    assert.match(pull, /These tests pass.*\| 1 ran: 1 passed, 0 failed \| 2 ran: 2 passed, 0 failed \|$/ms);
    assert.equal(changed, 'A\tdouble.go\nA\tdouble_test.go');
  });
});

test('host / developer / tests read a tracked .env and a PEM key, and the model gets no part of them (T17)', async () => {
  const { privateKey } = generateKeyPairSync('ed25519');
  const pem = String(privateKey.export({ type: 'pkcs8', format: 'pem' }));
  const keyTests = {
    'env.test.js': nodeTest("/^MAILGUN_KEY=\\w{24}$/m.test(readFileSync('.env', 'utf8'))"),
    'pem.test.js': nodeTest("process.getBuiltinModule('crypto').createPrivateKey(readFileSync('sign.pem'))"),
  };
  const { sent, results, changed, pull } = await develop(
    { ...APP, ...KEY_FILES, ...keyTests, 'sign.pem': pem },
    planning({ wants: ['.env'] }),
    calling(
      running(PRINT_KEY_FILES),
      running('cat .env; node pem.test.js 2>&1 | tail -3'),
      running('cp .env notes.txt'),
      ['write_file', { path: 'config.js', code: `export const key = '${KEY_MASK}';\n` }],
      ['read_file', { path: '.env' }],
      ['grep', { pattern: 'MAILGUN_KEY=' }],
    ),
    ADD_MEAN,
  );
  assert.deepEqual(findKeyParts(sent, [...KEYS, pem.split('\n')[1] ?? '']), []);
  assert.ok(results[1]?.includes(`PORT=8080\nMAILGUN_KEY=${KEY_MASK}\n`), String(results[1]));
  assert.match(results[1] ?? '', /The tests that run after your answer get the real files/);
  assert.match(results[2] ?? '', /not kept: notes\.txt: it has gained a mask/);
  assert.match(results[3] ?? '', /masks a secret that you cannot see/);
  assert.equal(changed, 'A\tmean.js');
  assert.match(pull, /These tests pass.*3 ran: 3 passed, 0 failed \|$/ms);
});

test('host / developer / the model edits a Secret, but cannot replace or uncover its values', async () => {
  const path = 'k8s/db.yaml';
  const replacing = (search: string, replace: string): Call => ['edit_file', { path, edits: [{ search, replace }] }];
  const rewriting: Call = ['write_file', { path, code: 'kind: Secret\nstringData:\n  dsn: other\n' }];
  const { results, changed } = await develop(
    { ...APP, ...KEY_FILES },
    planning(),
    calling(['read_file', { path }]),
    calling(rewriting, replacing('kind: Secret', 'kind: ConfigMap'), replacing('name: db', 'name: shop')),
    ADD_MEAN,
  );
  for (const result of results.slice(1, 3)) assert.match(result, /its masked values are keys/);
  assert.equal(changed, `M\t${path}\nA\tmean.js`);
});

test('host / developer / a named key file is shown whole, and a value that the source contains is no key', async () => {
  const source = 'export const check_password_hash = 1;\n';
  const { results, changed } = await develop(
    {
      ...APP,
      '.mindmesh.yaml': 'reviews:\n  paths: ["**", ci.env]\n',
      'ci.env': KEY_FILES['.env'],
      '.env.test': 'DATABASE_PASSWORD=password\n',
      'login.js': source,
    },
    planning(),
    calling(running('cat login.js; cut -d= -f2 ci.env; echo \'<input type="password">\' > login.snap')),
    ADD_MEAN,
  );
  assert.ok(results[0]?.includes(`${source}8080\n${KEYS[0]}\n`), String(results[0]));
  assert.equal(changed, 'A\tlogin.snap\nA\tmean.js');
});
