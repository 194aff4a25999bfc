import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parseDevOptions } from '../../../../../../daemon/commands/cli/commands/node/dev.ts';
import { COMMANDS } from '../../../../../../daemon/commands/cli/commands.ts';
import { parse } from '../../../../../../daemon/commands/cli/parser/parser.ts';
import type { MeshError } from '../../../../../../protocols/errors.ts';
import { assertGolden } from '../golden.ts';

const parsed = (line: string) => parse(line.split(' ').filter(Boolean), { version: '1.2.3', width: 100 });

const TOP_LEVEL = [...new Set(COMMANDS.map(({ name }) => name.replace(/ .*/, '')))];

const [DASHED, TWICE_DASHED] = ['-3pDZ6AykWwNytn33vjELMaepqMe3A_pa02ogULQpH8', `--${'o'.repeat(41)}`];

const TAKEN: readonly {
  readonly line: string;
  readonly command: string;
  readonly args: Readonly<Record<string, unknown>>;
}[] = [
  { line: 'status', command: 'status', args: {} },
  { line: 'status -o json -w', command: 'status', args: { output: 'json', watch: true } },
  { line: 'events', command: 'events', args: {} },
  { line: 'events -n 5 --kind pr_created', command: 'events', args: { limit: '5', kind: 'pr_created' } },
  { line: 'events tail --repository acme/api', command: 'events tail', args: { repository: 'acme/api' } },
  { line: 'routes', command: 'routes', args: {} },
  { line: 'routes test 00123', command: 'routes test', args: { event: '00123' } },
  { line: 'routes test --label a --label b', command: 'routes test', args: { label: ['a', 'b'] } },
  { line: 'explain github:1', command: 'explain', args: { event: 'github:1' } },
  { line: 'emit - --event push', command: 'emit', args: { payload: '-', event: 'push' } },
  { line: 'events -n5 -o=json --watch=false', command: 'events', args: { limit: '5', output: 'json', watch: false } },
  { line: 'events -wojson -n5', command: 'events', args: { limit: '5', output: 'json', watch: true } },
  { line: 'events -wo json', command: 'events', args: { output: 'json', watch: true } },
  { line: 'diagnose -nkube-system web', command: 'diagnose', args: { namespace: 'kube-system', object: 'web' } },
  { line: 'diagnose -Alapp=web', command: 'diagnose', args: { 'all-namespaces': true, selector: 'app=web' } },
  { line: 'diagnose -l=app=web -o=name', command: 'diagnose', args: { selector: 'app=web', output: 'name' } },
  { line: 'explain -- -ojson', command: 'explain', args: { event: '-ojson', output: undefined } },
  { line: `org revoke -${'o'.repeat(42)}`, command: 'org revoke', args: { id: [`-${'o'.repeat(42)}`] } },
  { line: 'explain --event github:1', command: 'explain', args: { event: 'github:1' } },
  { line: 'generals eval a --which b c', command: 'generals eval', args: { which: ['b', 'a', 'c'] } },
  { line: 'routes test --label - --label b', command: 'routes test', args: { label: ['-', 'b'] } },
  {
    line: 'run --role general --role aggregator --mesh-port 0',
    command: 'run',
    args: { role: ['general', 'aggregator'], 'mesh-port': '0' },
  },
  {
    line: `org revoke ${DASHED} a ${TWICE_DASHED} --force`,
    command: 'org revoke',
    args: { id: [DASHED, 'a', TWICE_DASHED], force: true },
  },
  { line: `routes test --label ${DASHED}`, command: 'routes test', args: { label: DASHED } },
  { line: 'explain -- -x', command: 'explain', args: { event: '-x' } },
  { line: 'emit --event push -- --help', command: 'emit', args: { payload: '--help', event: 'push' } },
  { line: 'emit --event push -- -', command: 'emit', args: { payload: '-' } },
  { line: 'generals eval a -- -b 007', command: 'generals eval', args: { which: ['a', '-b', '007'] } },
  { line: 'explain a -- b', command: 'explain', args: { event: 'a' } },
  { line: 'explain --event a -- b', command: 'explain', args: { event: 'a' } },
  { line: 'status -- -o json', command: 'status', args: { output: undefined } },
  { line: 'dev --no-sample --json', command: 'dev', args: { 'no-sample': true, json: true } },
  { line: 'sessions steer 1e3 help', command: 'sessions steer', args: { event: '1e3', text: 'help' } },
  { line: 'sessions steer 0x10 -5', command: 'sessions steer', args: { event: '0x10', text: '-5' } },
  { line: 'audit verify a', command: 'audit verify', args: { event: 'a', subject: undefined } },
  { line: 'audit -- verify', command: 'audit', args: { subject: 'verify' } },
  { line: 'audit ls acme/api#7', command: 'audit', args: { subject: 'acme/api#7' } },
  { line: 'runs ls --all', command: 'runs', args: { all: true } },
  { line: 'config explain mesh.port', command: 'config explain', args: { key: 'mesh.port' } },
];

