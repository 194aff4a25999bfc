import assert from 'node:assert/strict';
import { test } from 'node:test';
import { runCli } from '../../../../../../daemon/commands/cli/cli.ts';
import { COMMANDS } from '../../../../../../daemon/commands/cli/commands.ts';
import { parse } from '../../../../../../daemon/commands/cli/parser/parser.ts';
import { fakeTerminal } from '../fake-terminal.ts';
import { GENERALS } from '../fixture-views.ts';
import { json, operatorServer } from '../operator-server.ts';

// That shells read their scripts and offer what fits: test/host/completion.test.ts.

/** Completes the last word of the line. Returns no descriptions, whose format depends on $SHELL. */
async function complete(line: string, env: Readonly<Record<string, string>> = {}): Promise<string[]> {
  const terminal = fakeTerminal({ env });
  assert.equal(await runCli(['--get-yargs-completions', ...line.split(' ')], terminal), 0);
  assert.equal(terminal.err(), '');
  return terminal.out().match(/^[^\t:\n]+/gm) ?? [];
}

const CASES: readonly (readonly [line: string, offered: readonly string[]])[] = [
  ['run', ['run', 'runs']],
  ['org iss', ['issuer', 'issue']],
  ['dlq ', ['ls', 'show', 'retry', 'drop']],
  ['dlq list --cu', ['--cursor']],
  ['events -n 5 ', []],
  ['run --mesh-p', ['--mesh-port']],
  ['status --o', ['--output']],
  ['status -o j', ['json']],
  ['status --output=j', ['--output=json']],
  ['status --config ', []],
  ['policy explain ', ['share', 'accept']],
  ['nonsense ', []],
  // No daemon answers.
  ['explain ', []],
];

for (const [line, offered] of CASES) {
  test(`cli / completion / "${line}" offers ${offered.join(', ') || 'nothing'}`, async () => {
    assert.deepEqual(await complete(line), offered);
  });
}

test('cli / completion / every command is offered with all its options', async () => {
  for (const { name, options = [] } of COMMANDS) {
    assert.ok((await complete(name)).includes(name.replace(/.* /, '')), name);
    const offered = await complete(`${name} --`);
    for (const option of options) assert.ok(offered.includes(`--${option.name}`), `${name} --${option.name}`);
  }
});

test('cli / completion / names come from the daemon', async (t) => {
  const { socket } = await operatorServer(t, { '/v1/generals': json(GENERALS) });
  assert.deepEqual(await complete('tasks --general tri', { MINDMESH_SOCKET: socket }), ['triage-general']);
});

test('cli / completion / the lists that saved scripts call still exist', async () => {
  const lists = ['approvals ls', 'dlq ls', 'events', 'generals', 'peers', 'runs --all', 'sessions ls', 'token list'];
  for (const list of lists) {
    assert.ok('command' in (await parse([...list.split(' '), '-o', 'name'], { version: '1.2.3', width: 100 })), list);
  }
});
