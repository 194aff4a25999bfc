import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { runCli } from '../../../../../daemon/commands/cli/cli.ts';
import { readDefinitions } from '../../../../../daemon/node/config/definition-files.ts';
import { fakeTerminal } from './fake-terminal.ts';
import { temporaryFolder } from './operator-server.ts';

async function call(cwd: string, ...args: string[]) {
  const terminal = fakeTerminal({ cwd });
  return { code: await runCli(args, terminal), out: terminal.out(), err: terminal.err() };
}

test('cli / generals new / a file is valid as written and with its comments enabled, and is never replaced', async (t) => {
  const cwd = await temporaryFolder(t);
  const dir = join(cwd, 'generals');
  const { code, out } = await call(cwd, 'generals', 'new', 'generals/billing.md');
  assert.equal(code, 0);
  assert.match(out, /^ {2}mindmesh review --general generals\/billing\.md\n.*\n {2}mindmesh apply generals\n$/m);
  for (const called of ['security.md', 'other']) assert.equal((await call(cwd, 'generals', 'new', called)).code, 0);
  assert.equal((await call(dir, 'generals', 'new', 'inside.md')).code, 0);
  const { generals, extensions } = readDefinitions(dir).definitions;
  assert.deepEqual(
    [...generals, ...extensions].map(({ file }) => file),
    ['billing.md', 'inside.md', 'other.md', 'security.md'],
  );

  const enabled = readFileSync(join(dir, 'billing.md'), 'utf8').replaceAll(/^( *)# (?=\w+: )/gm, '$1');
  writeFileSync(join(dir, 'billing.md'), enabled);
  assert.deepEqual(readDefinitions(dir).definitions.generals[0]?.manifest.tools, ['read_diff', 'read_file', 'grep']);

  for (const called of ['billing.md', 'security-general.md'])
    assert.equal((await call(cwd, 'generals', 'new', called)).code, 1);
  for (const called of ['Billing.md', 'people.md']) assert.equal((await call(cwd, 'generals', 'new', called)).code, 2);
  assert.equal(readFileSync(join(dir, 'billing.md'), 'utf8'), enabled);
});

test('cli / generals new / with node.generalsDir, only a name with .md makes a file', async (t) => {
  const cwd = await temporaryFolder(t);
  writeFileSync(join(cwd, 'mindmesh.yaml'), 'node: { generalsDir: own }\n');
  await call(cwd, 'generals', 'new', 'billing');
  assert.ok(existsSync(join(cwd, 'own/billing/manifest.json')));
  assert.equal((await call(cwd, 'generals', 'new', 'billing.md')).code, 1);
  const { out } = await call(cwd, 'generals', 'new', 'refunds.md', '-o', 'json');
  assert.deepEqual(JSON.parse(out), {
    name: 'refunds',
    dir: join(cwd, 'own'),
    files: [join(cwd, 'own/refunds.md')],
    next: { try: 'mindmesh review --general own/refunds.md' },
  });
});

test('cli / config validate / Markdown generals are checked for each role that reads them', async (t) => {
  const cwd = await temporaryFolder(t);
  mkdirSync(join(cwd, 'own'));
  for (const role of ['general', 'orchestrator']) {
    writeFileSync(join(cwd, 'mindmesh.yaml'), `node: { generalsDir: own, roles: [${role}] }\n`);
    writeFileSync(join(cwd, 'own/a.md'), '---\nwhen: isue\n---\nText');
    const invalid = await call(cwd, 'config', 'validate');
    assert.equal(invalid.code, 2, role);
    assert.match(invalid.err, /own\/a\.md:2: when\.events\[0\]: .*did you mean issue\?/);
    writeFileSync(join(cwd, 'own/a.md'), '---\ntitle: Notes\n---\nText');
    const skipped = await call(cwd, 'config', 'validate');
    assert.equal(skipped.code, 0, role);
    assert.match(skipped.out, /a\.md is ignored/);
  }
});

test('cli / config validate / an invalid file with the name of a built-in general fails unless it has notes', async (t) => {
  const cwd = await temporaryFolder(t);
  mkdirSync(join(cwd, 'own'));
  writeFileSync(join(cwd, 'mindmesh.yaml'), 'node: { generalsDir: own }\n');
  for (const [settings, code] of [
    ['title: Our generals\ndate: 2027-01-02', 0],
    ['tools: read_file', 2],
  ] as const) {
    writeFileSync(join(cwd, 'own/architecture.md'), `---\n${settings}\n---\nText`);
    const result = await call(cwd, 'config', 'validate');
    assert.equal(result.code, code, settings);
    assert.match(result.out + result.err, /architecture\.md:2/);
  }
});