for (const { line, command, args } of TAKEN) {
  test(`cli / parser / ${line} is understood`, async () => {
    const result = await parsed(line);
    assert.ok('command' in result);
    assert.equal(result.command.name, command);
    for (const [name, value] of Object.entries(args)) assert.deepEqual(result.args[name], value);
  });
}

const REFUSED: readonly (readonly [line: string, problem: RegExp])[] = [
  ['', /a command is required/],
  ['events -n 5 tail', /options must come after the command/],
  ['-o json status', /options must come after the command/],
  ['stat', /unknown command stat; did you mean status\?/],
  ['rollback', /generals export DIR --set VERSION/],
  ['pause', /`paused` in DIR\/routes\.yaml/],
  ['eventz', /command eventz\b.* events\?/],
  ['stat --node a', /command stat\b.* status\?/],
  ['frobnicate', /command frobnicate\b/],
  ['events tial', /command events tial\b.* events tail\?/],
  ['config', /config view.*config validate.*config explain.*config docs/],
  ['config vew', / config view\?/],
  ['status --ouput json', /option --ouput\b.* --output\?/],
  ['status --role general', /^status .* --role\b/],
  ['status -x', /^status .* -x\b/],
  ['join http://a/enrol#b -7Zq', /whole invite in quotes/],
  ['join http://a/enrol#b --7Zq', /whole invite in quotes/],
  ['join http://a/enrol#b -q7Z', /whole invite in quotes/],
  ['join http://a/enrol#b --name worker-2', /^join does not take --name:/],
  ['join http://a/enrol#b --mesh-port=1', /^join does not take --mesh-port:/],
  ['dlq show a --all', /dlq show does not take --all/],
  ['events --cause 1h', /^events .* --cause\b/],
  ['status --no-watch', /^status .* --no-watch\b/],
  ['status --socket=', /--socket requires a value/],
  ['status --socket.a b', /unknown option --socket.a/],
  ['explain --ouput json', / --output\?/],
  ['policy explain -- both', /DIRECTION .*share, accept.* both/],
  ['status ls', /^status .* ls\b/],
  ['status -o xml', /--output .*table.*wide.*json.*yaml.*name.* xml/],
  ['status -oxml', /--output .*table.* xml/],
  ['join http://a/enrol#b -o7Zq', /^(?!.*7Zq)/],
  ['status -o', /--output requires a value/],
  ['events -n many', /--limit .*number.* many/],
  ['events --kind pr', /--kind takes review_started, .*; not pr/],
  ['explain', /^explain .*EVENT: event id/],
  ['explain a b', /^explain .* b\b/],
  ['explain a b -- c', /^explain .* b\b/],
  ['completion tcsh', /SHELL .*bash, zsh, fish.* tcsh/],
  ['run --rolee general', /option --rolee\b.* --role\?/],
];

for (const [line, problem] of REFUSED) {
  test(`cli / parser / "${line}" is refused in one clear sentence`, async () => {
    await assert.rejects(parsed(line), (error: MeshError) => {
      assert.equal(error.code, 'usage');
      assert.match(error.message, problem);
      assert.ok(!error.message.includes('\n'));
      return true;
    });
  });
}

test('cli / parser / the help of the program and of every command is as it was agreed', async () => {
  const names = new Set([...TOP_LEVEL, ...COMMANDS.map(({ name }) => name)]);
  const lines = ['--help', '--help --all', ...[...names].map((name) => `${name} --help`)];
  const texts = [];
  for (const line of lines) {
    const result = await parsed(line);
    assert.ok('text' in result);
    for (const each of result.text.split('\n')) assert.ok(each.length <= 100, each);
    texts.push(`$ mindmesh ${line}\n${result.text}`);
  }
  assertGolden('help.txt', texts.join('\n'));
});

test('cli / parser / --help opens with the first sentence of the README', async () => {
  const readme = readFileSync(new URL('../../../../../../README.md', import.meta.url), 'utf8');
  const result = await parsed('--help');
  assert.ok('text' in result);
  const [opening] = result.text.split('\n\n');
  assert.equal(opening?.replaceAll('\n', ' '), readme.split('\n\n')[1]?.replaceAll('**', '').replaceAll('\n', ' '));
});

/** Returns the first word of each indented line in 80 columns, so a wrapped summary counts as a command. */
async function listOverview(...argv: string[]): Promise<string[]> {
  const result = await parse(argv, { version: '1.2.3', width: 80 });
  assert.ok('text' in result);
  return result.text.match(/(?<=^ +)\S+/gm) ?? [];
}

test('cli / parser / --help --all has one line for each top-level command, also in 80 columns', async () => {
  assert.deepEqual((await listOverview('--help', '--all')).toSorted(), TOP_LEVEL.toSorted());
  for (const line of ['help --all', '--all -h']) assert.deepEqual(await parsed(line), await parsed('--help --all'));
  assert.deepEqual(await parsed('events --all --help'), await parsed('events --help'));
});

test('cli / parser / --help stays short, and the commands that it omits are still suggested', async () => {
  const names = await listOverview('--help');
  assert.ok(names.length <= 16, names.join(' '));
  for (const name of ['init', 'status', 'peers', 'routes', 'join']) assert.ok(names.includes(name), name);
  assert.ok(!names.includes('backup'));
  await assert.rejects(parsed('bakup'), /did you mean backup\?/);
  await assert.rejects(parsed('xyzzy'), /--help --all/);
});

test('cli / parser / ls and list call every command that lists', async () => {
  const lists = COMMANDS.filter(({ summary }) => summary.startsWith('List '));
  assert.ok(lists.length >= 14);
  for (const command of lists) {
    for (const word of ['ls', 'list']) {
      const line = `${command.name.replace(/ (ls|list)$/, '')} ${word} -o name`;
      const result = await parsed(line);
      assert.ok('command' in result, line);
      assert.deepEqual([result.command, result.args.output, result.args.subject], [command, 'name', undefined], line);
    }
  }
});

test('cli / parser / help is also a command, and needs no operands', async () => {
  assert.deepEqual(await parsed('help explain'), await parsed('explain -h'));
  assert.deepEqual(await parsed('help'), await parsed('--help'));
  for (const line of ['--version', '-v', '-V']) assert.deepEqual(await parsed(line), { text: '1.2.3\n' });
});

test('cli / commands / every command of the README can be loaded, its options have one meaning each', async () => {
  for (const { name, options = [], load } of COMMANDS) {
    assert.equal(new Set(options.map((option) => option.name)).size, options.length, name);
    const shorts = options.flatMap(({ short }) => short ?? []);
    assert.equal(new Set(shorts).size, shorts.length, name);
    // `run` and `dev` bring the whole daemon with them; the end-to-end tests load those.
    if (name !== 'run' && name !== 'dev') assert.equal(typeof (await load()).run, 'function', name);
  }
});

const DEV: readonly (readonly [line: string, differs: object])[] = [
  ['dev', {}],
  ['dev --orgs 2', { orgs: 2 }],
  ['dev --headless --keep --json', { headless: true, keep: true, json: true }],
  ['dev --no-sample --ports auto --data-dir d', { sample: false, ports: 'auto', dataDir: 'd' }],
];
for (const [line, differs] of DEV) {
  test(`cli / dev / ${line} is what it says`, async () => {
    const result = await parsed(line);
    assert.ok('command' in result);
    const plain = { headless: false, sample: true, keep: false, ports: 'default', json: false, orgs: 1 };
    const unset = { dataDir: undefined, config: undefined };
    assert.deepEqual(parseDevOptions(result.args), { ...plain, ...unset, ...differs });
  });
}
